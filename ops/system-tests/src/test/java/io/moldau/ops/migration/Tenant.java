package io.moldau.ops.migration;

import static io.moldau.ops.migration.MigratingCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.ops.upgrade.ConsumerProtocolGroup;
import io.moldau.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// The clients of a cluster that is migrated. Its producers and its KIP-848 consumer stay open from Kafka to Moldau.
final class Tenant implements AutoCloseable {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);
    private static final TopicPartition MOVING = new TopicPartition("moving", 0);
    private static final String THROTTLE = "leader.replication.throttled.rate";
    private static final int RESUME_OFFSET = 7;

    private final MigratingCluster cluster;
    private final Admin admin;
    private final KafkaProducer<String, String> idempotent;
    private final KafkaProducer<String, String> transactional;
    private final ConsumerProtocolGroup group;
    private final List<String> topics = new ArrayList<>(List.of("orders", "payments", "profiles"));
    private Map<String, Object> remembered = Map.of();

    Tenant(MigratingCluster cluster) {
        this.cluster = cluster;
        this.admin = Admin.create(settings(Map.of()));
        this.idempotent = producer(Map.of());
        this.transactional = producer(Map.of("transactional.id", "payer", "transaction.timeout.ms", "900000"));
        this.group = new ConsumerProtocolGroup(cluster.bootstrap(), ORDERS.topic());
    }

    Admin admin() {
        return admin;
    }

    private Map<String, Object> settings(Map<String, String> more) {
        var settings = new HashMap<String, Object>(Map.of(
                "bootstrap.servers", cluster.bootstrap(),
                "default.api.timeout.ms", "" + PATIENCE.toMillis(),
                "max.block.ms", "" + PATIENCE.toMillis(),
                "delivery.timeout.ms", "" + PATIENCE.toMillis()));
        settings.putAll(more);
        return settings;
    }

    private KafkaProducer<String, String> producer(Map<String, String> more) {
        return new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer(Map<String, String> more) {
        return new KafkaConsumer<>(settings(more), new StringDeserializer(), new StringDeserializer());
    }

    /// Writes topics, a group and access rules, and leaves a transaction open.
    void moveIn() throws Exception {
        Await.until(
                "all brokers",
                PATIENCE,
                () -> admin.describeCluster().nodes().get().size()
                        == cluster.brokers().size());
        short factor = (short) cluster.brokers().size();
        admin.createTopics(List.of(
                        new NewTopic("orders", 1, factor).configs(Map.of("retention.ms", "-1")),
                        new NewTopic("payments", 1, factor),
                        new NewTopic("deleted", 1, factor),
                        new NewTopic("profiles", 1, factor)
                                .configs(Map.of(
                                        "cleanup.policy",
                                        "compact",
                                        "segment.ms",
                                        "1000",
                                        "min.cleanable.dirty.ratio",
                                        "0.01"))))
                .all()
                .get();
        admin.deleteTopics(List.of("deleted")).all().get();
        grantAccess();
        writeOrders();
        admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(RESUME_OFFSET)))
                .all()
                .get();
        for (int i = 0; i < 20; i++) {
            // The last timestamp rolls the segment.
            idempotent
                    .send(new ProducerRecord<>("profiles", 0, i < 19 ? 1L : 5000L, "user" + i % 3, "v" + i))
                    .get();
        }
        transactional.initTransactions();
        pay("committed");
        transactional.commitTransaction();
        pay("aborted");
        transactional.abortTransaction();
        pay("open");
        Await.until(
                "compaction",
                PATIENCE,
                () -> read("profiles", "read_uncommitted").size() == 4);
    }

    /// Needs Kafka 4.0 or later.
    void joinWithConsumerProtocol() throws Exception {
        group.addMember(admin);
    }

    /// With timestamps that the default retention would delete.
    void writeOrders() throws Exception {
        for (int i = 0; i < 10; i++) {
            idempotent
                    .send(new ProducerRecord<>("orders", 0, 1000L, "key", "order " + i))
                    .get();
        }
    }

    private void pay(String value) throws Exception {
        transactional.beginTransaction();
        transactional.send(new ProducerRecord<>("payments", value)).get();
    }

    private void grantAccess() throws Exception {
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "alice", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "wonderland")))
                .all()
                .get();
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                        new AccessControlEntry("User:alice", "*", AclOperation.WRITE, AclPermissionType.ALLOW))))
                .all()
                .get();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", "alice")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10_000.0)))))
                .all()
                .get();
    }

    /// Creates a topic on broker 2 and starts a move to broker 3 that a throttle holds up.
    void beginReassignment() throws Exception {
        admin.createTopics(List.of(new NewTopic("moving", Map.of(0, List.of(2)))
                        .configs(Map.of("leader.replication.throttled.replicas", "*"))))
                .all()
                .get();
        topics.add("moving");
        throttle(AlterConfigOp.OpType.SET);
        for (int i = 0; i < 12; i++) {
            idempotent
                    .send(new ProducerRecord<>("moving", i + "x".repeat(600_000)))
                    .get();
        }
        admin.alterPartitionReassignments(Map.of(MOVING, Optional.of(new NewPartitionReassignment(List.of(3)))))
                .all()
                .get();
    }

    private void throttle(AlterConfigOp.OpType operation) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, "2"),
                        List.of(new AlterConfigOp(new ConfigEntry(THROTTLE, "1"), operation))))
                .all()
                .get();
    }

    void finishReassignment() throws Exception {
        assertThat(admin.listPartitionReassignments().reassignments().get()).containsOnlyKeys(MOVING);
        throttle(AlterConfigOp.OpType.DELETE);
        Await.until(
                "the move",
                PATIENCE,
                () -> admin.listPartitionReassignments().reassignments().get().isEmpty());
        assertThat(digest("moving")).isEqualTo(remembered.get("records of moving"));
    }

    void remember() throws Exception {
        remembered = state();
    }

    void assertUnchanged() throws Exception {
        assertThat(state()).isEqualTo(remembered);
    }

    private Map<String, Object> state() throws Exception {
        var state = new TreeMap<String, Object>();
        for (String topic : topics) {
            state.put("records of " + topic, digest(topic));
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            state.put(
                    "settings of " + topic,
                    admin.describeConfigs(List.of(resource)).all().get().values().stream()
                            .flatMap(config -> config.entries().stream())
                            .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                            .sorted(Comparator.comparing(ConfigEntry::name))
                            .map(entry -> entry.name() + "=" + entry.value())
                            .toList());
        }
        admin.listTopics().listings().get().forEach(topic -> state.put("id of " + topic.name(), topic.topicId()));
        state.put("cluster", Uuid.fromString(admin.describeCluster().clusterId().get()));
        state.put(
                "acls",
                List.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()));
        state.put(
                "quotas",
                admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
        state.put("committed payments", read("payments", "read_committed"));
        return state;
    }

    /// A hash of each record by its offset.
    private Map<Long, Integer> digest(String topic) {
        var hashes = new TreeMap<Long, Integer>();
        read(topic, "read_uncommitted").forEach((offset, value) -> hashes.put(offset, value.hashCode()));
        return hashes;
    }

    private Map<Long, String> read(String topic, String isolation) {
        var partition = new TopicPartition(topic, 0);
        var values = new TreeMap<Long, String>();
        try (var consumer = consumer(Map.of("isolation.level", isolation, "fetch.max.wait.ms", "20"))) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            Await.until("the end of " + topic, PATIENCE, () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> values.put(record.offset(), record.value()));
                return consumer.position(partition) >= end;
            });
        }
        return values;
    }

    /// The groups, both producers and the access rules work as before.
    void assertClientsContinue() throws Exception {
        group.verify(admin);
        try (var consumer = consumer(Map.of("group.id", "billing", "enable.auto.commit", "false"))) {
            consumer.subscribe(List.of("orders"));
            var offsets = new ArrayList<Long>();
            Await.until("the group's records", PATIENCE, () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
                return !offsets.isEmpty();
            });
            assertThat(offsets).startsWith((long) RESUME_OFFSET);
        }
        int orders = read("orders", "read_uncommitted").size();
        assertThat(idempotent.send(new ProducerRecord<>("orders", "next")).get().offset())
                .isEqualTo(orders);
        assertThat(producers(ORDERS)).as("the producer has kept its id").hasSize(1);
        transactional.commitTransaction();
        pay("later");
        transactional.commitTransaction();
        Await.until(
                "the commits",
                PATIENCE,
                () -> read("payments", "read_committed").size() >= 3);
        assertThat(read("payments", "read_committed").values()).containsExactly("committed", "open", "later");
        assertAccessRules();
        assertThat(producers(ORDERS))
                .as("no producer id is given out twice")
                .hasSize(2)
                .doesNotContainAnyElementsOf(producers(PAYMENTS));
    }

    private List<Long> producers(TopicPartition partition) throws Exception {
        return admin.describeProducers(List.of(partition)).partitionResult(partition).get().activeProducers().stream()
                .map(producer -> producer.producerId())
                .toList();
    }

    private void assertAccessRules() throws Exception {
        var login = Map.of(
                "bootstrap.servers", "127.0.0.1:" + cluster.brokers().getLast().saslPort,
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "SCRAM-SHA-256",
                "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=alice password=wonderland;");
        try (var alice = producer(login)) {
            alice.send(new ProducerRecord<>("orders", "x".repeat(200_000))).get();
            assertThat(alice.metrics().entrySet())
                    .as("the quota throttles")
                    .anyMatch(metric -> metric.getKey().name().equals("produce-throttle-time-max")
                            && (double) metric.getValue().metricValue() > 0);
        }
        try (var alice = Admin.create(settings(login))) {
            assertThatThrownBy(() -> alice.describeTopics(List.of("payments"))
                            .allTopicNames()
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Override
    public void close() {
        group.close();
        idempotent.close(Duration.ZERO);
        transactional.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}
