package io.moldau.ops.faults;

import io.moldau.broker.NodeServices;
import io.moldau.broker.api.data.BreakableStorage;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.faults.Fault.Told;
import io.moldau.wire.message.AlterReplicaLogDirsRequestData;
import io.moldau.wire.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import io.moldau.wire.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import io.moldau.wire.message.AlterReplicaLogDirsResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// What goes wrong with the log of one replica, and only its own broker knows. Each is staged on a node with two log
/// directories.
final class LogFaults {

    private static final String TOLD = "`explain partition --node URL`";

    /// Longer than a batch's header, so that a byte there is one of the records.
    private static final int IN_THE_RECORDS = 70;

    private static final List<Fault> ALL = new ArrayList<>();

    private LogFaults() {}

    static List<Fault> all() {
        return ALL;
    }

    static {
        fault(
                "log-uncleanable",
                "a byte changes in a closed segment of a compacted topic",
                List.of(
                        "The replica of keys-0 on broker 1 is not compacted and keeps growing",
                        "compaction failed",
                        ".log' is corrupt",
                        "it copies the log from the leader"),
                stages -> {
                    try (var one = new TwoDisks(stages, "log.cleaner.backoff.ms", "100")) {
                        one.wire.createTopic(
                                "keys",
                                1,
                                "cleanup.policy",
                                "compact",
                                "segment.ms",
                                "1",
                                "min.cleanable.dirty.ratio",
                                "0.9");
                        one.segments("keys", Wire.LONG_AGO_MS);
                        change(one.firstSegment("keys"));
                        one.segments("keys", Wire.LONG_AGO_MS + 60_000);
                        return Told.text(one.until("is not compacted", "keys-0"));
                    }
                });
        fault(
                "log-damaged",
                "a byte changes in a closed segment; the scrub finds it before a reader does",
                List.of(
                        "The replica of words-0 on broker 1 is corrupt in 1 place",
                        "00000000000000000000.log",
                        "with the records from offset 0 to 0",
                        "No other in-sync replica has these records",
                        "from a backup"),
                stages -> {
                    try (var one = new TwoDisks(stages, "moldau.scrub.interval.ms", "1000")) {
                        one.wire.createTopic("words", 1, "segment.ms", "1");
                        one.segments("words", Wire.LONG_AGO_MS);
                        change(one.firstSegment("words"));
                        return Told.text(one.until("No other in-sync replica", "words-0"));
                    }
                });
        ALL.add(new Fault(
                "log-refused",
                "a segment is missing when a node starts",
                "KAFKA_STORAGE_ERROR",
                "the response to Produce, " + TOLD,
                List.of(
                        "The replica of torn-0 on broker 1 cannot be used",
                        "No other broker has a replica",
                        "torn-0/00000000000000000002.log' continues",
                        "from a backup"),
                stages -> {
                    try (var one = new TwoDisks(stages)) {
                        one.wire.createTopic("torn", 1, "segment.ms", "1");
                        one.segments("torn", Wire.LONG_AGO_MS);
                        one.stop();
                        Files.delete(one.segmentFiles("torn").get(1));
                        one.start();
                        Told told = Wire.untilAnError(() -> one.wire.produce("torn", 0, Wire.batch(0, "x")));
                        return new Told(told.code(), one.until("cannot be used", "torn-0"));
                    }
                }));
        ALL.add(new Fault(
                "log-in-a-failed-directory",
                "one of two log directories fails, with the only replica of a partition",
                "KAFKA_STORAGE_ERROR",
                "the response to Produce, " + TOLD,
                List.of(
                        "The replica of lost-0 on broker 1 cannot be used",
                        "log directory '",
                        "' failed",
                        "Repair the disk"),
                stages -> {
                    try (var one = new TwoDisks(stages)) {
                        one.wire.createTopic("lost", 1);
                        one.segments("lost", Wire.LONG_AGO_MS);
                        one.disks.breakDown(one.directoryOf("lost"));
                        Told told = Wire.untilAnError(() -> one.wire.produce("lost", 0, Wire.batch(0, "x")));
                        return new Told(told.code(), one.until("cannot be used", "lost-0"));
                    }
                }));
        fault(
                "move-held-back",
                "a replica moves between log directories, and `replica.alter.log.dirs.io.max.bytes.per.second` is 10",
                List.of(
                        "The replica of slow-0 on broker 1 moves from",
                        "of 3.",
                        "are copied. It stays online meanwhile",
                        "replica.alter.log.dirs.io.max.bytes.per.second=10 throttles moves: the rest takes",
                        "moldau configs set broker 1"),
                stages -> {
                    try (var one = new TwoDisks(stages)) {
                        one.configure("replica.alter.log.dirs.io.max.bytes.per.second=10");
                        one.wire.createTopic("slow", 1);
                        var value = new byte[800_000];
                        new Random(1).nextBytes(value);
                        for (int i = 0; i < 4; i++) {
                            Wire.untilNone(() -> one.wire.produce(
                                    "slow",
                                    0,
                                    new BatchBuilder()
                                            .append(Wire.LONG_AGO_MS, null, value)
                                            .build()));
                        }
                        one.move("slow");
                        return Told.text(one.until("throttles moves", "slow-0"));
                    }
                });
        fault(
                "retention-held-back",
                "a producer's clock is a year ahead, and the topic lets records be so",
                List.of(
                        "The replica of ahead-0 on broker 1 keeps records longer than retention.ms",
                        "a producer's clock was ahead",
                        "00000000000000000000.log' has a record of 20",
                        "topics delete-records",
                        "message.timestamp.after.max.ms of topic ahead"),
                stages -> {
                    try (var one = new TwoDisks(stages, "log.retention.check.interval.ms", "100")) {
                        one.wire.createTopic(
                                "ahead",
                                1,
                                "segment.ms",
                                "1",
                                "retention.ms",
                                "1000",
                                "message.timestamp.after.max.ms",
                                "" + Duration.ofDays(4000).toMillis());
                        one.segments(
                                "ahead",
                                Instant.now().plus(Duration.ofDays(365)).toEpochMilli());
                        Files.setLastModifiedTime(
                                one.firstSegment("ahead"),
                                FileTime.from(Instant.now().minus(Duration.ofHours(1))));
                        return Told.text(one.until("longer than retention.ms", "ahead-0"));
                    }
                });
    }

