package io.moldau.broker.share;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Finds where the tier diverges from the log that a queue's state was written for, by a binary search of the
/// batches' leader epochs. A log keeps epochs only for its local segments. For one thread at a time.
final class DivergenceSearch {

    /// The first batch that ends at or after an offset.
    record Batch(long baseOffset, long nextOffset, int leaderEpoch) {}

    @FunctionalInterface
    interface Batches {
        /// @return null while it is being downloaded
        @Nullable
        Batch at(long offset) throws IOException;
    }

    private final int writerEpoch;
    private final long end;

    // The divergence is between these, both included. They outlast a download, so that no read is repeated.
    private long low;
    private long high;

    /// @param end see [WriterPosition#unverifiedEnd]
    DivergenceSearch(int writerEpoch, long end) {
        this.writerEpoch = writerEpoch;
        this.end = end;
        this.high = end;
    }

    /// @return false if it has to be called again after a download
    boolean advance(long logStart, Batches batches) throws IOException {
        low = Math.max(low, logStart);
        while (low < high) {
            // Most elections lose nothing that the queue had seen, which one read shows.
            long offset = high == end ? end - 1 : low + (high - low) / 2;
            Batch batch = batches.at(offset);
            if (batch == null) {
                return false;
            } else if (batch.leaderEpoch() > writerEpoch) {
                high = Math.min(offset, batch.baseOffset());
            } else {
                low = Math.max(offset + 1, batch.nextOffset());
            }
        }
        return true;
    }

    /// The first offset that a later leader has overwritten; [Long#MAX_VALUE] if there is none below the end.
    long result() {
        return high == end ? Long.MAX_VALUE : high;
    }
}
