package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.Drain;
import io.moldau.ops.bench.load.Drain.Read;
import io.moldau.ops.bench.load.FetchLoad;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.node.Cluster;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.function.ToDoubleFunction;

/// Reads a topic of a shared node from its beginning to its end, out of the page cache.
///
/// @param filling what the topic gets before the first round
/// @param megabytes how much of it
/// @param times how often it is read in a round at least; it is read again until the round is over
public record DrainCell(
        String name, String description, Via via, Filling filling, long megabytes, FetchLoad load, int times)
        implements Cell {

    /// Puts records into the topic that is to be read.
    @FunctionalInterface
    public interface Filling {

        void fill(Target target, Clock clock, long bytes) throws IOException, InterruptedException;

        static Filling by(ProduceLoad load) {
            long requestBytes = (long) load.batches().records() * load.batches().recordBytes() * load.perRequest();
            return (target, clock, bytes) -> new Producing(target.asker(), target.dialer(), clock)
                    .run(load, Amount.of(Math.max(1, bytes / requestBytes)));
        }
    }

    private static final int WARM_UP_TIMES = 3;

    @Override
    public Findings prepare(Stage stage) throws IOException, InterruptedException {
        Target target = via.target(stage);
        var findings = new Findings();
        if (target.node().isFirst(Stage.FIRST_LOAD) && stage.firstMinute().isPositive()) {
            Drain drain = fill(stage, target);
            var first = Metered.of(target.node(), () -> read(stage, drain, stage.firstMinute()));
            findings = findings(first, Usage::cpuSeconds).ofFirstMinute();
        }
        if (stage.warmUp().isPresent()) {
            Drain drain = prepare(stage, target);
            findings.putAll(WarmUp.run(
                    stage, Cluster.of(target, stage.clock()), stage.warmUp().get(), time -> read(stage, drain, time)));
        }
        return findings;
    }

    private Read read(Stage stage, Drain drain, Duration time) throws IOException {
        long end = stage.clock().nanos() + time.toNanos();
        Read sum = read(drain, load, times);
        while (stage.clock().nanos() - end < 0) {
            sum = sum.plus(drain.run(load));
        }
        return sum;
    }

    private Drain fill(Stage stage, Target target) throws IOException, InterruptedException {
        if (target.asker().find(load.topic()).isEmpty()) {
            filling.fill(target, stage.clock(), stage.scaled(megabytes * 1_000_000));
        }
        return new Drain(target.asker(), target.dialer(), stage.clock());
    }

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = via.target(stage);
        Drain drain = prepare(stage, target);
        return findings(Metered.of(target.node(), () -> read(stage, drain, stage.time())));
    }

    /// Fills the topic and warms the node up, where that is still to be done.
    Drain prepare(Stage stage, Target target) throws IOException, InterruptedException {
        Drain drain = fill(stage, target);
        if (target.node().isFirst("read " + load)) {
            read(drain, load, WARM_UP_TIMES);
            stage.letCompile(target.node());
        }
        return drain;
    }

    static Findings findings(Metered<Read> metered) {
        return findings(metered, Usage::workSeconds);
    }

    private static Findings findings(Metered<Read> metered, ToDoubleFunction<Usage> cpu) {
        Read read = metered.result();
        return new Findings()
                .put(
                        Measure.less("processor time", "cpu-s/GB"),
                        metered.usage(),
                        it -> cpu.applyAsDouble(it) / read.gigabytes())
                .put(Measure.more("throughput", "MB/s"), read.gigabytes() * 1e3 / read.seconds())
                .put(
                        Measure.less("context switches", "per answer"),
                        metered.usage(),
                        it -> (double) it.switches() / read.answers());
    }

    private static Read read(Drain drain, FetchLoad load, int count) throws IOException {
        Read sum = drain.run(load);
        for (int i = 1; i < count; i++) {
            sum = sum.plus(drain.run(load));
        }
        return sum;
    }
}
