package io.moldau.broker.share;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.moldau.log.epoch.LeaderEpochHistory;
import java.io.IOException;

/// What retention needs of a share group's stored state in one partition. Pure.
///
/// @param offset -1 if the group has not chosen one yet
/// @param delays whether delayed or parked records may be waiting, which keep the group a work queue
/// @param position an encoded [WriterPosition]; empty if the state has none
public record StoredStart(long offset, boolean delays, ByteString position) {

    /// Holds all records. The partition's leader reports the cause when it loads that state.
    private static final StoredStart UNREADABLE = new StoredStart(-1, true, ByteString.EMPTY);

    /// @param queue an encoded [QueueState]; empty for a plain group
    public static StoredStart of(long offset, ByteString queue) {
        try {
            QueueState state = QueueState.decode(queue);
            ByteString.Output position = ByteString.newOutput();
            if (state.writtenAt() != null) {
                CodedOutputStream out = CodedOutputStream.newInstance(position, 128);
                state.writtenAt().write(out);
                out.flush();
            }
            QueueState.Delays delays = state.delays();
            boolean waiting = state.parked() != null || (delays != null && delays.lowest() < delays.end());
            return new StoredStart(offset, waiting, position.toByteString());
        } catch (IOException _) {
            return UNREADABLE;
        }
    }

    /// The offset below which the group has finished the records of this log. After an unclean election that can be
    /// lower than the stored one, until the new leader has loaded the group.
    ///
    /// @param logStart including the tier
    /// @param uncleanEpoch the partition's
    public long offsetIn(LeaderEpochHistory log, long logStart, long logEnd, int uncleanEpoch) {
        if (position.isEmpty()) {
            return offset;
        }
        try {
            var writer = WriterPosition.read(position.newCodedInput());
            return writer.unverifiedEnd(offset, log, logEnd, uncleanEpoch) > logStart
                    ? Math.min(offset, logStart)
                    : Math.min(offset, writer.validEnd(offset, log, logEnd));
        } catch (IOException _) {
            return UNREADABLE.offset();
        }
    }
}
