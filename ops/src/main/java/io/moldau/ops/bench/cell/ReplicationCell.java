package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.load.Sent;
import io.moldau.ops.bench.load.Wire;
import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.NodePlan;
import io.moldau.ops.bench.node.NodePlan.Ports;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A producer load on a cluster of three nodes with three replicas of everything.
record ReplicationCell(String name, String description, ProduceLoad load, long warmUp) implements Cell {

    private static final int NODES = 3;
    private static final Duration LONGEST_WARM_UP = Duration.ofSeconds(40);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        List<Ports> ports = Stream.generate(stage.ports()::pair).limit(NODES).toList();
        List<BenchNode> nodes = new ArrayList<>();
        try {
            for (int id = 1; id <= NODES; id++) {
                nodes.add(stage.start(NodePlan.member(stage.newFolder(), id, ports)));
            }
            for (BenchNode node : nodes) {
                stage.firstProduce(node, "first", 1);
            }
            var asker = new Asker(nodes.getFirst().address());
            stage.clock().await("three brokers in the metadata", Clock.LONG, () -> asker.countBrokers() == NODES);
            var producing = new Producing(asker, Wire::plain, stage.clock());
            producing.run(load.unthrottled(), Amount.of(stage.scaled(warmUp)).atMost(LONGEST_WARM_UP));
            Optional<Usage> before = sum(nodes);
            Sent sent = producing.run(load, Amount.of(stage.time()));
            Optional<Usage> after = sum(nodes);
            return ProduceCell.findings(
                            load, new Metered<>(sent, before.flatMap(then -> after.map(it -> it.since(then)))))
                    .put(Measure.less("resident memory", "MB"), after, it -> it.residentBytes() / 1e6);
        } finally {
            for (BenchNode node : nodes) {
                stage.discard(node);
            }
        }
    }

    private static Optional<Usage> sum(List<BenchNode> nodes) {
        return nodes.stream().flatMap(node -> node.usage().stream()).reduce(Usage::plus);
    }
}
