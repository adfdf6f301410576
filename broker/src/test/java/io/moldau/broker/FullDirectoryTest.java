package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.api.data.BreakableStorage;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.log.space.SpaceLevel;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node whose disk runs full, as its clients see it.
class FullDirectoryTest {

    @TempDir
    Path data;

    @Test
    void producersWaitForSpaceAndEverythingElseGoesOn() throws Exception {
        var storage = new BreakableStorage();
        var faults = new FaultHandler.Recording();
        Map<String, String> settings = Map.of(
                "node.id",
                "1",
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "log.dirs",
                data.toString(),
                "offsets.topic.num.partitions",
                "1",
                "moldau.storage.full.bytes",
                "1000000",
                "moldau.storage.short.bytes",
                "2000000");
        try (Node node = Node.start(
                NodeConfig.fromProperties(settings),
                NodeServices.real().withStorage(storage).withFaults(faults))) {
            node.awaitReady(Duration.ofSeconds(30));
            var listener = node.listeners().stream()
                    .filter(it -> it.listenerName().equals("PLAINTEXT"))
                    .findFirst()
                    .orElseThrow();
            var servers = listener.host() + ":" + listener.port();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
                    var producer = producer(servers, 20_000);
                    var impatient = producer(servers, 1_500)) {
                admin.createTopics(List.of(new NewTopic("t", 1, (short) 1)))
                        .all()
                        .get();
                producer.send(new ProducerRecord<>("t", "before")).get();

                storage.leave(500_000);
                Await.whileTrue(() -> node.logDirs().spaces().getFirst().level() != SpaceLevel.FULL);
                assertThatThrownBy(() -> impatient
                                .send(new ProducerRecord<>("t", "refused"))
                                .get())
                        .hasMessageContaining("Expiring");
                var waiting = producer.send(new ProducerRecord<>("t", "waits"));
                admin.createTopics(List.of(new NewTopic("other", 1, (short) 1)))
                        .all()
                        .get();
                var partition = new TopicPartition("t", 0);
                admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(1)))
                        .all()
                        .get();
                assertThat(waiting.isDone()).isFalse();

                storage.leave(100_000);
                Await.whileTrue(() -> node.logDirs().spaces().getFirst().refusalOfEssential(1) == null);
                var brief = new AlterConsumerGroupOffsetsOptions().timeoutMs(1_000);
                assertThatThrownBy(() -> admin.alterConsumerGroupOffsets(
                                        "g", Map.of(partition, new OffsetAndMetadata(0)), brief)
                                .all()
                                .get())
                        .hasCauseInstanceOf(TimeoutException.class);

