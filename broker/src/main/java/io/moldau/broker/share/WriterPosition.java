package io.moldau.broker.share;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.moldau.common.OffsetAndEpoch;
import io.moldau.log.epoch.LeaderEpochHistory;
import java.io.IOException;

/// The log of the leader that stored a [QueueState], by which a later leader finds where its own log diverges. Pure.
///
/// @param epochs the last ones of that log
record WriterPosition(long highWatermark, LeaderEpochHistory epochs) {
    /// Every write repeats them. Earlier ones matter only if two replicas diverged for more elections than this.
    private static final int MAX_EPOCHS = 8;

    /// The epochs that a leader stores.
    static LeaderEpochHistory recent(LeaderEpochHistory log, int leaderEpoch, long logEnd) {
        var entries = (log.latestEpoch() < leaderEpoch ? log.assign(leaderEpoch, logEnd) : log).entries();
        return LeaderEpochHistory.of(entries.subList(Math.max(0, entries.size() - MAX_EPOCHS), entries.size()));
    }

    /// Up to where the stored state is valid for that log. After an unclean election, later offsets may already belong
    /// to other records. As for a follower, that is the earlier end of the last epoch that both have (KIP-279).
    ///
    /// @param startOffset of that state
    long validEnd(long startOffset, LeaderEpochHistory log, long logEnd) {
        if (startOffset > highWatermark) {
            // The group was plain in between, and did not update the position.
            return logEnd;
        }
        long common = highWatermark;
        int epoch = Math.min(epochs.latestEpoch(), log.latestEpoch());
        while (epoch >= 0) {
            OffsetAndEpoch here = log.endOffsetFor(epoch, logEnd);
            OffsetAndEpoch there = epochs.endOffsetFor(here.leaderEpoch(), highWatermark);
            common = Math.min(common, Math.min(here.offset(), there.offset()));
            epoch = there.leaderEpoch() == here.leaderEpoch() ? -1 : there.leaderEpoch();
        }
        return common < highWatermark ? Math.min(common, logEnd) : logEnd;
    }

    /// Below which offset [#validEnd] cannot see a divergence, because the log's epochs begin after the writer's.
    ///
    /// @param uncleanEpoch the partition's
    /// @return 0 if there has been no unclean election since, or the epochs reach back far enough
    long unverifiedEnd(long startOffset, LeaderEpochHistory log, long logEnd, int uncleanEpoch) {
        if (startOffset > highWatermark || !precedes(uncleanEpoch)) {
            return 0;
        } else if (log.isEmpty()) {
            return Math.min(highWatermark, logEnd);
        }
        LeaderEpochHistory.Entry first = log.entries().getFirst();
        return precedes(first.epoch()) ? Math.min(highWatermark, first.startOffset()) : 0;
    }

    boolean precedes(int leaderEpoch) {
        return epochs.latestEpoch() < leaderEpoch;
    }

    void write(CodedOutputStream out) throws IOException {
        var entries = epochs.entries();
        out.writeUInt64NoTag(highWatermark);
        out.writeUInt32NoTag(entries.size());
        for (var entry : entries) {
            out.writeUInt32NoTag(entry.epoch());
            out.writeUInt64NoTag(entry.startOffset());
        }
    }

    static WriterPosition read(CodedInputStream in) throws IOException {
        long highWatermark = in.readUInt64();
        var epochs = LeaderEpochHistory.EMPTY;
        for (int left = in.readUInt32(); left > 0; left--) {
            int epoch = in.readUInt32();
            long start = in.readUInt64();
            if (left > MAX_EPOCHS || epoch < 0 || start < 0) {
                throw new IOException("its leader epochs are invalid");
            }
            epochs = epochs.assign(epoch, start);
        }
        return new WriterPosition(highWatermark, epochs);
    }
}
