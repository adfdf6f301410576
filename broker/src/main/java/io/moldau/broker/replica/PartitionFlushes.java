package io.moldau.broker.replica;

import io.moldau.broker.replica.Partition.Role;
import io.moldau.common.ApiException;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.partition.PartitionRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when the records of a [Partition] are fsynced, and how far this replica counts until then. Its state
/// is written inside the partition's mailbox.
final class PartitionFlushes {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final Partition partition;
    private final PartitionLog log;
    private final GroupCommit commits;

    /// Written inside the mailbox: the end of the last append that made an fsync due by `flush.messages`.
    private volatile long flushDueUpTo;

    /// Owned by the mailbox: the last fsync could not begin, so the next append asks for it again.
    private boolean flushRefused;

    /// Written inside the mailbox: whether the deferred election waits for the next fsync.
    private volatile boolean electionWaits;

    /// Owned by the mailbox: the last leader epoch whose election could not get its fsync.
    private int refusedEpoch = -1;

    PartitionFlushes(Partition partition) {
        this.partition = partition;
        this.log = partition.log();
        this.commits = new GroupCommit(partition::diskThreads, this::force);
    }

    boolean mustForce() {
        return partition.settings().durability() == Durability.FLUSHED;
    }

    /// Up to where this replica counts.
    long durableEnd() {
        if (awaitsLedEpoch()) {
            return partition.highWatermark();
        }
        return mustForce() || awaitsFlush(Long.MAX_VALUE) ? log.flushedUpTo() : LeaderState.NEED_NOT_BE_FORCED;
    }

    /// Records of earlier epochs survive a power loss only together with the epoch that commits them.
    private boolean awaitsLedEpoch() {
        return mustForce() && log.isLedEpochUnflushed();
    }

    /// Inside the mailbox: requests an fsync if `flush.messages` records have been appended since the last one.
    /// Until it is done, this replica neither acknowledges them nor counts them for the high watermark.
    boolean flushIfDue() {
        long interval = log.config().flushMessages();
        if (interval == Long.MAX_VALUE) {
            return false;
        }
        long end = log.view().logEndOffset();
        if (end - Math.max(flushDueUpTo, log.flushedUpTo()) < interval) {
            return false;
        }
        flushDueUpTo = end;
        commits.request();
        return true;
    }

    /// Whether `flush.messages` has made an fsync of records below the offset due, and it is not done yet.
    boolean awaitsFlush(long endOffset) {
        long due = flushDueUpTo;
        return due > 0 && log.flushedUpTo() < Math.min(due, endOffset);
    }

    void forceIfWanted() {
        if (flushRefused
                || awaitsLedEpoch()
                || (mustForce() && log.flushedUpTo() < log.view().logEndOffset())) {
            commits.request();
        }
    }

    boolean mustFlushFirst(long endOffset) {
        flushIfDue();
        return mustForce() ? log.flushedUpTo() < endOffset : awaitsFlush(endOffset);
    }

    /// Inside the mailbox. A replica that a reassignment adds can be elected before it has joined the ISR. Its
    /// first change of the ISR can then end the reassignment, which deletes a replica with an fsynced copy.
    boolean mustFlushBeforeLeading(PartitionRegistration elected) {
        return elected.addingReplicas().contains(partition.services.localId())
                && !partition.followerAppends.wasInSync()
                && !(partition.role() instanceof Role.Leader)
                && refusedEpoch != elected.leaderEpoch()
                && log.flushedUpTo() < log.view().logEndOffset();
    }

    /// Inside the mailbox: requests an fsync, and resumes the deferred election after it.
    void flushAndResumeElection() {
        electionWaits = true;
        commits.request();
    }

    boolean holdsElection() {
        return electionWaits;
    }

    void request() {
        commits.request();
    }

    long dueUpTo() {
        return flushDueUpTo;
    }

    /// Inside the mailbox, after the log was truncated.
    void truncated() {
        flushDueUpTo = Math.min(flushDueUpTo, log.view().logEndOffset());
    }

    /// On a thread that may wait for the disk.
    private void force() {
        boolean done = false;
        ApiException refusal = null;
        long end = 0;
        try {
            end = mustForce() ? log.view().logEndOffset() : 0;
            log.flushRecords();
            done = true;
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
        } catch (ApiException e) {
            LOG.warn("Fsync delayed partition={} reason={}", partition.topicPartition(), e.getMessage());
            refusal = e;
        } catch (RuntimeException e) {
            partition.services.faults().handle("forcing " + partition.topicPartition(), e);
        } finally {
            boolean forced = done;
            ApiException why = refusal;
            long expected = end;
            partition.mailbox.submit(() -> forced(forced, why, expected));
        }
    }

    /// Inside the mailbox.
    ///
    /// @param flushedAtLeast what the fsync must have covered for a flushed topic
    private void forced(boolean done, @Nullable ApiException refusal, long flushedAtLeast) {
        flushRefused = refusal != null;
        if (refusal != null) {
            partition.leadership().flushWaits.end(Long.MAX_VALUE, refusal.error());
        }
        if (done && partition.role() instanceof Role.Leader(LeaderState state, int epoch, int leader)) {
            partition.raise(state.onDurable(durableEnd()), true);
            partition.completeFlushWaits(partition.leadership());
        }
        boolean leaderWaits = partition.role() instanceof Role.Leader && awaitsLedEpoch();
        if (done && (leaderWaits || awaitsFlush(Long.MAX_VALUE) || log.flushedUpTo() < flushedAtLeast)) {
            // A move to another directory voids the fsync that was under way.
            commits.request();
        }
        partition.followerAppends.flushed(done, refusal);
        if (electionWaits && (done || refusal != null)) {
            electionWaits = false;
            if (refusal != null) {
                // Without a leader, nothing could free a full disk.
                refusedEpoch = partition.role().leaderEpoch();
            }
            partition.resumeElection();
        }
    }
}
