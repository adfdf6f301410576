package io.moldau.broker.net;

import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A share of memory that connections wait for instead of being refused.
///
/// A connection reserves before it allocates. When nothing is left it stops reading, and is resumed in the order of
/// asking once half is free. Any size is admitted while nothing is reserved, so that a request larger than the share
/// does not wait for ever. Thread-safe.
final class RequestMemory {
    private final MemoryShare share;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    RequestMemory(long budget) {
        this(new MemoryShare(MemoryUse.REQUESTS, budget));
    }

    RequestMemory(MemoryShare share) {
        this.share = share;
    }

    MemoryShare share() {
        return share;
    }

    boolean tryReserve(long bytes) {
        return share.tryReserveOrAlone(bytes);
    }

    /// Reserves the bytes even beyond the limit, provided that at most `mostUsed` are reserved now.
    boolean tryOverdraw(long bytes, long mostUsed) {
        return share.tryReserveWithin(bytes, mostUsed + bytes);
    }

    /// Counts bytes that are in memory already, whatever is left.
    void reserve(long bytes) {
        share.reserve(bytes);
    }

    void release(long bytes) {
        share.release(bytes);
        resumeIfHalfIsFree();
    }

    /// Asks to be called once half is free; from any thread, perhaps at once.
    void whenReleased(Runnable resume) {
        waiting.add(resume);
        resumeIfHalfIsFree();
    }

    /// Takes back [#whenReleased].
    void stopWaiting(Runnable resume) {
        waiting.remove(resume);
    }

    /// Whether connections wait for memory.
    boolean isContended() {
        return !waiting.isEmpty();
    }

    long used() {
        return share.used();
    }

    long limit() {
        return share.limit();
    }

    private void resumeIfHalfIsFree() {
        if (waiting.isEmpty() || share.used() > share.limit() / 2) {
            return;
        }
        Runnable next;
        while ((next = waiting.poll()) != null) {
            next.run();
        }
    }
}
