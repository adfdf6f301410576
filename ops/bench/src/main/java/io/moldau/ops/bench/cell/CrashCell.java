package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.NodePlan;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/// Kills a node with many partitions, each with a record in it, and starts it again.
record CrashCell(String name, String description, int topics, int partitions) implements Cell {

    private static final int AT_ONCE = 100;
    private static final String PREFIX = "r-";
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(60);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        List<String> names = LongStream.range(0, stage.scaled(topics))
                .mapToObj(i -> PREFIX + i)
                .toList();
        Optional<BenchNode> left = stage.leftRunning();
        BenchNode node = left.isPresent() ? left.get() : startWith(stage, names);
        names.forEach(topic -> stage.firstProduce(node, topic, partitions));
        // Work that the node put off would be lost in the crash.
        node.awaitRest(LONGEST_WAIT);
        var findings = new Findings()
                .put(Measure.less("resident memory before", "MB"), node.usage(), it -> it.residentBytes() / 1e6);

        BenchNode again = stage.restart(node);
        stage.firstProduce(again, names.getFirst(), partitions);
        findings.put(Measure.less("to the first produce", "s"), stage.clock().secondsSince(again.startedNanos()))
                .put(Measure.less("to the first produce", "cpu-s"), again.usage(), Usage::cpuSeconds);
        // The other broker is measured next.
        again.awaitRest(LONGEST_WAIT);
        again.checkAlive();
        return findings.put(Measure.less("until it is at rest", "cpu-s"), again.usage(), Usage::cpuSeconds);
    }

    private BenchNode startWith(Stage stage, List<String> names) throws IOException, InterruptedException {
        BenchNode node =
                stage.start(NodePlan.single(stage.newFolder(), stage.ports().pair()));
        stage.firstProduce(node, "first", 1);
        var asker = new Asker(node.address());
        for (int from = 0; from < names.size(); from += AT_ONCE) {
            asker.create(names.subList(from, Math.min(names.size(), from + AT_ONCE)), partitions, 1, Map.of());
        }
        return node;
    }
}
