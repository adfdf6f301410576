package io.moldau.ops.adopt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.AdoptionCheck;
import io.moldau.broker.lifecycle.KafkaTakeover;
import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.common.Uuid;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.producer.ProducerStates;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.quorum.admission.AdoptedMetadata;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.CountersRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.ops.adopt.kraft.ConfigRecord;
import io.moldau.ops.adopt.kraft.FeatureLevelRecord;
import io.moldau.ops.adopt.kraft.NoOpRecord;
import io.moldau.ops.adopt.kraft.RemoveTopicRecord;
import io.moldau.ops.adopt.kraft.TopicRecord;
import io.moldau.ops.adopt.kraft.ZkMigrationStateRecord;
import io.moldau.ops.cli.Tool;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class AdoptCommandTest {

    private final LogStorage storage = new NioLogStorage();
    private final Map<String, String> settings = new TreeMap<>(Map.of(
            "node.id", "1",
            "process.roles", "broker,controller",
            "listeners", "PLAINTEXT://127.0.0.1:1,CONTROLLER://127.0.0.1:2",
            "controller.listener.names", "CONTROLLER",
            "controller.quorum.voters", "1@127.0.0.1:2"));

    @TempDir
    private Path folder;

    private KafkaFiles kafka;

    @BeforeEach
    void stopKafka() throws IOException {
        kafka = new KafkaFiles(folder.resolve("data"));
        settings.put("log.dirs", kafka.data.toString());
    }

    private JsonNode adopt(String... flags) throws IOException {
        Path file = Files.write(
                folder.resolve("server.properties"),
                settings.entrySet().stream()
                        .map(it -> it.getKey() + "=" + it.getValue())
                        .toList());
        var words = new ArrayList<>(List.of("adopt", "--json", file.toString()));
        words.addAll(List.of(flags));
        var out = new StringWriter();
        var error = new StringWriter();
        int status = Tool.run(
                InputStream.nullInputStream(),
                new PrintWriter(out),
                new PrintWriter(error),
                words.toArray(String[]::new));
        JsonNode report = new ObjectMapper().readTree(out.toString());
        assertThat(status).as("%s%s", out, error).isEqualTo(report.path("ok").asBoolean() ? 0 : 1);
        return report;
    }

    private List<String> findings(String... flags) throws IOException {
        var kinds = new ArrayList<String>();
        adopt(flags)
                .required("findings")
                .forEach(it -> kinds.add(
                        it.get("severity").asString() + " " + it.get("kind").asString()));
        return kinds;
    }

    private void startMoldau() {
        KafkaTakeover.run(storage, NodeConfig.fromProperties(settings));
    }

    private MetadataImage adopted() throws IOException {
        return AdoptedMetadata.read(kafka.data.resolve(AdoptedMetadata.FILE_NAME))
                .orElseThrow()
                .image();
    }

    private void receive(MetadataImage image) {
        new AdoptionCheck(storage, List.of(kafka.data))
                .onMetadataUpdate(new MetadataDelta(image), image, new LoaderManifest.Snapshot(image.provenance(), 0));
    }

    private Map<Path, ByteBuffer> files() throws IOException {
        var files = new TreeMap<Path, ByteBuffer>();
        try (var all = Files.walk(kafka.data)) {
            for (Path file : all.filter(it -> !it.endsWith(".lock")).toList()) {
                files.put(file, ByteBuffer.wrap(Files.isDirectory(file) ? new byte[0] : Files.readAllBytes(file)));
            }
        }
        return files;
    }

    @Test
    void aCheckChangesNothing() throws IOException {
        var before = files();
        JsonNode report = adopt("--check");
        assertThat(report.get("ok").asBoolean()).isTrue();
        assertThat(report.get("localReplicas").asInt()).isEqualTo(1);
        assertThat(files()).isEqualTo(before);
        assertThatThrownBy(this::startMoldau).hasMessageContaining("run 'moldau adopt'");
    }

    @Test
    void aControllerThatHoldsOnlyItsQuorumLockCountsAsRunning() throws IOException {
        adopt();
        Path quorum = Files.createDirectories(kafka.data.resolve("__cluster_metadata"));
        try (var _ = storage.lock(quorum.resolve(".lock"))) {
            assertThat(adopt("--undo").toString()).contains("is in use by a running node");
        }
    }

    @Test
    void aStoredPlaceholderBlocksTheAdoption() throws IOException {
        kafka.append(
                4,
                new ConfigRecord()
                        .setResourceType((byte) 4)
                        .setResourceName("1")
                        .setName("listener.name.ssl.ssl.keystore.password")
                        .setValue("${file:/run/secrets:store}"));

        assertThat(findings()).containsExactly("error stored_setting");
        assertThat(adopt("--check").toString()).contains("ssl.keystore.password of broker 1", "placeholder");
    }

    @Test
    void allProblemsAreNamedAtOnceAndNothingIsAdopted() throws IOException {
        kafka.configureOrders("remote.storage.enable", "true");
        kafka.configureOrders("vendor.validation", "true");
        kafka.configureOrders("retention.ms", "soon");
        kafka.append(99, new NoOpRecord());
        kafka.append(21, new ZkMigrationStateRecord().setZkMigrationState((byte) 1));
        kafka.append(12, new FeatureLevelRecord().setName("group.version").setFeatureLevel((short) 99));
        Files.write(
                kafka.data.resolve("orders-0/00000000000000000000.log"),
                ByteBuffer.allocate(40).putInt(8, 28).put(16, (byte) 1).array());
        settings.put("num.partitions", "many");
        var before = files();
        try (var _ = storage.lock(kafka.data.resolve(".lock"))) {
            assertThat(findings())
                    .containsExactlyInAnyOrder(
                            "error setting",
                            "error running",
                            "error tiered_storage",
                            "error stored_setting",
                            "error stored_setting",
                            "error unknown_record",
                            "error zookeeper_migration",
                            "error feature",
                            "error old_message_format");
        }
        assertThat(files()).isEqualTo(before);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "__consumer_offsets, version 99, 0002000167, 0063",
        "__consumer_offsets, has no key, , 0000",
        "__transaction_state, status 9, 0000000174, 0000000000000000000100000000000109ffffffff00000000000000010000000000000001",
        "__share_group_state, bytes are expected, 0000000167, 0000"
    })
    void aRecordThatACoordinatorCannotLoadIsRefused(String topic, String reason, @Nullable String key, String value)
            throws IOException {
        Path segment = kafka.createTopic(topic, new Uuid(10, 10));
        KafkaFiles.append(segment, batchOfUnknownType());
        assertThat(findings("--check")).as("coordinators skip unknown types").isEmpty();

        var hex = HexFormat.of();
        KafkaFiles.append(
                segment,
                new BatchBuilder()
                        .baseOffset(1)
                        .append(0, key == null ? null : hex.parseHex(key), hex.parseHex(value))
                        .build());
        assertThat(adopt("--check").toString()).contains(topic + "-0", "at offset 1", reason);
        assertThat(findings()).containsExactly("error coordinator_record");

        Files.writeString(kafka.data.resolve("log-start-offset-checkpoint"), "0\n1\n" + topic + " 0 2\n");
        assertThat(findings()).as("below the log start").isEmpty();
    }

    @Test
    void aCorruptInternalTopicIsRefusedUnlessItWillBeRecovered() throws IOException {
        ByteBuffer batch = batchOfUnknownType();
        KafkaFiles.append(
                kafka.createTopic("__consumer_offsets", new Uuid(10, 10)), batch.put(batch.limit() - 1, (byte) 1));
        assertThat(findings()).containsExactly("error corrupt_internal_topic");
        Files.delete(kafka.data.resolve(".kafka_cleanshutdown"));
        assertThat(findings()).containsExactly("warning unclean_shutdown", "warning corrupt_internal_topic");
    }

    private static ByteBuffer batchOfUnknownType() {
        return new BatchBuilder().append(0, new byte[] {0, 99}, new byte[2]).build();
    }

    @Test
    void aSettingThatKafkaRemovedIsDropped() throws IOException {
        kafka.configureOrders("message.format.version", "2.8");
        kafka.configureOrders("retention.ms", "-1");
        assertThat(findings()).containsExactly("warning dropped_setting");
        assertThat(adopted().configs().resources().values()).singleElement().isEqualTo(Map.of("retention.ms", "-1"));
    }

    @Test
    void aZooKeeperBrokerIsRefused() throws IOException {
        Files.writeString(kafka.data.resolve("meta.properties"), "version=0\nbroker.id=1\n");
        assertThat(findings()).containsExactly("error zookeeper");
    }

    @Test
    void aControllerCannotLeaveOutTheOtherVoters() throws IOException {
        Files.writeString(
                kafka.segment.resolveSibling("quorum-state"),
                "{\"currentVoters\":[{\"voterId\":1},{\"voterId\":2},{\"voterId\":3}]}");
        assertThat(findings()).containsExactly("error voters");
    }

    @Test
    void aMissingInSyncReplicaIsRefused() throws IOException {
        Files.delete(kafka.data.resolve("orders-0"));
        Files.delete(kafka.data.resolve(".kafka_cleanshutdown"));
        assertThat(findings()).containsExactly("warning unclean_shutdown", "error missing_replica");
    }

    @Test
    void aTornTailIsIgnored() throws IOException {
        kafka.configureOrders("retention.ms", "1");
        byte[] log = Files.readAllBytes(kafka.segment);
        Files.write(kafka.segment, Arrays.copyOf(log, log.length - 5));
        assertThat(findings()).containsExactly("warning torn_metadata");
        assertThat(adopted().configs().resources()).isEmpty();
    }

    @Test
    void corruptionIsNotTakenForATornTail() throws IOException {
        byte[] log = Files.readAllBytes(kafka.segment);
        // The first offset, the first length, a record of the first batch, and one of the last.
        for (int at : new int[] {7, 9, 70, log.length - 3}) {
            byte[] corrupt = log.clone();
            corrupt[at] ^= 0x10;
            Files.write(kafka.segment, corrupt);
            assertThat(findings()).as("byte %d", at).containsExactly("error corrupt_metadata");
        }
    }

    @Test
    void aLogThatBeginsAfterAMissingSnapshotIsRefused() throws IOException {
        Files.move(kafka.segment, kafka.segment.resolveSibling("%020d.log".formatted(50)));
        assertThat(findings()).containsExactly("error corrupt_metadata");
    }

    @Test
    void aRunOfKafkaVoidsTheAdoptionUntilItIsRepeated() throws IOException {
        adopt();
        kafka.configureOrders("retention.ms", "-1");
        assertThatThrownBy(this::startMoldau).hasMessageContaining("Apache Kafka has run on");
        adopt();
        startMoldau();
        assertThat(adopted().configs().resources()).hasSize(1);
        assertThat(kafka.data.resolve("__cluster_metadata-0")).isRegularFile();
        assertThat(adopt().get("state").asString()).isEqualTo("started");
    }

    @Test
    void anInterruptedAdoptionDoesNotCount() throws IOException {
        adopt();
        Files.delete(kafka.data.resolve("moldau-adopted"));
        assertThatThrownBy(this::startMoldau).hasMessageContaining("run 'moldau adopt'");
        assertThat(adopt().get("state").asString()).isEqualTo("adopted");
    }

    @Test
    void undoRestoresKafkasFilesAlsoAfterAStart() throws IOException {
        var before = files();
        adopt();
        startMoldau();
        Files.createFile(kafka.data.resolve(".moldau-reserve"));
        assertThat(findings("--undo")).isEmpty();
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void theSnapshotOfAnEarlierAttemptLosesItsOwner() throws IOException {
        Path snapshot = kafka.data.resolve("orders-0").resolve("%020d.snapshot".formatted(0));
        byte[] owned = ProducerSnapshot.format(new ProducerStates(), new ProducerSnapshot.Owner(Uuid.ZERO, 0, 0));
        for (String[] flags : new String[][] {{}, {"--undo"}}) {
            Files.write(snapshot, owned);

            assertThat(findings(flags)).isEmpty();

            assertThat(snapshot).hasBinaryContent(ProducerSnapshot.withoutOwner(new ProducerStates()));
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void afterAnUndoKafkaRecoversTheCopyOfAnUnfinishedMove(boolean moving) throws IOException {
        adopt();
        startMoldau();
        if (moving) {
            Files.createDirectory(kafka.data.resolve("orders-0." + "0".repeat(32) + "-future"));
        }
        CleanShutdownMarker.write(storage, kafka.data, -1);

        assertThat(findings("--undo")).isEmpty();

        assertThat(Files.exists(kafka.data.resolve(CleanShutdownMarker.FILE_NAME)))
                .isEqualTo(!moving);
    }

    @Test
    void undoIsRefusedOnceTheNodeHasHadMetadata() throws IOException {
        adopt();
        startMoldau();
        receive(adopted());
        var before = files();
        assertThat(findings("--undo")).containsExactly("error joined");
        assertThat(files()).isEqualTo(before);
    }

    /// A controller keeps its adoption mark until it has applied metadata, and may have voted or written before.
    @ParameterizedTest
    @ValueSource(strings = {"__cluster_metadata/commit.mark", PositionFile.NAME})
    void undoIsRefusedWithARaftLogOrAStoredPosition(String name) throws IOException {
        adopt();
        startMoldau();
        Files.createDirectories(kafka.data.resolve("__cluster_metadata"));
        Files.createFile(kafka.data.resolve(name));
        var before = files();
        assertThat(findings("--undo")).containsExactly("error joined");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void aNodeRefusesMetadataThatIsOlderThanItsOwnCopy() throws IOException {
        adopt();
        MetadataImage stale = adopted();
        kafka.append(20, new NoOpRecord());
        kafka.configureOrders("retention.ms", "-1");
        adopt();
        startMoldau();
        assertThatThrownBy(() -> receive(stale)).hasMessageContaining("older than what this node had seen");
        assertThat(kafka.data.resolve("moldau-adopted")).exists();
    }

    @Test
    void aHeapThatIsTooSmallIsNamed() throws IOException {
        adopt();
        var findings = new Findings();
        ClusterChecks.heap(adopted(), 1, 1000, findings);
        assertThat(findings.all())
                .singleElement()
                .extracting(Findings.Finding::kind)
                .isEqualTo("heap");
    }

    @Test
    void anOperatorsFilesStay() throws IOException {
        Files.writeString(kafka.data.resolve("moldau-backup.tar"), "backup");
        Files.writeString(kafka.data.resolve("moldau-log-settings.txt"), "notes");
        var before = files();
        assertThatThrownBy(this::startMoldau).hasMessageContaining("run 'moldau adopt'");
        adopt();
        Files.writeString(kafka.data.resolve("moldau-log-journal-0"), "");
        Files.writeString(kafka.data.resolve("moldau-run.tmp"), "");
        adopt("--undo");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void aTopicNamedLikeMoldausFilesDoesNotHideKafka() throws IOException {
        Files.createDirectory(kafka.data.resolve("moldau-log-events-0"));
        assertThatThrownBy(this::startMoldau).hasMessageContaining("run 'moldau adopt'");
    }

    @Test
    void aPartitionThatTheMetadataLacksIsRefusedUnlessItsTopicWasDeleted() throws IOException {
        var id = new Uuid(10, 10);
        PartitionMetadataFile.write(storage, Files.createDirectory(kafka.data.resolve("late-0")), id);
        assertThat(findings()).containsExactly("error unknown_replica");
        kafka.append(2, new TopicRecord().setName("late").setTopicId(id));
        assertThat(findings()).containsExactly("error unknown_replica");
        kafka.append(9, new RemoveTopicRecord().setTopicId(id));
        assertThat(findings()).isEmpty();
    }

    @Test
    void aTopicWithTheReservedNameIsRefused() throws IOException {
        kafka.append(2, new TopicRecord().setName("moldau-log-journal").setTopicId(new Uuid(10, 10)));
        assertThat(findings()).containsExactly("error topic_name");
    }

    @Test
    void olderMetadataIsRefusedIfTheLastChangeIsInASnapshot() throws IOException {
        adopt();
        MetadataImage stale = adopted();
        kafka.configureOrders("retention.ms", "-1");
        kafka.snapshot();
        kafka.append(20, new NoOpRecord());
        adopt();
        startMoldau();
        assertThatThrownBy(() -> receive(stale)).hasMessageContaining("older than what this node had seen");
        receive(adopted());
        assertThat(kafka.data.resolve("moldau-adopted")).doesNotExist();
    }

    @Test
    void registrationsDoNotMakeRefusedMetadataAcceptable() throws IOException {
        adopt();
        MetadataImage stale = adopted();
        kafka.configureOrders("retention.ms", "-1");
        adopt();
        startMoldau();
        for (long lastBrokerEpoch : new long[] {0, 1000}) {
            assertThatThrownBy(() -> receive(founded(stale, new Uuid(1, 1), lastBrokerEpoch)))
                    .hasMessageContaining("older than what this node had seen");
        }
        receive(founded(adopted(), new Uuid(2, 2), 0));
        assertThat(kafka.data.resolve("moldau-adopted")).doesNotExist();
    }

    private static MetadataImage founded(MetadataImage adopted, Uuid incarnation, long lastBrokerEpoch) {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        delta.replay(MetadataRecords.of(ClusterRecord.newBuilder()
                .setClusterId(MetadataRecords.id(KafkaFiles.CLUSTER))
                .setIncarnation(MetadataRecords.id(incarnation))
                .build()));
        delta.replay(MetadataRecords.of(CountersRecord.newBuilder()
                .setLastBrokerEpoch(Math.max(lastBrokerEpoch, adopted.cluster().lastBrokerEpoch()))
                .build()));
        return delta.current();
    }
}
