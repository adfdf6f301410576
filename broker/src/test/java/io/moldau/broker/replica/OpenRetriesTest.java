package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A topic has been deleted and created again on a disk that is too full to rename its old log.
class OpenRetriesTest {

    private static final Uuid OLD = new Uuid(4, 4);
    private static final Uuid NEW = new Uuid(5, 5);
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final MockTime time = new MockTime();
    private final Random random = new Random(1);
    private final SimulatedStorage storage = new SimulatedStorage(time, random);
    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private MetadataImage image = MetadataImage.EMPTY;
    private LogDirs logs;
    private PartitionRegistry partitions;
    private RecoveryGate gate;

    @BeforeEach
    void createAgain() throws IOException {
        logs = LogDirs.open(List.of(Path.of("/data")), storage, time, LogDirsConfig.defaults(random), LogMetrics.NONE);
        partitions = new PartitionRegistry(
                1, logs, () -> image, time, new TailCache(new HeapMemory(), 1 << 20, 1 << 16), faults);
        var changes =
                new PartitionChangesPublisher(partitions, (of, topic) -> new TopicSettings(LogConfig.DEFAULTS, 1));
        gate = new RecoveryGate(logs.recovery(), Runnable::run, List.of(changes));
        create(OLD);
        Objects.requireNonNull(logs.get(PARTITION))
                .appendAsLeader(
                        new BatchBuilder().append(1, null, new byte[10]).build(),
                        1,
                        AppendOrigin.CLIENT,
                        time.milliseconds());
        storage.quota(0);
        delete(OLD);
        create(NEW);
        assertThat(partitions.get(PARTITION)).isInstanceOf(HostedPartition.Offline.class);
    }

    @AfterEach
    void close() {
        partitions.close();
        logs.close();
        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void theReplicaComesOnlineOnceThereIsSpace() {
        retryLater();
        assertThat(partitions.get(PARTITION)).isInstanceOf(HostedPartition.Offline.class);

        storage.quota(Long.MAX_VALUE);
        retryLater();

        HostedPartition online = partitions.get(PARTITION);
        assertThat(online).isInstanceOfSatisfying(HostedPartition.Online.class, it -> {
            assertThat(it.partition().topicId()).isEqualTo(NEW);
            assertThat(it.partition().logEndOffset()).isZero();
        });
        retryLater();
        assertThat(partitions.get(PARTITION)).isSameAs(online);
    }

    @Test
    void theReplicaOfADeletedTopicIsNotRetried() {
        delete(NEW);
        storage.quota(Long.MAX_VALUE);

        retryLater();

        assertThat(partitions.get(PARTITION))
                .isNotInstanceOfAny(HostedPartition.Online.class, HostedPartition.Offline.class);
    }

    private void retryLater() {
        time.advanceMillis(5_000);
        partitions.retryOffline(gate);
    }

    private void create(Uuid id) {
        List<Integer> local = List.of(1);
        List<Integer> none = List.of();
        var partition = new PartitionRegistration(
                local, List.of(Uuid.ZERO), local, none, none, none, none, 1, LeaderRecoveryState.RECOVERED, 1, 1);
        publish(MetadataRecords.of(TopicRecord.newBuilder()
                .setName("t")
                .setTopicId(MetadataRecords.id(id))
                .build()));
        publish(MetadataRecords.of(partition.toRecord(MetadataRecords.id(id), 0)));
    }

    private void delete(Uuid id) {
        publish(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(id))
                .build()));
    }

    private void publish(MetadataRecord record) {
        var delta = new MetadataDelta(image);
        delta.replay(record);
        image = delta.apply(new MetadataProvenance(image.offset() + 1, 1, 0));
        gate.onMetadataUpdate(delta, image, new LoaderManifest.LogDelta(image.provenance(), 1, 0));
    }
}
