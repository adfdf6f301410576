package io.moldau.ops.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.check.ReplicaFiles;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with three replicas of all, of which one at a time finds bits flipped and files missing, while it
/// runs or when it starts again. Somebody reads everything all the time and never gets a record that was not
/// written there; in the end nothing is lost, and the replicas are equal again without a hand.
///
/// A node that refuses to start must name a file; somebody does what its message asks for: gives back what was damaged,
/// or moves its metadata away, to have it from the others.
/// `-Dmoldau.long=true` does fifty rounds, `-Dmoldau.rounds=N` so many.
@RunsIn({Part.CI, Part.CORRUPT_FILES})
class DamageIT {

    private static final int ROUNDS = Integer.getInteger("moldau.rounds", Boolean.getBoolean("moldau.long") ? 50 : 1);
    private static final long SEED = Long.getLong("moldau.seed", 20L);
    private static final int NODES = 3;
    private static final int PARTITIONS = 3;
    private static final int PER_ROUND = 3_000;
    private static final String TOPIC = "t";
    private static final Duration HEALED = Duration.ofMinutes(3);

    @TempDir
    private Path folder;

    private final Random random = new Random(SEED);
    private final Map<Integer, NodeProcess> nodes = new TreeMap<>();
    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final AtomicLong readRecords = new AtomicLong();
    private final List<String> bad = Collections.synchronizedList(new ArrayList<>());

    private String settingsOf(int id, List<Integer> ports) {
        return "listeners=PLAINTEXT://127.0.0.1:" + ports.get(id) + ",CONTROLLER://127.0.0.1:" + ports.get(NODES + id);
    }

    private void start() throws Exception {
        var ports = new ArrayList<Integer>();
        for (int i = 0; i < 2 * NODES; i++) {
            ports.add(NodeProcess.freePort());
        }
        var voters = new ArrayList<String>();
        for (int id = 0; id < NODES; id++) {
            voters.add(id + "@127.0.0.1:" + ports.get(NODES + id));
        }
        var starts = new ArrayList<CompletableFuture<NodeProcess>>();
        for (int id = 0; id < NODES; id++) {
            Path file = folder.resolve("node-" + id + ".properties");
            Path data = Files.createDirectories(folder.resolve("home-" + id)).resolve("data");
            Files.writeString(
                    file,
                    String.join(
                            "\n",
                            "node.id=" + id,
                            "log.dirs=" + data,
                            settingsOf(id, ports),
                            "controller.quorum.voters=" + String.join(",", voters),
                            "controller.listener.names=CONTROLLER",
                            "admin.listener=",
                            "min.insync.replicas=2",
                            "default.replication.factor=3",
                            "offsets.topic.num.partitions=1",
                            "moldau.scrub.interval.ms=2000",
                            "moldau.scrub.max.bytes.per.second=50000000",
                            "moldau.read.check.interval.ms=1000",
                            ""));
            starts.add(CompletableFuture.supplyAsync(() -> NodeProcess.startWithFile(file)));
        }
        for (int id = 0; id < NODES; id++) {
            nodes.put(id, starts.get(id).get());
        }
        bootstrap = "127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1) + ",127.0.0.1:" + ports.get(2);
    }

    private String bootstrap = "";

    private Path data(int id) {
        return folder.resolve("home-" + id).resolve("data");
    }

