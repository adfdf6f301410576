package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.load.Sent;
import io.moldau.ops.bench.load.Wire;
import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.NodePlan;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.util.Optional;

/// Kills a node that has just taken much, and starts it again, beside the same with an almost empty one.
record RecoveryCell(String name, String description, ProduceLoad load, long megabytes) implements Cell {

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        var plan = NodePlan.single(stage.newFolder(), stage.ports().pair());
        BenchNode node = stage.start(plan);
        try {
            stage.firstProduce(node, load.topic(), load.partitions());
            node.close();
            node = stage.start(plan);
            stage.firstProduce(node, load.topic(), load.partitions());
            Optional<Usage> empty = node.usage();
            long requestBytes = (long) load.batches().records() * load.batches().recordBytes() * load.perRequest();
            Sent sent = new Producing(new Asker(node.address()), Wire::plain, stage.clock())
                    .run(load, Amount.of(stage.scaled(megabytes * 1_000_000 / requestBytes)));
            node.close();
            node = stage.start(plan);
            stage.firstProduce(node, load.topic(), load.partitions());
            var findings = new Findings()
                    .put(
                            Measure.less("to the first produce", "s"),
                            stage.clock().secondsSince(node.startedNanos()));
            Optional<Usage> full = node.usage();
            findings.put(Measure.less("to the first produce", "cpu-s"), full, Usage::cpuSeconds);
            empty.ifPresent(before -> findings.put(
                    Measure.less("more than an empty one", "cpu-s/GB"),
                    full,
                    it -> (it.cpuSeconds() - before.cpuSeconds()) / sent.gigabytes()));
            return findings;
        } finally {
            stage.discard(node);
        }
    }
}
