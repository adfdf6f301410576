package io.moldau.ops.bench.command;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.Findings;
import io.moldau.ops.bench.cell.Measure;
import io.moldau.ops.bench.cell.Metered;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Target;
import io.moldau.ops.cli.Clients;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// One share consumer with its own defaults, which accepts all it gets: first a backlog as fast as it goes, then
/// records that come at a steady rate. Each round has a group of its own.
record BenchShareCell(String name, String description, Clients clients) implements Cell {
    private static final String TOPIC = "q1";
    private static final long RECORDS = 300_000;
    private static final int PER_SECOND = 500;
    private static final long STEADY_RECORDS = 1_500;
    private static final int WARM_UP_ROUNDS = 2;
    private static final Duration POLL = Duration.ofMillis(100);

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        Target target = stage.shared();
        if (target.asker().find(TOPIC).isEmpty()) {
            new BenchProduceCell(name, description, clients).fill(stage, target, TOPIC, stage.scaled(RECORDS));
            for (int i = 0; i < stage.scaled(WARM_UP_ROUNDS); i++) {
                round(stage, target);
            }
        }
        return round(stage, target);
    }

    private Findings round(Stage stage, Target target) throws IOException, InterruptedException {
        Clock clock = stage.clock();
        long run = clock.nanos();
        String group = "q1-" + run;
        long backlog = rewind(target, group);
        Properties properties = BenchClientCells.properties(target);
        properties.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        try (ShareConsumer<byte[], byte[]> consumer = clients.shareConsumer(properties)) {
            consumer.subscribe(List.of(TOPIC));
            // The time begins when it has joined.
            long left = backlog - read(clock, consumer, 1, _ -> {});
            long began = clock.nanos();
            var drained = Metered.of(target.node(), () -> read(clock, consumer, left, _ -> {}));
            double seconds = clock.secondsSince(began);
            double gigabytes = drained.result() * (double) BenchProduceCell.RECORD_BYTES / 1e9;
            return new Findings()
                    .put(Measure.more("throughput", "MB/s"), gigabytes * 1e3 / seconds)
                    .put(
                            Measure.less("processor time", "cpu-s/GB"),
                            drained.usage(),
                            it -> it.workSeconds() / gigabytes)
                    .putLatency("send to delivery", latencies(stage, target, consumer, run));
        } catch (KafkaException e) {
            throw new BenchFailure("the share consumer failed: " + e.getMessage(), e);
        }
    }

    /// Sets the group to the beginning of the topic. Its first heartbeat then finds partitions to assign, where a new
    /// group waits seconds for its second.
    ///
    /// @return how many records there are
    private long rewind(Target target, String group) throws InterruptedException {
        Properties properties = BenchClientCells.properties(target);
        try (var consumer = clients.consumer(properties);
                var admin = Admin.create(properties)) {
            var partitions = consumer.partitionsFor(TOPIC).stream()
                    .map(it -> new TopicPartition(TOPIC, it.partition()))
                    .toList();
            admin.alterShareGroupOffsets(group, consumer.beginningOffsets(partitions))
                    .all()
                    .get();
            return consumer.endOffsets(partitions).values().stream()
                    .mapToLong(it -> it)
                    .sum();
        } catch (ExecutionException e) {
            throw new BenchFailure("the share group cannot be set up: " + e.getMessage(), e);
        }
    }

    /// In microseconds, from when each record was due.
    private Histogram latencies(Stage stage, Target target, ShareConsumer<byte[], byte[]> consumer, long run)
            throws InterruptedException {
        Clock clock = stage.clock();
        long count = stage.scaled(STEADY_RECORDS);
        var micros = new Histogram(3);
        Consumer<byte[]> arrived = value -> {
            if (BenchPayload.isOf(run, value)) {
                micros.recordValue(TimeUnit.NANOSECONDS.toMicros(clock.nanos() - BenchPayload.dueNanos(value)));
            }
        };
        BenchClientCells.together(
                clock,
                2,
                thread -> thread == 0 ? send(clock, target, run, count) : read(clock, consumer, count, arrived));
        return micros;
    }

    /// The first tenth is not measured: the producer connects meanwhile.
    private long send(Clock clock, Target target, long run, long count) {
        Properties properties = BenchClientCells.properties(target);
        properties.put(ProducerConfig.LINGER_MS_CONFIG, "0");
        var payload = new BenchPayload(BenchProduceCell.RECORD_BYTES, run);
        try (var producer = clients.producer(properties)) {
            var _ = producer.send(new ProducerRecord<>(TOPIC, payload.next(0, false)));
            producer.flush();
            var pacer = new Pacer(clock.nanos(), PER_SECOND, 1, 0);
            for (long n = 1; n < count; n++) {
                long due = pacer.dueNanos(n, clock.nanos());
                clock.until(due);
                // One that fails is missed by the consumer, which fails the round.
                var _ = producer.send(new ProducerRecord<>(TOPIC, payload.next(due, n >= count / 10)));
            }
        }
        return count;
    }

    /// @return how many records came, `count` at least
    private static long read(Clock clock, ShareConsumer<byte[], byte[]> consumer, long count, Consumer<byte[]> each) {
        long began = clock.nanos();
        long read = 0;
        while (read < count) {
            clock.checkStopped();
            if (clock.nanos() - began > Clock.LONG.toNanos()) {
                throw new BenchFailure("the share consumer got " + read + " of " + count + " records");
            }
            for (var record : consumer.poll(POLL)) {
                if (record.deliveryCount().orElseThrow() > 1) {
                    throw new BenchFailure("offset " + record.offset() + " was redelivered although it was accepted");
                }
                each.accept(record.value());
                read++;
            }
        }
        consumer.commitSync()
                .values()
                .forEach(failure -> failure.ifPresent(it -> {
                    throw it;
                }));
        return read;
    }
}