                storage.leave(50_000_000);
                assertThat(waiting.get(10, TimeUnit.SECONDS).offset()).isEqualTo(1);
            }
        }
        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void aShortageThatRetentionCannotEndPurgesTheTrash() throws Exception {
        var storage = new BreakableStorage();
        try (var cluster = TestCluster.combined(data, 1).storage(1, storage)) {
            cluster.set(1, "moldau.storage.full.bytes", "10000000").set(1, "moldau.storage.short.bytes", "20000000");
            cluster.start();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                    var producer = producer(cluster.bootstrapServers(), 60_000)) {
                admin.createTopics(List.of(new NewTopic("t", 1, (short) 1)))
                        .all()
                        .get();
                producer.send(new ProducerRecord<>("t", "deleted")).get();
                admin.deleteTopics(List.of("t")).all().get();
            }
            Node node = cluster.node(1);
            Await.until(
                    "the log to be in the trash",
                    () -> !node.logDirs().trash().logs().isEmpty());

            storage.leave(15_000_000);

            Await.until("the purge", () -> node.metadata().image().trash().isEmpty());
        }
    }

    @Test
    void aBrokerHasFoundItsQuotaWhenItIsReady() throws Exception {
        var storage = new BreakableStorage();
        storage.quotaPerFile(1_000_000);
        var faults = new FaultHandler.Recording();
        var config = NodeConfig.fromProperties(Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "log.dirs", data.toString(),
                "moldau.storage.full.bytes", "1000000",
                "moldau.storage.short.bytes", "2000000"));
        try (Node node =
                Node.start(config, NodeServices.real().withStorage(storage).withFaults(faults))) {
            node.awaitReady(Duration.ofMinutes(2));
            var space = node.logDirs().spaces().getFirst();

            assertThat(space.level()).isEqualTo(SpaceLevel.FULL);

            storage.quotaPerFile(Long.MAX_VALUE);
            Await.until("writes to resume", () -> space.level() == SpaceLevel.AMPLE);
        }
        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void aStartingBrokerDeletesNothingForALimitThatTheMetadataMayOverride() throws Exception {
        var storage = new BreakableStorage();
        storage.leave(100_000_000);
        try (var cluster = TestCluster.combined(data, 1).addBroker(2).storage(2, storage)) {
            cluster.set(2, "moldau.storage.full.bytes", "1000000").set(2, "moldau.storage.short.bytes", "200000000");
            cluster.start();
            cluster.stop(2);
            cluster.stop(1);

            var space = cluster.begin(2).logDirs().spaces().getFirst();
            Await.until("the first check of the disk", () -> space.level() == SpaceLevel.SHORT);
            assertThat(space.isConfirmedShort()).isFalse();

            cluster.start();
            Await.until("the metadata to confirm the limit", space::isConfirmedShort);
        }
    }

    /// The stop must begin within the five seconds that a start waits for its reserve.
    @Test
    @RunsIn(Part.CI)
    void aBrokerThatStopsWhileItWritesItsReserveIsNeverReady() throws Exception {
        var storage = new BreakableStorage();
        var writing = new CompletableFuture<Void>();
        storage.beforeOpen(file -> {
            if (file.endsWith(".moldau-reserve-last") && writing.complete(null)) {
                while (!Thread.currentThread().isInterrupted()) {
                    LockSupport.park();
                }
            }
        });
        storage.leave(100L << 30);
        var faults = new FaultHandler.Recording();
        var config = NodeConfig.fromProperties(
                Map.of("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0", "log.dirs", data.toString()));
        try (Node node =
                Node.start(config, NodeServices.real().withStorage(storage).withFaults(faults))) {
            writing.get();

            node.stop();

            assertThatThrownBy(() -> node.awaitReady(Duration.ofMinutes(2)))
                    .hasMessage("The node was stopped before it was ready.");
        }
        assertThat(faults.faults()).isEmpty();
    }

    private static final io.moldau.common.TopicPartition PARTITION = new io.moldau.common.TopicPartition("t", 0);

    private static PartitionRegistration registration(TestCluster cluster) {
        return Objects.requireNonNull(
                cluster.node(3).metadata().image().topics().partition(PARTITION));
    }

    @Test
    @Timeout(120)
    void aReplicaWithSpaceLeadsUntilThePreferredOneHasSomeAgain() throws Exception {
        var storage = new BreakableStorage();
        try (var cluster = TestCluster.combined(data, 3).storage(1, storage)) {
            for (int id = 1; id <= 3; id++) {
                cluster.set(id, "leader.imbalance.check.interval.seconds", "1");
                cluster.set(id, "moldau.storage.full.bytes", "1000000");
                cluster.set(id, "moldau.storage.short.bytes", "2000000");
            }
            cluster.start();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                    var producer = producer(cluster.bootstrapServers(), 30_000)) {
                admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1, 2, 3)))))
                        .all()
                        .get();
                producer.send(new ProducerRecord<>("t", "before")).get();

                storage.leave(500_000);
                Await.whileTrue(
                        () -> cluster.node(1).logDirs().spaces().getFirst().level() != SpaceLevel.FULL);
                long offset = producer.send(new ProducerRecord<>("t", "goes on"))
                        .get(10, TimeUnit.SECONDS)
                        .offset();
                assertThat(offset).isEqualTo(1);
                var moved = registration(cluster);
                assertThat(moved.leader()).isEqualTo(2);

                // Several rounds of the balance, which would give it back.
                long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
                while (System.nanoTime() < until) {
                    producer.send(new ProducerRecord<>("t", "and on")).get(10, TimeUnit.SECONDS);
                    assertThat(registration(cluster).leaderEpoch()).isEqualTo(moved.leaderEpoch());
                }

                storage.leave(50_000_000);
                while (registration(cluster).leader() != 1) {
                    producer.send(new ProducerRecord<>("t", "after")).get(10, TimeUnit.SECONDS);
                }
                assertThat(registration(cluster).leaderEpoch()).isEqualTo(moved.leaderEpoch() + 1);
            }
        }
    }

    @Test
    void aFollowerLeavesItsReserveToTheControllerAndCatchesUpLater() throws Exception {
        var storage = new BreakableStorage();
        try (var cluster = TestCluster.combined(data, 3).storage(1, storage)) {
            cluster.start();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                    var producer = producer(cluster.bootstrapServers(), 120_000)) {
                admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(3, 2, 1)))))
                        .all()
                        .get();
                producer.send(new ProducerRecord<>("t", "before")).get();
                storage.leave(6 << 20);
                var space = cluster.node(1).logDirs().spaces().getFirst();
                Await.whileTrue(() -> !space.isNearReserve());

                producer.send(new ProducerRecord<>("t", "not on the full disk")).get();

                assertThat(cluster.node(1).logDirs().logs())
                        .allMatch(log -> log.view().logEndOffset() <= 1);
                Await.whileTrue(() -> registration(cluster).isr().contains(1));
                storage.leave(100L << 30);
                Await.whileTrue(() -> !registration(cluster).isr().contains(1));
            }
        }
    }

    @Test
    void commitsAreReplicatedWhileAllDisksHaveOnlyTheirReserve() throws Exception {
        var storage = new BreakableStorage();
        try (var cluster = TestCluster.combined(data, 3)) {
            for (int id = 1; id <= 3; id++) {
                cluster.storage(id, storage).set(id, "min.insync.replicas", "2");
                cluster.set(id, "transaction.state.log.num.partitions", "1");
            }
            cluster.start();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                    var producer = new KafkaProducer<>(
                            Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "x"),
                            new StringSerializer(),
                            new StringSerializer())) {
                admin.createTopics(List.of(new NewTopic("t", 1, (short) 3)))
                        .all()
                        .get();
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("t", "open")).get();
                storage.leave(6 << 20);
                for (int id = 1; id <= 3; id++) {
                    var space = cluster.node(id).logDirs().spaces().getFirst();
                    Await.whileTrue(() -> !space.isNearReserve());
                }

                producer.commitTransaction();

                Await.until(
                        "the marker to be committed",
                        () -> admin.describeTransactions(List.of("x"))
                                        .description("x")
                                        .get()
                                        .state()
                                == TransactionState.COMPLETE_COMMIT);
            }
        }
    }

    @Test
    void aRestartedFollowerCatchesUpOnOffsetsNearItsReserve() throws Exception {
        var storage = new BreakableStorage();
        try (var cluster = TestCluster.combined(data, 3).storage(1, storage)) {
            for (int id = 1; id <= 3; id++) {
                cluster.set(id, "offsets.topic.num.partitions", "1");
                cluster.set(id, "offsets.topic.replication.factor", "3");
                cluster.set(id, "moldau.storage.full.bytes", "1000000000");
            }
            cluster.start();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
                admin.createTopics(List.of(new NewTopic("t", 1, (short) 3)))
                        .all()
                        .get();
                var offsets = Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0));
                admin.alterConsumerGroupOffsets("before", offsets).all().get();
                Await.whileTrue(() -> !offsetsIsrHasNode1(cluster));
                cluster.stop(1);
                Await.whileTrue(() -> offsetsIsrHasNode1(cluster));
                admin.alterConsumerGroupOffsets("meanwhile", offsets).all().get();
                storage.leave(9 << 20);

                cluster.begin(1).awaitReady(Duration.ofMinutes(2));

                assertThat(cluster.node(1).logDirs().spaces().getFirst().isNearReserve())
                        .isTrue();
                Await.until("node 1 to rejoin the ISR", () -> offsetsIsrHasNode1(cluster));
            }
        }
    }

    private static boolean offsetsIsrHasNode1(TestCluster cluster) {
        var offsets = new io.moldau.common.TopicPartition("__consumer_offsets", 0);
        return cluster.node(3).metadata().image().topics().partition(offsets) instanceof PartitionRegistration known
                && known.isr().contains(1);
    }

    private static KafkaProducer<String, String> producer(String servers, int deliveryMs) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        servers,
                        "linger.ms",
                        0,
                        "request.timeout.ms",
                        1_000,
                        "delivery.timeout.ms",
                        deliveryMs),
                new StringSerializer(),
                new StringSerializer());
    }
}
