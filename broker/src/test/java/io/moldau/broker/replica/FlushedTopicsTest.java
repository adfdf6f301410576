package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a start after a power loss learns about a topic whose durability has changed.
@StagesFaults
class FlushedTopicsTest {

    private static final Uuid TOPIC = new Uuid(4, 4);
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final MockTime time = new MockTime();
    private final Random random = new Random(1);
    private final SimulatedStorage disk = new SimulatedStorage(time, random);
    private final Queue<Runnable> worker = new ArrayDeque<>();
    private Durability durability = Durability.REPLICATED;
    private MetadataImage image = MetadataImage.EMPTY;
    private long epoch;
    private LogDirs logs;
    private PartitionRegistry registry;
    private FlushedTopics topics;

    @BeforeEach
    void start() throws IOException {
        logs = open();
        logs.runMarks().registered(++epoch);
        registry = new PartitionRegistry(
                1,
                logs,
                () -> image,
                time,
                new TailCache(new HeapMemory(), 1 << 20, 1 << 16),
                new FaultHandler.Recording());
        topics = new FlushedTopics(
                logs,
                registry,
                (_, _) -> durability,
                (_, _) -> new TopicSettings(LogConfig.DEFAULTS, 1, durability),
                worker::add);
        topics.applySettingsOn(worker::add);
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        delta.replay(MetadataRecords.of(TopicRecord.newBuilder()
                .setName(PARTITION.topic())
                .setTopicId(MetadataRecords.id(TOPIC))
                .build()));
        delta.replay(MetadataRecords.of(PartitionRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TOPIC))
                .addAllReplicas(List.of(1, 2))
                .setLeader(PartitionRegistration.NO_LEADER)
                .build()));
        publish(delta);
        applyToReplica();
    }

    @Test
    void aTopicIsListedWithItsEarlierRecordsOnDisk() throws IOException {
        append();

        switchTo(Durability.FLUSHED);
        applyToReplica();
        work();

        assertThat(afterPowerLoss()).containsExactly(TOPIC);
        assertThat(log().logEndOffset()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTopicIsListedOnlyOnceItsReplicaHasTheSetting(boolean applied) throws IOException {
        switchTo(Durability.FLUSHED);
        work();

        if (applied) {
            applyToReplica();
        }
        topics.storePending();
        work();

        assertThat(afterPowerLoss().contains(TOPIC)).isEqualTo(applied);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTopicIsRemovedBeforeItsReplicaStopsToFsync(boolean diskIsFull) throws IOException {
        switchTo(Durability.FLUSHED);
        applyToReplica();
        work();
        disk.capacity(diskIsFull ? 0 : 1L << 40);

        int fsyncs = disk.forces();
        switchTo(Durability.REPLICATED);
        applyToReplica();
        assertThat(disk.forces()).as("fsyncs after the metadata loader's part").isEqualTo(fsyncs);
        assertThat(replicaFsyncs()).isTrue();
        work();

        disk.capacity(1L << 40);
        assertThat(replicaFsyncs()).isEqualTo(diskIsFull);
        assertThat(afterPowerLoss().contains(TOPIC)).isEqualTo(diskIsFull);
    }

    @Test
    void inAnyOrderOfSwitchesAndWorkAListedTopicIsFsynced() throws IOException {
        for (int step = 0; step < 500; step++) {
            if (worker.isEmpty() || random.nextBoolean()) {
                switchTo(random.nextBoolean() ? Durability.FLUSHED : Durability.REPLICATED);
                applyToReplica();
            } else {
                worker.remove().run();
            }
            var file = new String(disk.readAll(Path.of("/data/moldau-flushed-topics")), StandardCharsets.US_ASCII);
            boolean listed = file.contains(TOPIC.toString());
            assertThat(replicaFsyncs() || !listed).as("step %d", step).isTrue();
            if (worker.isEmpty()) {
                assertThat(listed).isEqualTo(replicaFsyncs()).isEqualTo(durability == Durability.FLUSHED);
            }
        }
    }

    @Test
    void aSwitchThatIsUndoneIsNotStoredLater() throws IOException {
        switchTo(Durability.FLUSHED);
        applyToReplica();

        switchTo(Durability.REPLICATED);
        work();

        assertThat(afterPowerLoss()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aRestartKeepsTheTopicOnlyIfItIsStillFlushed(Durability inSettingsFile) throws IOException {
        switchTo(Durability.FLUSHED);
        applyToReplica();
        work();
        disk.killProcess();

        durability = inSettingsFile;
        start();
        work();

        assertThat(afterPowerLoss().contains(TOPIC)).isEqualTo(inSettingsFile == Durability.FLUSHED);
    }

    @Test
    void theRecordsOfAKilledProcessAreFsyncedFirst() throws IOException {
        append();
        disk.killProcess();

        durability = Durability.FLUSHED;
        start();
        work();

        assertThat(afterPowerLoss()).containsExactly(TOPIC);
        assertThat(log().logEndOffset()).isEqualTo(1);
    }

    @Test
    void aFailedWriteIsRetried() throws IOException {
        switchTo(Durability.FLUSHED);
        applyToReplica();
        disk.capacity(0);
        work();
        assertThat(logs.runMarks().flushedTopics().isIncomplete()).isTrue();

        disk.capacity(1L << 40);
        topics.storePending();
        work();

        assertThat(afterPowerLoss()).containsExactly(TOPIC);
    }

    private LogDirs open() throws IOException {
        return LogDirs.open(List.of(Path.of("/data")), disk, time, LogDirsConfig.defaults(random), LogMetrics.NONE);
    }

    private PartitionLog log() {
        return Objects.requireNonNull(logs.get(PARTITION));
    }

    private void append() {
        log().appendAsLeader(
                        new BatchBuilder().append(1, null, new byte[10]).build(),
                        0,
                        AppendOrigin.CLIENT,
                        time.milliseconds());
    }

    private void switchTo(Durability value) {
        durability = value;
        var delta = new MetadataDelta(image);
        delta.replay(MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(ConfigResource.Type.TOPIC.code())
                .setResourceName(PARTITION.topic())
                .setName("moldau.durability")
                .setValue(value.name())
                .build()));
        publish(delta);
    }

    private void publish(MetadataDelta delta) {
        var provenance = new MetadataProvenance(image.offset() + 1, 1, 0);
        image = delta.apply(provenance);
        topics.onMetadataUpdate(delta, image, new LoaderManifest.LogDelta(provenance, 1, 0));
    }

    /// A replica without a leader starts no fsync by itself.
    private void applyToReplica() {
        registry.becomeFollower(
                new TopicIdPartition(TOPIC, PARTITION),
                Objects.requireNonNull(image.topics().partition(PARTITION)),
                topics.settings(image, PARTITION.topic()));
    }

    private boolean replicaFsyncs() {
        return registry.online(PARTITION).flushes.mustForce();
    }

    private void work() {
        while (!worker.isEmpty()) {
            worker.remove().run();
        }
    }

    private Set<Uuid> afterPowerLoss() throws IOException {
        disk.cutPower(SimulatedStorage.Unforced.LOST);
        logs = open();
        return logs.runMarks().flushedTopics().previous().orElseThrow();
    }
}
