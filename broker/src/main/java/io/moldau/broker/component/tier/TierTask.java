package io.moldau.broker.component.tier;

import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.LogKeys;
import io.moldau.broker.config.TierSettings;
import io.moldau.broker.config.TieredStorageKeys;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.task.Task;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.RemovalGate;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.StorageException;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.message.CommitTierRequest;
import io.moldau.metadata.record.MetadataRecords;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The background work of tiered storage on a broker. A round checks the store's marker and then visits each tiered
/// replica, one in each step.
public final class TierTask implements Task {
    private static final Logger LOG = LoggerFactory.getLogger(TierTask.class);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeContext node;
    private final TierStore tiers;
    private final TierOwnership ownership;
    private final PartitionRegistry partitions;
    private final RemovalGate gate;
    private final long intervalNanos;
    private final long deleteDelayMs;
    private final Deque<Partition> round = new ArrayDeque<>();
    private final Map<Partition, TierLeader> leaders = new LinkedHashMap<>();
    private final LongAdder errors = new LongAdder();
    private final UploadQuota quota = new UploadQuota();
    private final long rollIntervalNanos;

    /// A round begins after it, so that partitions take turns under the quota.
    private @Nullable Partition lastUploader;

    private @Nullable Uuid proposedStoreId;
    private boolean busy;
    private long checkedNanos;

    TierTask(
            NodeContext node,
            TierStore tiers,
            TierOwnership ownership,
            PartitionRegistry partitions,
            RemovalGate gate) {
        this.node = node;
        this.tiers = tiers;
        this.ownership = ownership;
        this.partitions = partitions;
        this.gate = gate;
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(node.config().get(TieredStorageKeys.TASK_INTERVAL_MS));
        this.checkedNanos = node.time().nanoseconds() - intervalNanos;
        this.rollIntervalNanos =
                TimeUnit.MILLISECONDS.toNanos(node.config().get(LogKeys.LOG_RETENTION_CHECK_INTERVAL_MS));
        this.deleteDelayMs = node.config().get(TieredStorageKeys.DELETE_DELAY_MS);
    }

    @Override
    public long step(Pace pace) {
        Partition partition = round.poll();
        updateQuota();
        try {
            if (partition == null) {
                busy = false;
                beginRound();
            } else if (!partition.isRetired()) {
                visit(partition);
            }
        } catch (StoreException | IOException | ApiException | StorageException e) {
            failed(partition, e);
        }
        if (!round.isEmpty()) {
            return 0;
        }
        long due = busy ? BUSY_NANOS : quota.waitNanos();
        return due > 0 ? Math.min(due, intervalNanos) : intervalNanos;
    }

    private void updateQuota() {
        quota.update(
                node.resolver()
                        .ofBroker(
                                TieredStorageKeys.COPY_MAX_BYTES_PER_SECOND,
                                node.image().configs()),
                node.time().nanoseconds());
    }

    private void beginRound() throws StoreException {
        MetadataImage image = node.image();
        leaders.keySet().removeIf(it -> it.isRetired() || !it.isLeader());
        List<Partition> tiered = partitions.onlinePartitions().stream()
                .filter(it -> it.settings().tier().enabled()
                        || !it.settings().tier().pointers().isEmpty())
                .toList();
        reportStalled(tiered);
        if (tiered.isEmpty() && image.tiers().removed().isEmpty()) {
            node.hazards().clear(Hazard.TIER_STORE_UNUSABLE, "");
            node.hazards().clear(Hazard.TIER_STORE_SHARED, "");
            return;
        }
        // Before the store is needed: while it is down, DeleteRecords is what frees disk space.
        tiered.forEach(this::releaseDeleted);
        Uuid storeId = image.tiers().storeId();
        if (storeId.equals(Uuid.ZERO)) {
            proposedStoreId =
                    proposedStoreId == null ? Uuid.random(node.platform().random()) : proposedStoreId;
            logFailure(tiers.found(proposedStoreId));
            return;
        }
        try {
            tiers.checkMarker(storeId);
        } catch (StoreException e) {
            node.hazards()
                    .raise(
                            Hazard.TIER_STORE_UNUSABLE,
                            "",
                            "This broker cannot read the marker of the cluster's tiered storage in "
                                    + tiers.objects().location() + " (" + e.kind()
                                    + "), so it uploads nothing and keeps its local segments. "
                                    + TierMarker.remedy(image.tiers(), e.kind()));
            throw e;
        }
        node.hazards().clear(Hazard.TIER_STORE_UNUSABLE, "");
        var ordered = new ArrayList<>(tiered);
        Collections.rotate(ordered, -1 - ordered.indexOf(lastUploader));
        round.addAll(ordered);
        checkOwnership();
        if (proposedStoreId != null && !proposedStoreId.equals(storeId)) {
            tiers.objects().delete(List.of(TierNames.marker(proposedStoreId)));
        }
        proposedStoreId = null;
        if (ownership.mayDelete() && isPurger(image)) {
            for (Uuid topicId : image.tiers().removed()) {
                purge(storeId, topicId);
            }
        }
    }

