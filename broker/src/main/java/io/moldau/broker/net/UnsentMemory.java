package io.moldau.broker.net;

import io.moldau.common.memory.MemoryShare;
import java.util.function.LongSupplier;

/// Counts the bytes of responses that peers have not read yet, over all connections. Thread-safe.
///
/// Over the share, connections with unread responses are not served further. Each may still hold one response, so
/// they are closed when direct memory runs short. The count alone is no reason for that: it includes regions of
/// files, and counts a cached batch once for each consumer.
final class UnsentMemory {
    private static final int SHORT_PERCENT = 60;
    private static final int EXHAUSTED_PERCENT = 80;

    private final MemoryShare share;
    private final LongSupplier usedDirectBytes;
    private final long directBytes;

    UnsentMemory(MemoryShare share, LongSupplier usedDirectBytes, long directBytes) {
        this.share = share;
        this.usedDirectBytes = usedDirectBytes;
        this.directBytes = directBytes;
    }

    void add(long bytes) {
        share.reserve(bytes);
    }

    boolean isOver() {
        return !share.fits(0);
    }

    /// Whether peers that have stopped reading should be closed.
    boolean isShort() {
        return isOverWith(SHORT_PERCENT);
    }

    /// Whether no further response may wait for its peer.
    boolean isExhausted() {
        return isOverWith(EXHAUSTED_PERCENT);
    }

    private boolean isOverWith(int percentOfDirect) {
        return isOver() && usedDirectBytes.getAsLong() > directBytes / 100 * percentOfDirect;
    }

    /// The size up to which one response is encoded, without the records that it refers to.
    int largestEncodedBytes() {
        return (int) Math.min(Integer.MAX_VALUE, directBytes / 4);
    }

    MemoryShare share() {
        return share;
    }

    long bytes() {
        return share.used();
    }
}
