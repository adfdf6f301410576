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
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/// Java consumers with their own defaults, one after the other, each of which reads a topic from its beginning to its
/// end.
record BenchConsumeCell(String name, String description, Clients clients) implements Cell {

    private static final String TOPIC = "u2";
    private static final long RECORDS = 300_000;
    private static final int TIMES = 3;
    private static final Duration POLL = Duration.ofMillis(100);

    /// By one consumer.
    private record Read(long records, double seconds) {}

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        if (target.asker().find(TOPIC).isEmpty()) {
            new BenchProduceCell(name, description, clients).fill(stage, target, TOPIC, stage.scaled(RECORDS));
            readAgain(stage, target);
        }
        var metered = Metered.of(target.node(), () -> readAgain(stage, target));
        long records = metered.result().stream().mapToLong(Read::records).sum();
        double seconds = metered.result().stream().mapToDouble(Read::seconds).sum();
        double gigabytes = records * (double) BenchProduceCell.RECORD_BYTES / 1e9;
        return new Findings()
                .put(Measure.more("throughput", "MB/s"), gigabytes * 1e3 / seconds)
                .put(Measure.less("processor time", "cpu-s/GB"), metered.usage(), it -> it.workSeconds() / gigabytes);
    }

    private List<Read> readAgain(Stage stage, Target target) throws InterruptedException {
        return BenchClientCells.together(
                        stage.clock(),
                        1,
                        _ -> Stream.generate(() -> read(stage.clock(), target))
                                .limit(TIMES)
                                .toList())
                .getFirst();
    }

    /// Its time begins when it knows what there is to read.
    private Read read(Clock clock, Target target) {
        try (Consumer<byte[], byte[]> consumer = clients.consumer(BenchClientCells.properties(target))) {
            List<TopicPartition> partitions = consumer.partitionsFor(TOPIC).stream()
                    .map(it -> new TopicPartition(it.topic(), it.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long length = consumer.endOffsets(partitions).values().stream()
                    .mapToLong(it -> it)
                    .sum();
            long began = clock.nanos();
            long records = 0;
            while (records < length && !clock.isStopped()) {
                records += consumer.poll(POLL).count();
            }
            return new Read(records, clock.secondsSince(began));
        }
    }
}