    private Path metadata(int id) {
        return data(id).resolve("__cluster_metadata");
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void damageOfOneNodeIsNeverServedAndDoesNotLast() throws Exception {
        var reading = new AtomicBoolean(true);
        Thread reader = Thread.ofPlatform().unstarted(() -> read(reading));
        try {
            start();
            try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
                    var producer = new KafkaProducer<>(
                            Map.of("bootstrap.servers", bootstrap, "acks", "all", "batch.size", 2_000),
                            new ByteArraySerializer(),
                            new ByteArraySerializer())) {
                admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) NODES)
                                .configs(Map.of("segment.bytes", "1048576", "index.interval.bytes", "512"))))
                        .all()
                        .get();
                long next = produce(producer, 0);
                reader.start();
                for (int round = 0; round < ROUNDS; round++) {
                    damage(round, random.nextInt(NODES));
                    next = produce(producer, next);
                    awaitEqual(admin, round);
                }
                reading.set(false);
                reader.join();
                assertThat(bad).isEmpty();
                assertThat(readAll(next)).isEqualTo(next * PARTITIONS);
            }
        } finally {
            reading.set(false);
            System.out.printf(
                    "DAMAGE seed %d, %d rounds: %,d records read, %d of them wrong; %s%n",
                    SEED, ROUNDS, readRecords.get(), bad.size(), outcomes);
            nodes.values().forEach(NodeProcess::close);
        }
    }

    // ---- damage

    private final Map<Path, byte[]> intactIdentities = new HashMap<>();

    private record Harm(Path file, byte[] before, String what) {}

    private void damage(int round, int id) throws Exception {
        var node = Objects.requireNonNull(nodes.get(id));
        boolean running = random.nextBoolean();
        if (!running) {
            if (random.nextBoolean()) {
                node.kill();
            } else {
                node.stop();
            }
        }
        var harms = new ArrayList<Harm>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            harms.add(harm(id));
        }
        System.out.println("DAMAGE round " + round + " node " + id + (running ? " running " : " stopped ")
                + harms.stream().map(Harm::what).toList());
        if (running) {
            count("while it ran", harms);
            return;
        }
        restart(round, id, harms);
    }

    private enum Remedy {
        MOVE_METADATA_AWAY,
        RESTORE_FILES
    }

    /// A start names one fault, and there may be another from a round in which the node ran and did not read the file.
    private void restart(int round, int id, List<Harm> harms) throws Exception {
        var node = Objects.requireNonNull(nodes.get(id));
        var applied = EnumSet.noneOf(Remedy.class);
        while (true) {
            try {
                nodes.put(id, node.startAgain());
                count(applied.isEmpty() ? "started" : "refused by name, " + applied, harms);
                break;
            } catch (AssertionError refused) {
                String said = String.valueOf(refused.getMessage());
                assertThat(said)
                        .as("%s", harms)
                        .containsAnyOf("corrupt", "damaged", "missing", "Restore", " away")
                        .contains(data(id).toString());
                var remedy = said.contains("move " + metadata(id) + " away")
                        ? Remedy.MOVE_METADATA_AWAY
                        : Remedy.RESTORE_FILES;
                if (!applied.add(remedy)) {
                    throw refused;
                }
                if (remedy == Remedy.MOVE_METADATA_AWAY) {
                    Files.move(metadata(id), folder.resolve("metadata-" + id + "-of-round-" + round));
                } else {
                    restoreFiles(id, harms, applied.contains(Remedy.MOVE_METADATA_AWAY));
                }
            }
        }
        if (applied.contains(Remedy.MOVE_METADATA_AWAY)) {
            // Its broker is ready earlier, and the next round may take a second voter's log.
            var started = Objects.requireNonNull(nodes.get(id));
            Await.until("its vote", HEALED, () -> started.output().contains("votes from now on"), started::output);
        }
    }

    private void restoreFiles(int id, List<Harm> harms, boolean metadataIsMoved) throws IOException {
        for (Harm harm : harms.reversed()) {
            if (!metadataIsMoved || !harm.file().startsWith(metadata(id))) {
                Files.write(harm.file(), harm.before());
            }
        }
        // Only a start reads it, so it may have been corrupted in an earlier round.
        Path identity = data(id).resolve("meta.properties");
        if (intactIdentities.containsKey(identity)) {
            Files.write(identity, intactIdentities.get(identity));
        }
    }

    private void count(String outcome, List<Harm> harms) {
        harms.forEach(harm -> outcomes.merge(kind(harm.file()) + " " + outcome, 1, Integer::sum));
    }

    private static String kind(Path file) {
        String name = String.valueOf(file.getFileName()).replaceAll("\\d+", "N");
        return file.toString().contains("__cluster_metadata") ? "quorum " + name : name;
    }

    private Harm harm(int id) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(data(id))) {
            files = all.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().matches(".*(lock|reserve)")
                            && !file.toString().contains("-stray"))
                    .filter(file -> file.toFile().length() > 0)
                    .toList();
        }
        // Kinds first: else it would be records nearly always.
        var kinds = files.stream().map(DamageIT::kind).distinct().toList();
        String kind = kinds.get(random.nextInt(kinds.size()));
        var ofKind = files.stream().filter(file -> kind(file).equals(kind)).toList();
        Path file = ofKind.get(random.nextInt(ofKind.size()));
        byte[] before = Files.readAllBytes(file);
        if (file.equals(data(id).resolve("meta.properties"))) {
            intactIdentities.putIfAbsent(file, before);
        }
        if (random.nextInt(4) == 0) {
            Files.delete(file);
            return new Harm(file, before, "without " + data(id).relativize(file));
        }
        try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
            long at = random.nextLong(before.length);
            bytes.seek(at);
            bytes.write(before[(int) at] ^ 1 << random.nextInt(8));
            return new Harm(file, before, "byte " + at + " of " + data(id).relativize(file));
        }
    }

    // ---- load

    /// To each partition the same numbers, so that each record says where it has to stand.
    private static long produce(KafkaProducer<byte[], byte[]> producer, long from) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (long n = from; n < from + PER_ROUND; n++) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                sent.add(producer.send(new ProducerRecord<>(TOPIC, partition, null, value(n))));
            }
        }
        for (Future<RecordMetadata> it : sent) {
            it.get();
        }
        return from + PER_ROUND;
    }

    private static byte[] value(long n) {
        return (n + " " + "x".repeat(150)).getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    }

    private static KafkaConsumer<byte[], byte[]> consumer(String bootstrap) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "none", "enable.auto.commit", "false"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    private static List<TopicPartition> partitions() {
        var all = new ArrayList<TopicPartition>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            all.add(new TopicPartition(TOPIC, partition));
        }
        return all;
    }

    /// Reads all from the beginning, again and again.
    private void read(AtomicBoolean reading) {
        while (reading.get()) {
            try (var consumer = consumer(bootstrap)) {
                consumer.assign(partitions());
                consumer.seekToBeginning(partitions());
                for (int polls = 0; polls < 60 && reading.get(); polls++) {
                    look(consumer);
                }
            } catch (KafkaException e) {
                // A broker that refuses what is damaged may be asked once too often; what counts is what is served.
                outcomes.merge("reader: " + e.getClass().getSimpleName(), 1, Integer::sum);
            }
        }
    }

    private int look(KafkaConsumer<byte[], byte[]> consumer) {
        var records = consumer.poll(Duration.ofMillis(200));
        records.forEach(record -> {
            if (!java.util.Arrays.equals(record.value(), value(record.offset()))) {
                bad.add(record.partition() + "-" + record.offset() + ": " + new String(record.value(), 0, 20));
            }
        });
        readRecords.addAndGet(records.count());
        return records.count();
    }

    private long readAll(long end) {
        try (var consumer = consumer(bootstrap)) {
            consumer.assign(partitions());
            consumer.seekToBeginning(partitions());
            long count = 0;
            while (partitions().stream().anyMatch(it -> consumer.position(it) < end)) {
                count += look(consumer);
            }
            assertThat(bad).isEmpty();
            return count;
        }
    }

    // ---- what must become of it

    private void awaitEqual(Admin admin, int round) throws Exception {
        long deadline = System.nanoTime() + HEALED.toNanos();
        while (true) {
            nodes.forEach((id, node) -> assertThat(node.isAlive())
                    .withFailMessage(() -> "round " + round + ": node " + id + " has exited\n" + node.output())
                    .isTrue());
            List<String> differences = differences(admin);
            if (differences.isEmpty()) {
                return;
            }
            assertThat(System.nanoTime()).as("round %d: %s", round, differences).isLessThan(deadline);
            Await.pass(Duration.ofMillis(500));
        }
    }

    private List<String> differences(Admin admin) throws Exception {
        var description = Objects.requireNonNull(
                admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC));
        for (var partition : description.partitions()) {
            if (partition.isr().size() < NODES) {
                return List.of("in sync of partition " + partition.partition() + ": " + partition.isr());
            }
        }
        try (var consumer = consumer(bootstrap)) {
            var ends = new HashMap<Integer, Long>();
            consumer.endOffsets(partitions()).forEach((partition, end) -> ends.put(partition.partition(), end));
            var folders = new TreeMap<Integer, List<Path>>();
            nodes.keySet().forEach(id -> folders.put(id, List.of(data(id))));
            return ReplicaFiles.compare(TOPIC, folders, ends, NODES);
        } catch (IOException e) {
            return List.of(e.toString());
        }
    }
}
