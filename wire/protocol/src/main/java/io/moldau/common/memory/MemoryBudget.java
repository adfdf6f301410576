package io.moldau.common.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Divides a node's heap and direct memory into a [MemoryShare] for each [MemoryUse]. One for each node; thread-safe.
///
/// The percentages do not add up to 100: the rest is for the log cleaner, the tail cache and the garbage collector.
public final class MemoryBudget {
    /// Small enough for sums and percentages not to overflow.
    static final long UNLIMITED_BYTES = 1L << 55;

    /// The heap that a node needs for itself, without any client.
    private static final long BASE_BYTES = 16L << 20;

    /// One cluster has many partitions and another many groups: any kind of state may take what the others leave.
    private static final int STATE_POOL_PERCENT = 20;

    private final long heapBytes;
    private final long directBytes;
    private final long dividedHeapBytes;
    private final List<MemoryShare> shares;
    private final AtomicLong standbyBytes = new AtomicLong();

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
    ///
    /// @param bytes not positive for the usual part of direct memory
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

    /// Whether state that cannot be evicted may grow by that many bytes. Reserves nothing.
    public boolean admits(MemoryUse use, Claim claim, long bytes) {
        // Working groups are stopped only for memory that is really taken.
        long state = claim == Claim.UPKEEP ? bytes - standbyBytes.get() : bytes;
        for (int i = 0; i < shares.size(); i++) {
            MemoryShare share = shares.get(i);
            if (share.use().area == MemoryUse.Area.STATE) {
                state += share.used();
            } else if (share.use() == MemoryUse.PRODUCER_STATES) {
                // Half of what they count for is kept for batches that most never send.
                state += share.used() / 2;
            }
        }
        return state <= dividedHeapBytes * claim.statePercent / 100
                || share(use).fits(bytes);
    }

    /// Says that so many more of the bytes in the shares of state are only kept free for a failover.
    public void addStandby(long bytes) {
        standbyBytes.addAndGet(bytes);
    }

    /// The limit of a share while no other draws on the common pool.
    public long largestLimit(MemoryUse use) {
        return use.area == MemoryUse.Area.STATE
                ? ownBytes(use) + poolBytes()
                : share(use).limit();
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

    private long poolBytes() {
        return dividedHeapBytes * STATE_POOL_PERCENT / 100;
    }

    private long poolLeftFor(MemoryUse use) {
        long left = poolBytes();
        for (MemoryShare other : shares) {
            if (other.use() != use && other.use().area == MemoryUse.Area.STATE) {
                left -= Math.max(0, other.used() - ownBytes(other.use()));
            }
        }
        return Math.max(0, left);
    }
}
