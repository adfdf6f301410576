package io.moldau.ops.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A disk that runs full under load, of 120 MB: the node stays, and does all but take records of clients; those return
/// by themselves when there is space, and nothing that was acknowledged is lost.
///
/// `-Dmoldau.long=true` keeps the pressure up for ten minutes in each test.
@RunsIn({Part.CI, Part.FULL_DISK})
class FullDiskIT {

    private static final boolean LONG = Boolean.getBoolean("moldau.long");
    private static final Duration PRESSURE = LONG ? Duration.ofMinutes(10) : Duration.ZERO;

    /// So slow that one producer cannot take all new room while the other one backs off.
    private static final long BYTES_PER_SECOND = LONG ? 5_000_000 : 15_000_000;

    private static final int VOLUME_MIB = 120;
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration RETURN = Await.patienceFor(Duration.ofSeconds(10));

    /// How long a write may take that has nothing to do with the full disk.
    private static final Duration UNAFFECTED = Await.patienceFor(Duration.ofSeconds(5));

    private static final String SPREAD = "spread";
    private static final TopicPartition GREEDY = new TopicPartition("greedy", 0);
    private static final TopicPartition MODEST = new TopicPartition("modest", 0);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    private Path folder;

    /// How somebody makes room in a topic.
    private enum Relief {
        DELETE_RECORDS {
            @Override
            void on(Admin admin, TopicPartition partition, long end) throws Exception {
                admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(end)))
                        .all()
                        .get(30, TimeUnit.SECONDS);
            }
        },
        RETENTION_BYTES {
            @Override
            void on(Admin admin, TopicPartition partition, long end) throws Exception {
                configure(admin, partition.topic(), "retention.bytes", "1000000");
            }
        },
        RETENTION_MS {
            @Override
            void on(Admin admin, TopicPartition partition, long end) throws Exception {
                configure(admin, partition.topic(), "retention.ms", "100");
            }
        };

        abstract void on(Admin admin, TopicPartition partition, long end) throws Exception;
    }

    private static void configure(Admin admin, String topic, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.<AlterConfigOp>of(
                                new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get(30, TimeUnit.SECONDS);
    }

    private static ClusterPlan alone(Path folder) {
        return ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(1)
                .with("default.replication.factor", "1")
                .with("min.insync.replicas", "1")
                .with("offsets.topic.replication.factor", "1")
                .with("transaction.state.log.replication.factor", "1")
                .with("transaction.state.log.min.isr", "1")
                .with("transaction.state.log.num.partitions", "1")
                .with("offsets.topic.num.partitions", "1");
    }

    @Test
    void aNodeTakesRecordsAgainWhenThereIsSpace() throws Exception {
        SmallVolume.assumePossible(folder);
        try (var volume = SmallVolume.mount(folder.resolve("disk"), VOLUME_MIB);
                var cluster = ClusterProcesses.start(
                        alone(folder).with("log.dirs", volume.data().toString()));
                var node = new NodePage(cluster.node(1).plan().adminUrl())) {
            if (!LONG) {
                volume.leave(50 << 20);
            }
            cluster.view()
                    .createTopic(
                            GREEDY.topic(),
                            1,
                            Map.of("segment.bytes", "4000000", "moldau.storage.budget.bytes", "10000000"));
            cluster.view().createTopic(MODEST.topic(), 1, Map.of("segment.bytes", "4000000"));
            cluster.view().createTopic(ORDERS.topic(), 1, Map.of());
            try (var greedy = new PressingLoad(cluster.bootstrap(), GREEDY, BYTES_PER_SECOND)) {
                cluster.await(
                        "space to be short",
                        SOON,
                        () -> node.level("data") == NodePage.SHORT
                                && greedy.silence().toMillis() > 500);
                assertThat(refusal(cluster.bootstrap(), GREEDY.topic()))
                        .contains("moldau.storage.budget.bytes", GREEDY.topic());
                try (var open = transaction(cluster.bootstrap());
                        var modest = new PressingLoad(cluster.bootstrap(), MODEST, BYTES_PER_SECOND)) {
                    cluster.await("writes within the budget", RETURN, () -> modest.acknowledged() > 0);
                    keepFull(cluster, node, open, List.of(greedy, modest));
                    // Else there may be too few records to make room by deleting them.
                    awaitFull(cluster, node, List.of(greedy, modest));
                    startsOnAFullDisk(cluster, volume, List.of(greedy, modest));
                }
            }
        }
    }

    private static void keepFull(
            ClusterProcesses cluster, NodePage node, KafkaProducer<String, String> open, List<PressingLoad> loads)
            throws Exception {
        var admin = cluster.view().admin();
        int rounds = 0;
        long readBack = 0;
        var longest = Duration.ZERO;
        long began = System.nanoTime();
        do {
            var relief = Relief.values()[rounds++ % Relief.values().length];
            awaitFull(cluster, node, loads);
            if (rounds == 1) {
                open.commitTransaction();
            }
            assertThat(refusal(cluster.bootstrap(), MODEST.topic())).contains("is full", "retention");
            for (var load : loads) {
                readBack += load.readBack();
            }
            administer(admin, GREEDY, rounds);
            var ready = node.get("/ready");
            assertThat(ready.statusCode()).isEqualTo(200);
            assertThat(ready.body()).contains("rejects produce requests");
            longest = max(longest, relieve(admin, relief, loads));
        } while (rounds < Relief.values().length || System.nanoTime() - began < PRESSURE.toNanos());
        System.out.printf(
                "one directory: %d times full, %d records acknowledged, %d read back, none lost, %d refusals, writes"
                        + " back after %d ms at most%n",
                rounds, acknowledged(loads), readBack, node.refused(), longest.toMillis());
    }

    private static void awaitFull(ClusterProcesses cluster, NodePage node, List<PressingLoad> loads) {
        cluster.await(
                "the disk to be full",
                SOON,
                () -> node.level("data") == NodePage.FULL
                        && loads.stream().allMatch(load -> load.silence().toMillis() > 500));
    }

    /// @return how long it took until all were acknowledged again
    private static Duration relieve(Admin admin, Relief relief, List<PressingLoad> loads) throws Exception {
        long at = System.nanoTime();
        var before = loads.stream().collect(Collectors.toMap(load -> load, PressingLoad::acknowledged));
        for (var load : loads) {
            relief.on(admin, load.target(), load.acknowledged());
        }
        // Not the next acknowledgement from now on: a producer may have filled its share of the room already.
        before.forEach((load, count) ->
                Await.until("writes to " + load.target(), RETURN, () -> load.acknowledged() > count, relief::name));
        var back = Duration.ofNanos(System.nanoTime() - at);
        for (var load : loads) {
            configure(admin, load.target().topic(), "retention.ms", "-1");
            configure(admin, load.target().topic(), "retention.bytes", "-1");
        }
        return back;
    }

    /// Somebody else takes the last byte, the reserve too, and the node is killed: it starts there, and is where
    /// records can be deleted.
    private static void startsOnAFullDisk(ClusterProcesses cluster, SmallVolume volume, List<PressingLoad> loads)
            throws Exception {
        volume.leave(0);
        Await.pass(Duration.ofSeconds(1));
        volume.leave(0);
        cluster.node(1).kill();
        cluster.node(1).start();
        for (var load : loads) {
            load.readBack();
        }
        relieve(cluster.view().admin(), Relief.DELETE_RECORDS, loads);
        for (var load : loads) {
            load.readBack();
        }
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private static long acknowledged(List<PressingLoad> loads) {
        return loads.stream().mapToLong(PressingLoad::acknowledged).sum();
    }

    @Test
    void oneOfThreeDirectoriesIsFullAndTheOthersServe() throws Exception {
        SmallVolume.assumePossible(folder);
        var plain = List.of(
                folder.resolve("plain-1").toString(), folder.resolve("plain-2").toString());
        try (var volume = SmallVolume.mount(folder.resolve("disk"), VOLUME_MIB);
                var cluster = ClusterProcesses.start(alone(folder)
                        .with("log.dirs", plain.getFirst() + "," + volume.data() + "," + plain.getLast()));
                var node = new NodePage(cluster.node(1).plan().adminUrl())) {
            cluster.view().createTopic(SPREAD, 9, Map.of("segment.bytes", "4000000", "retention.bytes", "20000000"));
            cluster.await(
                    "the partitions to be there", SOON, () -> places(cluster).size() == 9);
            var places = places(cluster);
            var inFull = of(places, volume.data().toString());
            try (var stays = load(cluster, inFull.getFirst());
                    var moves = load(cluster, inFull.getLast());
                    var other = load(cluster, of(places, plain.getFirst()).getFirst());
                    var another = load(cluster, of(places, plain.getLast()).getFirst())) {
                var loads = List.of(stays, moves, other, another);
                for (var load : loads) {
                    load.awaitWrites(RETURN);
                }
                int rounds = 0;
                var longest = Duration.ZERO;
                long began = System.nanoTime();
                do {
                    rounds++;
                    cluster.await("writes to the full directory to stop", SOON, () -> {
                        // Again and again: retention lets go of what it can.
                        volume.leave(0);
                        return node.level(volume.data().toString()) == NodePage.FULL
                                && stays.silence().toMillis() > 500;
                    });
                    other.awaitWrites(UNAFFECTED);
                    another.awaitWrites(UNAFFECTED);
                    if (rounds == 1) {
                        move(cluster, moves.target(), plain.getFirst());
                        moves.awaitWrites(RETURN);
                    }
                    // Commits need a few bytes there, too: it stays full, and not to the last one.
                    volume.leave(4 << 20);
                    administer(cluster.view().admin(), stays.target(), rounds);
                    assertThat(node.get("/ready").statusCode()).isEqualTo(200);
                    long at = System.nanoTime();
                    volume.free();
                    stays.awaitWrites(RETURN);
                    longest = max(longest, Duration.ofNanos(System.nanoTime() - at));
                    for (var load : loads) {
                        load.readBack();
                    }
                } while (System.nanoTime() - began < PRESSURE.toNanos());
                System.out.printf(
                        "one of three directories: %d times full, %d records acknowledged, none lost, %d refusals,"
                                + " writes back after %d ms at most%n",
                        rounds, acknowledged(loads), node.refused(), longest.toMillis());
            }
        }
    }

    private static PressingLoad load(ClusterProcesses cluster, TopicPartition partition) {
        return new PressingLoad(cluster.bootstrap(), partition, 1_000_000);
    }

    /// The directory of each partition.
    private static Map<TopicPartition, String> places(ClusterProcesses cluster) throws Exception {
        var places = new HashMap<TopicPartition, String>();
        cluster.view()
                .admin()
                .describeLogDirs(List.of(1))
                .allDescriptions()
                .get(30, TimeUnit.SECONDS)
                .values()
                .forEach(dirs -> dirs.forEach((path, dir) -> dir.replicaInfos().keySet().stream()
                        .filter(partition -> partition.topic().equals(SPREAD))
                        .forEach(partition -> places.put(partition, path))));
        return places;
    }

    private static List<TopicPartition> of(Map<TopicPartition, String> places, String directory) {
        var there = places.entrySet().stream()
                .filter(place -> place.getValue().equals(directory))
                .map(Map.Entry::getKey)
                .toList();
        assertThat(there).as("partitions in %s of %s", directory, places).hasSizeGreaterThan(1);
        return there;
    }

    private static void move(ClusterProcesses cluster, TopicPartition partition, String directory) throws Exception {
        var replica = new TopicPartitionReplica(partition.topic(), partition.partition(), 1);
        cluster.view()
                .admin()
                .alterReplicaLogDirs(Map.of(replica, directory))
                .all()
                .get(30, TimeUnit.SECONDS);
    }

    /// The reserve serves deletions and more. Once somebody else has taken that too, and the log cannot grow, the
    /// controller pauses and says why. The broker continues, and the controller is back when there is space.
    @Test
    @RunsIn({Part.CI, Part.FULL_METADATA_DISK})
    void theDiskOfTheMetadataIsFull() throws Exception {
        SmallVolume.assumePossible(folder);
        try (var volume = SmallVolume.mount(folder.resolve("disk"), VOLUME_MIB);
                var cluster = ClusterProcesses.start(
                        alone(folder).with("metadata.log.dir", volume.data().toString()));
                var node = new NodePage(cluster.node(1).plan().adminUrl())) {
            var admin = cluster.view().admin();
            cluster.view().createTopic(GREEDY.topic(), 1, Map.of("retention.bytes", "20000000"));
            try (var load = new PressingLoad(cluster.bootstrap(), GREEDY, 1_000_000)) {
                load.awaitWrites(RETURN);
                int rounds = 0;
                long written = 0;
                long began = System.nanoTime();
                do {
                    rounds++;
                    volume.leave(0);
                    cluster.await(
                            "the node to see it",
                            SOON,
                            () -> node.level(volume.data().toString()) == NodePage.FULL);
                    administer(admin, GREEDY, rounds);
                    load.awaitWrites(UNAFFECTED);
                    volume.leave(0);
                    written += writeMetadata(admin, rounds, () -> isPaused(cluster, 1));
                    assertThat(node.get("/ready").body())
                            .as("the node, after %d requests", written)
                            .contains("The disk of the metadata log is full", "Free disk space");
                    // Longer than a session, and than the delay of a retry.
                    Await.pass(Duration.ofSeconds(10));
                    load.awaitWrites(UNAFFECTED);
                    assertThat(node.get("/ready").statusCode()).isEqualTo(200);
                    volume.free();
                    cluster.await("the controller to continue", SOON, () -> !isPaused(cluster, 1));
                    administer(admin, GREEDY, rounds);
                    restartOnFullDisk(cluster, node, volume, rounds);
                    load.awaitWrites(RETURN);
                    load.readBack();
                    assertThat(admin.listTopics().names().get(30, TimeUnit.SECONDS))
                            .containsExactly(GREEDY.topic());
                } while (System.nanoTime() - began < PRESSURE.toNanos());
                System.out.printf(
                        "the disk of the metadata: %d times full, %d records acknowledged, none lost, paused after %d"
                                + " requests each time%n",
                        rounds, load.acknowledged(), written / rounds);
            }
        }
    }

    /// A start may find too little space. It is then repeated, as by a service manager.
    private static void restartOnFullDisk(ClusterProcesses cluster, NodePage node, SmallVolume volume, int round)
            throws Exception {
        volume.leave(0);
        cluster.await("the node to see it", SOON, () -> node.level(volume.data().toString()) == NodePage.FULL);
        volume.leave(0);
        writeMetadata(cluster.view().admin(), round, () -> isPaused(cluster, 1));
        assertThat(isPaused(cluster, 1)).isTrue();
        cluster.node(1).kill();
        cluster.node(1).start();
        volume.free();
        cluster.await("the node to serve again", SOON, () -> {
            if (!cluster.node(1).alive()) {
                cluster.node(1).start();
            }
            return node.get("/ready").statusCode() == 200;
        });
    }

    /// The broker in the process of a paused controller takes its metadata from the others.
    @Test
    @RunsIn(Part.FULL_DISK_CLUSTER)
    void aCombinedNodeServesWhileItsMetadataDiskIsFull() throws Exception {
        SmallVolume.assumePossible(folder);
        try (var volume = SmallVolume.mount(folder.resolve("disk"), VOLUME_MIB);
                var cluster = ClusterProcesses.start(
                        ClusterPlan.of(Subject.MOLDAU, folder).combined(3))) {
            cluster.node(1).kill();
            cluster.node(1)
                    .reconfigure(settings ->
                            settings.put("metadata.log.dir", volume.data().toString()));
            cluster.node(1).start();
            var admin = cluster.view().admin();
            try (var node = new NodePage(cluster.node(1).plan().adminUrl())) {
                cluster.await(
                        "node 1 to be ready", SOON, () -> node.get("/ready").statusCode() == 200);
                volume.leave(0);
                Await.pass(Duration.ofSeconds(1));
                volume.leave(0);
                writeMetadata(admin, 1, () -> isPaused(cluster, 1));
                assertThat(isPaused(cluster, 1)).isTrue();

                var topic = new NewTopic(GREEDY.topic(), Map.of(0, List.of(1, 2, 3)));
                admin.createTopics(List.of(topic)).all().get(30, TimeUnit.SECONDS);
                try (var load = new PressingLoad(cluster.bootstrap(), GREEDY, 100_000)) {
                    load.awaitWrites(RETURN);
                    // Longer than a session.
                    Await.pass(Duration.ofSeconds(10));
                    assertThat(cluster.view().leader(GREEDY.topic(), 0)).isEqualTo(1);
                    assertThat(node.get("/ready").statusCode()).isEqualTo(200);
                    volume.free();
                    cluster.await("its controller to continue", SOON, () -> !isPaused(cluster, 1));
                    load.awaitWrites(RETURN);
                    load.readBack();
                }
            }
        }
    }

    private static boolean isPaused(ClusterProcesses cluster, int id) {
        try (var node = new NodePage(cluster.node(id).plan().adminUrl())) {
            return node.get("/ready").body().contains("metadata_disk_stalled");
        } catch (Exception e) {
            throw new AssertionError("Node " + id + " does not respond: " + cluster.words(), e);
        }
    }

    /// Has the metadata log grow until that cannot go on; the metadata itself does not, for it is the same settings
    /// again and again.
    ///
    /// @return how many requests were answered
    private static long writeMetadata(Admin admin, int round, BooleanSupplier ended) throws Exception {
        int request = 0;
        for (; request < 500 && !ended.getAsBoolean(); request++) {
            var timeoutMs = String.valueOf(45_000 + (request + round) % 2);
            var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
            for (int group = 0; group < 50; group++) {
                changes.put(
                        new ConfigResource(ConfigResource.Type.GROUP, "g".repeat(1_000) + group),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("consumer.session.timeout.ms", timeoutMs), AlterConfigOp.OpType.SET)));
            }
            try {
                admin.incrementalAlterConfigs(changes, new AlterConfigsOptions().timeoutMs(5_000))
                        .all()
                        .get(30, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                if (ended.getAsBoolean()) {
                    return request;
                }
                throw e;
            }
        }
        return request;
    }

    @Test
    @RunsIn(Part.FULL_DISK_CLUSTER)
    void oneOfThreeBrokersIsFullAndTheOthersLead() throws Exception {
        SmallVolume.assumePossible(folder);
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(4)
                .brokers(1, 2, 3)
                .with("leader.imbalance.check.interval.seconds", "2");
        try (var volume = SmallVolume.mount(folder.resolve("node-1/data"), VOLUME_MIB);
                var cluster = ClusterProcesses.start(plan)) {
            var topic = new NewTopic(GREEDY.topic(), Map.of(0, List.of(1, 2, 3)))
                    .configs(Map.of("min.insync.replicas", "2", "segment.bytes", "4000000"));
            cluster.view().admin().createTopics(List.of(topic)).all().get(30, TimeUnit.SECONDS);
            try (var load = new PressingLoad(cluster.bootstrap(), GREEDY, 2_000_000)) {
                load.awaitWrites(RETURN);
                assertThat(cluster.view().leader(GREEDY.topic(), 0)).isEqualTo(1);
                volume.leave(4 << 20);
                // It follows until the last byte is written, and then must not hold up the others.
                var longestMs = new AtomicLong();
                cluster.await("the full replica to leave the ISR", SOON, () -> {
                    longestMs.accumulateAndGet(load.silence().toMillis(), Math::max);
                    return cluster.view().partitions(GREEDY.topic()).getFirst().isr().stream()
                            .noneMatch(node -> node.id() == 1);
                });
                long lastMs = load.silence().plus(load.awaitWrites(RETURN)).toMillis();
                assertThat(longestMs.accumulateAndGet(lastMs, Math::max)).isLessThan(RETURN.toMillis());
                assertThat(cluster.view().leader(GREEDY.topic(), 0)).isNotEqualTo(1);

                configure(cluster.view().admin(), GREEDY.topic(), "retention.bytes", "10000000");
                volume.free();
                cluster.await(
                        "the preferred leader to have it back",
                        SOON,
                        () -> cluster.view().leader(GREEDY.topic(), 0) == 1);
                load.awaitWrites(RETURN);
                load.readBack();
                System.out.printf(
                        "one of three brokers: %d records acknowledged, none lost, no write for %d ms at most%n",
                        load.acknowledged(), longestMs.get());
            }
        }
    }

    @Test
    @RunsIn(Part.FULL_DISK_CLUSTER)
    void oneOfThreeControllersIsFullAndTheOthersGoOn() throws Exception {
        SmallVolume.assumePossible(folder);
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(1, 2, 3)
                .brokers(4)
                .with("default.replication.factor", "1")
                .with("min.insync.replicas", "1")
                .with("offsets.topic.replication.factor", "1")
                .with("offsets.topic.num.partitions", "1");
        var volumes = new HashMap<Integer, SmallVolume>();
        try {
            for (int id = 1; id <= 3; id++) {
                volumes.put(id, SmallVolume.mount(folder.resolve("node-" + id + "/data"), VOLUME_MIB));
            }
            try (var cluster = ClusterProcesses.start(plan)) {
                var admin = cluster.view().admin();
                cluster.view().createTopic(GREEDY.topic(), 1, Map.of());
                for (int round = 1; round <= 6; round++) {
                    int full = cluster.view().activeController();
                    var volume = Objects.requireNonNull(volumes.get(full));
                    volume.leave(0);
                    Await.pass(Duration.ofSeconds(1));
                    volume.leave(0);
                    writeMetadata(admin, round, () -> isPaused(cluster, full));
                    assertThat(isPaused(cluster, full)).isTrue();
                    administer(admin, GREEDY, round);
                    assertThat(cluster.view().activeController()).isNotEqualTo(full);
                    volume.free();
                    cluster.await("controller " + full + " to have caught up", SOON, () -> {
                        var voters = cluster.view().quorum().voters();
                        long end = voters.stream()
                                .mapToLong(QuorumInfo.ReplicaState::logEndOffset)
                                .max()
                                .orElseThrow();
                        return voters.stream()
                                .allMatch(voter -> voter.logEndOffset() == end
                                        && voter.lastCaughtUpTimestamp().isPresent());
                    });
                }
            }
        } finally {
            for (var volume : volumes.values()) {
                volume.close();
            }
        }
    }

    /// Everything else that somebody may want of a node whose disk is full.
    private static void administer(Admin admin, TopicPartition partition, long round) throws Exception {
        var topic = "made-" + round;
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get(30, TimeUnit.SECONDS);
        admin.alterConsumerGroupOffsets("group", Map.of(partition, new OffsetAndMetadata(round)))
                .all()
                .get(30, TimeUnit.SECONDS);
        assertThat(Objects.requireNonNull(admin.listConsumerGroupOffsets("group")
                                .partitionsToOffsetAndMetadata()
                                .get(30, TimeUnit.SECONDS)
                                .get(partition))
                        .offset())
                .isEqualTo(round);
        admin.deleteTopics(List.of(topic)).all().get(30, TimeUnit.SECONDS);
    }

    /// With a record in it.
    private static KafkaProducer<String, String> transaction(String bootstrap) throws Exception {
        var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", "orders"),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(ORDERS.topic(), "order")).get(30, TimeUnit.SECONDS);
        return producer;
    }

    /// What a producer is told that does not try again.
    private static String refusal(String bootstrap, String topic) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "retries", 0, "enable.idempotence", "false"),
                new StringSerializer(),
                new StringSerializer())) {
            var refused = new ArrayList<String>();
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, "one more"))
                            .get(30, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(KafkaStorageException.class)
                    .satisfies(e -> refused.add(String.valueOf(e.getMessage())));
            return refused.getFirst();
        }
    }
}
