package io.moldau.broker.component.backup;

import io.moldau.broker.component.tier.LocalSegments;
import io.moldau.broker.config.StoreKeys;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.common.ApiException;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.retention.RetentionPolicy;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.space.SpaceLevel;
import io.moldau.metadata.image.TiersImage;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Slows the restore of tiered partitions to the rate of their uploads, so that a history can be larger than the disks.
/// A restore does not depend on the tier: while uploads fail, it continues as far as the disk allows. Thread-safe.
final class UploadWait {
    private static final Logger LOG = LoggerFactory.getLogger(UploadWait.class);

    /// One is uploaded while the next is loaded.
    private static final int MAX_EXPIRED_SEGMENTS = 2;

    /// For so many of the store's timeouts without a commit, an upload may still be in progress.
    private static final int MAX_TIMEOUTS = 4;

    /// After a commit, the segments are deleted and the disk is checked again within this time.
    private static final long RELEASE_MS = 10_000;

    /// A smaller segment would not free enough to be worth an object.
    private static final int MIN_SEGMENT_BYTES = 1 << 20;

    private enum Volume {
        NOT_TIERED,
        TIERED,
        /// A replica has segments that it deletes once they are uploaded.
        AWAITS_UPLOADS
    }

    private final VolumeScans<Volume> scans = new VolumeScans<>();
    private final BackupContext context;
    private final PartitionRegistry partitions;
    private @Nullable TiersImage seen;
    private long seenMs;

    UploadWait(BackupContext context, PartitionRegistry partitions) {
        this.context = context;
        this.partitions = partitions;
    }

    boolean isNeeded(Partition partition) {
        return (expired(partition).size() > MAX_EXPIRED_SEGMENTS
                        || uploadsWouldFreeSpace(partition.log().space()))
                && uploadsProgress();
    }

    /// Many small partitions can fill the disk although none of them has a backlog.
    private boolean uploadsWouldFreeSpace(DirectorySpace directory) {
        return directory.level() != SpaceLevel.AMPLE && stateOf(directory) == Volume.AWAITS_UPLOADS;
    }

    /// Whether a full disk is about to have space again, so that it is no problem to report.
    boolean endsFullDisk(DirectorySpace directory) {
        return switch (stateOf(directory)) {
            case NOT_TIERED -> false;
            case TIERED -> msSinceCommit() < RELEASE_MS;
            case AWAITS_UPLOADS -> uploadsProgress();
        };
    }

    private Volume stateOf(DirectorySpace directory) {
        return scans.get(directory.volume(), context.monotonicMs(), () -> {
            List<Partition> tiered = partitions.onlinePartitions().stream()
                    .filter(it -> it.settings().tier().limitsLocalLog()
                            && it.log().space().volume().equals(directory.volume()))
                    .toList();
            if (tiered.isEmpty()) {
                return Volume.NOT_TIERED;
            }
            return tiered.stream().anyMatch(it -> !expired(it).isEmpty()) ? Volume.AWAITS_UPLOADS : Volume.TIERED;
        });
    }

    /// Only closed segments are uploaded, and a small partition has no other.
    void closeExpiredSegment(Partition partition) {
        List<RetentionPolicy.Segment> expired = expired(partition);
        if (!expired.isEmpty()
                && expired.getLast().endOffset() > partition.log().view().activeSegmentBaseOffset()) {
            partition.rollSegment();
        }
    }

    /// A segment is uploaded only after its transactions have ended, and their markers need space too. So the active
    /// segments of all lanes may take only half of the free space, or a full disk would stay full.
    void closeLargeSegment(Partition partition) {
        long usable = partition.log().space().state().usableBytes();
        if (usable < 0
                || !partition.settings().tier().limitsLocalLog()
                || activeBytes(partition) < Math.max(MIN_SEGMENT_BYTES, usable / 2 / ReplicaLoader.LANES)) {
            return;
        }
        try {
            partition.rollSegment();
        } catch (ApiException e) {
            if (partition.log().space().level() != SpaceLevel.FULL) {
                throw e;
            }
            // The append waits for space or reports the full disk, and the next one tries again.
            LOG.debug("A segment was not rolled partition={}", partition.topicPartition(), e);
        }
    }

    private static int activeBytes(Partition partition) {
        try (SegmentSet log = partition.log().pinSegments()) {
            return log == null ? 0 : log.activeSize();
        }
    }

    private List<RetentionPolicy.Segment> expired(Partition partition) {
        try {
            return LocalSegments.expired(partition, context.nowMs());
        } catch (IOException e) {
            throw Steps.passing("Cannot read " + partition.topicPartition() + ": " + e.getMessage());
        }
    }

    private boolean uploadsProgress() {
        long timeoutMs = context.node().config().get(StoreKeys.TIMEOUT_MS);
        return msSinceCommit() / MAX_TIMEOUTS < timeoutMs
                && context.node().hazards().count(Hazard.TIER_STORE_UNUSABLE) == 0;
    }

    /// Any commit counts, because this partition's uploader may be busy with others.
    @SuppressWarnings("ReferenceEquality") // An image that has not changed is the same object.
    private synchronized long msSinceCommit() {
        TiersImage tiers = context.node().image().tiers();
        if (tiers != seen) {
            seen = tiers;
            seenMs = context.monotonicMs();
        }
        return context.monotonicMs() - seenMs;
    }
}
