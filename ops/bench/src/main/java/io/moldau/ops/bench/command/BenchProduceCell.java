package io.moldau.ops.bench.command;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Findings;
import io.moldau.ops.bench.cell.Measure;
import io.moldau.ops.bench.cell.Metered;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import io.moldau.ops.cli.Clients;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// One Java producer with its own defaults, as fast as it goes.
record BenchProduceCell(String name, String description, Clients clients) implements Cell {

    private static final String TOPIC = "u1";
    static final int RECORD_BYTES = 1024;
    private static final int PARTITIONS = 3;
    private static final long WARM_UP = 300_000;

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        if (target.node().isFirst("warm " + TOPIC)) {
            fill(stage, target, TOPIC, stage.scaled(WARM_UP));
        }
        long began = stage.clock().nanos();
        long end = began + stage.time().toNanos();
        var metered = Metered.of(
                target.node(),
                () -> send(stage, target, TOPIC, _ -> stage.clock().nanos() - end >= 0));
        double gigabytes = metered.result() * (double) RECORD_BYTES / 1e9;
        double seconds = stage.clock().secondsSince(began);
        return new Findings()
                .put(Measure.more("throughput", "MB/s"), gigabytes * 1e3 / seconds)
                .put(Measure.less("processor time", "cpu-s/GB"), metered.usage(), it -> it.workSeconds() / gigabytes);
    }

    void fill(Stage stage, Target target, String topic, long records) throws IOException, InterruptedException {
        target.asker().ready(stage.clock(), topic, PARTITIONS, 1, Map.of());
        send(stage, target, topic, sent -> sent >= records);
    }

    /// @return how many records were sent; all of them are acknowledged
    private long send(Stage stage, Target target, String topic, LongPredicate isOver) throws InterruptedException {
        return BenchClientCells.together(stage.clock(), 1, _ -> {
                    var value = new byte[RECORD_BYTES];
                    var refused = new AtomicReference<Exception>();
                    long sent = 0;
                    try (Producer<byte[], byte[]> producer = clients.producer(BenchClientCells.properties(target))) {
                        while (!isOver.test(sent) && refused.get() == null) {
                            var _ = producer.send(new ProducerRecord<>(topic, value), (_, failure) -> {
                                if (failure != null) {
                                    refused.set(failure);
                                }
                            });
                            sent++;
                        }
                        producer.flush();
                    }
                    if (refused.get() != null) {
                        throw new BenchFailure("a record failed: " + refused.get());
                    }
                    return sent;
                })
                .getFirst();
    }
}
