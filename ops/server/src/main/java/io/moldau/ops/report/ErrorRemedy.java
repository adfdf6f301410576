package io.moldau.ops.report;

import io.moldau.common.Errors;

/// What a person does about an error code that a client reports. A function; most answers of the protocol have no room
/// for a text of their own, and this is it.
public final class ErrorRemedy {

    private static final String SECURITY =
            "Ask the cluster's administrator for an ACL ('moldau acls list' shows them), or"
                    + " authenticate as another principal in the client's properties.";
    private static final String CLIENT_BUG =
            "If the message names no cause, the client violates the protocol: upgrade it, and compare its log with"
                    + " the broker's at that time.";
    private static final String BETWEEN_NODES =
            "This error occurs between nodes, which retry. If it persists, check 'moldau doctor' and"
                    + " the nodes' logs.";
    private static final String TOKENS =
            "Use SASL credentials or TLS certificates instead of delegation tokens, or enable tokens"
                    + " on every node.";
    private static final String SHARE =
            "The client rejoins its share group automatically. If it recurs, check that the client"
                    + " polls often enough.";
    private static final String STREAMS =
            "Run the same version on all instances of the Streams application, and restart those that" + " differ.";

    private ErrorRemedy() {}

    public static String of(Errors error) {
        return switch (error) {
            case NONE -> "Nothing is wrong.";
            case UNKNOWN_SERVER_ERROR ->
                "Check the broker's log at that time for the exception. It is a bug or a hardware" + " failure.";
            case OFFSET_OUT_OF_RANGE ->
                "Set auto.offset.reset, or reset the group: 'moldau groups reset-offsets GROUP"
                        + " --all-topics --to-earliest'. If retention deletes unread records, raise the topic's"
                        + " retention.ms or consume faster.";
            case CORRUPT_MESSAGE ->
                "The batch was corrupted in transit: check the producer's network card, proxy and memory."
                        + " A client library may also compute the checksum wrongly.";
            case UNKNOWN_TOPIC_OR_PARTITION ->
                "Check 'moldau topics list', then create the topic ('moldau topics create TOPIC'),"
                        + " correct its name in the client, or add partitions. After a deletion, clients must"
                        + " refresh their metadata.";
            case INVALID_FETCH_SIZE -> "Set the consumer's fetch.max.bytes and max.partition.fetch.bytes above 0.";
            case LEADER_NOT_AVAILABLE ->
                "The client retries automatically. If it persists, 'moldau explain partition TOPIC-N'"
                        + " shows why there is no leader.";
            case NOT_LEADER_OR_FOLLOWER ->
                "The client refreshes its metadata and retries automatically. If it persists, the leader"
                        + " is unreachable: check 'moldau topics describe TOPIC' and 'moldau doctor'.";
            case REQUEST_TIMED_OUT ->
                "For a produce request with acks=all, in-sync replicas are slow ('moldau explain"
                        + " partition TOPIC-N'). For changes of topics and settings, check 'moldau quorum status'"
                        + " for an active controller. The request may have taken effect anyway.";
            case BROKER_NOT_AVAILABLE -> "Start a broker, or wait until one is online: 'moldau brokers'.";
            case REPLICA_NOT_AVAILABLE ->
                "The client retries automatically; 'moldau explain partition TOPIC-N' shows what the"
                        + " replica waits for.";
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
                "Lower the producer's batch.size and max.request.size, compress, or raise the topic's limit: 'moldau"
                        + " configs set topic TOPIC max.message.bytes=N'.";
            case OFFSET_METADATA_TOO_LARGE ->
                "Commit shorter offset metadata, or raise the brokers' offset.metadata.max.bytes.";
            case NETWORK_EXCEPTION ->
                "Check that the broker is running and reachable ('moldau doctor' connects to it), and"
                        + " that no firewall or proxy closes idle connections.";
            case COORDINATOR_LOAD_IN_PROGRESS ->
                "The client retries automatically; a coordinator that has just moved needs a few seconds"
                        + " to load its state.";
            case COORDINATOR_NOT_AVAILABLE ->
                "'moldau explain group GROUP' shows why there is no coordinator: its partition of"
                        + " __consumer_offsets has no leader, or there are too few brokers to create that topic"
                        + " (offsets.topic.replication.factor).";
            case NOT_COORDINATOR ->
                "The client finds the new coordinator automatically. If it persists, that broker is"
                        + " unreachable: 'moldau groups describe GROUP' names it.";
            case INVALID_TOPIC_EXCEPTION ->
                "Use 1 to 249 of the characters a-z, A-Z, 0-9, '.', '_' and '-'. The name must not be"
                        + " that of an internal topic, or differ from another topic's only in '.' and '_'.";
            case NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND ->
                "'moldau explain partition TOPIC-N' says which brokers are missing. Start them, or lower the topic's"
                        + " min.insync.replicas: 'moldau configs set topic TOPIC min.insync.replicas=N'.";
            case INVALID_REQUIRED_ACKS -> "Set the producer's acks to all, 1 or 0.";
            case ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH ->
                "The member was removed from the group: it did not poll within max.poll.interval.ms or"
                        + " send heartbeats within session.timeout.ms. The consumer rejoins automatically; lower"
                        + " max.poll.records or raise the timeout. 'moldau explain group GROUP' shows the members.";
            case INCONSISTENT_GROUP_PROTOCOL ->
                "Give all members of the group one partition.assignment.strategy in common, and use the group id for"
                        + " consumers only.";
            case INVALID_GROUP_ID -> "Set the consumer's group.id; it must not be empty.";
            case INVALID_SESSION_TIMEOUT ->
                "Set the consumer's session.timeout.ms between group.min.session.timeout.ms and"
                        + " group.max.session.timeout.ms of the brokers ('moldau configs show broker ID --all').";
            case REBALANCE_IN_PROGRESS ->
                "The consumer rejoins automatically. If the group never becomes stable, members keep"
                        + " joining and leaving: 'moldau explain group GROUP'.";
            case INVALID_COMMIT_OFFSET_SIZE -> "Commit fewer partitions at a time.";
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED,
                    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    DELEGATION_TOKEN_AUTHORIZATION_FAILED -> SECURITY;
            case INVALID_TIMESTAMP ->
                "Correct the producer's clock or the timestamps it sets; the topic's"
                        + " message.timestamp.before.max.ms and message.timestamp.after.max.ms limit their distance"
                        + " from the broker's clock.";
            case UNSUPPORTED_SASL_MECHANISM ->
                "Set the client's sasl.mechanism to one of sasl.enabled.mechanisms of the listener.";
            case ILLEGAL_SASL_STATE ->
                "Set the client's security.protocol to the listener's protocol in" + " listener.security.protocol.map.";
            case UNSUPPORTED_VERSION ->
                "Use a client that supports this node's API versions, or do without the feature. Pass a"
                        + " controller's address to --bootstrap-controller and a broker's to --bootstrap-server.";
            case TOPIC_ALREADY_EXISTS ->
                "Use another name, or 'moldau topics alter' to change it; deletion of a topic takes a moment.";
            case INVALID_PARTITIONS ->
                "Request at least 1 partition, and more than the topic has: the count cannot be reduced.";
            case INVALID_REPLICATION_FACTOR ->
                "Use at most as many replicas as there are online brokers ('moldau brokers'), or start" + " more.";
            case INVALID_REPLICA_ASSIGNMENT ->
                "Name existing brokers ('moldau brokers'), each at most once per partition, and the same"
                        + " number for every partition.";
            case INVALID_CONFIG ->
                "The error message names the invalid setting; 'moldau configs show KIND NAME --all' shows"
                        + " keys and values.";
            case NOT_CONTROLLER ->
                "The client finds the active controller automatically; 'moldau quorum status' names it.";
            case INVALID_REQUEST, UNSUPPORTED_FOR_MESSAGE_FORMAT, INVALID_UPDATE_VERSION -> CLIENT_BUG;
            case POLICY_VIOLATION ->
                "Change the request to satisfy the cluster's policy; the error message names the rule.";
            case OUT_OF_ORDER_SEQUENCE_NUMBER ->
                "This idempotent producer's sequence has a gap: records expired (delivery.timeout.ms), or"
                        + " two processes share a producer id. A Java producer recovers automatically; otherwise"
                        + " create a new producer and resend what was not acknowledged.";
            case DUPLICATE_SEQUENCE_NUMBER -> "No action is needed: the records were already written.";
            case INVALID_PRODUCER_EPOCH, PRODUCER_FENCED ->
                "A newer producer has fenced this one. Give each instance its own transactional.id, stop"
                        + " the old one, and resend its uncommitted records with the new one.";
            case INVALID_TXN_STATE, INVALID_PRODUCER_ID_MAPPING, TRANSACTION_ABORTABLE ->
                "Abort the transaction and begin another; 'moldau explain transaction ID' shows its state.";
            case INVALID_TRANSACTION_TIMEOUT ->
                "Lower the producer's transaction.timeout.ms, or raise transaction.max.timeout.ms of the brokers.";
            case CONCURRENT_TRANSACTIONS ->
                "The producer retries automatically; 'moldau explain transaction ID' shows what is" + " unfinished.";
            case TRANSACTION_COORDINATOR_FENCED,
                    STALE_CONTROLLER_EPOCH,
                    STALE_BROKER_EPOCH,
                    INELIGIBLE_REPLICA,
                    NEW_LEADER_ELECTED,
                    PRINCIPAL_DESERIALIZATION_FAILURE,
                    SNAPSHOT_NOT_FOUND,
                    POSITION_OUT_OF_RANGE,
                    INVALID_REGISTRATION,
                    INCONSISTENT_VOTER_SET,
                    UNKNOWN_CONTROLLER_ID,
                    CONTROLLER_ID_NOT_REGISTERED,
                    INVALID_VOTER_KEY,
                    FENCED_STATE_EPOCH,
                    OFFSET_MOVED_TO_TIERED_STORAGE -> BETWEEN_NODES;
            case SECURITY_DISABLED ->
                "The cluster has no authorizer: every client that reaches a listener may do everything."
                        + " Set authorizer.class.name on every node, or restrict access to the port.";
            case OPERATION_NOT_ATTEMPTED -> "Fix the other errors in the same response, and retry.";
            case KAFKA_STORAGE_ERROR ->
                "'moldau explain broker ID' names the directory. A full one accepts writes again once"
                        + " there is disk space: delete records, lower retention, or add capacity. If it failed,"
                        + " repair the disk and restart the broker; clients move to the other replicas"
                        + " automatically.";
            case LOG_DIR_NOT_FOUND -> "Name one of the broker's log.dirs: 'moldau configs show broker ID log.dirs'.";
            case SASL_AUTHENTICATION_FAILED ->
                "Check the username and password in the client's sasl.jaas.config; 'moldau users list'"
                        + " shows who has SCRAM credentials.";
            case UNKNOWN_PRODUCER_ID ->
                "The producer was idle for longer than producer.id.expiration.ms, or its records were"
                        + " deleted; current clients recover automatically.";
            case REASSIGNMENT_IN_PROGRESS ->
                "Wait until it has finished ('moldau topics describe TOPIC'), or cancel it.";
            case DELEGATION_TOKEN_AUTH_DISABLED,
                    DELEGATION_TOKEN_NOT_FOUND,
                    DELEGATION_TOKEN_OWNER_MISMATCH,
                    DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
                    DELEGATION_TOKEN_EXPIRED -> TOKENS;
            case INVALID_PRINCIPAL_TYPE -> "Write principals as User:NAME.";
            case NON_EMPTY_GROUP, GROUP_SUBSCRIBED_TO_TOPIC ->
                "Stop its consumers first; 'moldau groups describe GROUP' shows who they are.";
            case GROUP_ID_NOT_FOUND -> "'moldau groups list' shows the groups.";
            case FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH, FETCH_SESSION_TOPIC_ID_ERROR ->
                "The consumer opens a new fetch session automatically. If it keeps happening, there are"
                        + " more consumers than max.incremental.fetch.session.cache.slots.";
            case LISTENER_NOT_FOUND -> "Give every broker a listener of this name (listeners, advertised.listeners).";
            case TOPIC_DELETION_DISABLED ->
                "Set delete.topic.enable=true at the controllers and restart them, or empty the topic by its"
                        + " retention.ms.";
            case FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, UNKNOWN_TOPIC_ID, INCONSISTENT_TOPIC_ID ->
                "The client refreshes its metadata automatically. A recreated topic has a new id; 'moldau"
                        + " topics describe TOPIC' shows it.";
            case UNSUPPORTED_COMPRESSION_TYPE ->
                "zstd needs a client for Kafka 2.1 or newer: upgrade the client, or use another"
                        + " compression.type in producer and topic.";
            case OFFSET_NOT_AVAILABLE -> "The client retries automatically; a leader has just been elected.";
            case MEMBER_ID_REQUIRED -> "No action is needed: the consumer rejoins with the id it received.";
            case PREFERRED_LEADER_NOT_AVAILABLE, ELIGIBLE_LEADERS_NOT_AVAILABLE ->
                "Start the brokers that 'moldau explain partition TOPIC-N' names.";
            case ELECTION_NOT_NEEDED, NO_REASSIGNMENT_IN_PROGRESS, UNSTABLE_OFFSET_COMMIT ->
                "No action is needed; retry if you expected another result.";
            case GROUP_MAX_SIZE_REACHED -> "Start fewer consumers, or raise group.max.size of the brokers.";
            case FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID ->
                "Two consumers have the same group.instance.id: give each its own, or stop the other one.";
            case INVALID_RECORD ->
                "Give every record of a compacted topic a key, and use a producer that writes record batches of"
                        + " version 2 (Kafka 0.11 and newer).";
            case THROTTLING_QUOTA_EXCEEDED -> "Retry at a lower rate, or raise the quota ('moldau quotas').";
            case RESOURCE_NOT_FOUND -> "Name an existing resource: 'moldau users list', 'moldau configs show'.";
            case DUPLICATE_RESOURCE -> "Name each resource only once in a request.";
            case UNACCEPTABLE_CREDENTIAL ->
                "Use SCRAM-SHA-256 or SCRAM-SHA-512 with 4096 to 16384 iterations and a password that is not empty.";
            case FEATURE_UPDATE_FAILED ->
                "Use a level that every node supports; the error message names the node that does not.";
            case DUPLICATE_BROKER_REGISTRATION ->
                "Another live broker has this node.id: give each its own, and each its own log.dirs.";
            case BROKER_ID_NOT_REGISTERED -> "'moldau brokers' shows the ids; start the node, or correct the id.";
            case INCONSISTENT_CLUSTER_ID ->
                "The address belongs to another cluster: correct controller.quorum.voters or"
                        + " controller.quorum.bootstrap.servers, or give the node an empty data directory.";
            case TRANSACTIONAL_ID_NOT_FOUND ->
                "The id was never used, or has expired (transactional.id.expiration.ms).";
            case UNSUPPORTED_ASSIGNOR ->
                "Set group.remote.assignor of the consumers to one of group.consumer.assignors of the brokers.";
            case MISMATCHED_ENDPOINT_TYPE, UNSUPPORTED_ENDPOINT_TYPE ->
                "Give brokers with --bootstrap-server and controllers with --bootstrap-controller.";
            case UNKNOWN_SUBSCRIPTION_ID, TELEMETRY_TOO_LARGE ->
                "The client requests its telemetry subscription again; only some metrics are lost.";
            case INVALID_RECORD_STATE, SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH -> SHARE;
            case SHARE_SESSION_LIMIT_REACHED -> "Start fewer share consumers, or raise group.share.max.share.sessions.";
            case DUPLICATE_VOTER -> "'moldau quorum status' shows the voters; there is nothing to add.";
            case VOTER_NOT_FOUND -> "'moldau quorum status' shows the voters with their directory ids.";
            case INVALID_REGULAR_EXPRESSION -> "Correct the consumer's subscription pattern; it uses RE2 syntax.";
            case REBOOTSTRAP_REQUIRED -> "The client reconnects through its bootstrap.servers automatically.";
            case STREAMS_INVALID_TOPOLOGY,
                    STREAMS_INVALID_TOPOLOGY_EPOCH,
                    STREAMS_TOPOLOGY_FENCED,
                    STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED -> STREAMS;
            case GROUP_DELETION_FAILED ->
                "The error message has the cause; 'moldau groups describe GROUP' shows the group.";
        };
    }
}
