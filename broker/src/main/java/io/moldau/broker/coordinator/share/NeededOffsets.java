package io.moldau.broker.coordinator.share;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/// From where on a shard's log is needed: from the batch on that has the oldest of the newest snapshots of all
/// states. What is not committed does not count, so nothing is given up for a snapshot that may still be lost.
///
/// Owned by the shard's mailbox.
final class NeededOffsets {

    private record Written(long sequence, SharePartitionKey key, boolean ended) {}

    private final ArrayDeque<Written> uncommitted = new ArrayDeque<>();
    private final Map<SharePartitionKey, Long> snapshots = new HashMap<>();
    private long lastBatch;

    /// A snapshot of the state, or its end, is in the batch with this sequence.
    ///
    /// @param sequence of the shard's timeline
    void written(long sequence, SharePartitionKey key, boolean ended) {
        uncommitted.addLast(new Written(sequence, key, ended));
    }

    /// The batch with this sequence begins here. Earlier ones that were never committed never will be.
    void committed(long sequence, long firstOffset) {
        lastBatch = firstOffset;
        for (var head = uncommitted.peekFirst();
                head != null && head.sequence() <= sequence;
                head = uncommitted.peekFirst()) {
            uncommitted.removeFirst();
            if (head.sequence() < sequence) {
                continue;
            }
            if (head.ended()) {
                snapshots.remove(head.key());
            } else {
                snapshots.put(head.key(), firstOffset);
            }
        }
    }

    /// Nothing below this offset is needed.
    long oldest() {
        return snapshots.values().stream().mapToLong(Long::longValue).min().orElse(lastBatch);
    }
}
