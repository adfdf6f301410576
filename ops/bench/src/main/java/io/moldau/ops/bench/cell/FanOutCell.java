package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Amount;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Records that several consumers wait for, until all of them have all.
record FanOutCell(String name, String description, ProduceLoad load, int consumers) implements Cell {

    private static final Duration WARM_UP = Duration.ofSeconds(2);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        Topic topic = target.asker().ready(stage.clock(), load.topic(), 1, 1, Map.of());
        List<Tail> tails = new ArrayList<>();
        try {
            for (int i = 0; i < consumers; i++) {
                tails.add(Tail.start(topic, FetchLoad.of(load.topic()), target.dialer(), stage.clock(), false));
            }
            var producing = new Producing(target.asker(), target.dialer(), stage.clock());
            if (target.node().isFirst("warm " + load.topic())) {
                deliver(stage, producing, tails, WARM_UP);
            }
            var metered = Metered.of(target.node(), () -> deliver(stage, producing, tails, stage.time()));
            Sent sent = metered.result();
            return new Findings()
                    .put(
                            Measure.less("processor time", "cpu-s/GB delivered"),
                            metered.usage(),
                            it -> it.workSeconds() / sent.gigabytes() / consumers)
                    .putLatency("acknowledged", sent.micros());
        } finally {
            tails.forEach(Tail::close);
        }
    }

    private Sent deliver(Stage stage, Producing producing, List<Tail> tails, Duration time)
            throws IOException, InterruptedException {
        long before = delivered(tails);
        Sent sent = producing.run(load, Amount.of(time));
        stage.clock()
                .await(
                        "the last record at every consumer",
                        Duration.ofSeconds(30),
                        () -> delivered(tails) - before >= sent.bytes() * consumers);
        return sent;
    }

    private static long delivered(List<Tail> tails) {
        return tails.stream().mapToLong(Tail::bytes).sum();
    }
}
