package io.moldau.broker.component.tier;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.TieredStorageKeys;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.LogView;
import io.moldau.log.PartitionLog;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that the store has the uploaded records of a log that is leaving this broker. New replicas can start at the
/// tier's end, so this log may be their only other copy. It retries until it passes or is cancelled. One attempt runs
/// at a time.
final class MovedLogCheck {
    private static final Logger LOG = LoggerFactory.getLogger(MovedLogCheck.class);

    private final NodeContext node;
    private final TierStore tiers;
    private final Executor threads;
    private final PartitionLog log;
    private final CompletableFuture<Void> passed = new CompletableFuture<>();
    private final FailedSteps failures = new FailedSteps();

    /// The node's image is older while the metadata that moves the replica is being published.
    private MetadataImage image;

    private long verifiedEnd;
    private boolean waitedForRepair;

    MovedLogCheck(NodeContext node, TierStore tiers, Executor threads, PartitionLog log, MetadataImage image) {
        this.node = node;
        this.tiers = tiers;
        this.threads = threads;
        this.log = log;
        this.image = image;
    }

    CompletableFuture<Void> start() {
        var _ = passed.whenComplete((_, _) -> report());
        submit();
        return passed;
    }

    private void submit() {
        try {
            threads.execute(this::attempt);
        } catch (RejectedExecutionException e) {
            LOG.debug("The node is stopping, and its next start checks the log again", e);
        }
    }

    private void attempt() {
        if (passed.isDone()) {
            return;
        }
        try {
            verify(/* mayReadRecords= */ true);
            if (waitedForRepair) {
                // That can take days, in which what was verified before may have been lost or marked.
                waitedForRepair = false;
                verifiedEnd = 0;
                verify(/* mayReadRecords= */ false);
            }
            passed.complete(null);
        } catch (StoreException e) {
            tiers.taskErrors.increment();
            LOG.warn("The move of a log waits for its tier partition={}: {}", log.topicPartition(), e.getMessage());
            failures.add(e);
            waitedForRepair |= TierLeader.isLoss(e);
            report();
            long intervalMs =
                    Math.min(node.config().get(TieredStorageKeys.TASK_INTERVAL_MS), TimeUnit.DAYS.toMillis(1));
            node.timer().schedule(node.time().nanoseconds() + TimeUnit.MILLISECONDS.toNanos(intervalMs), this::submit);
        } catch (RuntimeException e) {
            LOG.warn("A log cannot be compared with its tier partition={}", log.topicPartition(), e);
            passed.completeExceptionally(e);
        }
    }

    private void verify(boolean mayReadRecords) throws StoreException {
        MetadataImage published = node.image();
        image = published.offset() > image.offset() ? published : image;
        int index = log.topicPartition().partition();
        TierPointer tier = image.tiers().pointers(log.topicId()).get(index);
        if (tier == null || !tier.hasRecords()) {
            return;
        }
        LogView view = log.view();
        long from = Math.max(verifiedEnd, Math.max(tier.startOffset(), view.localLogStartOffset()));
        long to = Math.min(tier.endOffset(), view.logEndOffset());
        // A corrupt batch makes new replicas skip records that local retention would have kept, possibly for good.
        boolean readsRecords =
                mayReadRecords && log.damages().stream().anyMatch(it -> it.ofRecords() && it.fromOffset() < to);
        String prefix = TierNames.partition(image.tiers().storeId(), log.topicId(), index);
        if (from < to) {
            new DeletionCheck(tiers, log, prefix, tier).verify(from, to, readsRecords, end -> {
                verifiedEnd = end;
                return !passed.isDone();
            });
        }
    }

    private synchronized void report() {
        String subject = log.directory().toString();
        if (passed.isDone()) {
            node.hazards().clear(Hazard.TIER_STALLED, subject);
        } else if (failures.isStalled()) {
            node.hazards()
                    .raise(
                            Hazard.TIER_STALLED,
                            subject,
                            "A move or new replica of " + log.topicPartition() + " waits, because " + subject
                                    + " may have the only intact copy of records. Keep this disk. A leader that"
                                    + " has the records uploads a corrupt .index object again once you move it out of"
                                    + " the store. " + failures.lastCause());
        }
    }
}
