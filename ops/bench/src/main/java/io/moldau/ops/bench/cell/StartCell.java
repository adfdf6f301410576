package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.NodePlan;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;

/// A fresh node and its restart, until a client has made a topic and had a record acknowledged. A step that formats the
/// folder is left out.
record StartCell(String name, String description) implements Cell {

    private static final String TOPIC = "first";
    private static final Duration REST = Duration.ofSeconds(3);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        var findings = new Findings();
        var plan = NodePlan.single(stage.newFolder(), stage.ports().pair());
        BenchNode node = start(stage, plan, "start", findings);
        stage.clock().pause(REST);
        findings.put(Measure.less("resident memory", "MB"), node.usage(), it -> it.residentBytes() / 1e6);
        long asked = stage.clock().nanos();
        node.stop();
        findings.put(Measure.less("stop", "s"), stage.clock().secondsSince(asked));
        stage.discard(start(stage, plan, "restart", findings));
        return findings;
    }

    private static BenchNode start(Stage stage, NodePlan plan, String what, Findings findings)
            throws IOException, InterruptedException {
        BenchNode node = stage.start(plan);
        stage.firstProduce(node, TOPIC, 1);
        findings.put(
                Measure.less(what + " to the first produce", "s"), stage.clock().secondsSince(node.startedNanos()));
        findings.put(Measure.less(what + " to the first produce", "cpu-s"), node.usage(), Usage::cpuSeconds);
        return node;
    }
}
