package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.partition.PartitionRegistration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the logs that the metadata does not assign to this node when it starts.
///
/// Such a log is deleted only on positive evidence: the metadata lists its topic as deleted, or has moved the partition
/// to brokers that have its records ([RemovedReplicas]), and is known to be newer than the log. Every other one is set
/// aside under a name that ends in `-stray` and kept; [StrayReport] reports those.
///
/// Looks once, at the first metadata that is younger than this process's registration. A log that is still being
/// checked after a crash is looked at when that is over. Runs on the metadata loader's thread, before the partitions
/// get their roles.
public final class StrayLogs implements MetadataPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(StrayLogs.class);

    private final int localId;
    private final LogDirs logs;
    private final BiPredicate<Path, MetadataImage> metadataIsNewer;
    private final BiPredicate<PartitionLog, MetadataImage> deletesLater;
    private boolean looked;
    private Set<TopicPartition> unlooked = Set.of();

    /// Those of them whose partition the metadata has lacked. One that is added again meanwhile is another.
    private final Set<TopicPartition> lost = new HashSet<>();

    /// For a node that cannot tell whether the metadata is newer than its logs.
    public StrayLogs(int localId, LogDirs logs) {
        this(localId, logs, _ -> false);
    }

    /// @param metadataIsNewer whether the metadata is known to contain all that the node had seen when it last used
    ///     this log directory
    public StrayLogs(int localId, LogDirs logs, Predicate<Path> metadataIsNewer) {
        this(localId, logs, (directory, _) -> metadataIsNewer.test(directory));
    }

    /// The same, judged by the metadata that has arrived.
    public StrayLogs(int localId, LogDirs logs, BiPredicate<Path, MetadataImage> metadataIsNewer) {
        this(localId, logs, metadataIsNewer, (_, _) -> false);
    }

    /// @param deletesLater as [LeavingLogs#deleteOnceInTier]
    public StrayLogs(
            int localId,
            LogDirs logs,
            BiPredicate<Path, MetadataImage> metadataIsNewer,
            BiPredicate<PartitionLog, MetadataImage> deletesLater) {
        this.deletesLater = deletesLater;
        this.localId = localId;
        this.logs = logs;
        this.metadataIsNewer = metadataIsNewer;
    }

    @Override
    public String name() {
        return "stray logs";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        if (looked && unlooked.isEmpty()) {
            return;
        }
        var pending = logs.recovery().pending();
        logs.recovery().pendingLogs().stream()
                .filter(it -> isLost(it, newImage))
                .forEach(it -> lost.add(it.topicPartition()));
        List<PartitionLog> strays;
        if (looked) {
            strays = strays(newImage, it -> unlooked.contains(it) && !pending.contains(it));
            unlooked = pending;
        } else {
            strays = strays(newImage, it -> !pending.contains(it));
            unlooked = pending;
        }
        looked = true;
        if (strays.isEmpty()) {
            return;
        }
        Set<Uuid> deletedTopics = Set.copyOf(newImage.history().deletedTopics());
        for (PartitionLog log : strays) {
            PartitionRegistration trashed = newImage.trash()
                    .partition(log.topicId(), log.topicPartition().partition());
            boolean wasLost = lost.remove(log.topicPartition());
            if (!wasLost && trashed != null && trashed.replicas().contains(localId)) {
                continue; // It is for TrashedLogs.
            }
            boolean keep = wasLost
                    || newImage.isRecoveryUnfinished()
                    || (!deletedTopics.contains(log.topicId()) && !wasMovedAway(log, newImage));
            if (!keep && deletesLater.test(log, newImage)) {
                LOG.info("A moved log is deleted once its tier is checked partition={}", log.topicPartition());
                continue;
            }
            LOG.warn(
                    "{} a stray log partition={} topicId={} directory={}",
                    keep ? "Setting aside" : "Deleting",
                    log.topicPartition(),
                    log.topicId(),
                    log.logDir());
            try {
                if (keep) {
                    logs.setAside(log.topicPartition());
                } else {
                    logs.delete(log.topicPartition());
                }
            } catch (StorageException | ApiException e) {
                LOG.error("Cannot remove a stray log partition={}", log.topicPartition(), e);
            }
        }
    }

    private static boolean isLost(TopicIdPartition log, MetadataImage image) {
        return image.topics().topic(log.topicId()) instanceof TopicImage topic
                && topic.partition(log.partition()) == null;
    }

    private boolean wasMovedAway(PartitionLog log, MetadataImage image) {
        PartitionRegistration partition =
                image.liveOrTrashed(log.topicId(), log.topicPartition().partition());
        return partition != null
                && metadataIsNewer.test(log.logDir(), image)
                && RemovedReplicas.areRedundant(image, partition)
                && RemovedReplicas.descendFrom(log, partition);
    }

    private List<PartitionLog> strays(MetadataImage image, Predicate<TopicPartition> among) {
        var strays = new ArrayList<PartitionLog>();
        for (PartitionLog log : logs.logs()) {
            if (among.test(log.topicPartition()) && (lost.contains(log.topicPartition()) || isStray(log, image))) {
                strays.add(log);
            }
        }
        return strays;
    }

    private boolean isStray(PartitionLog log, MetadataImage image) {
        boolean hasId = !log.topicId().equals(Uuid.ZERO);
        TopicImage topic = hasId
                ? image.topics().topic(log.topicId())
                : image.topics().topic(log.topicPartition().topic());
        PartitionRegistration partition =
                topic == null ? null : topic.partition(log.topicPartition().partition());
        return partition == null
                || !partition.replicas().contains(localId)
                || (!hasId && mayBeOfDeletedTopic(log, partition, image));
    }

    /// A power loss can take a new log's topic id and leave records. If the topic was created again meanwhile,
    /// they would pass for its records of the same offsets and epoch. That topic never had this replica in sync.
    private boolean mayBeOfDeletedTopic(PartitionLog log, PartitionRegistration partition, MetadataImage image) {
        List<Integer> complete = Stream.concat(partition.isr().stream(), partition.elr().stream())
                .toList();
        return !complete.isEmpty()
                && !complete.contains(localId)
                && !(image.trash().isEmpty() && image.history().deletedTopics().isEmpty())
                && !log.isInDoubt()
                && log.logEndOffset() > 0;
    }
}
