package io.moldau.broker;

import static io.moldau.broker.QueueCluster.HEADERS;
import static io.moldau.wire.record.QueueHeaders.DELIVER_AT;
import static org.apache.kafka.common.config.ConfigResource.Type.BROKER;
import static org.apache.kafka.common.config.ConfigResource.Type.GROUP;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Retention and compaction beside work queues whose workers are stopped.
@RunsIn(Part.CI)
class QueueRetentionTest {
    private static final List<Integer> REPLICAS = List.of(1, 2);
    private static final List<String> JOBS =
            IntStream.range(0, 7).mapToObj(i -> "job-" + i).toList();

    /// Two jobs fill a segment.
    private static final int JOB_BYTES = 400_000;

    @Test
    void everyReplicaKeepsUnfinishedJobsAndNoOthers(@TempDir Path directory) throws Exception {
        var queues = Map.of(
                "size", Map.of(HEADERS, "true", "retention.bytes", "1"),
                "abandoned", Map.of(HEADERS, "true", "retention.bytes", "1"),
                "emptied", Map.of(HEADERS, "true", "retention.bytes", "1"),
                "grown", Map.of(HEADERS, "true", "retention.bytes", "1"),
                "backoff", Map.of("retention.bytes", "1"),
                "tiered",
                        Map.of(
                                HEADERS,
                                "true",
                                "retention.bytes",
                                "1",
                                "remote.storage.enable",
                                "true",
                                "local.retention.bytes",
                                "1"),
                "compacted", Map.of(HEADERS, "true", "cleanup.policy", "compact"));
        try (var it = new QueueCluster(directory, 3)) {
            it.set(GROUP, "backoff", "moldau.share.retry.backoff.ms", "1000");
            for (var queue : queues.entrySet()) {
                it.create(queue.getKey(), REPLICAS, queue.getValue());
                it.begin(queue.getKey());
            }
            it.create("plain", REPLICAS, Map.of("retention.bytes", "1"));
            it.begin("plain");
            it.create("expiring", REPLICAS, Map.of("retention.bytes", "1"));
            it.begin("expiring");
            it.set(GROUP, "expiring", "moldau.share.ttl.ms", "1");
            it.set(GROUP, "grown", "share.auto.offset.reset", "latest");
            it.admin
                    .createPartitions(Map.of("grown", NewPartitions.increaseTo(2, List.of(REPLICAS))))
                    .all()
                    .get();
            it.awaitMetadata();

            for (String topic : queues.keySet()) {
                it.send(topic, indexOf(topic), JOBS, JOB_BYTES, Map.of());
            }
            it.send("plain", 0, JOBS, JOB_BYTES, Map.of());
            it.send("expiring", 0, JOBS, JOB_BYTES, Map.of());

            Await.until("retention beside a plain share group", () -> isReduced(it, "plain"));
            Await.until("expiry in a group that became a queue while idle", () -> isReduced(it, "expiring"));
            Await.until("the leader's hazards", () -> held(it, 1).equals(queues.keySet()));
            Await.until("the follower's, without the tier", () -> held(it, 2).size() == queues.size() - 1);
            for (int id : REPLICAS) {
                assertThat(queues.keySet()).noneMatch(topic -> isReduced(partition(it, id, topic)));
            }
            assertOnlyHeldTopicsAreRejectedOnALowDisk(it);

            it.admin.deleteShareGroups(List.of("abandoned")).all().get();
            it.admin
                    .deleteRecords(Map.of(
                            new org.apache.kafka.common.TopicPartition("emptied", 0), RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
            for (String topic : List.of("size", "grown", "backoff", "tiered", "compacted")) {
                it.assertDelivers(topic, JOBS);
            }
            for (String topic : queues.keySet()) {
                Await.until("the removal in " + topic, () -> isReduced(it, topic));
            }
            Await.until("no hazard", () -> held(it, 1).isEmpty() && held(it, 2).isEmpty());
        }
    }

    private static void assertOnlyHeldTopicsAreRejectedOnALowDisk(QueueCluster it) throws Exception {
        var space = partition(it, 1, "size").log().space();
        it.set(BROKER, "", "moldau.storage.short.bytes", Long.toString(1L << 50));
        Await.until("the rejection", () -> space.refusal("size") != null);
        assertThat(space.refusal("size")).contains("work queue", "moldau doctor");
        assertThat(space.refusal("plain")).isNull();
        assertThat(space.refusal("tiered")).isNull();
    }

    @Test
    void delayedJobsAreKeptAfterTheSettingIsRemoved(@TempDir Path directory) throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.create("jobs", List.of(1), Map.of(HEADERS, "true"));
            it.begin("jobs");
            it.send("jobs", 0, JOBS, JOB_BYTES, Map.of(DELIVER_AT, System.currentTimeMillis() + 3_600_000));
            var shares = Objects.requireNonNull(it.nodes.node(1).view().broker())
                    .shareSessions()
                    .partitions();
            Await.until(
                    "the scan", () -> shares.queueFigures(1).stream().anyMatch(jobs -> jobs.delayed() == JOBS.size()));

            it.unset(TOPIC, "jobs", HEADERS);
            it.set(TOPIC, "jobs", "retention.bytes", "1");

            Partition jobs = partition(it, 1, "jobs");
            Await.until("the hazard", () -> held(it, 1).contains("jobs") || isReduced(jobs));
            assertThat(jobs.logStartOffset()).isZero();
        }
    }

