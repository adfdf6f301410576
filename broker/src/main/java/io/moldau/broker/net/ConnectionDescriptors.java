package io.moldau.broker.net;

import io.moldau.broker.request.RequestMetrics;
import io.moldau.broker.request.RequestMetrics.Closed;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.os.DescriptorBudget;
import io.moldau.common.os.DescriptorBudget.Use;
import io.moldau.log.storage.OpenFiles;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the connections of one listener against the process's file descriptors and the node's heap, from the moment
/// they are accepted.
///
/// When clients have used up their share, a few more connections are accepted on the share of nodes, and closed unless
/// their first request is a node's ([NodeProbation]). Nodes and clients may use the same listener and the same address,
/// so nothing earlier tells them apart. Thread-safe.
final class ConnectionDescriptors {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionDescriptors.class);

    private static final AttributeKey<Boolean> ON_PROBATION = AttributeKey.valueOf("moldau.onProbation");

    /// The heap of a connection, and what its requests may take without reserving it.
    private static final int PLAIN_BYTES = 2100 + DecodedMemory.FREE_BYTES;

    /// An estimate for the JVM's TLS engine, which keeps its state on the heap.
    private static final int JVM_TLS_BYTES = 12_000;

    private static final int LEAST_OF_NODES = 256;

    private final String listener;
    private final int connectionBytes;
    private final MemoryShare memory;
    private final OpenFiles files;
    private final DescriptorBudget budget;
    private final RequestMetrics metrics;
    private final AtomicInteger onProbation = new AtomicInteger();

    ConnectionDescriptors(
            String listener, OpenFiles files, MemoryShare memory, boolean jvmTls, RequestMetrics metrics) {
        this.connectionBytes = PLAIN_BYTES + (jvmTls ? JVM_TLS_BYTES : 0);
        this.memory = memory;
        this.listener = listener;
        this.files = files;
        this.budget = files.budget();
        this.metrics = metrics;
    }

    /// On the listener's event loop.
    ///
    /// @return false if the connection has to be closed at once
    boolean admit(Channel connection) {
        if (memory.fits(connectionBytes) && files.tryAcquireForClient()) {
            memory.reserve(connectionBytes);
            connection.closeFuture().addListener(_ -> {
                memory.release(connectionBytes);
                budget.release(Use.CLIENTS);
            });
            return true;
        }
        // Their heap is not counted, so their number follows it.
        long mostOfNodes =
                Math.min(budget.limit(Use.NODES), Math.max(LEAST_OF_NODES, memory.limit() / connectionBytes / 4));
        // A part of the share only, so that a flood at one listener leaves the others usable.
        if (onProbation.get() < mostOfNodes / 4
                && budget.used(Use.NODES) < mostOfNodes
                && budget.tryAcquire(Use.NODES)) {
            onProbation.incrementAndGet();
            connection.attr(ON_PROBATION).set(true);
            connection.closeFuture().addListener(_ -> {
                endProbation(connection);
                budget.release(Use.NODES);
            });
            return true;
        }
        countRefusal();
        return false;
    }

    /// Adds the check of the first request, if the connection needs one. It belongs behind TLS.
    void guard(Channel connection) {
        if (connection.hasAttr(ON_PROBATION)) {
            connection.pipeline().addLast(new NodeProbation(() -> endProbation(connection), this::countRefusal));
        }
    }

    private void endProbation(Channel connection) {
        if (connection.attr(ON_PROBATION).compareAndSet(true, false)) {
            onProbation.decrementAndGet();
        }
    }

    private void countRefusal() {
        if (!memory.fits(connectionBytes)) {
            memory.countRefusal();
            metrics.connectionDropped(listener, Closed.MEMORY);
            return;
        }
        budget.countRefusal(Use.CLIENTS);
        metrics.connectionDropped(listener, Closed.FILE_DESCRIPTORS);
        long refusals = budget.refusals(Use.CLIENTS);
        if (Long.bitCount(refusals) == 1) {
            LOG.warn(
                    "Connections are refused for lack of file descriptors: raise the limit (ulimit -n), or find the client"
                            + " that leaks connections listener={} connections={} refused={}",
                    listener,
                    budget.used(Use.CLIENTS),
                    refusals);
        }
    }

    /// Takes a descriptor for a refused connection that is kept open for a moment.
    boolean tryHold() {
        return budget.tryAcquire(Use.CLIENTS);
    }

    void releaseHeld() {
        budget.release(Use.CLIENTS);
    }
}
