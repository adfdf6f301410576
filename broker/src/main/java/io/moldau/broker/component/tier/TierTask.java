package io.moldau.broker.component.tier;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.LogKeys;
import io.moldau.broker.config.TierSettings;
import io.moldau.broker.config.TieredStorageKeys;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.task.Task;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.LogView;
import io.moldau.log.RemovalGate;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.StorageException;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.PartitionRegistration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The background work of tiered storage in one log directory, so that a disk that hangs stops no other's uploads. A
/// round checks the store's marker and then visits each tiered replica, one in each step. Owned by its worker.
final class TierTask implements Task {
    private static final Logger LOG = LoggerFactory.getLogger(TierTask.class);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The end of a turn wakes the next directory, so this only finds out that the one before has stalled.
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// A restore waits for uploads, and nothing wakes this task when a segment is closed.
    private static final long RESTORE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// What the tasks of a broker have in common. All of it is thread-safe.
    record Shared(
            TierStore tiers,
            TierOwnership ownership,
            StoreUpkeep upkeep,
            TierLeaders leaders,
            UploadQuota quota,
            DirectoryTurns turns,
            PartitionRegistry partitions,
            RemovalGate gate) {}

    private final NodeContext node;
    private final Path directory;
    private final TierStore tiers;
    private final TierOwnership ownership;
    private final StoreUpkeep upkeep;
    private final TierLeaders leaders;
    private final UploadQuota quota;
    private final DirectoryTurns turns;
    private final PartitionRegistry partitions;
    private final RemovalGate gate;
    private final long intervalNanos;
    private final long deleteDelayMs;
    private final long rollIntervalNanos;
    private final Deque<Partition> round = new ArrayDeque<>();

    /// A round begins after it, so that partitions take turns under the quota.
    private @Nullable Partition lastUploader;

    private boolean busy;
    private boolean queued;

    TierTask(NodeContext node, Shared shared, Path directory) {
        this.node = node;
        this.directory = directory;
        this.tiers = shared.tiers();
        this.ownership = shared.ownership();
        this.upkeep = shared.upkeep();
        this.leaders = shared.leaders();
        this.quota = shared.quota();
        this.turns = shared.turns();
        this.partitions = shared.partitions();
        this.gate = shared.gate();
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(node.config().get(TieredStorageKeys.TASK_INTERVAL_MS));
        this.rollIntervalNanos =
                TimeUnit.MILLISECONDS.toNanos(node.config().get(LogKeys.LOG_RETENTION_CHECK_INTERVAL_MS));
        this.deleteDelayMs = node.config().get(TieredStorageKeys.DELETE_DELAY_MS);
    }

    @Override
    public long step(Pace pace) {
        if (round.isEmpty() && awaitsTurn()) {
            return TURN_NANOS;
        }
        Partition partition = round.poll();
        updateQuota();
        try {
            if (partition == null) {
                busy = false;
                beginRound();
            } else if (!partition.isRetired() && leaders.claim(partition)) {
                try {
                    visit(partition);
                } finally {
                    leaders.release(partition);
                }
            }
        } catch (StoreException | IOException | ApiException | StorageException e) {
            failed(partition, e);
        }
        if (!round.isEmpty()) {
            return 0;
        }
        turns.end(directory);
        long due = busy ? BUSY_NANOS : quota.waitNanos();
        long interval = isRestoring() ? Math.min(RESTORE_INTERVAL_NANOS, intervalNanos) : intervalNanos;
        return due > 0 ? Math.min(due, interval) : interval;
    }

    private boolean isRestoring() {
        return node.image().backups().isRestoring();
    }

    /// The pointer begins at the log start, which the restore has set before it appends.
    private boolean uploadsForRestore(Partition partition) {
        MetadataImage image = node.image();
        int index = partition.topicPartition().partition();
        LogView log = partition.log().view();
        return image.backups().isRestoring()
                && image.topics().partition(partition.topicId(), index) instanceof PartitionRegistration registration
                && image.backups().tierUploader(registration) == node.nodeId()
                && (log.logEndOffset() > log.logStartOffset()
                        || partition.settings().tier().pointers().containsKey(index));
    }

    private boolean awaitsTurn() {
        boolean needsTurn =
                queued || partitions.onlinePartitions().stream().anyMatch(it -> isTiered(it) && isLocal(it));
        queued = needsTurn && !turns.tryBegin(directory);
        return queued;
    }

    private static boolean isTiered(Partition partition) {
        TierSettings tier = partition.settings().tier();
        return tier.enabled() || !tier.pointers().isEmpty();
    }

    private boolean isLocal(Partition partition) {
        return partition.log().logDir().equals(directory);
    }

