package io.moldau.ops.soak;

import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.metrics.Scrape;
import java.io.IOException;

/// What a node uses at one moment.
record NodeSample(Scrape metrics, LiveHeap heap) {
    private static final double MIB = 1 << 20;

    /// Reads the metrics first, because the full collection also releases what only garbage holds.
    static NodeSample of(NodeHandle node) throws IOException, InterruptedException {
        return new NodeSample(Scrape.of(node.plan().adminUrl()), LiveHeap.of(node.pid()));
    }

    double heapMib() {
        return heap.bytes() / MIB;
    }

    double directMib() {
        return (metric("moldau_netty_direct_memory_bytes")
                        + metrics.sum("jvm_buffer_memory_used_bytes", "id", "direct"))
                / MIB;
    }

    double residentMib() {
        return metric("process_resident_memory_bytes") / MIB;
    }

    double descriptors() {
        return metric("process_open_fds");
    }

    double threads() {
        return metric("jvm_threads_current");
    }

    /// Fails on a metric that is absent, which would otherwise look flat.
    double metric(String name) {
        if (!metrics.contains(name)) {
            throw new AssertionError("The node does not report " + name + ".");
        }
        return metrics.sum(name);
    }
}
