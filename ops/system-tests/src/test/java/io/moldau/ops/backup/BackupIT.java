package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.ops.node.ThreeNodes;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes are backed up under transactional load and destroyed. Each transaction writes its number to every
/// partition and commits the group's offset behind it, so a torn one or a group out of step shows.
@RunsIn({Part.CI, Part.BACKUP})
class BackupIT {
    private static final List<TopicPartition> PARTITIONS = IntStream.range(0, 3)
            .mapToObj(index -> new TopicPartition("t", index))
            .toList();
    private static final TopicPartition OPEN = new TopicPartition("open", 0);
    private static final String PADDING = "x".repeat(2000);

    @TempDir
    private static Path folder;

    private static final Map<TopicPartition, List<String>> ORIGINAL = new HashMap<>();
    private static final AtomicInteger COMMITTED = new AtomicInteger();
    private static int committedBeforeFirst;
    private static int committedAfterFirst;
    private static long firstCutMs;

    private static String url() {
        return "file:" + folder.resolve("store");
    }

    private static Map<String, String> settings(int replicas) {
        return Map.of(
                "moldau.backup.url",
                url(),
                "offsets.topic.num.partitions",
                "3",
                "offsets.topic.replication.factor",
                "" + replicas,
                "transaction.state.log.num.partitions",
                "3",
                "transaction.state.log.replication.factor",
                "" + replicas,
                "transaction.state.log.min.isr",
                "1");
    }

    @BeforeAll
    static void backUpAndDestroy() throws Exception {
        try (var cluster = ThreeNodes.start(folder.resolve("original"), settings(3));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
                var threads = Executors.newCachedThreadPool()) {
            String servers = cluster.bootstrap();
            admin.createTopics(List.of(
                            new NewTopic("t", 3, (short) 3).configs(Map.of("retention.ms", "123456789")),
                            new NewTopic("open", 1, (short) 3)))
                    .all()
                    .get();
            var open = producer(servers, "open");
            open.beginTransaction();
            open.send(new ProducerRecord<>("open", "never committed")).get();
            var over = new AtomicBoolean();
            Future<?> load = threads.submit(() -> load(servers, over));
            try {
                awaitCommitted(60);
                committedBeforeFirst = COMMITTED.get();
                firstCutMs = number(backup(servers, "create", "--json"), "lastCutMs");
                committedAfterFirst = COMMITTED.get() + 1;
                awaitCommitted(committedAfterFirst + 10);
            } finally {
                over.set(true);
            }
            load.get();
            long second = number(backup(servers, "create", "--json"), "copiedBytes");
            long sinceFirst = (COMMITTED.get() - committedBeforeFirst + 1L) * PARTITIONS.size();
            assertThat(second).as("only new bytes").isBetween(1L, sinceFirst * PADDING.length() * 2);
            assertThat(Ran.command("backup", "restore", "-b", servers).output())
                    .contains("not empty", "empty data directories")
                    .doesNotContain("violates the protocol");
            PARTITIONS.forEach(partition -> ORIGINAL.put(partition, read(servers, partition)));
            open.close(Duration.ZERO);
        }
    }

    private static void awaitCommitted(int count) {
        Await.until("transactions are committed", Duration.ofSeconds(60), () -> COMMITTED.get() >= count);
    }

    private static Void load(String servers, AtomicBoolean over) throws Exception {
        try (var producer = producer(servers, "load")) {
            for (int number = 0; !over.get(); number++) {
                producer.beginTransaction();
                for (TopicPartition partition : PARTITIONS) {
                    var record = new ProducerRecord<>("t", partition.partition(), "" + number, PADDING);
                    record.headers().add("number", new byte[] {(byte) number});
                    var _ = producer.send(record);
                }
                producer.flush();
                if (number % 7 == 3) {
                    producer.abortTransaction();
                } else {
                    producer.sendOffsetsToTransaction(
                            Map.of(PARTITIONS.getFirst(), new OffsetAndMetadata(COMMITTED.get() + 1)), group());
                    producer.commitTransaction();
                    COMMITTED.incrementAndGet();
                }
            }
        }
        return null;
    }

    @SuppressWarnings("removal") // The group has no members.
    private static ConsumerGroupMetadata group() {
        return new ConsumerGroupMetadata("g");
    }

    @Test
    void threeNodesGetTheCutThatWasTakenUnderLoad() throws Exception {
        try (var cluster = ThreeNodes.start(folder.resolve("three"), settings(3))) {
            Ran early = Ran.command("backup", "restore", "--at", "2001-01-01T00:00:00Z", "-b", cluster.bootstrap());
            assertThat(early.output()).contains("no cut that old", "Nothing was changed");
            backup(
                    cluster.bootstrap(),
                    "restore",
                    "--at",
                    Instant.ofEpochMilli(firstCutMs).toString());
            assertThat(check(cluster.bootstrap())).isBetween(committedBeforeFirst, committedAfterFirst);
        }
    }

