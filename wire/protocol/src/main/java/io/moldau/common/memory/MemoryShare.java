package io.moldau.common.memory;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The part of a node's memory for one use. It only counts: the owner of the memory reserves before it allocates, and
/// decides whether to wait, evict or refuse. Thread-safe.
public final class MemoryShare {
    private final MemoryUse use;
    private final LongSupplier limit;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicLong evictions = new AtomicLong();

    public MemoryShare(MemoryUse use, long limitBytes) {
        this(use, () -> limitBytes);
    }

    MemoryShare(MemoryUse use, LongSupplier limit) {
        this.use = use;
        this.limit = limit;
    }

    /// For tools and tests, which have no budget.
    public static MemoryShare unlimited(MemoryUse use) {
        return new MemoryShare(use, MemoryBudget.UNLIMITED_BYTES);
    }

    public MemoryUse use() {
        return use;
    }

    public long limit() {
        return limit.getAsLong();
    }

    public long used() {
        return used.get();
    }

    /// Whether that many more bytes stay within the limit. Reserves nothing.
    public boolean fits(long bytes) {
        return used.get() + bytes <= limit();
    }

    /// Reserves the bytes if they fit. A failure is not counted as a refusal, since the caller may wait or evict.
    public boolean tryReserve(long bytes) {
        return tryReserveWithin(bytes, limit());
    }

    /// Reserves the bytes if no more than `most` are reserved then, whatever the limit.
    public boolean tryReserveWithin(long bytes, long most) {
        while (true) {
            long before = used.get();
            if (before + bytes > most) {
                return false;
            }
            if (used.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
    }

    /// As [#tryReserve], but any size is admitted while nothing is reserved, so that no caller waits for ever.
    public boolean tryReserveOrAlone(long bytes) {
        return tryReserve(bytes) || used.compareAndSet(0, bytes);
    }

    /// Counts bytes that cannot be refused, such as state that was accepted before a restart. Negative bytes release.
    public void reserve(long bytes) {
        used.addAndGet(bytes);
    }

    public void release(long bytes) {
        used.addAndGet(-bytes);
    }

    /// Counts a refusal.
    ///
    /// @return the cause and the remedy, for the client or the log
    public String refuse() {
        countRefusal();
        return "The node's memory for " + use.label().replace('_', ' ') + " is exhausted (" + used() + " of " + limit()
                + " bytes). Remove what is no longer needed, or restart the node with a larger MOLDAU_HEAP.";
    }

    /// Counts a refusal that nobody is given a message for.
    public void countRefusal() {
        refusals.incrementAndGet();
    }

    public void countEvictions(long count) {
        evictions.addAndGet(count);
    }

    public long refusals() {
        return refusals.get();
    }

    public long evictions() {
        return evictions.get();
    }
}
