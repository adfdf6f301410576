package io.moldau.broker.replica;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/// Moves the logs of deleted topics to the trash, and deletes those of purged topics. A log comes back when its
/// partition is opened.
///
/// It compares logs with the metadata and does not follow records, so it also serves a broker that was down or that
/// catches up by a snapshot. Runs on the metadata loader's thread, before anything else sees the logs.
public final class TrashedLogs implements MetadataPublisher {
    private final PartitionRegistry registry;
    private final LogDirs logs;
    private boolean looked;
    /// Logs that were still being checked after a crash at the last look.
    private Set<TopicPartition> unlooked = Set.of();

    public TrashedLogs(PartitionRegistry registry, LogDirs logs) {
        this.registry = registry;
        this.logs = logs;
    }

    @Override
    public String name() {
        return "trashed logs";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        var candidates = new TreeSet<>(unlooked);
        unlooked = logs.recovery().pending();
        if (!looked) {
            // Also without a former name in the metadata, since a recovery of the quorum may have lost that.
            logs.logs().forEach(log -> candidates.add(log.topicPartition()));
        }
        for (TopicImage topic : delta.topicsDelta().deletedTopics()) {
            topic.partitions().keySet().forEach(index -> candidates.add(new TopicPartition(topic.name(), index)));
        }
        for (TopicPartition partition : candidates) {
            PartitionLog log = unlooked.contains(partition) ? null : logs.get(partition);
            if (log != null && hasLostItsName(log, newImage)) {
                registry.leaving().trash(partition, log.topicId());
            }
        }
        if (!looked || !delta.touchedTrash().isEmpty()) {
            dropUnneeded(delta, newImage);
        }
        looked = true;
    }

    /// The topic is in the trash, or has another name.
    private boolean hasLostItsName(PartitionLog log, MetadataImage image) {
        TopicImage live = image.topics().topic(log.topicId());
        return isOurs(log.topicId(), log.topicPartition().partition(), image)
                && (live == null || !live.name().equals(log.topicPartition().topic()));
    }

    private boolean isOurs(Uuid topicId, int index, MetadataImage image) {
        PartitionRegistration partition = image.liveOrTrashed(topicId, index);
        return partition != null && partition.replicas().contains(registry.localId());
    }

    private void dropUnneeded(MetadataDelta delta, MetadataImage image) {
        boolean mayDelete = !image.isRecoveryUnfinished() && !delta.crossesRecovery();
        Set<Uuid> purged = new HashSet<>(image.history().deletedTopics());
        registry.leaving().trashed().forEach((name, topicId) -> {
            if (!isOurs(topicId, name.partition(), image)) {
                boolean wasPurged = !image.hasLiveOrTrashed(topicId)
                        && (purged.contains(topicId) || delta.base().trash().contains(topicId));
                registry.leaving().dropTrashed(name, mayDelete && wasPurged);
            }
        });
    }
}
