package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;

/// The replicas of broker 1 on a simulated disk, fed with metadata about the topic `t`.
final class LocalReplicas implements AutoCloseable {

    static final Uuid TOPIC = new Uuid(4, 4);
    static final TopicPartition PARTITION = new TopicPartition("t", 0);

    final LogDirs logs;
    final PartitionRegistry partitions;
    final PartitionChangesPublisher changes;

    /// They receive metadata in this order.
    final List<MetadataPublisher> publishers = new ArrayList<>();

    private final MockTime time;
    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private MetadataImage image = MetadataImage.EMPTY;

    LocalReplicas(LogStorage storage, MockTime time) throws IOException {
        this(storage, time, () -> new TopicSettings(LogConfig.DEFAULTS, 1));
    }

    LocalReplicas(LogStorage storage, MockTime time, Supplier<TopicSettings> settings) throws IOException {
        this.time = time;
        logs = LogDirs.open(
                List.of(Path.of("/data")), storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        var tails = new TailCache(new HeapMemory(), 1 << 20, 1 << 16);
        partitions = new PartitionRegistry(1, logs, () -> image, time, tails, faults, Replication.NONE);
        changes = new PartitionChangesPublisher(partitions, (_, _) -> settings.get());
        publishers.add(changes);
    }

    void createTopic(Uuid id) {
        publish(MetadataRecords.of(TopicRecord.newBuilder()
                .setName(PARTITION.topic())
                .setTopicId(MetadataRecords.id(id))
                .build()));
    }

    void deleteTopic(Uuid id) {
        publish(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(id))
                .build()));
    }

    /// The new state of partition 0 of [#TOPIC].
    void publish(PartitionRegistration partition) {
        publish(MetadataRecords.of(partition.toRecord(MetadataRecords.id(TOPIC), 0)));
    }

    void publish(MetadataRecord record) {
        var delta = new MetadataDelta(image);
        delta.replay(record);
        image = delta.apply(new MetadataProvenance(image.offset() + 1, 1, 0));
        var manifest = new LoaderManifest.LogDelta(image.provenance(), 1, 0);
        publishers.forEach(it -> it.onMetadataUpdate(delta, image, manifest));
    }

    /// As when a snapshot arrives.
    void jumpTo(MetadataImage target) {
        var delta = MetadataDelta.between(image, target);
        image = target;
        var manifest = new LoaderManifest.Snapshot(image.provenance(), 0);
        publishers.forEach(it -> it.onMetadataUpdate(delta, image, manifest));
    }

    PartitionLog log() {
        return Objects.requireNonNull(logs.get(PARTITION));
    }

    /// Appends one record.
    PartitionLog append(int leaderEpoch) {
        var batch = new BatchBuilder().append(1, null, new byte[10]).build();
        log().appendAsLeader(batch, leaderEpoch, AppendOrigin.CLIENT, time.milliseconds());
        return log();
    }

    /// Stops the replicas and leaves the logs open, as before a kill.
    void abandon() {
        partitions.close();
        assertThat(faults.faults()).isEmpty();
    }

    @Override
    public void close() {
        partitions.close();
        logs.close();
        assertThat(faults.faults()).isEmpty();
    }
}