    private static void fault(String id, String staged, List<String> words, Fault.Stage stage) {
        ALL.add(new Fault(id, staged, Fault.NONE, TOLD, words, stage));
    }

    /// Another value in the middle of the first batch's records.
    private static void change(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var one = ByteBuffer.allocate(1);
            channel.read(one, IN_THE_RECORDS);
            one.put(0, (byte) ~one.get(0)).flip();
            channel.write(one, IN_THE_RECORDS);
        }
    }

    /// A node in this process with two log directories, which can break.
    private static final class TwoDisks implements AutoCloseable {

        final BreakableStorage disks = new BreakableStorage();
        private final Stages stages;
        private final List<Path> directories;
        private final Map<String, String> settings;
        private AdministeredNode node;
        Wire wire;

        TwoDisks(Stages stages, String... more) throws Exception {
            this.stages = stages;
            this.directories = List.of(stages.folder(), stages.folder());
            this.settings = new HashMap<>(Map.of(
                    "listeners",
                    "PLAINTEXT://127.0.0.1:" + stages.port(),
                    "log.dirs",
                    directories.getFirst() + "," + directories.getLast()));
            for (int i = 0; i < more.length; i += 2) {
                settings.put(more[i], more[i + 1]);
            }
            node = stages.start(settings, NodeServices.real().withStorage(disks));
            wire = new Wire(Stages.bootstrap(node));
        }

        void stop() {
            wire.close();
            node.close();
        }

        void start() throws InterruptedException {
            node = stages.start(settings, NodeServices.real().withStorage(disks));
            wire = new Wire(Stages.bootstrap(node));
        }

        /// Three batches from that time on, each in a segment of its own where `segment.ms` is 1.
        void segments(String topic, long firstMs) {
            for (int i = 0; i < 3; i++) {
                ByteBuffer batch = new BatchBuilder()
                        .append(firstMs + i * 1_000, new byte[] {1}, new byte[100])
                        .build();
                Wire.untilNone(() -> wire.produce(topic, 0, batch));
            }
        }

        /// The log directory a topic's partition is in.
        Path directoryOf(String topic) {
            return directories.stream()
                    .filter(directory -> Files.isDirectory(directory.resolve(topic + "-0")))
                    .findFirst()
                    .orElseThrow();
        }

        List<Path> segmentFiles(String topic) throws IOException {
            try (var files = Files.list(directoryOf(topic).resolve(topic + "-0"))) {
                return files.filter(file -> file.toString().endsWith(".log"))
                        .sorted(Comparator.naturalOrder())
                        .toList();
            }
        }

        Path firstSegment(String topic) throws IOException {
            return segmentFiles(topic).getFirst();
        }

        /// While it runs.
        void configure(String setting) {
            stages.moldau("configs", "set", "broker", "1", setting, "-b", Stages.bootstrap(node));
        }

        /// To the other directory.
        void move(String topic) {
            Path from = directoryOf(topic);
            Path to = directories.getFirst().equals(from) ? directories.getLast() : directories.getFirst();
            Wire.untilNone(() -> wire.call(
                    ApiKey.ALTER_REPLICA_LOG_DIRS,
                    2,
                    new AlterReplicaLogDirsRequestData()
                            .setDirs(List.of(new AlterReplicaLogDir()
                                    .setPath(to.toString())
                                    .setTopics(List.of(new AlterReplicaLogDirTopic()
                                            .setName(topic)
                                            .setPartitions(List.of(0)))))),
                    AlterReplicaLogDirsResponseData.class));
        }

        /// What the node says of a partition, once it says this.
        String until(String part, String partition) {
            return stages.until(
                    part,
                    "explain",
                    "partition",
                    partition,
                    "-b",
                    Stages.bootstrap(node),
                    "--node",
                    Stages.admin(node));
        }

        @Override
        public void close() {
            stop();
        }
    }
}
