package io.moldau.ops.queue;

import static io.moldau.wire.record.QueueHeaders.DELIVER_AFTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.metrics.Scrape;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The standby of a work queue, on three nodes whose memory share holds the due times of one large queue but not two.
@Timeout(240)
@RunsIn({Part.CI, Part.QUEUES})
class QueueStandbyIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final long HOUR_MS = 3_600_000;
    private static final int LARGE = 50_000;
    private static final String STANDBY_RECORDS = "moldau_share_standby_records";

    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    private ClusterProcesses cluster;
    private Queues queues;
    private NodeHandle first;
    private NodeHandle second;
    private NodeHandle third;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder).combined(3).heap("64m");
        Queues.NODE_SETTINGS.forEach(plan::with);
        cluster = ClusterProcesses.start(plan);
        queues = new Queues(cluster.bootstrap());
        first = cluster.nodes().get(0);
        second = cluster.nodes().get(1);
        third = cluster.nodes().get(2);
    }

    @AfterEach
    void stop() {
        try (var _ = cluster) {
            queues.close();
        }
    }

    @Test
    void theElectedStandbyContinuesWithItsDueTimes() throws Exception {
        create("jobs", first, second, third);
        try (var _ = consume("jobs")) {
            fill("jobs", 1_000);
            cluster.await("the standby", PATIENCE, () -> metric(second, STANDBY_RECORDS) == 1_000);
            assertThat(metric(third, STANDBY_RECORDS)).isZero();

            try (var producer = queues.producer(Map.of())) {
                producer.send(Queues.job("jobs", null, "soon", DELIVER_AFTER, 3_000))
                        .get();
            }
            first.kill();

            cluster.await("the takeover", PATIENCE, () -> metric(second, "moldau_share_standby_takeovers_total") > 0);
            cluster.await("the delayed record", PATIENCE, () -> delivered.contains("soon"));
        }
        assertThat(delivered).containsExactlyInAnyOrder("end of jobs", "soon");
    }

    @Test
    void aStandbyEndsBeforeALeaderEvicts() throws Exception {
        create("followed", first, second, third);
        create("led", second, third, first);
        try (var _ = consume("followed");
                var _ = consume("led")) {
            fill("followed", LARGE);
            cluster.await("the standby", PATIENCE, () -> metric(second, STANDBY_RECORDS) == LARGE);

            fill("led", LARGE - 5_000);

            assertThat(metric(second, "moldau_memory_share_evictions_total", "share", "delayed_records"))
                    .as("due times that the leader has to read again")
                    .isZero();
            assertThat(metric(second, STANDBY_RECORDS)).isZero();
        }
    }

    private void create(String queue, NodeHandle... replicas) throws Exception {
        var ids = Arrays.stream(replicas).map(NodeHandle::id).toList();
        var topic = new NewTopic(queue, Map.of(0, ids)).configs(Queues.WITH_HEADERS);
        cluster.view().admin().createTopics(List.of(topic)).all().get();
        queues.setOfGroup(queue, "share.auto.offset.reset", "earliest");
    }

    /// Returns when the leader has read all of them: the record behind them has arrived.
    private void fill(String queue, int records) throws Exception {
        try (var producer = queues.producer(Map.of())) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(Queues.job(queue, null, "much later", DELIVER_AFTER, HOUR_MS));
            }
            producer.send(Queues.job(queue, null, "end of " + queue)).get();
        }
        cluster.await("the end of " + queue, PATIENCE, () -> delivered.contains("end of " + queue));
    }

    private Workers consume(String queue) {
        return new Workers(1, running -> {
            try (var consumer = queues.consumer(queue, Map.of("share.acknowledgement.mode", "implicit"))) {
                while (running.getAsBoolean()) {
                    consumer.poll(Duration.ofMillis(100)).forEach(it -> delivered.add(it.value()));
                }
            }
        });
    }

    private static double metric(NodeHandle node, String name, String... labels) throws Exception {
        var scrape = Scrape.of(node.plan().adminUrl());
        assertThat(scrape.contains(name, labels)).as(name).isTrue();
        return scrape.sum(name, labels);
    }
}
