package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.load.Sent;
import io.moldau.ops.bench.node.Cluster;
import io.moldau.ops.bench.node.PageCache;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.function.ToDoubleFunction;

/// A producer load on a shared node.
///
/// @param warmUp requests before the first round, as fast as they go: by their number, since how soon the JIT compiler
///     has done its work must not depend on how busy the machine is
record ProduceCell(String name, String description, Via via, ProduceLoad load, long warmUp) implements Cell {

    private static final Duration LONGEST_WARM_UP = Duration.ofSeconds(30);

    /// Of requests so small that their number costs, and not their bytes.
    private static final int SMALL_BYTES = 4096;

    @Override
    public Findings prepare(Stage stage) throws IOException, InterruptedException {
        Target target = via.target(stage);
        var producing = new Producing(target.asker(), target.dialer(), stage.clock());
        var findings = new Findings();
        // Unthrottled, a minute or a long warm-up would write more than a disk may hold.
        boolean fixedRate = load.requestsPerSecond() > 0;
        if (fixedRate
                && target.node().isFirst(Stage.FIRST_LOAD)
                && stage.firstMinute().isPositive()) {
            target.asker().ready(stage.clock(), load.topic(), load.partitions(), load.replicas(), load.settings());
            var first = Metered.of(target.node(), () -> producing.run(load, Amount.of(stage.firstMinute())));
            findings = findings(load, first, Usage::cpuSeconds).ofFirstMinute();
        }
        if (fixedRate && stage.warmUp().isPresent()) {
            warmUp(stage, target, producing);
            findings.putAll(WarmUp.run(
                    stage,
                    Cluster.of(target, stage.clock()),
                    stage.warmUp().get(),
                    time -> producing.run(load, Amount.of(time))));
            PageCache.writeBack();
        }
        return findings;
    }

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = via.target(stage);
        var producing = new Producing(target.asker(), target.dialer(), stage.clock());
        warmUp(stage, target, producing);
        stage.touchMemoryFor(load);
        var metered = Metered.of(target.node(), () -> producing.run(load, Amount.of(stage.time())));
        Findings findings = findings(load, metered);
        if (load.requestsPerSecond() > 0) {
            double seconds =
                    Math.max(metered.result().seconds(), (double) stage.time().toSeconds());
            double rate = metered.result().requests() / seconds;
            findings.put(Measure.SUSTAINED, Math.min(100, 100 * rate / load.requestsPerSecond()));
        }
        return findings;
    }

    private void warmUp(Stage stage, Target target, Producing producing) throws IOException, InterruptedException {
        if (target.node().isFirst("warm " + load.topic() + load.acks() + load.idempotent())) {
            Amount half = Amount.of(stage.scaled(warmUp / 2)).atMost(LONGEST_WARM_UP.dividedBy(2));
            producing.run(load.unthrottled(), half);
            // Requests that come one by one, as at a fixed rate, take other branches, and so does a connection's end.
            producing.run(load.unthrottled().connections(load.connections(), 1), half);
            stage.letCompile(target.node());
        }
    }

    static Findings findings(ProduceLoad load, Metered<Sent> metered) {
        return findings(load, metered, Usage::workSeconds);
    }

    private static Findings findings(ProduceLoad load, Metered<Sent> metered, ToDoubleFunction<Usage> cpu) {
        Sent sent = metered.result();
        var findings = new Findings();
        if (load.requestsPerSecond() == 0) {
            findings.put(Measure.more("throughput", "MB/s"), sent.megabytesPerSecond());
        }
        boolean small = sent.bytes() / sent.requests() < SMALL_BYTES;
        return findings.put(
                        Measure.less("processor time", small ? "cpu-µs/request" : "cpu-s/GB"),
                        metered.usage(),
                        it -> cpu.applyAsDouble(it) / (small ? sent.requests() / 1e6 : sent.gigabytes()))
                .put(
                        Measure.less("context switches", "per request"),
                        metered.usage(),
                        it -> (double) it.switches() / sent.requests())
                .putLatency("acknowledged", sent.micros())
                .put(Measure.told("JIT compiler", "cpu-s"), metered.usage(), it -> it.compilerSeconds());
    }
}
