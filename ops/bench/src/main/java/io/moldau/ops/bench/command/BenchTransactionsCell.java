package io.moldau.ops.bench.command;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Findings;
import io.moldau.ops.bench.cell.Measure;
import io.moldau.ops.bench.cell.Metered;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import java.io.IOException;
import java.util.Map;
import org.HdrHistogram.Histogram;

/// Transactions of several producers at a time, each as fast as it goes.
record BenchTransactionsCell(String name, String description, BenchTransactions transactions) implements Cell {

    private static final String TOPIC = "x1";
    private static final int PRODUCERS = 4;
    private static final int RECORDS = 10;
    private static final int WARM_UP = 500;

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        target.asker().ready(stage.clock(), TOPIC, PRODUCERS, 1, Map.of());
        if (target.node().isFirst("warm " + TOPIC)) {
            long count = stage.scaled(WARM_UP);
            run(stage, target, done -> done >= count);
        }
        long end = stage.clock().nanos() + stage.time().toNanos();
        long began = stage.clock().nanos();
        var metered = Metered.of(
                target.node(), () -> run(stage, target, _ -> stage.clock().nanos() - end >= 0));
        double seconds = stage.clock().secondsSince(began);
        Histogram micros = metered.result();
        return new Findings()
                .put(Measure.more("transactions", "per s"), micros.getTotalCount() / seconds)
                .put(
                        Measure.less("processor time", "cpu-µs/transaction"),
                        metered.usage(),
                        it -> it.workSeconds() * 1e6 / micros.getTotalCount())
                .putLatency("commit", micros);
    }

    private Histogram run(Stage stage, Target target, BenchTransactions.Until until) throws InterruptedException {
        var all = new Histogram(3);
        BenchClientCells.together(
                        stage.clock(),
                        PRODUCERS,
                        i -> transactions.run(target, stage.clock(), TOPIC + "-" + i, TOPIC, RECORDS, until))
                .forEach(all::add);
        return all;
    }
}
