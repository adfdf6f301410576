package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.TrashNames;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Writes or reads hang in one of the two log directories of broker 2.
@RunsIn(Part.CI)
class StalledDiskTest {
    /// Each has partition 0 on the disk that hangs, and partition 1 on the other.
    private static final Map<String, List<Integer>> TOPICS =
            Map.of("alone", List.of(2), "deleted", List.of(2), "led", List.of(2, 1), "followed", List.of(1, 2));

    /// The cleaner examines such a log in every round.
    private static final Map<String, String> NEVER_DUE =
            Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.compaction.lag.ms", "3600000");

    private final Set<String> waitingThreads = ConcurrentHashMap.newKeySet();
    private volatile CountDownLatch gate = new CountDownLatch(0);
    private volatile String hangingCall = "write";
    private volatile String hangingSuffix = "";
    private volatile String hangingThread = "";
    private volatile boolean otherDiskFails;
    private final AtomicLong scrubReads = new AtomicLong();
    private String placement = "count";
    private List<String> directoryNames = List.of("sick", "healthy");
    private long scrubIntervalMs = TimeUnit.DAYS.toMillis(7);

    @TempDir
    private Path data;

    @Test
    void theOtherDirectoryIsServedAndLeadersMoveUntilTheDiskResponds() throws Exception {
        try (var cluster = start();
                var toAlone = producer(cluster);
                var toLed = producer(cluster);
                var other = producer(cluster)) {
            for (String topic : TOPICS.keySet()) {
                send(other, topic, 0).get();
                send(other, topic, 1).get();
            }
            rollSegment(other, "alone");
            var waiting = new ArrayList<Future<RecordMetadata>>();
            gate = new CountDownLatch(1);
            try {
                for (int i = 0; i < 5; i++) {
                    waiting.add(send(toAlone, "alone", 0));
                }
                var _ = send(toLed, "led", 0);
                var followed = send(other, "followed", 0);
                Await.until("a write that hangs", () -> waitingThreads.stream().anyMatch(it -> it.contains("writer")));

                send(other, "alone", 1).get(1, TimeUnit.MINUTES);
                Await.until("the hazard", () -> cluster.hazards(2).count(Hazard.LOG_DIRECTORY_STALLED) == 1);
                Await.until("the new leader", () -> partition(cluster, "led", 0).leader() == 1);
                followed.get(1, TimeUnit.MINUTES);
                for (String topic : List.of("led", "followed")) {
                    send(other, topic, 0).get(1, TimeUnit.MINUTES);
                    send(other, topic, 1).get(1, TimeUnit.MINUTES);
                    assertThat(partition(cluster, topic, 1).isr()).hasSize(2);
                }
                // Its connection has the append that hangs.
                send(toAlone, "alone", 1).get(1, TimeUnit.MINUTES);
                assertThatTopicsCanBeReplaced(cluster);
                assertThatTheOtherDirectoryIsCleanedUp(cluster, other);
                assertThat(cluster.hazards(2).blocksReadiness()).isTrue();
                assertThat(waiting).noneMatch(Future::isDone);
            } finally {
                gate.countDown();
            }

            var offsets = new ArrayList<Long>();
            for (Future<RecordMetadata> record : waiting) {
                offsets.add(record.get(1, TimeUnit.MINUTES).offset());
            }
            assertThat(offsets).isEqualTo(LongStream.rangeClosed(3, 7).boxed().toList());
            Await.until("no hazard", () -> cluster.hazards(2).count(Hazard.LOG_DIRECTORY_STALLED) == 0);
            try (var fresh = producer(cluster)) {
                assertThat(send(fresh, "deleted", 0).get(1, TimeUnit.MINUTES).offset())
                        .isZero();
            }
            for (String topic : List.of("led", "followed")) {
                Await.until(
                        "the ISR of " + topic,
                        () -> partition(cluster, topic, 0).isr().size() == 2);
            }
        }
    }