    @Test
    void aFlippedByteIsNamedAndOneNodeGetsTheNewestCutOnceItIsRepaired() throws Exception {
        Path piece;
        try (Stream<Path> files = Files.walk(folder.resolve("store"))) {
            piece = files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
        String name = piece.getFileName().toString();
        byte[] sound = Files.readAllBytes(piece);
        byte[] flipped = sound.clone();
        flipped[flipped.length / 2] ^= 1;
        var settings = new HashMap<>(settings(1));
        String servers = "127.0.0.1:" + NodeProcess.freePort();
        settings.putAll(Map.of(
                "listeners",
                "PLAINTEXT://" + servers,
                "admin.listener",
                "http://127.0.0.1:0",
                "log.dirs",
                folder.resolve("one").toString()));
        try (var node = AdministeredNode.start(
                NodeConfig.fromProperties(settings),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test")) {
            node.node().awaitReady(Duration.ofSeconds(60));
            try {
                for (byte[] corrupt : List.of(Arrays.copyOf(sound, sound.length - 1), flipped)) {
                    Files.write(piece, corrupt);
                    Ran verify = Ran.command("backup", "verify", "--url", url());
                    assertThat(verify.status()).isEqualTo(1);
                    assertThat(verify.output()).contains(name, "corrupt");
                }
                assertThat(Ran.command("backup", "restore", "-b", servers).output())
                        .contains(name, "wrong checksum");
                assertThat(Ran.command("topics", "create", "x", "-b", servers).output())
                        .contains("being restored");
            } finally {
                Files.write(piece, sound);
            }
            Await.until(
                    "the restore goes on",
                    Duration.ofSeconds(60),
                    () -> backup(servers, "status").contains("is open"));
            assertThat(check(servers)).isEqualTo(COMMITTED.get());
            assertThat(backup(servers, "status")).contains("Too few brokers were running to give 4 topics");
            for (TopicPartition partition : PARTITIONS) {
                assertThat(segments("one", partition))
                        .as("the batches, with their checksums, producers and epochs")
                        .singleElement()
                        .isIn(segments("original", partition));
            }
        }
    }

    @Test
    void pruningKeepsAllOfTheNewestCutAndDeletesOrphans() throws Exception {
        Path copy = folder.resolve("pruned");
        Path piece = null;
        try (Stream<Path> files = Files.walk(folder.resolve("store"))) {
            for (Path file : files.toList()) {
                Path to = Files.copy(file, copy.resolve(folder.resolve("store").relativize(file)));
                piece = to.toString().endsWith(".log") ? to : piece;
            }
        }
        Path orphan = Files.writeString(Objects.requireNonNull(piece).resolveSibling("0-0-0123456789abcdef.log"), "x");
        String url = "file:" + copy;
        // Another cluster has restored from this store, so a prune must know its source.
        String source = copy.resolve("data").relativize(orphan).getName(0).toString();
        assertThat(Ran.command("backup", "list", "--url", url).succeeded()).contains("2 of 2 cuts");
        assertThat(Ran.command("backup", "prune", "--url", url, "--source", source, "--keep-days", "1")
                        .succeeded())
                .contains("kept 2 cuts");
        assertThat(orphan).doesNotExist();
        assertThat(Ran.command("backup", "prune", "--url", url, "--source", source, "--keep-days", "0")
                        .succeeded())
                .contains("kept 1 cut");
        assertThat(Ran.command("backup", "verify", "--url", url, "--all").succeeded())
                .contains("Verified 1 cut");
    }

    /// The content of each replica's segment, in hexadecimal.
    private static List<String> segments(String cluster, TopicPartition partition) throws IOException {
        var contents = new ArrayList<String>();
        try (Stream<Path> files = LiveFiles.walk(folder.resolve(cluster))) {
            for (Path file : files.filter(it -> it.endsWith(partition + "/00000000000000000000.log"))
                    .toList()) {
                contents.add(HexFormat.of().formatHex(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    /// @return how many transactions the cluster has
    private static int check(String servers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            Await.until(
                    "no transaction is open",
                    Duration.ofSeconds(30),
                    () -> admin.listTransactions().all().get().stream()
                                    .filter(it -> it.state().toString().startsWith("Complete"))
                                    .count()
                            == 2);
            int count = Math.toIntExact(Objects.requireNonNull(admin.listConsumerGroupOffsets("g")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(PARTITIONS.getFirst()))
                    .offset());
            for (TopicPartition partition : PARTITIONS) {
                assertThat(read(servers, partition))
                        .isEqualTo(
                                Objects.requireNonNull(ORIGINAL.get(partition)).subList(0, count));
            }
            assertThat(Ran.command("topics", "describe", "t", "-b", servers).succeeded())
                    .contains("123456789");
            try (var producer = producer(servers, "load")) {
                producer.beginTransaction();
                assertThat(producer.send(new ProducerRecord<>("open", "new"))
                                .get()
                                .offset())
                        .isEqualTo(2);
                producer.commitTransaction();
            }
            Await.until(
                    "only the new record is committed",
                    Duration.ofSeconds(30),
                    () -> read(servers, OPEN).size() == 1);
            assertThat(backup(servers, "restore", "--finish")).contains("is finished");
            return count;
        }
    }

    private static List<String> read(String servers, TopicPartition partition) {
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers", servers, "isolation.level", "read_committed", "fetch.max.wait.ms", 10),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = Objects.requireNonNull(
                    consumer.endOffsets(List.of(partition)).get(partition));
            var records = new ArrayList<String>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(it -> records.add(it.offset() + " " + it.timestamp() + " " + it.key() + " "
                                + it.headers() + " " + it.value().hashCode()));
            }
            return records;
        }
    }

    private static KafkaProducer<String, String> producer(String servers, String id) {
        var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        servers,
                        "transactional.id",
                        id,
                        "transaction.timeout.ms",
                        600_000,
                        "retry.backoff.ms",
                        5),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private static String backup(String servers, String... words) throws Exception {
        var command = new ArrayList<>(List.of("backup"));
        command.addAll(List.of(words));
        command.addAll(List.of("-b", servers));
        return Ran.command(command.toArray(String[]::new)).succeeded();
    }

    private static long number(String json, String field) {
        Matcher found = Pattern.compile('"' + field + "\": *(\\d+)").matcher(json);
        assertThat(found.find()).as(json).isTrue();
        return Long.parseLong(found.group(1));
    }
}
