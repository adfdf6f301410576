package io.moldau.ops.cli;

import com.google.protobuf.MessageLite;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.time.SystemTime;
import io.moldau.log.space.SpaceMarks;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.op.ChangeBroker;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.message.DescribeModesRequest;
import io.moldau.metadata.record.BrokerModeRecord;
import io.moldau.ops.report.GroupReport.Group;
import io.moldau.ops.report.Picture.Broker;
import io.moldau.ops.report.Picture.LogDir;
import io.moldau.ops.report.Picture.Partition;
import io.moldau.ops.report.Picture.Topic;
import io.moldau.ops.report.QuorumReport.Address;
import io.moldau.ops.report.QuorumReport.Quorum;
import io.moldau.ops.report.QuorumReport.Replica;
import io.moldau.ops.report.TransactionExplanation.OpenProducer;
import io.moldau.ops.report.TransactionExplanation.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/// A cluster behind Kafka's Admin client.
final class AdminCluster implements Cluster {

    private static final AdminCalls.Feature NO_TRANSACTIONS = new AdminCalls.Feature(
            "The brokers at %s do not support transactions, which %s needs.",
            "Use a cluster that does; an idempotent producer needs no transactions.");
    private static final AdminCalls.Feature NO_ACLS = new AdminCalls.Feature(
            "The nodes at %s have no authorizer, so they do not support ACLs, which %s needs.",
            "Every client that reaches a listener may do everything: bind it to a trusted network, or"
                    + " configure an authorizer (authorizer.class.name).");
    private static final AdminCalls.Feature NO_USERS = new AdminCalls.Feature(
            "The nodes at %s do not support SCRAM credentials, which %s needs.",
            "Every client that reaches a listener is accepted: bind it to a trusted network, or"
                    + " configure a SASL listener.");

    private final Admin admin;
    private final AdminCalls calls;
    private final AdminGroups groups;
    private final UnreadRecords unread;

    private final OperatorClient operator;

    private AdminCluster(Properties properties, Admin admin, AdminCalls calls, UnreadRecords unread) {
        this.operator = new OperatorClient(properties, calls, this::operatorNodes, new SystemTime());
        this.unread = unread;
        this.admin = admin;
        this.calls = calls;
        this.groups = new AdminGroups(admin, calls);
    }

    /// @throws ToolException if the properties are no client's properties
    static Cluster connect(Properties properties, Machine machine) {
        return Bootstrap.made(
                properties,
                () -> new AdminCluster(
                        properties,
                        Admin.create(properties),
                        Bootstrap.calls(properties, machine),
                        new UnreadRecords(properties, new SystemTime())));
    }

    @Override
    public String id() {
        return calls.get("the cluster's description", admin.describeCluster().clusterId());
    }

    @Override
    public <Q extends MessageLite, R extends MessageLite> R operate(NodeCall<Q, R> call, Q request) {
        return operator.call(call, request);
    }

    /// A node that does not know a request closes the connection, so the release is checked first.
    private Collection<org.apache.kafka.common.Node> operatorNodes(MessageLite request) {
        var supported = calls.get(
                        "the cluster's features", admin.describeFeatures().featureMetadata())
                .supportedFeatures()
                .get(MoldauVersion.FEATURE);
        if (supported == null || !OperatorClient.isKnown(supported.maxVersion(), request)) {
            throw new ToolException(
                    "A node of the cluster at " + calls.asked()
                            + " is Apache Kafka or an older release of Moldau, and does not support this command.",
                    "Upgrade all nodes, then run 'moldau upgrade finalize'.");
        }
        return calls.get("the cluster's description", admin.describeCluster().nodes());
    }

    @Override
    public Quorum quorum() {
        QuorumInfo quorum = calls.get(
                "the description of the quorum", admin.describeMetadataQuorum().quorumInfo());
        return new Quorum(
                quorum.leaderId(),
                quorum.leaderEpoch(),
                quorum.highWatermark(),
                replicas(quorum.voters()),
                replicas(quorum.observers()),
                quorum.nodes().values().stream()
                        .collect(Collectors.toMap(QuorumInfo.Node::nodeId, AdminCluster::addresses)));
    }

    private static List<Replica> replicas(List<QuorumInfo.ReplicaState> states) {
        return states.stream()
                .map(state -> new Replica(
                        state.replicaId(),
                        ours(state.replicaDirectoryId()),
                        state.logEndOffset(),
                        state.lastFetchTimestamp(),
                        state.lastCaughtUpTimestamp()))
                .toList();
    }

