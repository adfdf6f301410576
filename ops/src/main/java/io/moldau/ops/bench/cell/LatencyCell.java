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

    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final Duration ARRIVE = Duration.ofSeconds(30);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        var producing = new Producing(target.asker(), target.dialer(), stage.clock());
        Topic topic = target.asker().ready(stage.clock(), load.topic(), 1, 1, Map.of());
        if (beside.isEmpty()) {
            return measure(stage, target, producing, topic);
        }
        Duration all = WARM_UP.multipliedBy(2).plus(stage.time());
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
            producing.runStamped(load, Amount.of(WARM_UP));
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
