package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.FetchLoad;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.load.Sent;
import io.moldau.ops.bench.load.Tail;
import io.moldau.ops.bench.load.Topic;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.HdrHistogram.Histogram;

/// Single records at a fixed rate, from when each was due until a waiting consumer has it.
///
/// @param beside what else the node gets meanwhile
record LatencyCell(String name, String description, ProduceLoad load, Optional<ProduceLoad> beside) implements Cell {

    private static final long WARM_UP_RECORDS = 20_000;

    /// Slow enough that the consumer waits for most records, as it does when it is measured.
    private static final double WARM_UP_RATE = 2_000;

    /// Before every round, for new connections to settle.
    private static final Duration LEAD_IN = Duration.ofMillis(500);

    private static final Duration ARRIVE = Duration.ofSeconds(30);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        var producing = new Producing(target.asker(), target.dialer(), stage.clock());
        Topic topic = target.asker().ready(stage.clock(), load.topic(), 1, 1, Map.of());
        if (target.node().isFirst("warm " + load.topic())) {
            try (var _ = Tail.start(topic, FetchLoad.of(load.topic()), target.dialer(), stage.clock(), true)) {
                producing.runStamped(load.requestsPerSecond(WARM_UP_RATE), Amount.of(stage.scaled(WARM_UP_RECORDS)));
            }
            stage.letCompile(target.node());
        }
        stage.touchMemoryFor(beside.orElse(load));
        if (beside.isEmpty()) {
            return measure(stage, target, producing, topic);
        }
        Duration all = LEAD_IN.multipliedBy(2).plus(stage.time());
        var noise = new FutureTask<>(
                () -> new Producing(target.asker(), target.dialer(), stage.clock()).run(beside.get(), Amount.of(all)));
        Thread.ofPlatform().daemon().name("moldau-bench-beside").start(noise);
        Findings findings = measure(stage, target, producing, topic);
        try {
            noise.get();
        } catch (ExecutionException e) {
            throw new BenchFailure("the load beside it failed: " + e.getMessage(), e);
        }
        return findings;
    }

    private Findings measure(Stage stage, Target target, Producing producing, Topic topic)
            throws IOException, InterruptedException {
        try (var tail = Tail.start(topic, FetchLoad.of(load.topic()), target.dialer(), stage.clock(), true)) {
            producing.runStamped(load, Amount.of(LEAD_IN));
            tail.measure();
            var metered = Metered.of(target.node(), () -> {
                Sent sent = producing.runStamped(load, Amount.of(stage.time()));
                stage.clock().await("the last record", ARRIVE, () -> tail.arrived() >= sent.records());
                return sent;
            });
            Histogram micros = tail.micros();
            var findings = new Findings()
                    .putLatency("end to end", micros)
                    .put(Measure.less("end to end, p99.9", "µs"), micros.getValueAtPercentile(99.9))
                    .putLatency("acknowledged", metered.result().micros());
            // Of two loads at a time nobody can say which one cost what.
            return beside.isPresent()
                    ? findings
                    : findings.put(
                            Measure.less("processor time", "cpu-µs/record"),
                            metered.usage(),
                            it -> it.workSeconds() * 1e6 / metered.result().records());
        }
    }
}
