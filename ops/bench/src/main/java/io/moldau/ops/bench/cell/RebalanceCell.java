package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.GroupMembers;
import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.Stage;
import java.io.IOException;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/// One rebalance of a large classic group after the other.
record RebalanceCell(String name, String description, int members) implements Cell {

    private static final int WARM_UP = 60;

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        BenchNode node = stage.shared().node();
        Clock clock = stage.clock();
        try (var group = new GroupMembers(node.address(), "rebalance-" + clock.nanos())) {
            // A new group waits for nobody; one that has a member waits for all who have an id.
            group.add(1, clock);
            group.rebalance();
            group.add(members - 1, clock);
            for (long i = node.isFirst("warm " + name) ? stage.scaled(WARM_UP) : 1; i > 0; i--) {
                group.rebalance();
            }
            var metered = Metered.of(node, () -> rebalanceFor(stage.time(), group, clock));
            Histogram micros = metered.result();
            return new Findings()
                    .put(
                            Measure.less("processor time", "cpu-ms/rebalance"),
                            metered.usage(),
                            it -> it.workSeconds() * 1e3 / micros.getTotalCount())
                    .putLatency("rebalance", micros);
        }
    }

    private static Histogram rebalanceFor(Duration time, GroupMembers group, Clock clock) throws IOException {
        var micros = new Histogram(3);
        long end = clock.nanos() + time.toNanos();
        for (long began = clock.nanos(); began < end; began = clock.nanos()) {
            group.rebalance();
            micros.recordValue((clock.nanos() - began) / 1000);
        }
        return micros;
    }
}
