package io.moldau.broker.share;

import io.moldau.common.memory.MemoryShare;
import java.util.concurrent.ConcurrentHashMap;

/// Lends memory to work queues whose members would get nothing because the share for windows is full. Thread-safe.
///
/// A record that waits can keep its memory for hours, and taking it back would restart its back-off or change the
/// order of its key. So a group never gets more than a fraction of what it leaves to the others, however many
/// partitions it has.
public final class WindowReserve {

    /// A group leaves so many times its loan unused.
    private static final int LEFT_PER_LENT = 8;

    private final MemoryShare memory;

    /// Without zeros.
    private final ConcurrentHashMap<String, Long> lentBytes = new ConcurrentHashMap<>();

    public WindowReserve(MemoryShare memory) {
        this.memory = memory;
    }

    /// How much more the group may borrow.
    long availableBytes(String groupId) {
        long lent = lentBytes.getOrDefault(groupId, 0L);
        return Math.max(0, (memory.limit() - memory.used() - LEFT_PER_LENT * lent) / (LEFT_PER_LENT + 1));
    }

    /// @param bytes negative ones are returned
    void lend(String groupId, long bytes) {
        if (bytes != 0) {
            memory.reserve(bytes);
            lentBytes.merge(groupId, bytes, (lent, more) -> lent + more == 0 ? null : lent + more);
        }
    }
}