    private static List<Address> addresses(QuorumInfo.Node node) {
        return node.endpoints().stream()
                .map(endpoint -> new Address(endpoint.listener(), endpoint.host(), endpoint.port()))
                .toList();
    }

    @Override
    public Map<Integer, List<Address>> controllers() {
        if (!calls.asksControllers()) {
            return Map.of();
        }
        return calls.get("the list of controllers", admin.describeCluster().nodes()).stream()
                .collect(Collectors.toMap(
                        Node::id, node -> List.of(new Address("CONTROLLER", node.host(), node.port()))));
    }

    @Override
    public void addVoter(int nodeId, Uuid directoryId, List<Address> addresses) {
        var endpoints = addresses.stream()
                .map(address -> new RaftVoterEndpoint(address.listener(), address.host(), address.port()))
                .collect(Collectors.toSet());
        calls.voterChange(
                "the addition of voter " + nodeId,
                admin.addRaftVoter(nodeId, theirs(directoryId), endpoints).all());
    }

    @Override
    public void removeVoter(int nodeId, Uuid directoryId) {
        calls.voterChange(
                "the removal of voter " + nodeId,
                admin.removeRaftVoter(nodeId, theirs(directoryId)).all());
    }

    @Override
    public void unregisterController(int nodeId) {
        if (quorum().addresses().containsKey(nodeId)) {
            calls.get(
                    "the unregistration of controller " + nodeId,
                    admin.unregisterController(nodeId).all());
        }
    }

    @Override
    public Versions versions() {
        return new AdminVersions(admin, calls, this);
    }

