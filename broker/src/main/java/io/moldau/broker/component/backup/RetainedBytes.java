package io.moldau.broker.component.backup;

import io.moldau.log.retention.RetentionPolicy;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedRange;
import java.util.List;

/// A lower bound of what local retention keeps of a restored tiered partition. Functions.
final class RetainedBytes {
    /// Costs a request to the store.
    interface Timestamps {
        long newestMs(SavedRange piece) throws StoreException;
    }

    private RetainedBytes() {}

    /// @param pieces in order. The first is not counted, because the log may start inside it
    static long of(List<SavedRange> pieces, RetentionPolicy local, Timestamps timestamps, long nowMs)
            throws StoreException {
        int first = local.retentionMs() < 0 ? 0 : young(pieces, timestamps, local, nowMs);
        long bytes =
                pieces.stream().skip(first + 1L).mapToLong(SavedRange::getBytes).sum();
        return local.retentionBytes() < 0 ? bytes : Math.min(bytes, local.retentionBytes());
    }

    /// Retention keeps all that follows a young record, so any such piece gives a bound, in whatever order the
    /// timestamps are.
    ///
    /// @return the number of pieces if the search finds none
    private static int young(List<SavedRange> pieces, Timestamps timestamps, RetentionPolicy local, long nowMs)
            throws StoreException {
        int low = 0;
        int high = pieces.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            long newestMs = timestamps.newestMs(pieces.get(middle));
            // Retention does not believe a timestamp that is too far ahead.
            if (newestMs > nowMs - local.retentionMs() && newestMs - nowMs <= local.allowedAheadMs()) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
