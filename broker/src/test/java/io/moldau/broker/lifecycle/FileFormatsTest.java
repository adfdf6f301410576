package io.moldau.broker.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.Node;
import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.common.MoldauVersion;
import io.moldau.common.disk.FileFormat;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The files of a node that has had transactions, compaction, a move between directories and a metadata
/// snapshot.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FileFormatsTest {

    private static final int NEXT_LEVEL = MoldauVersion.LATEST.level() + 1;

    private final Set<String> written = ConcurrentHashMap.newKeySet();
    private Path data = Path.of("");

    private NodeConfig config() {
        return NodeConfig.fromProperties(Map.of(
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "log.dirs", data.resolve("a") + "," + data.resolve("b"),
                "transaction.state.log.num.partitions", "1",
                "log.cleaner.backoff.ms", "10"));
    }

    /// Also notes the files that are gone again by the end.
    private LogStorage recording() {
        var disk = new NioLogStorage();
        return (LogStorage) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    Path file = switch (method.getName()) {
                        case "open", "openLongLived", "replace", "lock" -> (Path) arguments[0];
                        case "rename" -> Files.isDirectory((Path) arguments[0]) ? null : (Path) arguments[1];
                        default -> null;
                    };
                    if (file != null) {
                        written.add(name(file));
                    }
                    try {
                        return method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @BeforeAll
    void runANode(@TempDir Path root) throws Exception {
        data = root;
        var faults = new FaultHandler.Recording();
        try (Node node = Node.start(
                config(), NodeServices.real().withStorage(recording()).withFaults(faults))) {
            node.awaitReady(Duration.ofSeconds(30));
            String address = "127.0.0.1:"
                    + node.listeners().stream()
                            .filter(it -> it.listenerName().equals("PLAINTEXT"))
                            .findFirst()
                            .orElseThrow()
                            .port();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", address));
                    var producer = new KafkaProducer<>(
                            Map.of("bootstrap.servers", address, "transactional.id", "x", "retry.backoff.ms", "10"),
                            new StringSerializer(),
                            new StringSerializer())) {
                admin.createTopics(List.of(new NewTopic("t", 1, (short) 1)
                                .configs(Map.of(
                                        "cleanup.policy", "compact",
                                        "segment.ms", "1",
                                        "min.cleanable.dirty.ratio", "0"))))
                        .all()
                        .get();
                producer.initTransactions();
                for (int i = 0; i < 4; i++) {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>("t", "key", "value")).get();
                    producer.abortTransaction();
                }
                Await.until("compaction", () -> written.stream().anyMatch(name -> name.endsWith(".swap")));
                Path other = data.resolve(Files.exists(data.resolve("a/t-0")) ? "b" : "a");
                admin.alterReplicaLogDirs(Map.of(new TopicPartitionReplica("t", 0, 1), other.toString()))
                        .all()
                        .get();
                Await.until("the move", () -> Files.exists(other.resolve("t-0")));
            }
            Objects.requireNonNull(node.view().quorum().get()).takeSnapshot().get();
        }
        assertThat(faults.faults()).isEmpty();
        files().forEach(file -> written.add(name(file)));
    }

    @Test
    void theTableKnowsEveryFile() {
        assertThat(written)
                .filteredOn(name -> FileFormat.of(name).isEmpty())
                .as("files without a row in FileFormat")
                .isEmpty();
        assertThat(written.stream().flatMap(name -> FileFormat.of(name).stream()))
                .as("formats that this test makes a node write")
                // A single node knows no other controllers: see StoredControllersTest.
                // Only a log that Kafka compacted has gaps between segments: see SegmentGapsTest.
                // No tombstone expires here: see LogCleanerTest.
                // No leader epoch skips here: see AcceptedMetadataTest.
                .containsAll(EnumSet.complementOf(EnumSet.of(
                        FileFormat.CONTROLLERS,
                        FileFormat.SEGMENT_GAPS,
                        FileFormat.EXPIRED_TOMBSTONES,
                        FileFormat.LEADER_EPOCH_MARK)));
    }

    @Test
    void everyLevelHasItsOwnStampInTheQuorumsDirectory() {
        assertThat(Stream.of(MoldauVersion.values()).map(FileFormat.QUORUM_PROPERTIES::version))
                .doesNotHaveDuplicates();
    }

    @Test
    void aNewerStampInOneLogDirectoryStopsTheNode() throws IOException {
        refuses(
                data.resolve("b/meta.properties"),
                properties(fields -> fields + "moldau.version=" + NEXT_LEVEL + "\n"),
                "moldau.version " + NEXT_LEVEL);
    }

    @Test
    void aNewerStampOfTheQuorumStopsTheNodeAlsoWithNewKeys() throws IOException {
        refuses(
                find("quorum.properties"),
                _ -> {
                    String fields = "version=99\nnew.key=1\n";
                    return (fields + "checksum=" + Long.toHexString(crc(fields)) + "\n").getBytes(UTF_8);
                },
                "format version 99");
    }

    @Test
    void aNewerPositionStopsTheNode() throws IOException {
        refuses(data.resolve("b/" + PositionFile.NAME), properties(_ -> "version=99\n"), "format version 99");
    }

    @Test
    void aNewerRunMarkStopsTheNode() throws IOException {
        String fields = "version=99 other=1";
        refuses(
                data.resolve("b/moldau-run"),
                _ -> (fields + " crc=" + crc(fields) + "  \n").getBytes(UTF_8),
                "format version 99");
    }

    @Test
    void aNewerCheckpointStopsTheNode() throws IOException {
        refuses(
                data.resolve("b/moldau-log-checkpoint"),
                bytes -> {
                    var buffer = ByteBuffer.wrap(bytes);
                    int end = 4 + buffer.getInt(0);
                    // The version follows the generation, the boot, the marker's time and the directory's id.
                    int id = 27 + buffer.getShort(17);
                    buffer.putShort(id + 2 + buffer.getShort(id), (short) 99);
                    return buffer.putInt(4, (int) crc(bytes, 8, end)).array();
                },
                "format version 99");
    }

    private void refuses(Path file, UnaryOperator<byte[]> change, String version) throws IOException {
        byte[] original = Files.readAllBytes(file);
        Files.write(file, change.apply(original.clone()));
        try {
            Map<Path, String> before = contents();
            assertThatThrownBy(() -> Node.start(config()).close())
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll(
                            String.valueOf(file.getParent()), "newer release", version, "Keep the files");
            assertThat(contents()).isEqualTo(before);
        } finally {
            Files.write(file, original);
        }
    }

    /// Changes a file of properties behind a checksum line.
    private static UnaryOperator<byte[]> properties(UnaryOperator<String> change) {
        return bytes -> {
            String text = new String(bytes, UTF_8);
            String fields = change.apply(text.substring(text.indexOf('\n') + 1));
            return ("#checksum=" + Long.toHexString(crc(fields)) + "\n" + fields).getBytes(UTF_8);
        };
    }

    private static long crc(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return crc(bytes, 0, bytes.length);
    }

    private static long crc(byte[] bytes, int from, int to) {
        var crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return crc.getValue();
    }

    private Map<Path, String> contents() throws IOException {
        var contents = new TreeMap<Path, String>();
        for (Path file : files()) {
            String content =
                    Files.size(file) > 1 << 16 ? "large" : HexFormat.of().formatHex(Files.readAllBytes(file));
            contents.put(file, Files.getLastModifiedTime(file) + " " + content);
        }
        return contents;
    }

    private Path find(String name) throws IOException {
        return files().stream().filter(file -> file.endsWith(name)).findFirst().orElseThrow();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = LiveFiles.walk(data)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
