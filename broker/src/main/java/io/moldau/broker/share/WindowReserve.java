package io.moldau.broker.share;

import io.moldau.common.memory.MemoryShare;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Lends memory to work queues whose members would get nothing because the share for windows is full. Thread-safe.
///
/// A record that waits can keep its memory for hours, and taking it back would restart its back-off or change the
/// order of its key. So half of the reserve is divided in advance: each partition with members has an equal part, which
/// stuck ones cannot take. Many partitions make these parts small, so the other half is lent by group. A group never
/// gets more than a fraction of what it leaves to the others, however many partitions it has.
public final class WindowReserve {

    /// A group leaves so many times its loan unused.
    private static final int LEFT_PER_LENT = 8;

    /// A few stuck partitions must leave parts for those that come later, as after a change of leader.
    private static final int MIN_PARTS = 16;

    private final MemoryShare memory;
    private final AtomicInteger activePartitions = new AtomicInteger();
    private final AtomicLong inPartsBytes = new AtomicLong();
    private final AtomicLong inLoansBytes = new AtomicLong();

    /// Without zeros.
    private final ConcurrentHashMap<String, Long> lentBytes = new ConcurrentHashMap<>();

    public WindowReserve(MemoryShare memory) {
        this.memory = memory;
    }

    private long halfBytes() {
        return memory.limit() / 2;
    }

    /// @param change in the number of partitions with members
    void countActive(int change) {
        activePartitions.addAndGet(change);
    }

    long partBytes() {
        return halfBytes() / Math.max(MIN_PARTS, activePartitions.get());
    }

    /// It can be less than the unused parts, since a partition keeps what it took while the parts were larger.
    long freeForPartsBytes() {
        return Math.max(0, halfBytes() - inPartsBytes.get());
    }

    /// @param bytes negative ones are returned
    void takeFromPart(long bytes) {
        if (bytes != 0) {
            memory.reserve(bytes);
            inPartsBytes.addAndGet(bytes);
        }
    }

    /// How much more the group may borrow.
    long availableBytes(String groupId) {
        long lent = lentBytes.getOrDefault(groupId, 0L);
        return Math.max(0, (halfBytes() - inLoansBytes.get() - LEFT_PER_LENT * lent) / (LEFT_PER_LENT + 1));
    }

    /// @param bytes negative ones are returned
    void lend(String groupId, long bytes) {
        if (bytes != 0) {
            memory.reserve(bytes);
            inLoansBytes.addAndGet(bytes);
            lentBytes.merge(groupId, bytes, (lent, more) -> lent + more == 0 ? null : lent + more);
        }
    }
}
