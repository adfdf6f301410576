package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.RecoveryRecord;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Logs that have no replica any more when the node comes back.
class StrayLogsTest {

    private static final Path DATA = Path.of("/data");

    private final MockTime time = new MockTime();
    private final Random random = new Random(1);
    private final SimulatedStorage storage = new SimulatedStorage(time, random);
    private final Uuid kept = new Uuid(1, 1);
    private final Uuid deleted = new Uuid(2, 2);
    private final Uuid moved = new Uuid(3, 3);
    private LogDirs logs;

    @BeforeEach
    void threeLogsFromBefore() throws IOException {
        logs = open();
        write(kept, "kept");
        write(deleted, "deleted");
        write(moved, "moved");
        logs.close();
        logs = open();
    }

    private LogDirs open() throws IOException {
        return LogDirs.open(List.of(DATA), storage, time, LogDirsConfig.defaults(random), LogMetrics.NONE);
    }

    private void write(Uuid id, String topic) {
        logs.getOrCreate(new TopicIdPartition(id, new TopicPartition(topic, 0)), LogConfig.DEFAULTS)
                .appendAsLeader(
                        new BatchBuilder().append(1, null, new byte[10]).build(),
                        0,
                        AppendOrigin.CLIENT,
                        time.milliseconds());
    }

    private static void topic(MetadataDelta delta, Uuid id, String name, int replica) {
        topic(delta, id, name, List.of(replica), replica);
    }

    private static void topic(MetadataDelta delta, Uuid id, String name, List<Integer> replicas, int leader) {
        delta.replay(MetadataRecords.of(TopicRecord.newBuilder()
                .setName(name)
                .setTopicId(MetadataRecords.id(id))
                .build()));
        delta.replay(MetadataRecords.of(PartitionRecord.newBuilder()
                .setTopicId(MetadataRecords.id(id))
                .setPartitionId(0)
                .addAllReplicas(replicas)
                .addIsr(leader)
                .setLeader(leader)
                .build()));
    }

    private void publish(StrayLogs strays, MetadataDelta delta) {
        var provenance = new MetadataProvenance(1, 1, 0);
        strays.onMetadataUpdate(delta, delta.apply(provenance), new LoaderManifest.LogDelta(provenance, 1, 0));
    }

    private List<String> directories() {
        return storage.list(DATA).stream()
                .filter(name -> storage.isDirectory(DATA.resolve(name)))
                .sorted()
                .toList();
    }

    @Test
    void aLogThatCannotBeOpenedDoesNotFailThePublisher() throws IOException {
        write(kept, "kept");
        storage.killProcess();
        try (var segment =
                storage.open(DATA.resolve("kept-0/00000000000000000000.log"), LogStorage.Access.READ_WRITE)) {
            segment.truncate(10);
        }
        logs = open();
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        topic(delta, kept, "kept", 1);

        publish(new StrayLogs(1, logs), delta);

        assertThat(directories()).contains("kept-0");
        assertThatThrownBy(Objects.requireNonNull(logs.get(new TopicPartition("kept", 0)))::view)
                .isInstanceOf(ApiException.class);
    }

