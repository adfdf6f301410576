package io.moldau.broker.replica;

import io.moldau.metadata.image.TierPointer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The pointer of a tier that is switched off applies again when it is switched on, and all replicas then delete what
/// they have at its offsets. So a replica that would write there has the pointer reset before it leads.
final class FormerTier {
    private static final Logger LOG = LoggerFactory.getLogger(FormerTier.class);

    private FormerTier() {}

    /// Inside the mailbox.
    static boolean needsReset(Partition partition, int leaderEpoch) {
        var settings = partition.settings().tier();
        if (settings.enabled()
                || partition.tierResetEpoch == leaderEpoch
                || partition.services.remote().get() == null
                || !(settings.pointers().get(partition.topicPartition().partition()) instanceof TierPointer tier)) {
            return false;
        }
        return partition.logEndOffset() < tier.startOffset() || partition.tier().mayConflict(tier);
    }

    /// Then resumes the deferred election, which retries after a failure.
    static void reset(Partition partition, int leaderEpoch) {
        if (partition.services.remote().get() instanceof RemoteLog remote) {
            var _ = remote.resetPointer(partition, leaderEpoch)
                    .whenCompleteAsync(
                            (_, failure) -> resume(partition, leaderEpoch, failure), partition.diskThreads());
        }
    }

    private static void resume(Partition partition, int leaderEpoch, @Nullable Throwable failure) {
        if (failure == null) {
            partition.tierResetEpoch = leaderEpoch;
        } else {
            LOG.warn(
                    "An election waits for the reset of a former tier partition={}: {}",
                    partition.topicPartition(),
                    failure.toString());
        }
        partition.resumeElection();
    }
}
