package io.moldau.broker.coordinator.share;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the states whose start offset an unclean election may have lost. Owned by a [ShareStateShard].
///
/// A state is initialized without a start, which the partition's leader writes later, and only the coordinator fsyncs
/// that record. If another replica is elected without it, the group would start at the log's end a second time. Nothing
/// shows whether it was written, so such a state is loaded with the only start that skips no record.
final class LostStarts {

    private static final Logger LOG = LoggerFactory.getLogger(LostStarts.class);

    private final IntSupplier uncleanEpoch;
    private final Set<SharePartitionKey> restarted = new LinkedHashSet<>();
    private boolean beforeElection;

    /// @param uncleanEpoch of the shard's partition
    LostStarts(IntSupplier uncleanEpoch) {
        this.uncleanEpoch = uncleanEpoch;
    }

    void loading(int leaderEpoch) {
        beforeElection = leaderEpoch >= 0 && leaderEpoch < uncleanEpoch.getAsInt();
    }

    /// @param state after a record
    /// @param writtenStart of that record
    /// @return the state that counts
    ShareState replayed(SharePartitionKey key, ShareState state, long writtenStart) {
        if (beforeElection && state.startOffset() == ShareState.NO_OFFSET) {
            restarted.add(key);
            return state.startingAt(0);
        }
        if (!beforeElection || writtenStart != ShareState.NO_OFFSET) {
            restarted.remove(key);
        }
        return state;
    }

    void deleted(SharePartitionKey key) {
        restarted.remove(key);
    }

    void loaded() {
        for (SharePartitionKey key : restarted) {
            LOG.warn("A share group has no start after an unclean election, and starts at the log start key={}", key);
        }
        restarted.clear();
        beforeElection = false;
    }
}
