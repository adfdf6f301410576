package io.moldau.broker.coordinator.share;

import com.google.protobuf.ByteString;
import io.moldau.broker.share.QueueTag;
import java.util.List;

/// What a share group remembers of one partition.
///
/// @param snapshotEpoch counts the snapshots in the log
/// @param stateEpoch counts the times the group began anew; writes of an earlier one are fenced
/// @param leaderEpoch of the partition's leader that read the state last
/// @param highestLeaderEpoch ever; leaders of an earlier one are fenced
/// @param startOffset below it everything is dealt with; -1 if nobody has said yet
/// @param deliveryCompleteCount records from the start offset on that are dealt with (KIP-1226); -1 if unknown
/// @param batches in order, without overlaps
/// @param createdMs when the last snapshot was written because the state had changed
/// @param writtenMs when the last snapshot was written
/// @param updates since the last snapshot
/// @param queue what a work queue stores besides ([QueueTag]); empty for a plain group
record ShareState(
        int snapshotEpoch,
        int stateEpoch,
        int leaderEpoch,
        int highestLeaderEpoch,
        long startOffset,
        int deliveryCompleteCount,
        List<StateBatch> batches,
        long createdMs,
        long writtenMs,
        int updates,
        ByteString queue) {

    /// Of a plain group.
    ShareState(
            int snapshotEpoch,
            int stateEpoch,
            int leaderEpoch,
            int highestLeaderEpoch,
            long startOffset,
            int deliveryCompleteCount,
            List<StateBatch> batches,
            long createdMs,
            long writtenMs,
            int updates) {
        this(
                snapshotEpoch,
                stateEpoch,
                leaderEpoch,
                highestLeaderEpoch,
                startOffset,
                deliveryCompleteCount,
                batches,
                createdMs,
                writtenMs,
                updates,
                ByteString.EMPTY);
    }

    static final long NO_OFFSET = -1L;
    static final int NO_COUNT = -1;

    /// What the partition's leader has to say.
    ///
    /// @param leaderEpoch the state's from here on
    /// @param queue empty leaves it as it is
    record Progress(
            int leaderEpoch, long startOffset, int deliveryCompleteCount, List<StateBatch> batches, ByteString queue) {
        Progress(int leaderEpoch, long startOffset, int deliveryCompleteCount, List<StateBatch> batches) {
            this(leaderEpoch, startOffset, deliveryCompleteCount, batches, ByteString.EMPTY);
        }
    }

    /// The same words, as they count here: the start offset does not go back, and how many records are dealt with
    /// goes with the offset it was counted from.
    Progress of(Progress said) {
        int count = said.deliveryCompleteCount();
        if (said.startOffset() == startOffset) {
            count = Math.max(count, deliveryCompleteCount);
        } else if (said.startOffset() < startOffset) {
            count = deliveryCompleteCount;
        }
        return new Progress(
                said.leaderEpoch(),
                Math.max(said.startOffset(), startOffset),
                count,
                said.batches(),
                QueueTag.isNewer(said.queue(), queue) ? said.queue() : ByteString.EMPTY);
    }

    /// With an update that was written.
    ///
    /// @param said -1 as leader epoch or start offset leaves it
    ShareState with(Progress said) {
        long start = said.startOffset() == NO_OFFSET ? startOffset : said.startOffset();
        return new ShareState(
                snapshotEpoch,
                stateEpoch,
                said.leaderEpoch() < 0 ? leaderEpoch : said.leaderEpoch(),
                Math.max(highestLeaderEpoch, said.leaderEpoch()),
                start,
                said.deliveryCompleteCount(),
                StateBatch.merge(batches, said.batches(), start),
                createdMs,
                writtenMs,
                updates + 1,
                said.queue().isEmpty() ? queue : said.queue());
    }

    ShareState startingAt(long start) {
        return new ShareState(
                snapshotEpoch,
                stateEpoch,
                leaderEpoch,
                highestLeaderEpoch,
                start,
                0,
                batches,
                createdMs,
                writtenMs,
                updates,
                queue);
    }

    /// Without what it has of the offsets from `end` on.
    ShareState truncatedTo(long end) {
        return new ShareState(
                snapshotEpoch,
                stateEpoch,
                leaderEpoch,
                highestLeaderEpoch,
                Math.min(startOffset, end),
                0,
                batches.stream()
                        .filter(it -> it.first() < end)
                        .map(it -> it.between(it.first(), Math.min(it.last(), end - 1)))
                        .toList(),
                createdMs,
                writtenMs,
                updates,
                queue);
    }

    /// As the next snapshot has it.
    ShareState rewritten(long created, long written) {
        return new ShareState(
                snapshotEpoch + 1,
                stateEpoch,
                leaderEpoch,
                highestLeaderEpoch,
                startOffset,
                deliveryCompleteCount,
                batches,
                created,
                written,
                0,
                queue);
    }
}
