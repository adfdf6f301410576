package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Many connections that asked for the versions once and then say nothing.
record ConnectionsCell(String name, String description, int count) implements Cell {

    private static final Duration SETTLE = Duration.ofSeconds(2);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        Optional<Usage> before = target.node().usage();
        try (var connections = new IdleConnections()) {
            var opened = Metered.of(
                    target.node(), () -> connections.open(target.node().address(), stage.clock(), count));
            stage.clock().pause(SETTLE);
            var idle = Metered.of(target.node(), () -> {
                stage.clock().pause(stage.time());
                return stage.time().toMillis() / 1e3;
            });
            var findings = new Findings()
                    .put(Measure.less("to open one", "cpu-µs"), opened.usage(), it -> it.workSeconds() * 1e6 / count);
            before.ifPresent(then -> findings.put(
                    Measure.told("resident memory for each", "kB"),
                    idle.usage(),
                    it -> (it.residentBytes() - then.residentBytes()) / 1e3 / count));
            return findings.put(
                    Measure.less("processor time while idle", "cpu-ms/s"),
                    idle.usage(),
                    it -> it.cpuSeconds() * 1e3 / idle.result());
        }
    }
}
