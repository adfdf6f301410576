package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import java.io.IOException;

/// A producer load whose records are on the disk when they are acknowledged, each broker by its own setting for that.
record FlushedCell(String name, String description, ProduceLoad load, long warmUp) implements Cell {

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        ProduceLoad flushed = load.settings(stage.subject().flushed());
        var producing = new Producing(target.asker(), target.dialer(), stage.clock());
        if (target.node().isFirst("warm " + load.topic())) {
            producing.run(flushed, Amount.of(stage.scaled(warmUp)).atMost(stage.time()));
        }
        return ProduceCell.findings(
                flushed, Metered.of(target.node(), () -> producing.run(flushed, Amount.of(stage.time()))));
    }
}