    @Test
    void aLogThatTheMetadataDoesNotKnowIsKeptAndReportedUntilItIsRemoved() throws IOException {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        topic(delta, kept, "kept", 1);
        topic(delta, moved, "moved", 1);
        topic(delta, new Uuid(9, 9), "deleted", 1);
        publish(new StrayLogs(1, logs, _ -> true), delta);
        time.advanceMillis(Duration.ofDays(400).toMillis());
        logs.runMaintenance(time.milliseconds());
        logs.close();
        logs = open();

        var hazards = new Hazards();
        var report = new StrayReport(logs, hazards);
        report.refresh();
        String stray = directories().getFirst();
        assertThat(stray).startsWith("deleted-0.").endsWith("-stray");
        assertThat(hazards.all())
                .singleElement()
                .satisfies(hazard -> assertThat(hazard.text()).contains(stray));

        storage.deleteTree(DATA.resolve(stray));
        time.advanceMillis(5_000);
        report.refresh();
        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void aMoveIsNoEvidenceWhereTheMetadataMayBeOlderThanTheLog() {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        topic(delta, moved, "moved", 2);
        publish(new StrayLogs(1, logs, _ -> false), delta);
        assertThat(directories()).hasSize(3).allMatch(name -> name.endsWith("-stray"));
    }

    @Test
    void aMoveIsNoEvidenceWhileThePartitionHasNoLeader() {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        topic(delta, moved, "moved", 2);
        delta.replay(MetadataRecords.of(PartitionChangeRecord.newBuilder()
                .setTopicId(MetadataRecords.id(moved))
                .setLeader(-1)
                .build()));
        publish(new StrayLogs(1, logs, _ -> true), delta);
        assertThat(directories()).hasSize(3).allMatch(name -> name.endsWith("-stray"));
    }

    @Test
    void nothingIsDeletedWhileARecoveryIsUnfinished() {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        topic(delta, moved, "moved", 2);
        topic(delta, deleted, "deleted", 1);
        delta.replay(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(deleted))
                .build()));
        delta.replay(MetadataRecord.newBuilder()
                .setRecovery(RecoveryRecord.newBuilder().setUnfinished(true))
                .build());
        publish(new StrayLogs(1, logs, _ -> true), delta);
        assertThat(directories()).hasSize(3).allMatch(name -> name.endsWith("-stray"));
    }

    @Test
    void aLogOfAnotherTopicOfTheSameNameIsSetAside() {
        write(new Uuid(9, 9), "kept");
        assertThat(directories())
                .filteredOn(name -> name.startsWith("kept-0."))
                .singleElement()
                .asString()
                .endsWith("-stray");
    }

    @ParameterizedTest
    @CsvSource({"true, 2, false", "true, 1, true", "false, 2, true"})
    void recordsWithoutATopicIdAreNotTakenForThoseOfARecreatedTopic(boolean deletes, int inSync, boolean isUsed)
            throws IOException {
        logs.close();
        storage.createDirectories(DATA.resolve("unknown-0"));
        storage.replace(
                DATA.resolve("unknown-0/00000000000000000000.log"),
                storage.readAll(DATA.resolve("kept-0/00000000000000000000.log")),
                true);
        logs = open();
        Objects.requireNonNull(logs.get(new TopicPartition("unknown", 0))).open();
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        if (deletes) {
            topic(delta, new Uuid(8, 8), "unknown", 1);
            delta.replay(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                    .setTopicId(MetadataRecords.id(new Uuid(8, 8)))
                    .build()));
        }
        topic(delta, new Uuid(9, 9), "unknown", List.of(1, 2), inSync);

        publish(new StrayLogs(1, logs, _ -> true), delta);

        assertThat(directories())
                .filteredOn(name -> name.startsWith("unknown-0"))
                .singleElement()
                .asString()
                .endsWith(isUsed ? "unknown-0" : "-stray");
    }

    @Test
    void retentionWaitsForTheSettingsOfTheTopic() {
        var partition = new TopicPartition("kept", 0);
        time.advanceMillis(Duration.ofDays(30).toMillis());
        var log = Objects.requireNonNull(logs.get(partition));
        log.setHighWatermark(1);
        logs.runRetention(time.milliseconds());
        assertThat(log.logStartOffset()).isZero();

        logs.getOrCreate(new TopicIdPartition(kept, partition), LogConfig.DEFAULTS);
        logs.runRetention(time.milliseconds());
        assertThat(log.logStartOffset()).isEqualTo(1);
    }

    @Test
    void aDeletionOrAMoveThatTheMetadataAttestsDeletes() throws IOException {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        topic(delta, kept, "kept", 1);
        topic(delta, moved, "moved", 2);
        topic(delta, deleted, "deleted", 1);
        delta.replay(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(deleted))
                .build()));
        topic(delta, new Uuid(9, 9), "deleted", 2); // made again under the same name, elsewhere
        var strays = new StrayLogs(1, logs, _ -> true);
        publish(strays, delta);
        assertThat(logs.logs()).extracting(log -> log.topicPartition().topic()).containsExactly("kept");
        assertThat(directories())
                .hasSize(3)
                .contains("kept-0")
                .filteredOn(name -> name.endsWith("-delete"))
                .hasSize(2);
        time.advanceMillis(LogConfig.DEFAULTS.fileDeleteDelayMs() + 1);
        logs.runMaintenance(time.milliseconds());
        assertThat(directories()).containsExactly("kept-0");
        // Once only: later metadata is acted on change by change.
        publish(strays, new MetadataDelta(MetadataImage.EMPTY));
        assertThat(logs.logs()).hasSize(1);
    }

    @Test
    void metadataWithoutAnyTopicDeletesNothing() throws IOException {
        publish(new StrayLogs(1, logs), new MetadataDelta(MetadataImage.EMPTY));
        assertThat(logs.logs()).isEmpty();
        assertThat(directories()).hasSize(3).allMatch(name -> name.endsWith("-stray"));
        time.advanceMillis(LogConfig.DEFAULTS.fileDeleteDelayMs() + 1);
        logs.runMaintenance(time.milliseconds());
        logs.close();
        logs = open();
        assertThat(logs.logs()).isEmpty();
        assertThat(directories()).hasSize(3);
    }
}
