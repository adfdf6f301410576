package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.CorruptLog;
import io.moldau.log.dir.CorruptLogs;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether the logs that [LogRenewal] has set aside may be deleted, and reports those whose replacement has
/// stalled. Also has the kept copies of purged topics deleted. Called periodically by one thread that may wait for the
/// disk.
final class SetAsideLogs {

    private static final Logger LOG = LoggerFactory.getLogger(SetAsideLogs.class);

    /// The metadata may be behind, or may yet be restored.
    private static final long UNKNOWN_PARTITION_WAIT_MS = TimeUnit.DAYS.toMillis(7);

    private static final long STALLED_MINUTES = 5;

    /// Where the new log has ended since then.
    private record Progress(long endOffset, long sinceNanos) {}

    /// What happens to the old log while its replica is not in sync.
    enum Fate {
        WAIT,
        DELETE_COPIED,
        RELEASE,
        KEEP;

        /// A single other copy may have a corrupt batch that nobody has read yet. So a disk that is short of
        /// space then gets back only what has been copied.
        static Fate of(
                PartitionRegistration partition, int localId, IntPredicate active, SpaceLevel space, boolean stalled) {
            long others = LogRenewal.completeOthers(partition, localId, active);
            if (others == 0) {
                return WAIT;
            }
            if (!partition.replicas().contains(localId)) {
                return others == 1 && stalled ? KEEP : RELEASE;
            }
            if (space == SpaceLevel.AMPLE) {
                return WAIT;
            }
            return others == 1 ? DELETE_COPIED : RELEASE;
        }
    }

    private final LogDirs logs;
    private final CorruptLogs folders;
    private final PartitionRegistry partitions;
    private final Hazards hazards;
    private final Time time;
    private final Map<CorruptLog, Progress> progress = new HashMap<>();

    SetAsideLogs(LogDirs logs, PartitionRegistry partitions, Hazards hazards, Time time) {
        this.logs = logs;
        this.folders = logs.corruptLogs();
        this.partitions = partitions;
        this.hazards = hazards;
        this.time = time;
    }

    void look() {
        for (CorruptLog corrupt : folders.pending()) {
            try {
                noteProgress(corrupt);
                decide(corrupt);
            } catch (ApiException | StorageException e) {
                LOG.debug("The new log cannot be read either partition={}", corrupt.partition(), e);
            }
        }
        List<CorruptLog> pending = folders.pending();
        for (CorruptLog decided : List.copyOf(progress.keySet())) {
            if (!pending.contains(decided)) {
                progress.remove(decided);
                hazards.clear(Hazard.STRAY_LOGS, decided.path().toString());
            }
        }
        pending.forEach(this::report);
        MetadataImage image = partitions.image();
        if (!image.isRecoveryUnfinished()) {
            logs.expireCopiesOf(image.history().deletedTopics());
        }
    }

    /// For more copies in the directory of this log. A stalled copy takes no more space, and must not block the others.
    CopyBudget budget(PartitionLog log) {
        var budget = new CopyBudget(log.space().state().usableBytes());
        for (CorruptLog corrupt : folders.pending()) {
            if (log.logDir().equals(corrupt.path().getParent()) && isCopying(corrupt)) {
                budget.add(folders.segmentBytes(corrupt.path()));
            }
        }
        return budget;
    }

    private boolean isCopying(CorruptLog corrupt) {
        return !isStalled(corrupt) && topicOf(corrupt, partitions.image()) != null;
    }

    /// A source that is only restarting decides nothing. That it has lost records shows when this replica is in sync.
    private void decide(CorruptLog corrupt) {
        MetadataImage image = partitions.image();
        TopicImage topic = topicOf(corrupt, image);
        int index = corrupt.partition().partition();
        PartitionRegistration registration = topic == null ? null : topic.partition(index);
        int localId = partitions.localId();
        if (image.trash().contains(corrupt.topicId())) {
            // An undelete continues the copy. The trash itself is purged when space is short.
            if (folders.isSpaceNeeded(corrupt)) {
                folders.release(corrupt);
            }
        } else if (topic == null || registration == null) {
            if (image.history().deletedTopics().contains(corrupt.topicId())) {
                folders.release(corrupt);
            } else if (time.milliseconds() - corrupt.setAsideMs() >= UNKNOWN_PARTITION_WAIT_MS) {
                folders.keep(corrupt);
            }
        } else if (registration.isr().contains(localId)) {
            if (partitions.get(new TopicPartition(topic.name(), index))
                    instanceof HostedPartition.Online(Partition replica)) {
                if (corrupt.isContainedIn(replica.log())) {
                    folders.release(corrupt);
                } else {
                    folders.keep(corrupt);
                }
            }
        } else {
            switch (Fate.of(
                    registration, localId, image.cluster()::isActive, folders.space(corrupt), isStalled(corrupt))) {
                case DELETE_COPIED -> {
                    if (newLog(corrupt) instanceof PartitionLog log) {
                        folders.deleteCopiedSegments(corrupt, log);
                    }
                }
                case RELEASE -> folders.release(corrupt);
                case KEEP -> folders.keep(corrupt);
                case WAIT -> {}
            }
        }
    }

    private boolean isStalled(CorruptLog corrupt) {
        Progress last = progress.get(corrupt);
        return last != null && time.nanoseconds() - last.sinceNanos() >= TimeUnit.MINUTES.toNanos(STALLED_MINUTES);
    }

    /// An undelete can change the name.
    private static @Nullable TopicImage topicOf(CorruptLog corrupt, MetadataImage image) {
        return corrupt.topicId().equals(Uuid.ZERO)
                ? image.topics().topic(corrupt.partition().topic())
                : image.topics().topic(corrupt.topicId());
    }

    private @Nullable PartitionLog newLog(CorruptLog corrupt) {
        TopicImage topic = topicOf(corrupt, partitions.image());
        PartitionLog log = topic == null
                ? null
                : logs.get(new TopicPartition(topic.name(), corrupt.partition().partition()));
        return topic == null || log == null || log.isInDoubt() || !log.topicId().equals(topic.id()) ? null : log;
    }

    private void noteProgress(CorruptLog corrupt) {
        long end = newLog(corrupt) instanceof PartitionLog log ? log.logEndOffset() : -1;
        long now = time.nanoseconds();
        Progress last = progress.get(corrupt);
        if (last == null
                || (end >= 0 && end != last.endOffset())
                || partitions.image().trash().contains(corrupt.topicId())) {
            progress.put(corrupt, new Progress(end, now));
        }
    }

    private void report(CorruptLog corrupt) {
        String key = corrupt.path().toString();
        String setAside = "The log of " + corrupt.partition() + " was set aside in " + corrupt.path();
        if (folders.space(corrupt) == SpaceLevel.FULL) {
            hazards.raise(
                    Hazard.STRAY_LOGS,
                    key,
                    setAside + ", and the disk is too full for its new copy. This folder may hold the only intact copy"
                            + " of records: move it to another disk, or free other space.");
        } else if (isStalled(corrupt)) {
            hazards.raise(
                    Hazard.STRAY_LOGS,
                    key,
                    setAside + ", and its new copy has not advanced for " + STALLED_MINUTES + " minutes. Check the"
                            + " leader with 'moldau explain partition'. If the leader's records are lost or corrupt,"
                            + " this folder may hold their only intact copy: back it up.");
        } else {
            hazards.clear(Hazard.STRAY_LOGS, key);
        }
    }
}
