package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.log.scrub.Damage;
import io.moldau.log.scrub.LostBatch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Finds corrupt records that no repair can bring back. Reads the disk, so not for event loops.
final class LostRecords {

    private LostRecords() {}

    /// Null unless the offset is proven to lie in such a range.
    static @Nullable Damage at(Partition partition, long offset) throws IOException {
        if (!partition.isOnlyCopy()) {
            // Another copy may supply the records at a later attempt.
            return null;
        }
        for (Damage range : partition.log().damages()) {
            if (range.hopeless() && range.holds(offset) && LostBatch.isProven(partition.log(), range)) {
                return range;
            }
        }
        return null;
    }
}
