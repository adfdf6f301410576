package io.moldau.ops.bench.command;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Findings;
import io.moldau.ops.bench.cell.Measure;
import io.moldau.ops.bench.cell.Metered;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import io.moldau.ops.cli.Clients;
import java.io.IOException;
import java.util.Map;
import java.util.Properties;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Groups of one consumer each, which commits its offset again and again.
record BenchCommitsCell(String name, String description, Clients clients) implements Cell {

    private static final TopicPartition PARTITION = new TopicPartition("g1", 0);
    private static final int GROUPS = 10;
    private static final int WARM_UP = 1000;

    private interface Until {
        boolean isOver(long commits);
    }

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        target.asker().ready(stage.clock(), PARTITION.topic(), 1, 1, Map.of());
        if (target.node().isFirst("warm " + PARTITION)) {
            long count = stage.scaled(WARM_UP);
            run(stage, target, done -> done >= count);
        }
        long began = stage.clock().nanos();
        long end = began + stage.time().toNanos();
        var metered = Metered.of(
                target.node(), () -> run(stage, target, _ -> stage.clock().nanos() - end >= 0));
        double seconds = stage.clock().secondsSince(began);
        Histogram micros = metered.result();
        return new Findings()
                .put(Measure.more("commits", "per s"), micros.getTotalCount() / seconds)
                .put(
                        Measure.less("processor time", "cpu-µs/commit"),
                        metered.usage(),
                        it -> it.workSeconds() * 1e6 / micros.getTotalCount())
                .putLatency("commit", micros);
    }

    private Histogram run(Stage stage, Target target, Until until) throws InterruptedException {
        var all = new Histogram(3);
        BenchClientCells.together(stage.clock(), GROUPS, i -> commit(target, stage.clock(), "group-" + i, until))
                .forEach(all::add);
        return all;
    }

    private Histogram commit(Target target, Clock clock, String group, Until until) {
        Properties properties = BenchClientCells.properties(target);
        properties.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");
        var micros = new Histogram(3);
        try (Consumer<byte[], byte[]> consumer = clients.consumer(properties)) {
            while (!until.isOver(micros.getTotalCount()) && !clock.isStopped()) {
                long began = clock.nanos();
                consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(micros.getTotalCount())));
                micros.recordValue((clock.nanos() - began) / 1000);
            }
        }
        return micros;
    }
}
