package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.FirstRecords;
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
import java.util.stream.IntStream;

/// Creates topics in one request, and stops the clock when every partition has accepted a record. So it does not matter
/// whether a broker creates the logs before or after its response. A round repeats that; the deletions in between are
/// not counted.
record CreateTopicsCell(String name, String description, Nodes nodes, int topics, int partitions) implements Cell {

    @Override
    public Findings prepare(Stage stage) throws IOException, InterruptedException {
        Cluster cluster = cluster(stage);
        var findings = new Findings();
        if (cluster.isFirst(Stage.FIRST_LOAD) && stage.firstMinute().isPositive()) {
            findings =
                    run(stage, cluster, stage.firstMinute(), Usage::cpuSeconds).ofFirstMinute();
        }
        return findings.putAll(WarmUp.run(
                stage, cluster, stage.clusterWarmUp(), time -> run(stage, cluster, time, Usage::workSeconds)));
    }

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        return run(stage, cluster(stage), stage.time(), Usage::workSeconds);
    }

    private Cluster cluster(Stage stage) throws IOException, InterruptedException {
        return nodes == Nodes.OWN ? Cluster.of(stage.shared(), stage.clock()) : stage.cluster(nodes);
    }

    private Findings run(Stage stage, Cluster cluster, Duration time, ToDoubleFunction<Usage> cpu)
            throws IOException, InterruptedException {
        long end = stage.clock().nanos() + time.toNanos();
        long count = stage.scaled(topics);
        long created = 0;
        double seconds = 0;
        Optional<Usage> used = Optional.empty();
        do {
            String prefix = cluster.unusedName("created") + ".";
            List<String> names =
                    IntStream.range(0, (int) count).mapToObj(i -> prefix + i).toList();
            PageCache.writeBack();
            Optional<Usage> before = cluster.usage();
            long began = stage.clock().nanos();
            cluster.asker().create(names, partitions, cluster.nodes().size(), Map.of());
            FirstRecords.write(cluster.asker(), stage.clock(), names, partitions);
            seconds += stage.clock().secondsSince(began);
            used = Usage.sum(used, cluster.usageSince(before));
            created += count;
            cluster.delete(names);
        } while (stage.clock().nanos() - end < 0);
        double all = (double) created * partitions;
        return new Findings()
                .put(Measure.more("topics created", "per s"), created / seconds)
                .put(Measure.less("processor time", "cpu-ms/partition"), used, it -> cpu.applyAsDouble(it) * 1e3 / all)
                .put(Measure.told("JIT compiler", "cpu-s"), used, Usage::compilerSeconds);
    }
}
