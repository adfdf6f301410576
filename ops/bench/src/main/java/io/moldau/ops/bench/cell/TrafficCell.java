package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.Topic;
import io.moldau.ops.bench.load.Traffic;
import io.moldau.ops.bench.load.Traffic.Delivered;
import io.moldau.ops.bench.node.Cluster;
import io.moldau.ops.bench.node.Nodes;
import io.moldau.ops.bench.node.PageCache;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/// Producers with acks=all and a consumer on a shared cluster. One round gives processor time and both latencies.
public record TrafficCell(String name, String description, Nodes nodes, Workload workload) implements Cell {

    /// What runs on the cluster.
    ///
    /// @param flushed whether records are fsynced before they are acknowledged
    /// @param bytesPerSecond the fixed rate; 0 for as much as the cluster takes
    /// @param requestBytes of batches in one request
    public record Workload(
            String topic, int partitions, boolean flushed, double bytesPerSecond, long requestBytes, Clients clients) {}

    /// Makes the producers and the consumer of a topic.
    public interface Clients {
        Traffic of(Cluster cluster, Topic topic);
    }

    /// Before every round, for new connections and fetch sessions to settle.
    private static final Duration LEAD_IN = Duration.ofMillis(500);

    /// Above this rate a topic is deleted after each use, or a few rounds would fill the page cache and the disk.
    private static final double MOST_KEPT_BYTES_PER_SECOND = 20e6;

    private interface Use<T> {
        T with(Traffic traffic) throws IOException, InterruptedException;
    }

    @Override
    public Findings prepare(Stage stage) throws IOException, InterruptedException {
        Cluster cluster = stage.cluster(nodes);
        var findings = new Findings();
        if (cluster.isFirst(Stage.FIRST_LOAD) && stage.firstMinute().isPositive()) {
            Findings first = use(stage, cluster, it -> run(stage, cluster, it, stage.firstMinute(), Usage::cpuSeconds));
            findings.putAll(first.ofFirstMinute());
        }
        return findings.putAll(use(stage, cluster, traffic -> warmUp(stage, cluster, traffic)));
    }

    private Findings warmUp(Stage stage, Cluster cluster, Traffic traffic) throws IOException, InterruptedException {
        // One topic takes the whole warm-up, so its steps share the disk space of one round.
        long[] left = {mostRequests(stage, cluster)};
        double[] speed = {1};
        return WarmUp.run(stage, cluster, stage.clusterWarmUp(), time -> {
            Delivered step = traffic.run(new Amount(left[0], time), speed[0]);
            left[0] -= step.sent().requests();
            if (keepsTopic()) {
                speed[0] = WarmUp.nextSpeed(speed[0], step.percentOfOffered(time));
            }
        });
    }

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Cluster cluster = stage.cluster(nodes);
        return use(stage, cluster, traffic -> {
            traffic.run(Amount.of(LEAD_IN), 1);
            return run(stage, cluster, traffic, stage.time(), Usage::workSeconds);
        });
    }

    private boolean keepsTopic() {
        return workload.bytesPerSecond() > 0 && workload.bytesPerSecond() <= MOST_KEPT_BYTES_PER_SECOND;
    }

    private <T> T use(Stage stage, Cluster cluster, Use<T> use) throws IOException, InterruptedException {
        String name = keepsTopic() ? workload.topic() : cluster.unusedName(workload.topic());
        Map<String, String> settings = workload.flushed() ? stage.subject().flushed() : Map.of();
        Topic topic = cluster.topic(name, workload.partitions(), settings);
        PageCache.writeBack();
        double perSecond = keepsTopic() ? workload.bytesPerSecond() : Double.MAX_VALUE;
        stage.touchMemoryFor(perSecond * cluster.nodes().size());
        T result;
        try (Traffic traffic = workload.clients().of(cluster, topic)) {
            result = use.with(traffic);
        }
        if (!keepsTopic()) {
            cluster.delete(List.of(name));
        }
        return result;
    }

    /// As many as fill half of the free disk space.
    private long mostRequests(Stage stage, Cluster cluster) throws IOException {
        return stage.freeDiskBytes() / 2 / cluster.nodes().size() / workload.requestBytes();
    }

    private Findings run(Stage stage, Cluster cluster, Traffic traffic, Duration time, ToDoubleFunction<Usage> cpu)
            throws IOException, InterruptedException {
        var amount = new Amount(mostRequests(stage, cluster), time);
        Optional<Usage> before = cluster.usage();
        Delivered delivered = traffic.run(amount, 1);
        return findings(delivered, time, cluster.usageSince(before), cpu);
    }

    static Findings findings(Delivered delivered, Duration time, Optional<Usage> usage, ToDoubleFunction<Usage> cpu) {
        var sent = delivered.sent();
        var findings = new Findings();
        boolean fixedRate = delivered.offeredRequests() > 0;
        if (!fixedRate) {
            findings.put(Measure.more("throughput", "MB/s"), delivered.megabytesPerSecond());
        }
        findings.put(Measure.less("processor time", "cpu-s/GB"), usage, it -> cpu.applyAsDouble(it) / sent.gigabytes());
        if (fixedRate) {
            // Without a fixed rate, latency is the length of the queue that the producers keep full.
            findings.putLatency("acknowledged", sent.micros())
                    .putLatency("end to end", delivered.endToEndMicros())
                    .put(Measure.SUSTAINED, delivered.percentOfOffered(time));
        } else {
            findings.put(Measure.told("duration", "s"), delivered.seconds());
        }
        return findings.put(Measure.less("context switches", "per MB"), usage, it -> it.switches() * 1e6 / sent.bytes())
                .put(Measure.less("resident memory", "MB"), usage, it -> it.residentBytes() / 1e6)
                .put(Measure.told("processors busy", ""), usage, it -> it.cpuSeconds() / delivered.seconds())
                .put(Measure.told("JIT compiler", "cpu-s"), usage, Usage::compilerSeconds);
    }
}