    private void reportStalled(List<Partition> tiered) {
        List<String> stalled = new ArrayList<>();
        for (Partition partition : tiered) {
            TierLeader leader = leaders.get(partition);
            if (partition.tier().isElectionBlocked()) {
                stalled.add(partition.topicPartition() + " is offline, because its replica must start at the tier's"
                        + " end and cannot read it. Restore the object that the log names, or elect another replica.");
            } else if (leader != null && leader.failedSteps.isStalled()) {
                stalled.add(partition.topicPartition() + ": " + leader.failedSteps.lastCause());
            }
        }
        if (stalled.isEmpty()) {
            node.hazards().clear(Hazard.TIER_STALLED, "");
            return;
        }
        node.hazards()
                .raise(
                        Hazard.TIER_STALLED,
                        "",
                        "Tiered storage keeps failing for " + stalled.size() + " of this broker's partitions, so they"
                                + " upload nothing. The broker retries, and its log has the cause for each partition. "
                                + Collections.min(stalled));
    }

    /// Once in an interval: every commit in the cluster begins a round on every broker.
    private void checkOwnership() throws StoreException {
        long now = node.time().nanoseconds();
        if (now - checkedNanos >= intervalNanos) {
            try {
                ownership.check();
            } finally {
                checkedNanos = node.time().nanoseconds();
            }
        }
    }

    private boolean isPurger(MetadataImage image) {
        return image.cluster().brokers().stream()
                        .filter(it -> !it.fenced())
                        .mapToInt(BrokerRegistration::id)
                        .min()
                        .orElse(-1)
                == node.nodeId();
    }

    /// Deletes one page of a deleted topic's objects.
    private void purge(Uuid storeId, Uuid topicId) throws StoreException {
        String prefix = TierNames.topic(storeId, topicId);
        List<String> keys = tiers.objects().list(prefix, "", ObjectStore.MAX_KEYS).stream()
                .map(ObjectStore.Entry::key)
                .toList();
        if (keys.isEmpty()) {
            tiers.objects().abortUploads(prefix, _ -> true);
            logFailure(tiers.commit(CommitTierRequest.newBuilder().setPurgedTopic(MetadataRecords.id(topicId))));
        } else {
            tiers.objects().delete(keys);
            busy |= keys.size() == ObjectStore.MAX_KEYS;
        }
    }

    private static void logFailure(CompletableFuture<?> commit) {
        var _ = commit.whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.info("A tier commit failed and will be retried: {}", failure.toString());
            }
        });
    }

    private void visit(Partition partition) throws StoreException, IOException {
        partition.tier().resumeElection();
        // The epoch comes first: settings that are read later have every pointer of earlier leaders.
        int epoch = partition.leaderEpoch();
        boolean leads = partition.checkLeader(epoch) == Errors.NONE;
        TierSettings settings = partition.settings().tier();
        boolean expired = settings.enabled() && releaseLocal(partition, settings);
        if (leads) {
            TierLeader leader = leaders.get(partition);
            if (leader == null || leader.leaderEpoch != epoch) {
                leader = new TierLeader(node, tiers, ownership, quota, gate, partition, epoch, deleteDelayMs);
                leaders.put(partition, leader);
            }
            // Only closed segments are uploaded. Without the interval, a local retention of 0 would make a piece of
            // every few records.
            long now = node.time().nanoseconds();
            if (expired && now - leader.nextRollNanos >= 0) {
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
        errors.increment();
        LOG.warn(
                "Tiered storage work failed and will be retried partition={}: {}",
                partition == null ? "none" : partition.topicPartition(),
                e.getMessage());
    }

    /// Moves the local log start over segments that are committed to the tier and beyond local retention. The log's own
    /// retention then deletes them.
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
            long start = Math.max(
                    LocalSegments.expiredBelow(settings.local(), segments, uploaded, nowMs), log.localLogStartOffset());
            if (start > log.localLogStartOffset()) {
                partition.log().advanceLogStartOffset(start);
            }
            // Only closed segments are deleted.
            if (start >= log.logEndOffset() && log.activeSize() > 0) {
                partition.rollSegment();
                return false;
            }
            return LocalSegments.expiredBelow(settings.local(), segments, log.lastStableOffset(), nowMs)
                    == log.logEndOffset();
        }
    }

    /// Any thread.
    public void report(MetricValues metrics) {
        long bytes = 0;
        long lag = 0;
        for (Partition partition : partitions.onlinePartitions()) {
            if (partition.settings().tier().enabled() && partition.isLeader()) {
                TierPointer tier = partition.tier().pointer();
                bytes += tier.bytes();
                if (partition.settings().tier().copying()) {
                    lag += Math.max(
                            0,
                            partition.log().view().activeSegmentBaseOffset()
                                    - Math.max(tier.endOffset(), partition.logStartOffset()));
                }
            }
        }
        metrics.add("moldau_tier_bytes", (double) bytes);
        metrics.add("moldau_tier_upload_lag_records", (double) lag);
        metrics.add("moldau_tier_uploaded_bytes_total", tiers.uploadedBytes.doubleValue());
        metrics.add("moldau_tier_downloaded_bytes_total", tiers.downloadedBytes.doubleValue());
        metrics.add("moldau_tier_task_errors_total", errors.doubleValue());
        metrics.add("moldau_tier_read_errors_total", tiers.readErrors.doubleValue());
    }
}
