package io.moldau.ops.bench.command;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.TrafficCell;
import io.moldau.ops.bench.cell.TrafficCell.Workload;
import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.Sent;
import io.moldau.ops.bench.load.Topic;
import io.moldau.ops.bench.load.Traffic;
import io.moldau.ops.bench.node.Nodes;
import io.moldau.ops.cli.Clients;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// The OpenMessaging Benchmark's workloads `1-topic-1-partition-1kb`, `1-topic-16-partitions-1kb` and
/// `1-topic-100-partitions-1kb`: one Java producer sends 50,000 records of 1 KiB a second, without keys, to one Java
/// consumer in a group. Latency counts from when a record was due. Owned by one thread, which sends.
final class OpenMessagingTraffic implements Traffic {

    private static final int RECORDS_PER_SECOND = 50_000;
    private static final int RECORD_BYTES = 1024;
    private static final int DIGITS = 3;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);

    private final String topic;
    private final Clock clock;
    private final Producer<byte[], byte[]> producer;
    private final Thread reader;
    private final byte[] value = new byte[RECORD_BYTES];
    private final Recorder acknowledged = new Recorder(DIGITS);
    private final Recorder endToEnd = new Recorder(DIGITS);
    private final AtomicLong received = new AtomicLong();
    private volatile boolean assigned;
    private volatile boolean closing;
    private volatile @Nullable Exception failure;

    static List<Cell> cells(Clients clients) {
        return Stream.of(1, 16, 100)
                .<Cell>map(partitions -> new TrafficCell(
                        "openmessaging-" + partitions,
                        "three replicas, " + partitions + (partitions == 1 ? " partition" : " partitions")
                                + ": a Java producer and consumer, 50,000 records/s of 1 KiB, linger.ms=1, batch.size=131072",
                        Nodes.CLUSTER_WITH_GROUPS,
                        new Workload(
                                "openmessaging",
                                partitions,
                                false,
                                (double) RECORDS_PER_SECOND * RECORD_BYTES,
                                RECORD_BYTES,
                                (cluster, topic) -> new OpenMessagingTraffic(clients, topic, cluster.clock()))))
                .toList();
    }

    private OpenMessagingTraffic(Clients clients, Topic topic, Clock clock) {
        this.topic = topic.name();
        this.clock = clock;
        new SplittableRandom(RECORD_BYTES).nextBytes(value);
        Properties producing = properties(topic);
        producing.put(ProducerConfig.ACKS_CONFIG, "all");
        producing.put(ProducerConfig.LINGER_MS_CONFIG, "1");
        producing.put(ProducerConfig.BATCH_SIZE_CONFIG, "131072");
        this.producer = clients.producer(producing);
        Properties consuming = properties(topic);
        consuming.put(ConsumerConfig.GROUP_ID_CONFIG, topic.name());
        consuming.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        consuming.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, "10485760");
        this.reader = Thread.ofPlatform().daemon().name("moldau-bench-consumer").start(() -> read(clients, consuming));
    }

    private static Properties properties(Topic topic) {
        var properties = new Properties();
        var address = topic.leaders().getFirst();
        properties.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, address.getHostString() + ":" + address.getPort());
        return properties;
    }

    private void read(Clients clients, Properties properties) {
        try (Consumer<byte[], byte[]> consumer = clients.consumer(properties)) {
            consumer.subscribe(List.of(topic));
            while (!closing) {
                for (var record : consumer.poll(POLL)) {
                    // The shorter records showed that the new topic was ready.
                    if (record.value().length == RECORD_BYTES) {
                        endToEnd.recordValue(
                                microsSince(ByteBuffer.wrap(record.value()).getLong()));
                        received.incrementAndGet();
                    }
                    assigned = true;
                }
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private long microsSince(long nanos) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMicros(clock.nanos() - nanos));
    }

    @Override
    public Delivered run(Amount amount, double speed) {
        clock.await("the consumer's first record", LONGEST_WAIT, () -> isSound() && assigned);
        long receivedBefore = received.get();
        double between = TimeUnit.SECONDS.toNanos(1) / (RECORDS_PER_SECOND * speed);
        long began = clock.nanos();
        long end = began + amount.time().toNanos();
        long records = 0;
        while (records < amount.requests() && isSound()) {
            long due = began + (long) (records * between);
            clock.until(due);
            if (clock.nanos() - end >= 0) {
                break;
            }
            send(due);
            records++;
        }
        long all = receivedBefore + records;
        clock.await("the delivery of the last record", LONGEST_WAIT, () -> isSound() && received.get() >= all);
        double seconds = clock.secondsSince(began);
        producer.flush();
        var sent = new Sent(
                records, records, records * RECORD_BYTES, records, seconds, acknowledged.getIntervalHistogram());
        return new Delivered(sent, seconds, amount.time().toNanos() / between, endToEnd.getIntervalHistogram());
    }

    private void send(long due) {
        // The producer has copied the value when send returns.
        ByteBuffer.wrap(value).putLong(due);
        var _ = producer.send(new ProducerRecord<>(topic, value), (_, rejected) -> {
            if (rejected == null) {
                acknowledged.recordValue(microsSince(due));
            } else {
                failure = rejected;
            }
        });
    }

    /// @throws BenchFailure instead of returning false
    private boolean isSound() {
        Exception broken = failure;
        if (broken != null) {
            throw new BenchFailure("a client failed: " + broken, broken);
        }
        return true;
    }

    @Override
    public void close() {
        closing = true;
        producer.close(Duration.ZERO);
        // The consumer leaves its group before the topic is deleted.
        clock.await("the end of the consumer", LONGEST_WAIT, () -> !reader.isAlive());
    }
}
