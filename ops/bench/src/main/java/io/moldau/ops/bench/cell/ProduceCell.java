package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.load.Sent;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import java.io.IOException;
import java.time.Duration;

/// A producer load on a shared node.
///
/// @param warmUp requests before the first round, as fast as they go: by their number, since how soon the JIT compiler
///     has done its work must not depend on how busy the machine is
record ProduceCell(String name, String description, Via via, ProduceLoad load, long warmUp) implements Cell {

    private static final Duration LONGEST_WARM_UP = Duration.ofSeconds(30);

    /// Of requests so small that their number costs, and not their bytes.
    private static final int SMALL_BYTES = 4096;

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = via.target(stage);
        var producing = new Producing(target.asker(), target.dialer(), stage.clock());
        if (target.node().isFirst("warm " + load.topic() + load.acks() + load.idempotent())) {
            Amount half = Amount.of(stage.scaled(warmUp / 2)).atMost(LONGEST_WARM_UP.dividedBy(2));
            producing.run(load.unthrottled(), half);
            // Requests that come one by one, as at a fixed rate, take other branches, and so does a connection's end.
            producing.run(load.unthrottled().connections(load.connections(), 1), half);
            stage.letCompile(target.node());
        }
        stage.touchMemoryFor(load);
        return findings(load, Metered.of(target.node(), () -> producing.run(load, Amount.of(stage.time()))));
    }

    static Findings findings(ProduceLoad load, Metered<Sent> metered) {
        Sent sent = metered.result();
        var findings = new Findings();
        if (load.requestsPerSecond() == 0) {
            findings.put(Measure.more("throughput", "MB/s"), sent.megabytesPerSecond());
        }
        boolean small = sent.bytes() / sent.requests() < SMALL_BYTES;
        return findings.put(
                        Measure.less("processor time", small ? "cpu-µs/request" : "cpu-s/GB"),
                        metered.usage(),
                        it -> small ? it.workSeconds() * 1e6 / sent.requests() : it.workSeconds() / sent.gigabytes())
                .put(
                        Measure.less("context switches", "per request"),
                        metered.usage(),
                        it -> (double) it.switches() / sent.requests())
                .putLatency("acknowledged", sent.micros())
                .put(Measure.told("JIT compiler", "cpu-s"), metered.usage(), it -> it.compilerSeconds());
    }
}
