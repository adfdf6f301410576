package io.moldau.broker;

import static io.moldau.broker.QueueCluster.HEADERS;
import static org.apache.kafka.common.config.ConfigResource.Type.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Work queues at a batch that was produced while the leader had a larger heap.
@RunsIn(Part.CI)
class QueueDecompressionTest {
    private static final String JOBS = "jobs";

    @TempDir
    private Path directory;

    @Test
    void aQueueThatNeedsNeitherKeysNorHeadersDeliversIt() throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.create(JOBS, List.of(1), Map.of());
            it.set(GROUP, JOBS, "moldau.share.retry.backoff.ms", "1000");
            it.set(GROUP, JOBS, "moldau.share.ttl.ms", "3600000");
            produceAndShrinkHeap(it);

            it.assertDelivers(JOBS, List.of("before", "large-1", "large-2", "after"));
        }
    }

    @Test
    void anotherQueueWaitsWithAHazardWhoseRemedyWorks() throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.create(JOBS, List.of(1), Map.of(HEADERS, "true"));
            produceAndShrinkHeap(it);
            var hazards = it.nodes.hazards(1);

            it.assertDelivers(JOBS, List.of("before"));
            try (var worker = it.worker(JOBS)) {
                Await.until("the hazard", () -> {
                    assertThat(worker.poll(Duration.ofMillis(50))).isEmpty();
                    return hazards.count(Hazard.QUEUE_STALLED) == 1;
                });
            }
            assertThat(hazards.all())
                    .filteredOn(hazard -> hazard.kind() == Hazard.QUEUE_STALLED)
                    .allSatisfy(hazard -> assertThat(hazard.text())
                            .contains("offset 1 of jobs-0", "MOLDAU_HEAP", "jobs -p 0 --before-offset 3 ")
                            .doesNotContain("Bring the other replicas"));

            restart(it, 512 << 20);
            it.assertDelivers(JOBS, List.of("large-1", "large-2", "after"));
        }
    }

    /// The batch needs zstd's window of 8 MiB and its tables, and the node then has 8 MiB for a batch.
    private static void produceAndShrinkHeap(QueueCluster it) throws Exception {
        it.send(JOBS, "before");
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                it.nodes.bootstrapServers(),
                "compression.type",
                "zstd",
                "compression.zstd.level",
                19,
                "linger.ms",
                60_000,
                "batch.size",
                16 << 20,
                "max.request.size",
                16 << 20);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var _ = producer.send(new ProducerRecord<>(JOBS, 0, null, "large-1"));
            var sent = producer.send(new ProducerRecord<>(JOBS, 0, null, "large-2" + " ".repeat(9 << 20)));
            producer.flush();
            sent.get();
        }
        it.send(JOBS, "after");
        restart(it, 64 << 20);
    }

    private static void restart(QueueCluster it, long heapBytes) throws Exception {
        it.nodes.stop(1);
        it.nodes.memory(1, new MemoryBudget(heapBytes, 256 << 20)).start();
    }
}
