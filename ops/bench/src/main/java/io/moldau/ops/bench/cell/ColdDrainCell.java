package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Drain;
import io.moldau.ops.bench.node.PageCache;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import java.io.IOException;

/// Reads what a [DrainCell] reads, once, from the disk.
record ColdDrainCell(String name, String description, DrainCell hot) implements Cell {

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = hot.via().target(stage);
        Drain drain = hot.prepare(stage, target);
        PageCache.evict(target.node().plan().folder(), hot.load().topic());
        return DrainCell.findings(Metered.of(target.node(), () -> drain.run(hot.load())));
    }
}
