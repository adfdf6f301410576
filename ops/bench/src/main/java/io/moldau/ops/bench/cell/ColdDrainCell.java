package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Drain;
import io.moldau.ops.bench.load.Drain.Read;
import io.moldau.ops.bench.node.PageCache;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.util.Optional;

/// Reads what a [DrainCell] reads, from the disk: it is evicted before every pass, which is not counted.
record ColdDrainCell(String name, String description, DrainCell hot) implements Cell {

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = hot.via().target(stage);
        Drain drain = hot.prepare(stage, target);
        long end = stage.clock().nanos() + stage.time().toNanos();
        var sum = new Metered<>(new Read(0, 0, 0), Optional.empty());
        do {
            PageCache.evict(target.node().plan().folder(), hot.load().topic());
            Metered<Read> pass = Metered.of(target.node(), () -> drain.run(hot.load()));
            sum = new Metered<>(sum.result().plus(pass.result()), Usage.sum(sum.usage(), pass.usage()));
        } while (stage.clock().nanos() - end < 0);
        return DrainCell.findings(sum);
    }
}
