package io.moldau.broker.net;

import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The shares of memory that the connections of a node draw on, over all its listeners. Thread-safe.
public final class NetworkMemory {
    /// Connections that have not authenticated may take this part of what clients may, in addition.
    private static final int UNAUTHENTICATED_PART = 8;

    /// The frames of one kind of peer, and the objects they are decoded to.
    record Pools(RequestMemory frames, RequestMemory decoded) {}

    final Pools clients;
    final Pools nodes;
    final RequestMemory unauthenticated;
    final UnsentMemory unsent;
    final MemoryShare connections;
    final long largestFrameBytes;
    final MemoryBudget budget;
    final LongSupplier fileRefusals;
    private final AtomicLong warnedInSecond = new AtomicLong(Long.MIN_VALUE);

    /// @param usedDirectBytes the direct memory that is allocated now
    public NetworkMemory(MemoryBudget budget, LongSupplier usedDirectBytes) {
        this(budget, usedDirectBytes, () -> 0);
    }

    /// @param fileRefusals counts the reads and writes of segments that found no file descriptor
    public NetworkMemory(MemoryBudget budget, LongSupplier usedDirectBytes, LongSupplier fileRefusals) {
        this.budget = budget;
        this.fileRefusals = fileRefusals;
        this.clients = new Pools(
                new RequestMemory(budget.share(MemoryUse.REQUESTS)),
                new RequestMemory(budget.share(MemoryUse.DECODED_REQUESTS)));
        this.nodes = new Pools(
                new RequestMemory(budget.share(MemoryUse.NODE_REQUESTS)),
                new RequestMemory(budget.share(MemoryUse.DECODED_NODE_REQUESTS)));
        this.unauthenticated = new RequestMemory(clients.frames().limit() / UNAUTHENTICATED_PART);
        this.unsent = new UnsentMemory(budget.share(MemoryUse.RESPONSES), usedDirectBytes, budget.directBytes());
        this.connections = budget.share(MemoryUse.CONNECTIONS);
        this.largestFrameBytes = largestFrameBytes(budget);
    }

    /// For a server outside a node: only the given bytes of requests, and as many of responses, are a limit.
    static NetworkMemory of(long requestBytes) {
        return new NetworkMemory(MemoryBudget.unlimited().withRequestBytes(requestBytes), () -> 0);
    }

    /// True once a second, so that clients cannot fill the log with the connections that are closed for memory.
    boolean mayWarn(long nowNanos) {
        long second = TimeUnit.NANOSECONDS.toSeconds(nowNanos);
        return warnedInSecond.getAndSet(second) != second;
    }

    /// A frame is received into one buffer, and the other connections need direct memory meanwhile.
    public static long largestFrameBytes(MemoryBudget budget) {
        return budget.directBytes() / 2;
    }
}
