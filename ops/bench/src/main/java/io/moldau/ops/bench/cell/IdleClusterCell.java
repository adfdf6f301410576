package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.Cluster;
import io.moldau.ops.bench.node.Nodes;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A cluster without clients, whose partitions all hold records. The JIT compiler counts.
///
/// Both brokers are idle all the time, so their rounds overlap: each begins where the broker's last one ended.
final class IdleClusterCell implements Cell {

    private static final long SETTLE_MS = 5_000;

    private final String name;
    private final String description;
    private final String topic;
    private final int partitions;
    private final Map<Stage, Reading> lastReadings = new HashMap<>();

    private record Reading(long nanos, Optional<Usage> usage) {}

    IdleClusterCell(String name, String description, String topic, int partitions) {
        this.name = name;
        this.description = description;
        this.topic = topic;
        this.partitions = partitions;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public Nodes nodes() {
        return Nodes.CLUSTER;
    }

    @Override
    public Findings prepare(Stage stage) throws IOException, InterruptedException {
        Cluster cluster = stage.cluster(nodes());
        boolean fresh = cluster.isFirst(Stage.FIRST_LOAD);
        cluster.topic(topic, partitions, Map.of());
        var findings = new Findings();
        if (fresh && stage.firstMinute().isPositive()) {
            findings = rest(stage, cluster, read(stage, cluster), stage.firstMinute())
                    .ofFirstMinute();
        }
        stage.clock().pause(Duration.ofMillis(stage.scaled(SETTLE_MS)));
        return findings.putAll(WarmUp.run(stage, cluster, stage.clusterWarmUp(), stage.clock()::pause));
    }

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Cluster cluster = stage.cluster(nodes());
        Findings findings =
                rest(stage, cluster, lastReadings.computeIfAbsent(stage, _ -> read(stage, cluster)), stage.time());
        lastReadings.put(stage, read(stage, cluster));
        return findings;
    }

    private static Reading read(Stage stage, Cluster cluster) {
        return new Reading(stage.clock().nanos(), cluster.usage());
    }

    private static Findings rest(Stage stage, Cluster cluster, Reading from, Duration time) {
        stage.clock().until(from.nanos() + time.toNanos());
        Optional<Usage> usage = cluster.usageSince(from.usage());
        double seconds = stage.clock().secondsSince(from.nanos());
        return new Findings()
                .put(Measure.less("processor time", "cpu-ms/s"), usage, it -> it.cpuSeconds() * 1e3 / seconds)
                .put(Measure.less("context switches", "per s"), usage, it -> it.switches() / seconds)
                .put(Measure.less("resident memory", "MB"), usage, it -> it.residentBytes() / 1e6)
                .put(Measure.less("threads", ""), usage, Usage::threads)
                .put(Measure.told("JIT compiler", "cpu-s"), usage, Usage::compilerSeconds);
    }
}
