package io.moldau.ops.soak;

import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.metrics.Scrape;
import java.io.IOException;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// What a node uses at one moment. Descriptors and threads swing within seconds, as segments roll and idle workers end,
/// so they are the mean of that moment and the `earlier` ones.
record NodeSample(Scrape metrics, LiveHeap heap, List<Counts> earlier) {
    private static final double MIB = 1 << 20;

    record Counts(double descriptors, double threads) {
        static Counts of(Scrape metrics) {
            return new Counts(metric(metrics, "process_open_fds"), metric(metrics, "jvm_threads_current"));
        }
    }

    /// Reads the metrics first, because the full collection also releases what only garbage holds.
    static NodeSample of(NodeHandle node, List<Counts> earlier) throws IOException, InterruptedException {
        return new NodeSample(Scrape.of(node.plan().adminUrl()), LiveHeap.of(node.pid()), earlier);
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
        return mean(Counts::descriptors);
    }

    double threads() {
        return mean(Counts::threads);
    }

    private double mean(ToDoubleFunction<Counts> count) {
        return (earlier.stream().mapToDouble(count).sum() + count.applyAsDouble(Counts.of(metrics)))
                / (earlier.size() + 1);
    }

    double metric(String name) {
        return metric(metrics, name);
    }

    /// Fails on a metric that is absent, which would otherwise look flat.
    private static double metric(Scrape metrics, String name) {
        if (!metrics.contains(name)) {
            throw new AssertionError("The node does not report " + name + ".");
        }
        return metrics.sum(name);
    }
}
