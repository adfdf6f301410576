package io.moldau.ops.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.time.SystemTime;
import io.moldau.ops.bench.load.Amount;
import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.Batches;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.Drain;
import io.moldau.ops.bench.load.FetchLoad;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.Producing;
import io.moldau.ops.bench.load.Sent;
import io.moldau.ops.bench.load.Wire;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.record.Compression;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the load generators of `moldau bench compare` send and read, against Kafka's own consumer.
@RunsIn({Part.CI, Part.BENCH})
class ReplayIT {

    private static final int READY = 1;

    @TempDir
    private Path folder;

    @Test
    void aConsumerReadsWhatWasReplayed() throws Exception {
        try (var node = NodeProcess.start(folder.resolve("data"))) {
            var clock = new Clock(new SystemTime(), () -> false);
            int colon = node.bootstrap().indexOf(':');
            var asker = new Asker(new InetSocketAddress(
                    node.bootstrap().substring(0, colon),
                    Integer.parseInt(node.bootstrap().substring(colon + 1))));
            var producing = new Producing(asker, Wire::plain, clock);
            var plain = ProduceLoad.of("plain", Batches.of(7, 300));
            var paced = ProduceLoad.of("paced", Batches.of(2, 100).compressed(Compression.ZSTD))
                    .partitions(6, 4)
                    .connections(3, 2)
                    .idempotently()
                    .megabytesPerSecond(1);

            for (ProduceLoad load : List.of(plain, paced)) {
                Sent sent = producing.run(load, Amount.of(50));

                assertThat(sent.requests()).isEqualTo(50);
                assertThat(sent.micros().getTotalCount()).isEqualTo(50);
                Map<Integer, Long> counts = consume(node, load);
                long all = counts.values().stream().mapToLong(it -> it).sum();
                assertThat(all).isEqualTo(sent.records() + (long) load.partitions() * READY);
                assertThat(counts).hasSize(load.partitions());

                var read = new Drain(asker, Wire::plain, clock).run(FetchLoad.of(load.topic()));
                assertThat(read.bytes()).isGreaterThan(sent.bytes());
            }
        }
    }

    /// How many records of the load's size each partition has.
    private static Map<Integer, Long> consume(NodeProcess node, ProduceLoad load) {
        Map<Integer, Long> counts = new HashMap<>();
        Map<String, Object> settings = Map.of("bootstrap.servers", node.bootstrap(), "check.crcs", true);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var partitions = IntStream.range(0, load.partitions())
                    .mapToObj(it -> new TopicPartition(load.topic(), it))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long left = consumer.endOffsets(partitions).values().stream()
                    .mapToLong(it -> it)
                    .sum();
            while (left > 0) {
                for (var record : consumer.poll(Duration.ofSeconds(10))) {
                    assertThat(record.value())
                            .hasSize(record.offset() == 0 ? 16 : load.batches().recordBytes());
                    counts.merge(record.partition(), 1L, Long::sum);
                    left--;
                }
            }
        }
        return counts;
    }
}
