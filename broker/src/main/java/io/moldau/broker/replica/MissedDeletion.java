package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.partition.DeletedPrefix;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies a partition's [DeletedPrefix] to a replica that has been elected, before it leads. That takes an fsync, so
/// the election waits for a thread of the log directory.
final class MissedDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(MissedDeletion.class);

    private MissedDeletion() {}

    /// Inside the mailbox.
    static boolean isPending(Partition partition, PartitionRegistration elected) {
        return elected.deleted().offset() > partition.log().view().logStartOffset()
                && partition.deletionAppliedEpoch != elected.leaderEpoch();
    }

    /// Applies the deletion of the deferred election, and resumes that.
    static void apply(Partition partition) {
        try {
            partition.diskThreads().execute(() -> {
                if (partition.whilePaused(() -> applyNow(partition)) == null) {
                    apply(partition);
                } else {
                    partition.resumeElection();
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("the node is stopping", e);
        }
    }

    private static boolean applyNow(Partition partition) {
        PartitionRegistration elected = partition.deferredElection;
        if (elected == null || partition.isRetired()) {
            return false;
        }
        PartitionLog log = partition.log();
        try {
            long start = startOf(log, elected.deleted());
            if (start > log.view().logStartOffset()) {
                // Only committed records are deleted.
                partition.raise(start);
                log.advanceLogStartOffset(start);
            }
        } catch (StorageException e) {
            partition.deferredElection = null;
            partition.services.onStorageFailure().accept(e);
            return false;
        } catch (ApiException e) {
            // Without a leader, nothing could free a full disk either.
            LOG.warn(
                    "This replica leads with records that were deleted while it was offline. Repeat the DeleteRecords"
                            + " request partition={} offset={} cause=\"{}\"",
                    partition.topicPartition(),
                    elected.deleted().offset(),
                    e.getMessage());
        }
        partition.deletionAppliedEpoch = elected.leaderEpoch();
        return true;
    }

    private static long startOf(PartitionLog log, DeletedPrefix deleted) {
        var epochs = log.leaderEpochs();
        long end = log.logEndOffset();
        // A log without epochs gives -1: nothing shows which records it has.
        int epoch = Math.min(deleted.leaderEpoch(), epochs.latestEpoch());
        var common = epochs.endOffsetFor(epoch, end);
        return common.leaderEpoch() < deleted.uncleanEpoch() ? -1 : Math.min(deleted.offset(), common.offset());
    }
}
