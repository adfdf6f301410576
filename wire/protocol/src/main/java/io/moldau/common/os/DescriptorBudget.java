package io.moldau.common.os;

import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;

/// Divides the file descriptors of a process between connections and segment files, and leaves a reserve for everything
/// that is not counted: jars, event loops, the metadata log, checkpoints, outgoing connections, the admin listener.
///
/// Segment files use what clients' connections do not, and at least a quarter of the pool that the two share.
/// Thread-safe; used when something is opened or closed, never for a read or a write.
public final class DescriptorBudget {

    /// What a descriptor is used for.
    public enum Use {
        /// Segments, and the index files that stay open.
        SEGMENTS,
        /// Accepted connections.
        CLIENTS,
        /// Connections of other nodes that arrive while [#CLIENTS] is used up.
        NODES
    }

    private static final int MIN_POOL = 16;

    private final int nodes;
    private final int pool;
    private final AtomicIntegerArray used = new AtomicIntegerArray(Use.values().length);
    private final AtomicLongArray refused = new AtomicLongArray(Use.values().length);

    /// @param limit of the process
    /// @param reserve how many are left uncounted; never more than three quarters of the limit
    public DescriptorBudget(int limit, int reserve) {
        int usable = Math.max(limit - reserve, limit / 4);
        this.nodes = Math.clamp(usable / 12, 4, 4096);
        this.pool = Math.max(usable - nodes, MIN_POOL);
    }

    /// The budget that all nodes of this process share, as they share the limit.
    public static DescriptorBudget ofProcess() {
        return ProcessDescriptors.BUDGET;
    }

    /// How many that use may have now.
    public int limit(Use use) {
        return switch (use) {
            case SEGMENTS -> pool - used(Use.CLIENTS);
            case CLIENTS -> pool - pool / 4;
            case NODES -> nodes;
        };
    }

    public int used(Use use) {
        return used.get(use.ordinal());
    }

    /// How many descriptors of the shared pool are free; negative while segment files overdraw it.
    public int free() {
        return limit(Use.SEGMENTS) - used(Use.SEGMENTS);
    }

    /// Takes a descriptor for a connection. Segment files must have made way for a client's.
    public synchronized boolean tryAcquire(Use use) {
        if (used(use) >= limit(use) || (use == Use.CLIENTS && free() <= 0)) {
            return false;
        }
        acquire(use);
        return true;
    }

    /// Counts a descriptor whatever the limit, for a step that cannot stop halfway.
    public void acquire(Use use) {
        used.incrementAndGet(use.ordinal());
    }

    public void release(Use use) {
        used.decrementAndGet(use.ordinal());
    }

    /// Counts a connection, a read or a write that was refused for lack of descriptors.
    public void countRefusal(Use use) {
        refused.incrementAndGet(use.ordinal());
    }

    public long refusals(Use use) {
        return refused.get(use.ordinal());
    }
}
