package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.ALLOCATE_PRODUCER_IDS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_PARTITION;
import static org.apache.kafka.common.protocol.ApiKeys.ASSIGN_REPLICAS_TO_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.BEGIN_QUORUM_EPOCH;
import static org.apache.kafka.common.protocol.ApiKeys.BROKER_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.BROKER_REGISTRATION;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLUSTER;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.END_QUORUM_EPOCH;
import static org.apache.kafka.common.protocol.ApiKeys.ENVELOPE;
import static org.apache.kafka.common.protocol.ApiKeys.EXPIRE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH_SNAPSHOT;
import static org.apache.kafka.common.protocol.ApiKeys.REMOVE_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.RENEW_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.SASL_AUTHENTICATE;
import static org.apache.kafka.common.protocol.ApiKeys.SASL_HANDSHAKE;
import static org.apache.kafka.common.protocol.ApiKeys.UNREGISTER_BROKER;
import static org.apache.kafka.common.protocol.ApiKeys.UPDATE_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.VOTE;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/// Which APIs and versions were sent and had their answers compared. Owned by the script's thread.
final class Coverage {

    /// Success would change who belongs to the cluster.
    private static final Set<ApiKeys> MEMBERSHIP =
            Set.of(ADD_RAFT_VOTER, REMOVE_RAFT_VOTER, UPDATE_RAFT_VOTER, UNREGISTER_BROKER);

    /// Success takes a login, which the gate's controller listener does not offer.
    private static final Set<ApiKeys> LOGINS = Set.of(
            SASL_HANDSHAKE,
            SASL_AUTHENTICATE,
            CREATE_DELEGATION_TOKEN,
            RENEW_DELEGATION_TOKEN,
            EXPIRE_DELEGATION_TOKEN,
            DESCRIBE_DELEGATION_TOKEN);

    /// Only Kafka's controllers advertise these. If Moldau's did, their rows in the list of differences would fail.
    private static final Set<ApiKeys> BETWEEN_KAFKA_NODES = Set.of(
            FETCH,
            VOTE,
            BEGIN_QUORUM_EPOCH,
            END_QUORUM_EPOCH,
            ALTER_PARTITION,
            ENVELOPE,
            FETCH_SNAPSHOT,
            BROKER_REGISTRATION,
            BROKER_HEARTBEAT,
            ALLOCATE_PRODUCER_IDS,
            ASSIGN_REPLICAS_TO_DIRS);

    private final Map<String, Boolean> succeeded = new HashMap<>();

    void count(Listener listener, ApiKeys api, int version, boolean success) {
        succeeded.merge(listener.label(api, version), success, Boolean::logicalOr);
    }

    /// The versions of a range that were never sent, or only ever refused. Two equal refusals of a mistaken request
    /// would show nothing.
    List<String> gaps(Listener listener, ApiKeys api, int lowest, int highest) {
        if (listener == Listener.CONTROLLER && BETWEEN_KAFKA_NODES.contains(api)) {
            return List.of();
        }
        var gaps = new ArrayList<String>();
        for (int version = lowest; version <= highest; version++) {
            Boolean success = succeeded.get(listener.label(api, version));
            if (success == null) {
                gaps.add(listener.label(api, version) + " never sent");
            } else if (!success && canSucceed(listener, api, version)) {
                gaps.add(listener.label(api, version) + " always refused");
            }
        }
        return gaps;
    }

    private static boolean canSucceed(Listener listener, ApiKeys api, int version) {
        // Version 0 can only ask for brokers; Kafka's controller advertises the other API without serving it.
        if (listener == Listener.CONTROLLER
                && ((api == DESCRIBE_CLUSTER && version == 0) || api == DESCRIBE_USER_SCRAM_CREDENTIALS)) {
            return false;
        }
        return version >= api.oldestVersion()
                && !MEMBERSHIP.contains(api)
                && !(listener == Listener.CONTROLLER && LOGINS.contains(api));
    }
}
