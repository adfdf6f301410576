package io.moldau.broker;

import static io.moldau.broker.QueueCluster.HEADERS;
import static io.moldau.wire.record.QueueHeaders.DELIVER_AT;
import static org.apache.kafka.common.config.ConfigResource.Type.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.share.QueueFigures;
import io.moldau.broker.share.SharePartitions;
import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where a work queue begins, where it continues after an unclean election, and how it reports that it cannot.
@RunsIn(Part.CI)
class QueueStartTest {
    private static final String JOBS = "jobs";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 0"})
    void aNewQueueGetsTheEarlierJobsUnlessLatestIsSet(boolean latest, long delayed) throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.create(JOBS, List.of(1), Map.of(HEADERS, "true"));
            if (latest) {
                it.set(GROUP, JOBS, "share.auto.offset.reset", "latest");
            }
            it.send(JOBS, "old");
            it.send(JOBS, 0, List.of("a", "b"), 0, Map.of(DELIVER_AT, System.currentTimeMillis() + 3_600_000));
            it.send(JOBS, 0, List.of("overdue"), 0, Map.of(DELIVER_AT, 1L));
            it.send(JOBS, "recent");

            if (!latest) {
                it.assertDelivers(JOBS, List.of("old", "overdue", "recent"));
            }
            assertThat(figures(it).delayed()).isEqualTo(delayed);
            it.send(JOBS, "new");
            it.assertDelivers(JOBS, List.of("new"));