    /// No hold is in memory, and only the coordinator that is down knows of the delayed jobs.
    @Test
    void aFormerQueueWaitsForItsCoordinatorWithoutALimit(@TempDir Path directory) throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.nodes.addBroker(2).start();
            it.admin
                    .createTopics(List.of(new NewTopic("__share_group_state", Map.of(0, List.of(2)))))
                    .all()
                    .get();
            it.create("jobs", List.of(1), Map.of(HEADERS, "true"));
            it.begin("jobs");
            it.send("jobs", 0, JOBS, JOB_BYTES, Map.of(DELIVER_AT, System.currentTimeMillis() + 3_600_000));
            it.unset(TOPIC, "jobs", HEADERS);
            it.nodes.stop(2);

            it.set(TOPIC, "jobs", "retention.bytes", "1");

            // A topic that never had the setting raises no hazard, and loses its records after two minutes.
            Partition jobs = partition(it, 1, "jobs");
            Await.until("the hazard", () -> held(it, 1).contains("") || isReduced(jobs));
            assertThat(jobs.logStartOffset()).isZero();
        }
    }

    @Test
    void anUnavailableCoordinatorHoldsOnlyTheTopicsThatItsQueuesRead(@TempDir Path directory) throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.nodes.addBroker(2).start();
            it.admin
                    .createTopics(List.of(
                            new NewTopic("__share_group_state", Map.of(0, List.of(2))),
                            new NewTopic("__consumer_offsets", Map.of(0, List.of(1)))))
                    .all()
                    .get();
            List<String> topics = List.of("logs", "jobs", "new");
            for (String topic : topics) {
                it.create(topic, List.of(1), Map.of());
            }
            for (String group : List.of("jobs", "new", "deleted")) {
                it.set(GROUP, group, "moldau.share.retry.backoff.ms", "1000");
            }
            it.begin("jobs");
            it.nodes.stop(2);

            try (var worker = it.worker("new")) {
                Await.until("a member that gets no state", () -> {
                    worker.poll(Duration.ofMillis(50));
                    return hasMembers(it, "new");
                });
                // In this order, so that the hazard would name the first before the others.
                for (String topic : topics) {
                    it.send(topic, 0, JOBS, JOB_BYTES, Map.of());
                    it.set(TOPIC, topic, "retention.bytes", "1");
                }

                Await.until("the hazard", Duration.ofMinutes(3), () -> holds(it).contains("new waits"));
                assertThat(holds(it)).contains("of jobs, new waits").doesNotContain("deleted,");
                assertThat(List.of("jobs", "new")).noneMatch(topic -> isReduced(partition(it, 1, topic)));
            }
        }
    }

    private static boolean hasMembers(QueueCluster it, String group) throws InterruptedException {
        try {
            var described = it.admin.describeShareGroups(List.of(group)).all().get();
            return described.values().stream().anyMatch(one -> !one.members().isEmpty());
        } catch (ExecutionException _) {
            return false;
        }
    }

    private static String holds(QueueCluster it) {
        return it.nodes.hazards(1).all().stream()
                .filter(hazard -> hazard.kind() == Hazard.RETENTION_HELD)
                .map(Hazards.Raised::text)
                .collect(Collectors.joining());
    }

    @Test
    void jobsThatGetFinishedOffsetsAfterAnUncleanElectionAreKept(@TempDir Path directory) throws Exception {
        try (var it = QueueCluster.withOneCoordinator(directory, 3)) {
            it.create(
                    "jobs",
                    List.of(2, 3),
                    Map.of(HEADERS, "true", "min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            it.begin("jobs");
            it.nodes.stop(3);
            List<String> lost = JOBS.stream().map(job -> "lost-" + job).toList();
            it.send("jobs", 0, lost, 0, Map.of());
            it.assertDelivers("jobs", lost);
            it.nodes.stop(2);
            // The coordinator has idle queues loaded 10 s after its start.
            it.nodes.stop(1);
            it.nodes.begin(1);
            it.nodes.begin(3);
            it.send("jobs", 0, JOBS, JOB_BYTES, Map.of());

            it.set(TOPIC, "jobs", "retention.bytes", "1");

            Partition jobs = partition(it, 3, "jobs");
            Await.until("the hazard", () -> held(it, 3).contains("jobs") || isReduced(jobs));
            assertThat(jobs.logStartOffset()).isZero();
            it.assertDelivers("jobs", JOBS);
        }
    }

    @Test
    void aDeadLetterIsWrittenToAFullDiskAndReleasesRetention(@TempDir Path directory) throws Exception {
        try (var it = new QueueCluster(directory, 1)) {
            it.create("dlq.jobs", List.of(1), Map.of("errors.deadletterqueue.group.enable", "true"));
            it.create("jobs", List.of(1), Map.of(HEADERS, "true", "retention.bytes", "1"));
            it.set(GROUP, "jobs", "errors.deadletterqueue.topic.name", "dlq.jobs");
            it.set(GROUP, "jobs", "moldau.share.expired.deadletter.enable", "true");
            it.begin("jobs");
            it.send("jobs", 0, JOBS, JOB_BYTES, Map.of());
            var space = partition(it, 1, "jobs").log().space();
            it.set(BROKER, "", "moldau.storage.short.bytes", Long.toString(1L << 50));
            it.set(
                    BROKER,
                    "",
                    "moldau.storage.full.bytes",
                    Long.toString(2 * directory.toFile().getUsableSpace()));
            Await.until("the full disk", () -> space.refusal("other") != null);

            it.set(GROUP, "jobs", "moldau.share.ttl.ms", "1");

            Await.until("retention", () -> isReduced(partition(it, 1, "jobs")));
            Await.until("all dead letters", () -> partition(it, 1, "dlq.jobs").logEndOffset() >= JOBS.size());
        }
    }

    private static int indexOf(String topic) {
        return topic.equals("grown") ? 1 : 0;
    }

    private static Partition partition(QueueCluster it, int id, String topic) {
        return Objects.requireNonNull(it.nodes.node(id).view().broker())
                .partitions()
                .online(new TopicPartition(topic, indexOf(topic)));
    }

    private static boolean isReduced(QueueCluster it, String topic) {
        return REPLICAS.stream().allMatch(id -> isReduced(partition(it, id, topic)));
    }

    private static boolean isReduced(Partition partition) {
        return partition.logStartOffset() > 1 || partition.log().cleanedUpTo() > 1;
    }

    private static Set<String> held(QueueCluster it, int id) {
        return it.nodes.hazards(id).all().stream()
                .filter(hazard -> hazard.kind() == Hazard.RETENTION_HELD)
                .map(Hazards.Raised::subject)
                .collect(Collectors.toSet());
    }
}
