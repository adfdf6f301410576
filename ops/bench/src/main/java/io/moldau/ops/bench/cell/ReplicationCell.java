package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.load.Sent;
import io.moldau.ops.bench.load.Wire;
import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A producer load on a cluster of three nodes with three replicas of everything.
record ReplicationCell(String name, String description, ProduceLoad load, long warmUp) implements Cell {

    private static final Duration LONGEST_WARM_UP = Duration.ofSeconds(40);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        List<BenchNode> nodes = stage.cluster();
        var producing = new Producing(new Asker(nodes.getFirst().address()), Wire::plain, stage.clock());
        if (nodes.getFirst().isFirst("warm " + load.topic())) {
            producing.run(load.unthrottled(), Amount.of(stage.scaled(warmUp)).atMost(LONGEST_WARM_UP));
            nodes.forEach(stage::letCompile);
        }
        stage.touchMemoryFor(load);
        Optional<Usage> before = sum(nodes);
        Sent sent = producing.run(load, Amount.of(stage.time()));
        Optional<Usage> after = sum(nodes);
        return ProduceCell.findings(load, new Metered<>(sent, before.flatMap(then -> after.map(it -> it.since(then)))))
                .put(Measure.less("resident memory", "MB"), after, it -> it.residentBytes() / 1e6);
    }

    private static Optional<Usage> sum(List<BenchNode> nodes) {
        return nodes.stream().flatMap(node -> node.usage().stream()).reduce(Usage::plus);
    }
}
