package io.moldau.ops.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.reference.ReferenceNode;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Many commits of few keys in `__consumer_offsets`: a node that starts answers with the newest of each within a
/// moment, when all of them are still there, and when compaction has left little of them. Prints figures;
/// `-Dmoldau.long=true` has ten million commits, and looks at the reference beside.
///
/// The first commit of each key and the last one go through the coordinator. Those between are the records of the
/// first, produced again to the topic, as both nodes allow a client of that name.
///
/// `-Dmoldau.commits=N` writes so many.
@RunsIn({Part.CI, Part.BENCH_SCALE})
class CommittedOffsetsLoadIT {

    private static final boolean LONG = Boolean.getBoolean("moldau.long");
    private static final int PARTITIONS = LONG ? 100 : 200;
    private static final int GROUPS = LONG ? 100 : 5;
    private static final int KEYS = PARTITIONS * GROUPS;
    private static final int COMMITS = Integer.getInteger("moldau.commits", LONG ? 10_000_000 : 60_000);
    /// The active segment and a little more.
    private static final long MOST_LEFT = (LONG ? 50L : 3L) << 20;

    private static final String TOPIC = "read";
    private static final TopicPartition OFFSETS = new TopicPartition("__consumer_offsets", 0);

    /// What both are given. Segments are small enough that most of them are compacted, and nothing is until the
    /// topic is told otherwise.
    private static final List<String> SETTINGS = List.of(
            "offsets.topic.num.partitions=1",
            "offsets.topic.replication.factor=1",
            "offsets.topic.segment.bytes=" + (LONG ? 20 << 20 : 1 << 20),
            "log.cleaner.backoff.ms=500",
            "log.cleaner.min.cleanable.ratio=1.0",
            "log.segment.delete.delay.ms=1000",
            "log.initial.task.delay.ms=500",
            "log.retention.check.interval.ms=1000");

    @TempDir
    private Path folder;

    /// A node that is killed and started again.
    private interface Subject extends AutoCloseable {

        String bootstrap();

        void restart() throws Exception;

        @Override
        void close() throws Exception;
    }

    private static final class Ours implements Subject {

        private NodeProcess node;

        Ours(Path data) {
            node = NodeProcess.start(data, SETTINGS.toArray(String[]::new));
        }

        @Override
        public String bootstrap() {
            return node.bootstrap();
        }

        @Override
        public void restart() {
            node.kill();
            node = node.startAgain();
        }

        @Override
        public void close() {
            node.close();
        }
    }

    private static final class Reference implements Subject {

        private final Path home;
        private ReferenceNode node;

        Reference(Path home) throws Exception {
            this.home = Files.createDirectories(home);
            this.node = ReferenceNode.start(home, SETTINGS);
        }

        @Override
        public String bootstrap() {
            return node.bootstrap();
        }

        @Override
        public void restart() throws Exception {
            node.close();
            node = ReferenceNode.startAgain(home);
        }

        @Override
        public void close() throws Exception {
            node.close();
        }
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void manyCommitsLoadFast() throws Exception {
        System.out.println("OFFSETS | node | commits | keys | kill -9 to answers, s: one commit of each | all of them |"
                + " after compaction | topic MB before | after |");
        try (var ours = new Ours(folder.resolve("ours").resolve("data"))) {
            measure("moldau", ours, folder.resolve("ours").resolve("data"));
        }
        if (LONG) {
            try (var theirs = new Reference(folder.resolve("theirs"))) {
                measure("reference", theirs, folder.resolve("theirs").resolve("data"));
            }
        }
    }

    private static void measure(String who, Subject node, Path data) throws Exception {
        try (var admin = admin(node.bootstrap())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                    .all()
                    .get(120, TimeUnit.SECONDS);
        }
        commit(node.bootstrap(), 1);
        double little = restarted(node, 1);
        repeat(node.bootstrap());
        commit(node.bootstrap(), 2);
        long written = size(data);
        double all = restarted(node, 2);
        try (var admin = admin(node.bootstrap())) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, OFFSETS.topic()),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("min.cleanable.dirty.ratio", "0.1"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get(30, TimeUnit.SECONDS);
        }
        long left = awaitCompacted(data);
        double compacted = restarted(node, 2);
        System.out.printf(
                "OFFSETS | %s | %,d | %,d | %.2f | %.2f | %.2f | %.1f | %.1f |%n",
                who, COMMITS, KEYS, little, all, compacted, written / 1e6, left / 1e6);
    }