    /// The quota is sized for the rate of producers, and protects clients that a restore does not have.
    private void updateQuota() {
        long bytesPerSecond = node.resolver()
                .ofBroker(
                        TieredStorageKeys.COPY_MAX_BYTES_PER_SECOND,
                        node.image().configs());
        quota.update(
                isRestoring() ? Long.MAX_VALUE : bytesPerSecond, node.time().nanoseconds());
    }

    private void beginRound() throws StoreException {
        MetadataImage image = node.image();
        List<Partition> tiered = partitions.onlinePartitions().stream()
                .filter(TierTask::isTiered)
                .toList();
        leaders.refresh(tiered, it -> it.isLeader() || uploadsForRestore(it), tiers);
        boolean hasUpkeep = !image.tiers().removed().isEmpty() || upkeep.watchesTrash(image);
        if (tiered.isEmpty() && !hasUpkeep) {
            node.hazards().clear(Hazard.TIER_STORE_UNUSABLE, "");
            node.hazards().clear(Hazard.TIER_STORE_SHARED, "");
            return;
        }
        List<Partition> local = tiered.stream().filter(this::isLocal).toList();
        if (local.isEmpty() && !hasUpkeep) {
            return;
        }
        // Before the store is needed: while it is down, DeleteRecords is what frees disk space.
        local.forEach(this::releaseDeleted);
        try {
            if (!upkeep.checkMarker()) {
                return;
            }
        } catch (StoreException e) {
            // These partitions are offline, which the hazard of the store does not say.
            local.stream()
                    .filter(it -> it.tier().isElectionDeferred())
                    .forEach(it -> leaders.failuresOf(it).add(e));
            throw e;
        }
        var ordered = new ArrayList<>(local);
        Collections.rotate(ordered, -1 - ordered.indexOf(lastUploader));
        round.addAll(ordered);
        busy = upkeep.run();
    }

    private void visit(Partition partition) throws StoreException, IOException {
        tiers.corruptReads.retryMarkers(() -> tiers.prefix(partition));
        resumeElection(partition);
        // The epoch comes first: settings that are read later have every pointer of earlier leaders.
        int epoch = partition.leaderEpoch();
        boolean leads = partition.checkLeader(epoch) == Errors.NONE || uploadsForRestore(partition);
        TierSettings settings = partition.settings().tier();
        boolean expired = settings.enabled() && releaseLocal(partition, settings);
        if (leads) {
            TierLeader leader = leaders.get(partition);
            if (leader == null || leader.leaderEpoch != epoch) {
                leader = new TierLeader(node, tiers, ownership, quota, gate, partition, epoch, deleteDelayMs);
                leaders.put(partition, leader);
            }
            repairPiece(partition, leader, settings);
            // Only closed segments are uploaded. Without the interval, a local retention of 0 would make a piece of
            // every few records.
            long now = node.time().nanoseconds();
            boolean restoreWaits = isRestoring() && partition.log().space().level() != SpaceLevel.AMPLE;
            if (expired && (restoreWaits || now - leader.nextRollNanos >= 0)) {
                partition.rollSegment();
                leader.nextRollNanos = now + rollIntervalNanos;
            }
            if (now - leader.nextAttemptNanos < 0) {
                return;
            }
            long owed = quota.waitNanos();
            try {
                busy |= leader.step(settings, node.image());
                // A step that waits for the quota has not tried the upload.
                if (owed == 0) {
                    leader.failedSteps.reset();
                }
            } catch (StoreException | IOException e) {
                leader.failedSteps.add(e);
                leader.nextAttemptNanos = node.time().nanoseconds() + intervalNanos;
                throw e;
            } finally {
                lastUploader = quota.waitNanos() > owed ? partition : lastUploader;
            }
        }
    }

    /// A failure must not skip the leader's step. Followers do not repair: they cannot tell a loss from a purge.
    private void repairPiece(Partition partition, TierLeader leader, TierSettings settings) {
        long corruptOffset = leader.corruptOffset;
        leader.corruptOffset = -1;
        boolean foundLoss = leader.missingObject != null || corruptOffset >= 0;
        if (!foundLoss || !settings.enabled() || !settings.copying() || quota.waitNanos() > 0) {
            return;
        }
        TierPointer tier = settings.pointer(partition.topicPartition().partition());
        long now = node.time().nanoseconds();
        if (ownership.isShared() || leader.mayBePurged(tier) || now - leader.nextRepairNanos < 0) {
            return;
        }
        leader.nextRepairNanos = now + intervalNanos;
        try {
            if (tier.hasRecords() && new PieceRepair(tiers, quota, partition, leader, tier).repairNext(corruptOffset)) {
                leader.nextRepairNanos = now;
                busy = true;
            }
        } catch (StoreException | IOException | ApiException e) {
            failed(partition, e);
        }
    }

