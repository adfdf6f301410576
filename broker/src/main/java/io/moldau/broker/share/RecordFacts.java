package io.moldau.broker.share;

import java.util.List;

/// What a work queue needs to know of a record.
///
/// @param size without compression; 0 if it is not known
/// @param key a hash of its key; 0 if it has none or the group is not ordered. Keys that collide share their order
/// @param timestampMs negative if it has none
/// @param dueMs negative if it is not delayed
/// @param expiresMs [#NEVER] if it does not expire
record RecordFacts(long offset, int size, int key, long timestampMs, long dueMs, long expiresMs) {

    static final long NEVER = Long.MAX_VALUE;

    /// The records from `from` to `end`, exclusive, that are for the group.
    record Scan(long from, long end, List<RecordFacts> records) {}

    RecordFacts withoutKey() {
        return key == 0 ? this : new RecordFacts(offset, size, 0, timestampMs, dueMs, expiresMs);
    }

    boolean isDelayed() {
        return dueMs >= 0;
    }
}