    private static Uuid ours(org.apache.kafka.common.Uuid id) {
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    private static org.apache.kafka.common.Uuid theirs(Uuid id) {
        return new org.apache.kafka.common.Uuid(id.mostSignificantBits(), id.leastSignificantBits());
    }

    static TopicPartition ours(org.apache.kafka.common.TopicPartition partition) {
        return new TopicPartition(partition.topic(), partition.partition());
    }

    static org.apache.kafka.common.TopicPartition theirs(TopicPartition partition) {
        return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
    }

    /// The client has an entry for whatever it was asked for.
    private static <K, V> V required(Map<K, V> answers, K key) {
        return Objects.requireNonNull(answers.get(key));
    }

    // ---- Brokers.

    @Override
    public List<Broker> brokers() {
        if (calls.asksControllers()) {
            throw new ToolException(
                    "This command needs the list of brokers, which controllers do not provide.",
                    "Give a broker with --bootstrap-server instead of --bootstrap-controller.");
        }
        var described = admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
        Node controller = calls.get("the active controller", described.controller());
        return calls.get("the list of brokers", described.nodes()).stream()
                .sorted(Comparator.comparing(Node::id))
                .map(node -> new Broker(
                        node.id(),
                        node.host(),
                        node.port(),
                        Objects.requireNonNullElse(node.rack(), ""),
                        controller != null && controller.id() == node.id(),
                        node.isFenced()))
                .toList();
    }

    @Override
    public List<LogDir> logDirs(int broker) {
        var answer = admin.describeLogDirs(List.of(broker)).descriptions().get(broker);
        if (answer == null) {
            return List.of();
        }
        Map<String, LogDirDescription> dirs = calls.find(answer);
        return dirs == null
                ? List.of()
                : dirs.entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(entry -> logDir(broker, entry.getKey(), entry.getValue()))
                        .toList();
    }

    /// Asks for the mark only where there is little left: most have plenty, and Apache Kafka has none.
    private boolean isFull(int broker, long totalBytes, long usableBytes) {
        if (totalBytes <= 0 || usableBytes < 0 || usableBytes > totalBytes / 10) {
            return false;
        }
        return configs(new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker))).stream()
                .filter(setting -> setting.name().equals(MoldauKeys.STORAGE_FULL_BYTES.name()))
                .map(Setting::value)
                .anyMatch(value -> value != null
                        && usableBytes
                                < SpaceMarks.of(-1, Long.parseLong(value), -1, totalBytes)
                                        .fullBytes());
    }

    private LogDir logDir(int broker, String path, LogDirDescription dir) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        dir.replicaInfos().forEach((partition, replica) -> sizes.put(ours(partition), replica.size()));
        return new LogDir(
                path,
                dir.error() == null ? "" : String.valueOf(dir.error().getMessage()),
                dir.totalBytes().orElse(-1),
                dir.usableBytes().orElse(-1),
                isFull(broker, dir.totalBytes().orElse(-1), dir.usableBytes().orElse(-1)),
                sizes);
    }

    // ---- Topics.

    @Override
    public Set<String> topicNames() {
        return new TreeSet<>(calls.get(
                "the list of topics",
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names()));
    }

    @Override
    public List<Topic> topics(Collection<String> names) {
        var answers = admin.describeTopics(names).topicNameValues();
        return names.stream()
                .map(name -> topic(calls.get("the description of topic " + name, required(answers, name))))
                .toList();
    }

    @Override
    public Optional<Set<AclOperation>> permissions(String topic) {
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        var response = required(admin.describeTopics(List.of(topic), options).topicNameValues(), topic);
        return calls.ofTopic("the description of topic " + topic, response).map(TopicDescription::authorizedOperations);
    }

    private static Topic topic(TopicDescription topic) {
        return new Topic(
                topic.name(),
                ours(topic.topicId()),
                topic.isInternal(),
                topic.partitions().stream()
                        .map(partition -> new Partition(
                                partition.partition(),
                                partition.leader() == null
                                        ? -1
                                        : partition.leader().id(),
                                ids(partition.replicas()),
                                ids(partition.isr()),
                                partition.elr() == null ? List.of() : ids(partition.elr())))
                        .sorted(Comparator.comparing(Partition::id))
                        .toList());
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    @Override
    public void createTopic(
            String name,
            OptionalInt partitions,
            OptionalInt replicationFactor,
            Map<String, String> configs,
            boolean dryRun) {
        var topic = new NewTopic(
                        name,
                        partitions.isPresent() ? Optional.of(partitions.getAsInt()) : Optional.empty(),
                        replicationFactor.isPresent()
                                ? Optional.of((short) replicationFactor.getAsInt())
                                : Optional.empty())
                .configs(configs);
        calls.get(
                "the creation of topic " + name,
                admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(dryRun))
                        .all());
    }

    @Override
    public void deleteTopic(String name) {
        calls.get(
                "the deletion of topic " + name,
                admin.deleteTopics(List.of(name)).all());
    }

    @Override
    public TopicUsage usage(List<Topic> topics) {
        return new AdminUsage(admin, calls).of(topics);
    }

    @Override
    public void deleteRecords(Map<TopicPartition, Long> starts) {
        var responses = admin.deleteRecords(starts.entrySet().stream()
                        .collect(Collectors.toMap(
                                it -> theirs(it.getKey()), it -> RecordsToDelete.beforeOffset(it.getValue()))))
                .lowWatermarks();
        String others = starts.size() > 1 ? " (other partitions may have succeeded)" : "";
        responses.forEach(
                (partition, response) -> calls.get("the deletion of records in " + partition + others, response));
    }

    @Override
    public void addPartitions(String topic, int total) {
        calls.get(
                "the change of topic " + topic + " to " + total + " partitions",
                admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(total)))
                        .all());
    }

    @Override
    public void reassign(Map<TopicPartition, List<Integer>> replicas) {
        Map<org.apache.kafka.common.TopicPartition, Optional<NewPartitionReassignment>> wanted = new HashMap<>();
        replicas.forEach((partition, brokers) ->
                wanted.put(theirs(partition), Optional.of(new NewPartitionReassignment(brokers))));
        calls.get(
                "the change of replicas",
                admin.alterPartitionReassignments(wanted).all());
    }

    @Override
    public Map<TopicPartition, List<Integer>> reassignments() {
        Map<TopicPartition, List<Integer>> targets = new HashMap<>();
        calls.get("the reassignments", admin.listPartitionReassignments().reassignments())
                .forEach((partition, move) -> targets.put(
                        new TopicPartition(partition.topic(), partition.partition()),
                        move.replicas().stream()
                                .filter(broker -> !move.removingReplicas().contains(broker))
                                .toList()));
        return targets;
    }

    @Override
    public void cancelReassignment(TopicPartition partition) {
        calls.get(
                "the cancellation",
                admin.alterPartitionReassignments(Map.of(theirs(partition), Optional.empty()))
                        .all());
    }

    @Override
    public Map<Integer, BrokerMode> modes() {
        var level = calls.get("the cluster's features", admin.describeFeatures().featureMetadata())
                .finalizedFeatures()
                .get(MoldauVersion.FEATURE);
        if (level == null || level.maxVersionLevel() < MoldauVersion.LEVEL_2.level()) {
            return Map.of();
        }
        return operate(ChangeBroker.DESCRIBE, DescribeModesRequest.getDefaultInstance()).getModesList().stream()
                .collect(Collectors.toMap(BrokerModeRecord::getBrokerId, BrokerMode::from));
    }

    // ---- Settings.

    @Override
    public Map<ConfigResource, List<Setting>> configs(Collection<ConfigResource> resources) {
        String what = resources.size() == 1
                ? "the configuration of " + named(resources.iterator().next())
                : "the configuration of " + resources.size() + " topics or brokers";
        Map<ConfigResource, List<Setting>> settings = new HashMap<>();
        calls.get(what, admin.describeConfigs(resources).all())
                .forEach((resource, config) -> settings.put(resource, settings(config)));
        return settings;
    }

    private static List<Setting> settings(Config config) {
        return config.entries().stream()
                .map(entry -> new Setting(
                        entry.name(),
                        entry.value(),
                        entry.source().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        entry.isReadOnly(),
                        entry.isSensitive()))
                .sorted(Comparator.comparing(Setting::name))
                .toList();
    }

    @Override
    public void alterConfigs(ConfigResource resource, Map<String, Optional<String>> changes) {
        Collection<AlterConfigOp> operations = changes.entrySet().stream()
                .map(change -> new AlterConfigOp(
                        new ConfigEntry(change.getKey(), change.getValue().orElse("")),
                        change.getValue().isPresent() ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE))
                .toList();
        calls.get(
                "the change of the configuration of " + named(resource),
                admin.incrementalAlterConfigs(Map.of(resource, operations)).all());
    }

    private static String named(ConfigResource resource) {
        String type = resource.type().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return resource.isDefault() ? "all " + type + "s" : type + " " + resource.name();
    }

    // ---- Groups.

    @Override
    public List<GroupName> groups() {
        return groups.all();
    }

    @Override
    public Group group(String id) {
        return groups.one(id);
    }

    @Override
    public Group group(GroupName listed) {
        return groups.one(listed);
    }

    @Override
    public Map<TopicPartition, Long> unread(Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> ends) {
        return unread.of(offsets, ends);
    }

    @Override
    public void deleteGroup(String id) {
        groups.delete(id);
    }

    @Override
    public void commit(String group, Map<TopicPartition, Long> offsets) {
        groups.move(group, offsets);
    }

    @Override
    public Map<TopicPartition, Long> offsets(Map<TopicPartition, OffsetSpec> wanted) {
        return found(wanted, new ListOffsetsOptions());
    }

    private Map<TopicPartition, Long> found(Map<TopicPartition, OffsetSpec> wanted, ListOffsetsOptions options) {
        Set<TopicPartition> askable = led(wanted.keySet());
        var answer = admin.listOffsets(
                askable.stream()
                        .collect(Collectors.toMap(AdminCluster::theirs, partition -> required(wanted, partition))),
                options);
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : askable) {
            ListOffsetsResult.ListOffsetsResultInfo found = calls.find(answer.partitionResult(theirs(partition)));
            if (found != null) {
                offsets.put(partition, found.offset());
            }
        }
        return offsets;
    }

    /// Those that have a leader: the client would wait for the others until its time is over.
    private Set<TopicPartition> led(Collection<TopicPartition> partitions) {
        Set<TopicPartition> led = new HashSet<>();
        Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        admin.describeTopics(topics).topicNameValues().forEach((name, answer) -> {
            TopicDescription topic = calls.find(answer);
            if (topic != null) {
                topic(topic).partitions().stream()
                        .filter(partition -> !partition.offline())
                        .forEach(partition -> led.add(new TopicPartition(name, partition.id())));
            }
        });
        led.retainAll(partitions);
        return led;
    }

    // ---- Transactions.

    @Override
    public List<Transaction> transactions() {
        var listing = admin.listTransactions().all();
        try {
            return described(listing);
        } catch (ToolException e) {
            var done = listing.toCompletionStage().toCompletableFuture();
            if (done.isCompletedExceptionally() && done.exceptionNow() instanceof InvalidRequestException) {
                throw new ToolException(
                        "A broker has more transactional ids than it can list.",
                        "Give a transactional id, --producer-id or --partition.",
                        e);
            }
            throw e;
        }
    }

    @Override
    public List<Transaction> transactionsOf(long producerId) {
        return described(admin.listTransactions(new ListTransactionsOptions().filterProducerIds(List.of(producerId)))
                .all());
    }

    private List<Transaction> described(KafkaFuture<Collection<TransactionListing>> listing) {
        List<String> ids = calls.feature(NO_TRANSACTIONS, "the list of transactions", listing).stream()
                .map(TransactionListing::transactionalId)
                .toList();
        if (ids.isEmpty()) {
            return List.of();
        }
        return calls
                .get(
                        "the description of transactions",
                        admin.describeTransactions(ids).all())
                .entrySet()
                .stream()
                .map(entry -> transaction(entry.getKey(), entry.getValue()))
                .toList();
    }

    @Override
    public Transaction transaction(String id) {
        // A list is asked of every broker; only a cluster that keeps transactions has coordinators to look for.
        // The filter keeps it short, since a broker can hold more idle ids than it can list.
        var open = new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING));
        calls.feature(
                NO_TRANSACTIONS,
                "the list of transactions",
                admin.listTransactions(open).all());
        return transaction(
                id,
                calls.get(
                        "the description of transaction " + id,
                        admin.describeTransactions(List.of(id)).description(id)));
    }

    private static Transaction transaction(String id, TransactionDescription described) {
        return new Transaction(
                id,
                described.state().toString(),
                described.coordinatorId(),
                described.producerId(),
                described.producerEpoch(),
                described.transactionTimeoutMs(),
                described.transactionStartTimeMs(),
                described.topicPartitions().stream().map(AdminCluster::ours).collect(Collectors.toSet()));
    }

    @Override
    public Map<TopicPartition, List<OpenProducer>> producers(Collection<TopicPartition> partitions) {
        Set<TopicPartition> askable = led(partitions);
        var answer = admin.describeProducers(
                askable.stream().map(AdminCluster::theirs).toList());
        Map<TopicPartition, List<OpenProducer>> producers = new HashMap<>();
        for (TopicPartition partition : askable) {
            DescribeProducersResult.PartitionProducerState state =
                    calls.find(answer.partitionResult(theirs(partition)));
            if (state != null) {
                producers.put(
                        partition,
                        state.activeProducers().stream()
                                .map(producer -> new OpenProducer(
                                        producer.producerId(),
                                        producer.producerEpoch(),
                                        producer.currentTransactionStartOffset(),
                                        producer.lastTimestamp()))
                                .toList());
            }
        }
        return producers;
    }

    @Override
    public Map<TopicPartition, Long> stableEnds(Collection<TopicPartition> partitions) {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        partitions.forEach(partition -> wanted.put(partition, OffsetSpec.latest()));
        return found(wanted, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED));
    }

    // ---- Who may do what.

    @Override
    public Map<ClientQuotaEntity, Map<String, Double>> quotas() {
        return calls.get(
                "the list of quotas",
                admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
    }

    @Override
    public void alterQuotas(ClientQuotaEntity entity, Map<String, Double> set, List<String> unset) {
        List<ClientQuotaAlteration.Op> changes = new ArrayList<>();
        set.forEach((key, value) -> changes.add(new ClientQuotaAlteration.Op(key, value)));
        unset.forEach(key -> changes.add(new ClientQuotaAlteration.Op(key, null)));
        calls.get(
                "the change of quotas",
                admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, changes)))
                        .all());
    }

    @Override
    public Collection<AclBinding> acls(AclBindingFilter which) {
        return calls.feature(
                NO_ACLS, "the list of ACLs", admin.describeAcls(which).values());
    }

    @Override
    public void addAcls(Collection<AclBinding> acls) {
        calls.feature(NO_ACLS, "new ACLs", admin.createAcls(acls).all());
    }

    @Override
    public Collection<AclBinding> removeAcls(Collection<AclBindingFilter> which) {
        return calls.feature(
                NO_ACLS, "the removal of ACLs", admin.deleteAcls(which).all());
    }

    @Override
    public List<Credential> users() {
        return calls
                .feature(
                        NO_USERS,
                        "the list of users",
                        admin.describeUserScramCredentials().all())
                .values()
                .stream()
                .flatMap(user -> user.credentialInfos().stream()
                        .map(info ->
                                new Credential(user.name(), info.mechanism().mechanismName(), info.iterations())))
                .sorted(Comparator.comparing(Credential::user).thenComparing(Credential::mechanism))
                .toList();
    }

    @Override
    public void addUser(Credential credential, byte[] password) {
        var mechanism = ScramMechanism.fromMechanismName(credential.mechanism());
        calls.feature(
                NO_USERS,
                "the password of user " + credential.user(),
                admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                                credential.user(),
                                new ScramCredentialInfo(mechanism, credential.iterations()),
                                password)))
                        .all());
    }

    @Override
    public void removeUser(String user, ScramMechanism mechanism) {
        calls.feature(
                NO_USERS,
                "the removal of user " + user,
                admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion(user, mechanism)))
                        .all());
    }

    @Override
    public void close() {
        operator.close();
        unread.close();
        admin.close(Duration.ZERO);
    }
}