    private void resumeElection(Partition partition) throws StoreException {
        if (!partition.tier().isElectionDeferred()) {
            return;
        }
        int epoch = partition.leaderEpoch();
        TierPointer tier = partition.tier().pointer();
        FailedSteps failures = leaders.failuresOf(partition);
        try {
            TierPointer end = partition.tier().mayReuseOffsets(epoch) ? endInStore(partition, tier, epoch) : tier;
            failures.reset();
            partition.tier().resumeElection(end, epoch);
        } catch (StoreException e) {
            failures.add(e);
            throw e;
        }
    }

    /// Restored metadata can lack the last uploads. They count only if the metadata has skipped their leader epochs
    /// and producer ids, which would otherwise be used again.
    private TierPointer endInStore(Partition partition, TierPointer tier, int epoch) throws StoreException {
        MetadataImage image = node.image();
        Predicate<String> predatesRestore = name -> TierNames.predatesRestore(
                name, image.cluster().incarnation(), image.history().recovery().predecessors(), epoch);
        var rebuild = new TierRebuild(tiers.objects(), tiers.prefix(partition), tier, List.of());
        // A pointer that was committed since the restore has replaced the pieces from before it.
        boolean mayBeOutdated = tier.manifest().isEmpty() || predatesRestore.test(tier.manifest());
        if (mayBeOutdated && rebuild.furthest(predatesRestore) instanceof TierPointer later) {
            return later;
        }
        rebuild.requireNoOtherCommit(predatesRestore);
        return tier;
    }

    /// Moves the local log start up to the committed start of the whole log.
    private void releaseDeleted(Partition partition) {
        long start = Math.min(partition.tier().pointer().startOffset(), partition.highWatermark());
        try {
            if (!partition.isRetired()
                    && start > partition.log().view().localLogStartOffset()
                    && !partition.tier().conflicts()) {
                partition.log().advanceLogStartOffset(start);
            }
        } catch (ApiException | StorageException e) {
            failed(partition, e);
        }
    }

    private void failed(@Nullable Partition partition, Exception e) {
        tiers.taskErrors.increment();
        LOG.warn(
                "Tiered storage work failed and will be retried partition={}: {}",
                partition == null ? "none" : partition.topicPartition(),
                e.getMessage());
    }

    /// The offset up to which the store has the pieces from `from` on, at most `to`. A failure must not skip the
    /// leader's step, which may repair it.
    private long verifiedEnd(Partition partition, TierPointer tier, long from, long to) {
        var verified = new AtomicLong(Math.max(from, tier.startOffset()));
        var stored = new DeletionCheck(tiers, partition.log(), tiers.prefix(partition), tier);
        try {
            if (verified.get() < to) {
                stored.verify(
                        verified.get(),
                        to,
                        /* readsRecords= */ false,
                        end -> {
                            verified.set(end);
                            return true;
                        });
            }
        } catch (StoreException e) {
            failed(partition, e);
            leaders.failuresOf(partition).add(e);
            if (TierLeader.isLoss(e) && leaders.get(partition) instanceof TierLeader leader) {
                leader.checkObjectsSoon();
                leader.corruptOffset = e.kind() == StoreException.Kind.CORRUPT ? verified.get() : -1;
            }
        }
        return Math.min(verified.get(), to);
    }

    /// Moves the local log start over segments that are committed to the tier, in the store and beyond local retention.
    /// The log's own retention then deletes them.
    ///
    /// @return whether the active segment is beyond local retention
    private boolean releaseLocal(Partition partition, TierSettings settings) throws IOException {
        TierPointer tier = settings.pointer(partition.topicPartition().partition());
        long nowMs = node.time().milliseconds();
        try (SegmentSet log = partition.log().pinSegments()) {
            if (log == null || partition.tier().conflicts()) {
                return false;
            }
            var segments = LocalSegments.after(log, log.localLogStartOffset());
            long uploaded = Math.min(tier.endOffset(), log.lastStableOffset());
            long from = log.localLogStartOffset();
            long expired = Math.max(LocalSegments.expiredBelow(settings.local(), segments, uploaded, nowMs), from);
            long verified = verifiedEnd(partition, tier, from, expired);
            long start = verified < expired
                    ? LocalSegments.expiredBelow(settings.local(), segments, verified, nowMs)
                    : expired;
            if (start > from) {
                partition.log().advanceLogStartOffset(start);
                if (isRestoring()) {
                    // A restore writes too fast to wait for the next retention check.
                    partition.log().deleteOldSegments(nowMs, gate);
                }
            }
            if (start < expired) {
                return false;
            }
            leaders.failuresOf(partition).reset();
            // Only closed segments are deleted.
            if (start >= log.logEndOffset() && log.activeSize() > 0) {
                partition.rollSegment();
                return false;
            }
            return LocalSegments.expiredBelow(settings.local(), segments, log.lastStableOffset(), nowMs)
                    == log.logEndOffset();
        }
    }
}
