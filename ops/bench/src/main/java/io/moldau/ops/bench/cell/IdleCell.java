package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import java.io.IOException;
import java.time.Duration;

/// The shared node while nobody wants anything, after all that was measured before.
record IdleCell(String name, String description) implements Cell {

    private static final Duration SETTLE = Duration.ofSeconds(2);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        stage.clock().pause(SETTLE);
        double seconds = stage.time().toMillis() / 1e3;
        var metered = Metered.of(target.node(), () -> {
            stage.clock().pause(stage.time());
            return seconds;
        });
        return new Findings()
                .put(Measure.less("processor time", "cpu-ms/s"), metered.usage(), it -> it.cpuSeconds() * 1e3 / seconds)
                .put(Measure.less("context switches", "per s"), metered.usage(), it -> it.switches() / seconds)
                .put(Measure.less("resident memory", "MB"), metered.usage(), it -> it.residentBytes() / 1e6)
                .put(Measure.less("threads", ""), metered.usage(), it -> it.threads());
    }
}
