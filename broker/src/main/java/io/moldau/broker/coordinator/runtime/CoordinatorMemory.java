package io.moldau.broker.coordinator.runtime;

import io.moldau.common.memory.Claim;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;

/// Counts one kind of state of the shards of one internal topic in the node's budget. Thread-safe.
///
/// A broker must be able to take over the shards of the others, and loads them unless its heap is full. So it counts
/// its own state as many times as it has replicas of the topic for each partition that it leads.
public final class CoordinatorMemory {
    private final MemoryBudget budget;
    private final MemoryUse use;
    private volatile double failoverFactor = 1;
    private long actualBytes;
    private long countedBytes;

    public CoordinatorMemory(MemoryBudget budget, MemoryUse use) {
        this.budget = budget;
        this.use = use;
    }

    /// For tests.
    public static CoordinatorMemory unlimited() {
        return new CoordinatorMemory(MemoryBudget.unlimited(), MemoryUse.GROUPS);
    }

    /// @param hosted partitions of the topic of which this broker has a replica
    /// @param led those of them that it leads
    public synchronized void placed(int hosted, int led, int replicationFactor) {
        // A broker that leads few for the moment must not count one large group many times over.
        failoverFactor = Math.clamp((double) hosted / Math.max(1, led), 1, Math.max(1, replicationFactor));
        add(0);
    }

    synchronized void add(long bytes) {
        actualBytes += bytes;
        long counted = (long) (actualBytes * failoverFactor);
        budget.share(use).reserve(counted - countedBytes);
        budget.addStandby(counted - countedBytes - bytes);
        countedBytes = counted;
    }

    boolean admits(Claim claim, long bytes) {
        return budget.admits(use, claim, (long) (bytes * failoverFactor));
    }

    /// Where a response that grows with this state is counted.
    public MemoryShare responses() {
        return budget.share(MemoryUse.DECODED_REQUESTS);
    }

    MemoryShare share() {
        return budget.share(use);
    }
}