    /// @return seconds from the end of one process until the next one has answered for all keys
    private static double restarted(Subject node, long offset) throws Exception {
        long began = System.nanoTime();
        node.restart();
        check(node.bootstrap(), offset);
        return (System.nanoTime() - began) / 1e9;
    }

    private static Admin admin(String bootstrap) {
        return Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    /// Each group commits that offset of each partition.
    private static void commit(String bootstrap, long offset) throws Exception {
        var all = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            all.put(new TopicPartition(TOPIC, partition), new OffsetAndMetadata(offset));
        }
        try (var admin = admin(bootstrap)) {
            for (int group = 0; group < GROUPS; group++) {
                admin.alterConsumerGroupOffsets("group-" + group, all).all().get(60, TimeUnit.SECONDS);
            }
        }
    }

    /// Writes the commits that are there again and again.
    private static void repeat(String bootstrap) {
        var commits = commits(bootstrap);
        assertThat(commits).hasSize(KEYS);
        var failures = new AtomicLong();
        try (var producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers", bootstrap,
                        "client.id", "__admin_client",
                        "acks", "1",
                        "batch.size", "500000",
                        "linger.ms", "50",
                        "delivery.timeout.ms", "900000"),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int n = 0; n < COMMITS - 2 * KEYS; n++) {
                var commit = commits.get(n % KEYS);
                var _ = producer.send(
                        new ProducerRecord<>(OFFSETS.topic(), 0, commit.key(), commit.value()), (done, failure) -> {
                            if (failure != null) {
                                failures.incrementAndGet();
                            }
                        });
            }
        }
        assertThat(failures).hasValue(0);
    }

    private static List<ConsumerRecord<byte[], byte[]>> commits(String bootstrap) {
        var commits = new ArrayList<ConsumerRecord<byte[], byte[]>>();
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(OFFSETS));
            consumer.seekToBeginning(List.of(OFFSETS));
            long end =
                    Objects.requireNonNull(consumer.endOffsets(List.of(OFFSETS)).get(OFFSETS));
            while (consumer.position(OFFSETS) < end) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    // Others are of groups and members.
                    if (record.value() != null && ByteBuffer.wrap(record.key()).getShort() <= 1) {
                        commits.add(record);
                    }
                }
            }
        }
        return commits;
    }

    /// Each group finds its last commits.
    private static void check(String bootstrap, long expected) throws Exception {
        try (var admin = admin(bootstrap)) {
            for (int group = 0; group < GROUPS; group++) {
                var offsets = admin.listConsumerGroupOffsets("group-" + group)
                        .partitionsToOffsetAndMetadata()
                        .get(120, TimeUnit.SECONDS);
                assertThat(offsets).hasSize(PARTITIONS);
                assertThat(offsets.values()).allMatch(offset -> offset.offset() == expected);
            }
        }
    }

    /// Until its size is the same for a while.
    private static long awaitCompacted(Path data) {
        var sizes = new ArrayList<Long>();
        Await.until(
                "the end of compaction",
                Duration.ofMinutes(10),
                () -> {
                    sizes.add(size(data));
                    int last = sizes.size() - 1;
                    // Ten looks a second; the checks of retention and the delay of deletions take a second each.
                    return last >= 50
                            && sizes.subList(last - 50, last).stream().allMatch(sizes.getLast()::equals)
                            && sizes.getLast() < MOST_LEFT;
                },
                () -> "segments: " + data);
        return sizes.getLast();
    }

    private static List<Path> files(Path data) throws IOException {
        try (var files = Files.list(data.resolve(OFFSETS.toString()))) {
            return files.filter(file -> file.toString().endsWith(".log")).toList();
        }
    }

    private static long size(Path data) throws IOException {
        long bytes = 0;
        for (var file : files(data)) {
            bytes += Files.size(file);
        }
        return bytes;
    }
}