    @Test
    void theOtherDirectoryIsTieredWhileAnUploadHangs() throws Exception {
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster)) {
            for (String name : List.of("sick", "healthy")) {
                cluster.node(2).logDirs().prefer(new TopicPartition(name, 0), data.resolve(name));
                var topic = new NewTopic(name, Map.of(0, List.of(2)))
                        .configs(Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
                admin.createTopics(List.of(topic)).all().get();
            }
            hangingCall = "read";
            gate = new CountDownLatch(1);
            try {
                send(producer, "sick", 0).get(1, TimeUnit.MINUTES);
                Await.until(
                        "an upload that hangs", () -> waitingThreads.stream().anyMatch(it -> it.contains("tier")));

                send(producer, "healthy", 0).get(1, TimeUnit.MINUTES);
                Await.until("the other upload", () -> log(cluster, "healthy").logStartOffset() == 1);
            } finally {
                gate.countDown();
            }
            Await.until("the first upload", () -> log(cluster, "sick").logStartOffset() == 1);
        }
    }

    @Test
    void theOtherDirectoryIsScrubbedWhileAScrubHangs() throws Exception {
        scrubIntervalMs = 1_000;
        try (var cluster = start();
                var producer = producer(cluster)) {
            hangingCall = "read";
            send(producer, "deleted", 0).get();
            send(producer, "deleted", 1).get();
            log(cluster, "deleted").roll();
            Objects.requireNonNull(cluster.node(2).logDirs().get(new TopicPartition("deleted", 1)))
                    .roll();
            gate = new CountDownLatch(1);
            try {
                Await.until("a scrub that hangs", () -> waitingThreads.stream().anyMatch(it -> it.contains("scrub")));
                long before = scrubReads.get();
                Await.until("the other scrub", () -> scrubReads.get() > before);
            } finally {
                gate.countDown();
            }
        }
    }

    @Test
    void thePlacementOfANewLogDoesNotWaitForTheFreeSpace() throws Exception {
        placement = "free-bytes";
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")));
                var producer = producer(cluster)) {
            Await.until(
                    "the first check",
                    () -> log(cluster, "alone").space().state().usableBytes() >= 0);
            hangingThread = "metadata-loader";
            hangingCall = "usableBytes";
            gate = new CountDownLatch(1);
            try {
                admin.createTopics(List.of(new NewTopic("new", Map.of(0, List.of(2)))))
                        .all()
                        .get();

                assertThat(send(producer, "new", 0).get(1, TimeUnit.MINUTES).offset())
                        .isZero();
            } finally {
                gate.countDown();
            }
        }
    }

    @Test
    void aFailureThatTheHungDiskCannotRecordHoldsUpOnlyNewPartitionsWithoutOtherReplicas() throws Exception {
        directoryNames = List.of("sick", "healthy", "third");
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")));
                var toFailed = producer(cluster);
                var producer = producer(cluster)) {
            send(producer, "alone", 0).get(1, TimeUnit.MINUTES);
            hangingSuffix = "moldau-run-witness";
            gate = new CountDownLatch(1);
            try {
                otherDiskFails = true;
                var _ = send(toFailed, "led", 1);
                Await.until(
                        "the failure",
                        () -> cluster.node(2).logDirs().directories().get(1) instanceof LogDirState.Offline);
                for (String topic : List.of("new", "next")) {
                    admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(2)))))
                            .all()
                            .get();
                    Await.until(
                            "broker 2 has the metadata of " + topic,
                            () -> cluster.node(2).metadata().image().topics().topic(topic) != null);
                }
                assertThat(cluster.node(2).logDirs().get(new TopicPartition("new", 0)))
                        .as("a log before the failure is recorded")
                        .isNull();

                var replicated = new NewTopic("replicated", Map.of(0, List.of(2, 1)))
                        .configs(Map.of("min.insync.replicas", "1"));
                admin.createTopics(List.of(replicated)).all().get();
                assertThat(send(producer, "replicated", 0)
                                .get(1, TimeUnit.MINUTES)
                                .offset())
                        .isZero();
            } finally {
                gate.countDown();
            }

            assertThat(send(producer, "new", 0).get(1, TimeUnit.MINUTES).offset())
                    .isZero();
            Await.until(
                    "no directory is reported as full",
                    () -> cluster.node(1).metadata().image().cluster().brokers().stream()
                            .allMatch(it -> it.fullLogDirs().isEmpty()));
        }
    }

    @Test
    void anUndeleteThatHangsHoldsUpOnlyItsPartitionAndLosesNothing() throws Exception {
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")));
                var before = producer(cluster);
                var producer = producer(cluster)) {
            Uuid topicId = moveToTrash(cluster, before);
            hangingCall = "rename";
            gate = new CountDownLatch(1);
            try {
                cluster.undelete(topicId, "deleted");
                Await.until("a rename that hangs", () -> !waitingThreads.isEmpty());
                admin.deleteTopics(List.of("deleted")).all().get();
                cluster.undelete(topicId, "renamed");

                assertThat(send(producer, "renamed", 1).get(1, TimeUnit.MINUTES).offset())
                        .isOne();
            } finally {
                gate.countDown();
            }
            assertThat(send(producer, "renamed", 0).get(1, TimeUnit.MINUTES).offset())
                    .isOne();
        }
    }

    /// On a disk that is always this slow, a second attempt would be late too.
    @Test
    void anUndeleteThatCompletesLateIsNotRepeated() throws Exception {
        try (var cluster = start();
                var producer = producer(cluster)) {
            Uuid topicId = moveToTrash(cluster, producer);
            hangingCall = "rename";
            hangingSuffix = TrashNames.of(topicId, 0).toString();
            gate = new CountDownLatch(1);
            try {
                cluster.undelete(topicId, "deleted");
                Await.until(
                        "the stall", () -> !cluster.node(2).logDirs().stalled().isEmpty());
                send(producer, "deleted", 1).get(1, TimeUnit.MINUTES);
            } finally {
                CountDownLatch first = gate;
                gate = new CountDownLatch(1);
                first.countDown();
            }
            try {
                assertThat(send(producer, "deleted", 0).get(1, TimeUnit.MINUTES).offset())
                        .isOne();
            } finally {
                gate.countDown();
            }
        }
    }

    @Test
    void aTopicThatIsPurgedDuringALateUndeleteLeavesNoLog() throws Exception {
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")));
                var producer = producer(cluster)) {
            Uuid topicId = moveToTrash(cluster, producer);
            hangingCall = "rename";
            hangingSuffix = TrashNames.of(topicId, 0).toString();
            gate = new CountDownLatch(1);
            try {
                cluster.undelete(topicId, "deleted");
                Await.until("a rename that hangs", () -> !waitingThreads.isEmpty());
                admin.deleteTopics(List.of("deleted")).all().get();
                Await.until(
                        "the deletion",
                        () -> cluster.node(2).metadata().image().trash().contains(topicId));
                // The log is on its way back into the trash when the purge arrives.
                waitingThreads.clear();
                hangingSuffix = "deleted-0";
                CountDownLatch first = gate;
                gate = new CountDownLatch(1);
                first.countDown();
                Await.until("the second rename", () -> !waitingThreads.isEmpty());

                var purge = new AlterConfigOp(new ConfigEntry("moldau.topic.trash.ms", "0"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(purge)))
                        .all()
                        .get();
                Await.until(
                        "the purge",
                        () -> !cluster.node(2).metadata().image().trash().contains(topicId));
                assertThatANewTopicIsServed(cluster, admin, producer);
            } finally {
                gate.countDown();
            }
            var logs = cluster.node(2).logDirs();
            Await.until(
                    "no log",
                    () -> logs.get(new TopicPartition("deleted", 0)) == null
                            && logs.trash().logs().isEmpty());
        }
    }

    @Test
    void theRemovalOfALogThatMovesToAHungDiskHoldsUpNoOtherOfItsSource() throws Exception {
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")));
                var producer = producer(cluster)) {
            Uuid trashed = moveToTrash(cluster, producer);
            send(producer, "alone", 1).get();
            hangingSuffix = ".log";
            gate = new CountDownLatch(1);
            try {
                var _ = admin.alterReplicaLogDirs(Map.of(
                        new TopicPartitionReplica("alone", 1, 2),
                        data.resolve("sick").toString()));
                Await.until("a move that hangs", () -> !waitingThreads.isEmpty());
                admin.deleteTopics(List.of("alone")).all().get();
                Await.until(
                        "the deletion",
                        () -> cluster.node(2).metadata().image().topics().topic("alone") == null);

                cluster.undelete(trashed, "deleted");

                assertThat(send(producer, "deleted", 1).get(1, TimeUnit.MINUTES).offset())
                        .isOne();
            } finally {
                gate.countDown();
            }
        }
    }

    @Test
    void aReplacementOfALogThatHangsHoldsUpOnlyItsPartition() throws Exception {
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")));
                var producer = producer(cluster)) {
            send(producer, "followed", 0).get();
            PartitionLog old = log(cluster, "followed");
            hangingCall = "rename";
            hangingSuffix = "followed-0";
            gate = new CountDownLatch(1);
            try {
                old.setOutdated(true);
                Await.until("a rename that hangs", () -> !waitingThreads.isEmpty());

                assertThatANewTopicIsServed(cluster, admin, producer);
            } finally {
                gate.countDown();
            }
            Await.until(
                    "the new copy",
                    () -> partition(cluster, "followed", 0).isr().size() == 2);
            assertThat(log(cluster, "followed")).isNotSameAs(old);
            assertThat(log(cluster, "followed").logEndOffset()).isOne();
        }
    }

    /// Both take the lock of the log, and begin before the stall is detected.
    @ParameterizedTest
    @ValueSource(strings = {"election", "setting"})
    void aChangeOfALogWhoseDiskHangsDoesNotHoldUpTheMetadata(String change) throws Exception {
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")));
                var producer = producer(cluster)) {
            send(producer, "followed", 0).get();
            // So that the follower's mailbox is idle.
            Await.until("the high watermark", () -> log(cluster, "followed").highWatermark() == 1);
            Thread roll = startRollThatHangs(log(cluster, "followed"));
            try {
                Await.until("a roll that hangs", () -> waitingThreads.contains("roll"));
                if (change.equals("election")) {
                    preferBroker2(admin, new org.apache.kafka.common.TopicPartition("followed", 0));
                } else {
                    var set = new AlterConfigOp(new ConfigEntry("retention.ms", "86400000"), AlterConfigOp.OpType.SET);
                    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "followed");
                    admin.incrementalAlterConfigs(Map.of(topic, List.of(set)))
                            .all()
                            .get();
                }

                assertThatANewTopicIsServed(cluster, admin, producer);
            } finally {
                gate.countDown();
                roll.join();
            }
            assertThat(send(producer, "followed", 0).get(1, TimeUnit.MINUTES).offset())
                    .isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemovalThatHangsHoldsUpOnlyItsDirectory(boolean undeletes) throws Exception {
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")));
                var producer = producer(cluster)) {
            Uuid trashed = moveToTrash(cluster, producer);
            send(producer, "alone", 0).get();
            hangingCall = "rename";
            gate = new CountDownLatch(1);
            try {
                admin.deleteTopics(List.of("alone")).all().get();
                Await.until("a removal that hangs", () -> !waitingThreads.isEmpty());
                if (undeletes) {
                    cluster.undelete(trashed, "deleted");
                } else {
                    cluster.node(2).logDirs().prefer(new TopicPartition("alone", 1), data.resolve("healthy"));
                    admin.createTopics(List.of(new NewTopic("alone", Map.of(0, List.of(2), 1, List.of(2)))))
                            .all()
                            .get();
                }

                assertThatANewTopicIsServed(cluster, admin, producer);
                try (var fresh = producer(cluster)) {
                    assertThat(send(fresh, undeletes ? "deleted" : "alone", 1)
                                    .get(1, TimeUnit.MINUTES)
                                    .offset())
                            .as("in the other directory")
                            .isEqualTo(undeletes ? 1 : 0);
                }
            } finally {
                gate.countDown();
            }
            try (var fresh = producer(cluster)) {
                assertThat(send(fresh, undeletes ? "deleted" : "alone", 0)
                                .get(1, TimeUnit.MINUTES)
                                .offset())
                        .isEqualTo(undeletes ? 1 : 0);
            }
        }
    }

    @Test
    void aTransactionalOffsetCommitWaitsForALockedLogOnAWriter() throws Exception {
        String name = "__consumer_offsets";
        var offsets = Map.of(new org.apache.kafka.common.TopicPartition("led", 1), new OffsetAndMetadata(0));
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "t"),
                        new StringSerializer(),
                        new StringSerializer())) {
            cluster.node(2).logDirs().prefer(new TopicPartition(name, 0), data.resolve("sick"));
            var topic = new NewTopic(name, Map.of(0, List.of(2))).configs(Map.of("cleanup.policy", "compact"));
            admin.createTopics(List.of(topic)).all().get();
            admin.alterConsumerGroupOffsets("group", offsets).all().get();
            producer.initTransactions();
            producer.beginTransaction();
            Thread roll = startRollThatHangs(log(cluster, name));
            CompletableFuture<?> sent;
            try {
                Await.until("a roll that hangs", () -> waitingThreads.contains("roll"));

                sent = CompletableFuture.runAsync(() -> producer.sendOffsetsToTransaction(offsets, group()));

                Await.until("the verification", () -> !verifyingThreads().isEmpty());
                assertThat(verifyingThreads()).allMatch(it -> it.contains("writer"));
            } finally {
                gate.countDown();
                roll.join();
            }
            sent.get(1, TimeUnit.MINUTES);
            producer.commitTransaction();
        }
    }

    @SuppressWarnings("removal")
    private static ConsumerGroupMetadata group() {
        return new ConsumerGroupMetadata("group");
    }

    /// No other thread hangs, since it could take the log's lock first.
    private Thread startRollThatHangs(PartitionLog log) {
        hangingThread = "roll";
        gate = new CountDownLatch(1);
        return Thread.ofPlatform().name(hangingThread).start(log::roll);
    }

    private static List<String> verifyingThreads() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(it -> it.getKey().getState() == Thread.State.WAITING)
                .filter(it -> Stream.of(it.getValue())
                        .anyMatch(at -> at.getMethodName().equals("beginVerification")))
                .map(it -> it.getKey().getName())
                .toList();
    }

    private void assertThatANewTopicIsServed(TestCluster cluster, Admin admin, KafkaProducer<String, String> producer)
            throws Exception {
        cluster.node(2).logDirs().prefer(new TopicPartition("new", 0), data.resolve("healthy"));
        admin.createTopics(List.of(new NewTopic("new", Map.of(0, List.of(2)))))
                .all()
                .get();
        assertThat(send(producer, "new", 0).get(1, TimeUnit.MINUTES).offset()).isZero();
    }

    private static void preferBroker2(Admin admin, org.apache.kafka.common.TopicPartition partition) throws Exception {
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(2, 1)))))
                .all()
                .get();
        admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                .partitions()
                .get();
    }

    @Test
    void anUndeleteInAStalledDirectoryHoldsUpOnlyItsPartition() throws Exception {
        try (var cluster = start();
                var producer = producer(cluster);
                var toAlone = producer(cluster)) {
            Uuid topicId = moveToTrash(cluster, producer);
            gate = new CountDownLatch(1);
            try {
                var _ = send(toAlone, "alone", 0);
                Await.until(
                        "the stall", () -> !cluster.node(2).logDirs().stalled().isEmpty());
                hangingCall = "rename";

                cluster.undelete(topicId, "deleted");

                assertThat(send(producer, "deleted", 1).get(1, TimeUnit.MINUTES).offset())
                        .isOne();
                assertThat(waitingThreads).noneMatch(it -> it.contains("loader"));
            } finally {
                gate.countDown();
            }
            assertThat(send(producer, "deleted", 0).get(1, TimeUnit.MINUTES).offset())
                    .isOne();
        }
    }

    @Test
    void theOtherPartitionsAreBackedUpWhileACompactionHangs() throws Exception {
        try (var cluster = start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster)) {
            cluster.node(2).logDirs().prefer(new TopicPartition("table", 0), data.resolve("sick"));
            var topic = new NewTopic("table", Map.of(0, List.of(2)))
                    .configs(Map.of("cleanup.policy", "compact", "segment.ms", "1"));
            admin.createTopics(List.of(topic)).all().get();
            send(producer, "alone", 1).get(1, TimeUnit.MINUTES);
            hangingSuffix = ".log.cleaned";
            gate = new CountDownLatch(1);
            try {
                Await.until("a compaction that hangs", () -> {
                    if (waitingThreads.isEmpty()) {
                        var _ = send(producer, "table", 0);
                    }
                    return cluster.hazards(2).count(Hazard.LOG_DIRECTORY_STALLED) == 1;
                });

                var backup = TieredStorageTest.backUp(cluster.node(1));

                assertThat(backup.getLast().getCopiedBytes()).isPositive();
                assertThat(backup.getLast().getStalePartitions()).isOne();
                assertThat(backup.getProblem()).contains("Cannot copy table-0", "a compaction");
            } finally {
                gate.countDown();
            }
        }
    }

    private static Uuid moveToTrash(TestCluster cluster, KafkaProducer<String, String> producer) throws Exception {
        send(producer, "deleted", 0).get();
        send(producer, "deleted", 1).get();
        Uuid topicId = log(cluster, "deleted").topicId();
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")))) {
            admin.deleteTopics(List.of("deleted")).all().get();
        }
        Await.until("the trash", () -> cluster.node(2).logDirs().trash().logs().size() == 2);
        return topicId;
    }

    /// The removal of partition 0 has to wait, and must hold up neither that of partition 1 nor the metadata.
    private static void assertThatTopicsCanBeReplaced(TestCluster cluster) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")))) {
            admin.deleteTopics(List.of("deleted")).all().get();
            var onBroker2 = Map.of(0, List.of(2), 1, List.of(2), 2, List.of(2), 3, List.of(2));
            admin.createTopics(List.of(new NewTopic("deleted", onBroker2)))
                    .all()
                    .get();
        }
        try (var fresh = producer(cluster)) {
            for (int index = 1; index <= 3; index++) {
                assertThat(send(fresh, "deleted", index)
                                .get(1, TimeUnit.MINUTES)
                                .offset())
                        .isZero();
            }
        }
    }

    /// The cleaner's only thread waits for the log of `alone-0`, which an append has locked.
    private static void assertThatTheOtherDirectoryIsCleanedUp(
            TestCluster cluster, KafkaProducer<String, String> producer) throws Exception {
        var topics = List.of(
                new NewTopic("expired", Map.of(0, List.of(2))).configs(Map.of("retention.ms", "1")),
                new NewTopic("compacted", Map.of(0, List.of(2)))
                        .configs(Map.of("cleanup.policy", "compact", "segment.ms", "1")));
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1, "PLAINTEXT")))) {
            admin.createTopics(topics).all().get();
        }
        send(producer, "expired", 0).get(1, TimeUnit.MINUTES);
        rollSegment(producer, "compacted");
        Await.until("retention", () -> log(cluster, "expired").logStartOffset() == 1);
        Await.until("compaction", () -> log(cluster, "compacted").cleanedUpTo() > 0);
    }

    /// Writes two records that are further apart than `segment.ms`.
    private static void rollSegment(KafkaProducer<String, String> producer, String topic) throws Exception {
        long timestamp = send(producer, topic, 0).get(1, TimeUnit.MINUTES).timestamp();
        Await.until("a later timestamp", () -> System.currentTimeMillis() > timestamp + 10);
        send(producer, topic, 0).get(1, TimeUnit.MINUTES);
    }

    private static PartitionLog log(TestCluster cluster, String topic) {
        return Objects.requireNonNull(cluster.node(2).logDirs().get(new TopicPartition(topic, 0)));
    }

    private TestCluster start() throws Exception {
        List<Path> directories = directoryNames.stream().map(data::resolve).toList();
        var cluster = TestCluster.combined(data, 1)
                .addBroker(2)
                .set(2, "log.dirs", directories.stream().map(Path::toString).collect(Collectors.joining(",")))
                .set(2, "log.retention.check.interval.ms", "500")
                .set(2, "log.cleaner.backoff.ms", "100")
                .set(2, "moldau.log.dir.placement", placement)
                .set(2, "moldau.scrub.interval.ms", Long.toString(scrubIntervalMs))
                .storage(2, hanging(LogStorage.class, new NioLogStorage()));
        for (int id = 1; id <= 2; id++) {
            cluster.set(id, "remote.log.storage.system.enable", "true")
                    .set(id, "moldau.store.url", "file:" + Files.createDirectories(data.resolve("store")))
                    .set(id, "moldau.backup.url", "file:" + Files.createDirectories(data.resolve("backups")))
                    .set(id, "remote.log.manager.task.interval.ms", "100");
        }
        cluster.start();
        var topics = new ArrayList<NewTopic>();
        TOPICS.forEach((name, replicas) -> {
            var assignment = new HashMap<Integer, List<Integer>>();
            IntStream.range(0, 2).forEach(index -> {
                cluster.node(2).logDirs().prefer(new TopicPartition(name, index), directories.get(index));
                assignment.put(index, replicas);
            });
            topics.add(new NewTopic(name, assignment)
                    .configs(name.equals("alone") ? NEVER_DUE : Map.of("min.insync.replicas", "1")));
        });
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            admin.createTopics(topics).all().get();
        }
        return cluster;
    }

    private <T> T hanging(Class<T> type, T real) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("replace")) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            if (method.getName().equals(hangingCall)
                    && (real instanceof LogFile file ? file.path() : arguments[0]) instanceof Path path
                    && path.startsWith(data.resolve("sick"))
                    && path.toString().endsWith(hangingSuffix)
                    && Thread.currentThread().getName().startsWith(hangingThread)
                    && gate.getCount() > 0) {
                waitingThreads.add(Thread.currentThread().getName());
                gate.await();
            }
            if (otherDiskFails
                    && method.getName().equals("write")
                    && real instanceof LogFile file
                    && file.path().startsWith(data.resolve("healthy"))) {
                throw new IOException("Input/output error");
            }
            if (method.getName().equals("read")
                    && Thread.currentThread().getName().contains("scrub")) {
                scrubReads.incrementAndGet();
            }
            try {
                Object result = method.invoke(real, arguments);
                return result instanceof LogFile file ? hanging(LogFile.class, file) : result;
            } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /// Each record is a batch and a request of its own.
    private static KafkaProducer<String, String> producer(TestCluster cluster) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "batch.size",
                0,
                "linger.ms",
                0,
                "request.timeout.ms",
                90_000);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static Future<RecordMetadata> send(KafkaProducer<String, String> producer, String topic, int index) {
        return producer.send(new ProducerRecord<>(topic, index, "key", "value"));
    }

    private static PartitionRegistration partition(TestCluster cluster, String topic, int index) {
        return Objects.requireNonNull(
                cluster.node(1).metadata().image().topics().partition(new TopicPartition(topic, index)));
    }
}