            it.nodes.stop(1);
            it.nodes.start();
            assertThat(figures(it).delayed()).isEqualTo(delayed);
            it.send(JOBS, "newer");
            it.assertDelivers(JOBS, List.of("newer"));
        }
    }

    @Test
    void theStartOfANewPlainGroupIsFsynced() throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.create(JOBS, List.of(1), Map.of());
            it.send(JOBS, "before the group");

            try (var worker = it.worker(JOBS)) {
                Await.until(
                        "the fsync",
                        Duration.ofSeconds(30),
                        () -> {
                            assertThat(worker.poll(Duration.ofMillis(50))).isEmpty();
                            return IntStream.range(0, 3)
                                    .mapToObj(i -> it.nodes
                                            .node(1)
                                            .logDirs()
                                            .get(new TopicPartition("__share_group_state", i)))
                                    // The first record initializes the state, without a start offset.
                                    .anyMatch(log -> log != null && log.flushedUpTo() >= 2);
                        },
                        () -> "");
            }
        }
    }

    @Test
    void aNewQueueThatWaitsForTheTierRaisesAHazard() throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.create(
                    JOBS,
                    List.of(1),
                    Map.of(HEADERS, "true", "remote.storage.enable", "true", "local.retention.bytes", "1"));
            it.send(JOBS, 0, List.of("a", "b"), 600_000, Map.of(DELIVER_AT, System.currentTimeMillis() + 3_600_000));
            var log = Objects.requireNonNull(it.nodes.node(1).logDirs().get(new TopicPartition(JOBS, 0)));
            Await.until("local deletion", () -> log.view().localLogStartOffset() > 0);
            Path unmounted = Files.move(directory.resolve("store"), directory.resolve("unmounted"));
            var hazards = it.nodes.hazards(1);

            try (var worker = it.worker(JOBS)) {
                Await.until(
                        "the hazard",
                        () -> worker.poll(Duration.ofMillis(50)).isEmpty() && hazards.count(Hazard.QUEUE_STALLED) == 1);
            }

            assertThat(hazards.all()).anyMatch(hazard -> hazard.text().contains("offset 0 of jobs-0"));
            LiveFiles.mountAgain(unmounted, directory.resolve("store"));
            assertThat(figures(it).delayed()).isEqualTo(2);
            Await.until("no hazard", () -> hazards.count(Hazard.QUEUE_STALLED) == 0);
        }
    }

    @Test
    void aJobThatIsCorruptedAfterItWasScannedRaisesAHazardWithItsRemedy() throws Exception {
        try (var it = QueueCluster.withOneCoordinator(directory, 2)) {
            it.create(JOBS, List.of(1, 2), Map.of(HEADERS, "true", "min.insync.replicas", "1"));
            it.begin(JOBS);
            it.nodes.stop(2);
            // The second one rolls the segment, so the first is not served from memory.
            it.send(JOBS, 0, List.of("corrupt", "intact"), 600_000, Map.of());
            Await.until("the scan", () -> shares(it).inFlight() == 2);
            try (var file = new RandomAccessFile(
                    directory.resolve("node-1/jobs-0/00000000000000000000.log").toFile(), "rw")) {
                file.seek(1_000);
                file.writeLong(-1);
            }
            var hazards = it.nodes.hazards(1);

            try (var worker = it.worker(JOBS)) {
                Await.until("the hazard", () -> {
                    worker.poll(Duration.ofMillis(50));
                    return hazards.count(Hazard.QUEUE_STALLED) == 1;
                });
            }

            assertThat(hazards.all()).anyMatch(hazard -> hazard.text().contains("jobs -p 0 --before-offset 2 "));
        }
    }

    @Test
    void aFailingKeyThatFillsTheWindowRaisesAHazardWhoseRemedyWorks() throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.create(JOBS, List.of(1), Map.of(HEADERS, "true"));
            it.set(GROUP, JOBS, "moldau.share.order", "key");
            it.set(GROUP, JOBS, "moldau.share.retry.backoff.ms", "300000");
            Map<String, Object> settings = Map.of("bootstrap.servers", it.nodes.bootstrapServers());
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                for (int i = 0; i <= 9_000; i++) {
                    var _ = producer.send(new ProducerRecord<>(JOBS, i < 9_000 ? "failing-" + i : "healthy", "job"));
                }
            }
            var hazards = it.nodes.hazards(1);

            try (var worker = it.worker(JOBS, "explicit")) {
                Await.until("the hazard", () -> {
                    worker.poll(Duration.ofMillis(50)).forEach(job -> worker.acknowledge(job, AcknowledgeType.RELEASE));
                    return hazards.count(Hazard.QUEUE_STALLED) == 1;
                });
                assertThat(hazards.all())
                        .anyMatch(hazard -> hazard.text().matches(".*'jobs'.* jobs-0.*limit of unfinished records.*"));
                assertThat(hazards.blocksReadiness()).isFalse();

                it.set(GROUP, JOBS, "moldau.share.retry.backoff.ms", "10");
                var keys = new HashSet<String>();
                Await.until("the other key, and no hazard", () -> {
                    for (var job : worker.poll(Duration.ofMillis(50))) {
                        keys.add(job.key());
                        worker.acknowledge(job, AcknowledgeType.ACCEPT);
                    }
                    return keys.contains("healthy") && hazards.count(Hazard.QUEUE_STALLED) == 0;
                });
            }
        }
    }

    @Test
    void parkedJobsComeInOrderAfterARestartAndToAGroupThatIsNoQueueAnyMore() throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.create(JOBS, List.of(1), Map.of());
            it.set(GROUP, JOBS, "moldau.share.order", "key");
            it.set(GROUP, JOBS, "moldau.share.retry.backoff.ms", "300000");
            Map<String, Object> settings = Map.of("bootstrap.servers", it.nodes.bootstrapServers());
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                for (int i = 0; i <= 12_000; i++) {
                    var _ = producer.send(new ProducerRecord<>(JOBS, i < 12_000 ? "failing" : "healthy", "job"));
                }
            }
            var accepted = new ArrayList<Long>();
            work(it, "healthy"::equals, accepted, 1);
            assertThat(accepted).containsExactly(12_000L);

            it.nodes.stop(1);
            it.nodes.start();
            assertThat(figures(it).blocked()).isEqualTo(11_999);
            it.unset(GROUP, JOBS, "moldau.share.retry.backoff.ms");
            accepted.clear();
            work(it, _ -> true, accepted, 200);
            assertThat(accepted)
                    .isEqualTo(LongStream.range(0, accepted.size()).boxed().toList());

            it.unset(GROUP, JOBS, "moldau.share.order");
            work(it, _ -> true, accepted, 12_000);
            assertThat(accepted.stream().sorted().toList())
                    .isEqualTo(LongStream.range(0, 12_000).boxed().toList());
        }
    }

    /// Accepts the jobs of some keys and releases the others, until the list has that size.
    private static void work(QueueCluster it, Predicate<String> keys, List<Long> accepted, int size) {
        try (var worker = it.worker(JOBS, "explicit")) {
            Await.until(size + " jobs", () -> {
                for (var job : worker.poll(Duration.ofMillis(50))) {
                    worker.acknowledge(job, keys.test(job.key()) ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
                    if (keys.test(job.key())) {
                        accepted.add(job.offset());
                    }
                }
                assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
                return accepted.size() >= size;
            });
        }
    }

    private static SharePartitions shares(QueueCluster it) {
        return Objects.requireNonNull(it.nodes.node(1).view().broker())
                .shareSessions()
                .partitions();
    }

    private static QueueFigures figures(QueueCluster it) {
        try (var worker = it.worker(JOBS)) {
            Await.until("the loaded queue", () -> {
                assertThat(worker.poll(Duration.ofMillis(50))).isEmpty();
                return loaded(it).isPresent();
            });
            return loaded(it).orElseThrow();
        }
    }

    private static Optional<QueueFigures> loaded(QueueCluster it) {
        return shares(it).queueFigures(1).stream()
                .filter(figures -> figures.complete() && figures.ready() == 0)
                .findAny();
    }

    @Test
    void jobsThatGetFinishedOffsetsAfterAnUncleanElectionAreDelivered() throws Exception {
        try (var it = QueueCluster.withOneCoordinator(directory, 3)) {
            it.create(
                    JOBS,
                    List.of(2, 3),
                    Map.of(HEADERS, "true", "min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            it.begin(JOBS);
            it.nodes.stop(3);
            it.send(JOBS, "lost-1", "lost-2");
            it.assertDelivers(JOBS, List.of("lost-1", "lost-2"));
            it.nodes.stop(2);
            // The coordinator has idle queues loaded 10 s after its start.
            it.nodes.stop(1);
            it.nodes.begin(1);
            it.nodes.begin(3);

            it.send(JOBS, "new-1", "new-2", "new-3");

            assertThat(Objects.requireNonNull(it.nodes.node(3).logDirs().get(new TopicPartition(JOBS, 0)))
                            .logEndOffset())
                    .isEqualTo(4);
            it.assertDelivers(JOBS, List.of("new-1", "new-2", "new-3"));
            it.nodes.stop(3);
            it.nodes.begin(3);
            it.send(JOBS, "last");
            it.assertDelivers(JOBS, List.of("last"));
        }
    }
}
