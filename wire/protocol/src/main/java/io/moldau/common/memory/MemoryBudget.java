package io.moldau.common.memory;

import java.util.ArrayList;
import java.util.List;

/// Divides a node's heap and direct memory into a [MemoryShare] for each [MemoryUse]. One for each node; thread-safe.
///
/// The percentages do not add up to 100: the rest is for the log cleaner, the tail cache and the garbage collector.
public final class MemoryBudget {
    /// Small enough for sums and percentages not to overflow.
    static final long UNLIMITED_BYTES = 1L << 55;

    /// The heap that a node needs for itself, without any client.
    private static final long BASE_BYTES = 16L << 20;

    /// One cluster has many partitions and another many groups: any kind of state may take what the others leave.
    private static final int STATE_POOL_PERCENT = 24;

    private final long heapBytes;
    private final long directBytes;
    private final long dividedHeapBytes;
    private final List<MemoryShare> shares;

    /// @param heapBytes the maximum size of the heap
    /// @param directBytes the maximum of direct memory
    public MemoryBudget(long heapBytes, long directBytes) {
        this(heapBytes, directBytes, 0);
    }

    private MemoryBudget(long heapBytes, long directBytes, long requestBytes) {
        this.heapBytes = Math.min(heapBytes, UNLIMITED_BYTES);
        this.directBytes = Math.min(directBytes, UNLIMITED_BYTES);
        this.dividedHeapBytes = Math.max(this.heapBytes - BASE_BYTES, this.heapBytes / 2);
        List<MemoryShare> all = new ArrayList<>();
        for (MemoryUse use : MemoryUse.values()) {
            if (requestBytes > 0 && (use == MemoryUse.REQUESTS || use == MemoryUse.RESPONSES)) {
                all.add(new MemoryShare(use, Math.min(requestBytes, UNLIMITED_BYTES)));
                continue;
            }
            all.add(
                    use.area == MemoryUse.Area.STATE
                            ? new MemoryShare(use, () -> ownBytes(use) + poolLeftFor(use))
                            : new MemoryShare(use, ownBytes(use)));
        }
        this.shares = List.copyOf(all);
    }

    /// For tools and tests.
    public static MemoryBudget unlimited() {
        return new MemoryBudget(UNLIMITED_BYTES, UNLIMITED_BYTES);
    }

    /// A new budget in which the frames of clients, and unread responses, may each take that many bytes.
    public MemoryBudget withRequestBytes(long bytes) {
        return new MemoryBudget(heapBytes, directBytes, bytes);
    }

    public MemoryShare share(MemoryUse use) {
        return shares.get(shareIndex(use));
    }

    @SuppressWarnings("EnumOrdinal") // the list is built in this order
    private static int shareIndex(MemoryUse use) {
        return use.ordinal();
    }

    public List<MemoryShare> shares() {
        return shares;
    }

    public long heapBytes() {
        return heapBytes;
    }

    public long directBytes() {
        return directBytes;
    }

    private long ownBytes(MemoryUse use) {
        return (use.area == MemoryUse.Area.DIRECT ? directBytes : dividedHeapBytes) * use.percent / 100;
    }

    private long poolLeftFor(MemoryUse use) {
        long left = dividedHeapBytes * STATE_POOL_PERCENT / 100;
        for (MemoryShare other : shares) {
            if (other.use() != use && other.use().area == MemoryUse.Area.STATE) {
                left -= Math.max(0, other.used() - ownBytes(other.use()));
            }
        }
        return Math.max(0, left);
    }
}
