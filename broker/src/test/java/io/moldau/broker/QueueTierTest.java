package io.moldau.broker;

import static io.moldau.broker.QueueCluster.HEADERS;
import static io.moldau.wire.record.QueueHeaders.DELIVER_AT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Work queues on a tier: what they download for scattered delayed jobs, and where they resume after an election.
@RunsIn(Part.CI)
class QueueTierTest {
    private static final String JOBS = "jobs";
    private static final int LOG_BYTES = 12 << 20;

    @TempDir
    private Path directory;

    @Test
    void delayedJobsDownloadTheLogAtMostTwiceMore() throws Exception {
        assertDownloads(300, 4, 10_000);
    }

    /// The share coordinator is down until the new leader's local log, and so its epochs, begin after the
    /// divergence.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQueueFindsADivergenceThatIsOnlyInTheTier(boolean expired) throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            List<String> jobs = divergeWhileTheCoordinatorIsDown(it);
            if (expired) {
                it.set(ConfigResource.Type.TOPIC, JOBS, "retention.bytes", "1");
            }

            it.nodes.begin(2);

            if (expired) {
                Await.until(
                        "the queue's hold",
                        () -> it.nodes.hazards(3).all().stream()
                                .anyMatch(hazard -> hazard.kind() == Hazard.RETENTION_HELD
                                        && hazard.subject().equals(JOBS)));
            }
            it.assertDelivers(JOBS, jobs);
            if (expired) {
                var partition = Objects.requireNonNull(it.nodes.node(3).view().broker())
                        .partitions()
                        .online(new TopicPartition(JOBS, 0));
                Await.until("retention", () -> partition.logStartOffset() > 4);
            }
        }
    }

    @Test
    @RunsIn(Part.CI)
    void aQueueThatWaitsForTheTierIsReported() throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            List<String> jobs = divergeWhileTheCoordinatorIsDown(it);
            Path unmounted = Files.move(directory.resolve("store"), directory.resolve("unmounted"));
            var hazards = it.nodes.hazards(3);
            it.nodes.begin(2);

            try (var worker = it.worker(JOBS)) {
                Await.until(
                        "the hazard",
                        () -> worker.poll(Duration.ofMillis(50)).isEmpty() && hazards.count(Hazard.QUEUE_STALLED) == 1);
            }

            assertThat(hazards.all()).anyMatch(hazard -> hazard.text().contains("gets no records of jobs-0"));
            LiveFiles.mountAgain(unmounted, directory.resolve("store"));
            it.assertDelivers(JOBS, jobs);
            Await.until("no hazard", () -> hazards.count(Hazard.QUEUE_STALLED) == 0);
        }
    }

    /// @return the jobs of the unclean leader
    private static List<String> divergeWhileTheCoordinatorIsDown(QueueCluster it) throws Exception {
        it.addTieredBroker(2);
        it.addTieredBroker(3);
        it.nodes.start();
        it.admin
                .createTopics(List.of(
                        new NewTopic("__share_group_state", Map.of(0, List.of(2))),
                        new NewTopic("__consumer_offsets", Map.of(0, List.of(1)))))
                .all()
                .get();
        it.create(
                JOBS,
                List.of(2, 3),
                Map.of(
                        HEADERS,
                        "true",
                        "remote.storage.enable",
                        "true",
                        "local.retention.bytes",
                        "1",
                        "min.insync.replicas",
                        "1",
                        "unclean.leader.election.enable",
                        "true"));
        it.begin(JOBS);
        it.nodes.stop(3);
        it.send(JOBS, "lost-1", "lost-2", "lost-3");
        it.assertDelivers(JOBS, List.of("lost-1", "lost-2", "lost-3"));
        it.nodes.stop(2);
        it.nodes.begin(3);
        List<String> jobs = IntStream.range(0, 7).mapToObj(i -> "new-" + i).toList();
        it.send(JOBS, 0, jobs, 600_000, Map.of());
        var log = Objects.requireNonNull(it.nodes.node(3).logDirs().get(new TopicPartition(JOBS, 0)));
        Await.until("local deletion", () -> log.view().localLogStartOffset() > 4);
        return jobs;
    }

    /// These need their prefetch to end before they are due, so their delay also covers a slow upload and join.
    @ParameterizedTest
    @ValueSource(ints = {1_500, 6_000})
    @RunsIn(Part.TIER)
    void soDoJobsThatShareTheirBatches(int count) throws Exception {
        assertDownloads(count, 1, 25_000);
    }

    private void assertDownloads(int count, int others, long delayMs) throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            Node node = it.nodes.node(1);
            MemoryShare cache = node.memory().share(MemoryUse.TIER_CACHE);
            cache.reserve(cache.limit() - (3 << 20));
            it.create(
                    JOBS,
                    List.of(1),
                    Map.of(HEADERS, "true", "remote.storage.enable", "true", "local.retention.bytes", "1"));
            it.begin(JOBS);
            List<String> names = sendScattered(it, count, others, delayMs);
            var log = Objects.requireNonNull(node.logDirs().get(new TopicPartition(JOBS, 0)));
            Await.until("local deletion", () -> log.view().localLogStartOffset() > count);

            it.assertDelivers(JOBS, names);

            System.out.println("the log was downloaded " + downloadedBytes(node) / LOG_BYTES + " times");
            // The scan that finds the jobs may have read the tier too.
            assertThat(downloadedBytes(node)).isLessThan(3.0 * LOG_BYTES);
        }
    }

    /// Each job is followed by so many records for another group.
    private static List<String> sendScattered(QueueCluster it, int count, int others, long delayMs) {
        var names = new ArrayList<String>();
        var random = new Random(1);
        long firstDueMs = System.currentTimeMillis() + delayMs;
        Map<String, Object> settings = Map.of("bootstrap.servers", it.nodes.bootstrapServers());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                names.add("job-" + i);
                var job = new ProducerRecord<String, String>(JOBS, names.getLast());
                job.headers()
                        .add(
                                DELIVER_AT,
                                Long.toString(firstDueMs + random.nextInt(4_000))
                                        .getBytes(UTF_8));
                var other = new ProducerRecord<String, String>(JOBS, " ".repeat(LOG_BYTES / count / others));
                other.headers().add("moldau-group", "other".getBytes(UTF_8));
                var _ = producer.send(job);
                for (int n = 0; n < others; n++) {
                    var _ = producer.send(other);
                }
            }
        }
        return names;
    }

    private static double downloadedBytes(Node node) {
        var bytes = new DoubleAdder();
        node.report((name, value, _) -> bytes.add(name.equals("moldau_tier_downloaded_bytes_total") ? value : 0));
        return bytes.sum();
    }
}
