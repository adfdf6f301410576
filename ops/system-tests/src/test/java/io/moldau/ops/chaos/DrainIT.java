package io.moldau.ops.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.node.Ran;
import io.moldau.ops.safety.TextClients;
import io.moldau.ops.upgrade.PacedLoad;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Brokers are drained, removed and stopped by the commands, under acks=all load.
@RunsIn(Part.BALANCE)
class DrainIT {

    private static final Duration SOON = Duration.ofMinutes(2);

    /// While clients are slow the balancer lowers its rate to a sixteenth, at which the moves take up to ten minutes.
    private static final Duration SLOWEST_DRAIN = Duration.ofMinutes(10);

    private static final String TOPIC = "orders";
    private static final String BULK = "bulk";
    private static final int PARTITIONS = 12;
    private static final Map<String, String> TWO_IN_SYNC = Map.of("min.insync.replicas", "2");

    @TempDir
    private Path folder;

    private static Ran run(ClusterProcesses cluster, String command) throws Exception {
        return Ran.moldau((command + " -b " + cluster.bootstrap()).split(" "));
    }

    private static long replicasOn(ClusterProcesses cluster, int broker) throws Exception {
        long count = 0;
        for (String topic : List.of(TOPIC, BULK)) {
            count += cluster.view().partitions(topic).stream()
                    .filter(partition -> partition.replicas().stream().anyMatch(node -> node.id() == broker))
                    .count();
        }
        return count;
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aDrainEndsThroughAControllerFailover() throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(101, 102, 103)
                .brokers(1, 2, 3, 4)
                .with("moldau.balance.max.bytes.per.second", "2000000");
        try (var cluster = ClusterProcesses.start(plan);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.view().createTopic(TOPIC, PARTITIONS, TWO_IN_SYNC);
            cluster.view().createTopic(BULK, PARTITIONS, TWO_IN_SYNC);
            try (var producer = TextClients.producer(cluster.bootstrap(), Map.of())) {
                String value = "x".repeat(100_000);
                for (int i = 0; i < 1_000; i++) {
                    var _ = producer.send(new ProducerRecord<>(BULK, i % PARTITIONS, null, value));
                }
            }
            try (var load = new PacedLoad(cluster.bootstrap(), TOPIC, PARTITIONS);
                    var isr = new IsrWatch(cluster.view(), TOPIC, 3)) {
                load.awaitProgress();
                Future<Ran> drain = threads.submit(
                        () -> Ran.moldau(SLOWEST_DRAIN, "brokers", "drain", "4", "-b", cluster.bootstrap()));
                cluster.await(
                        "a running move",
                        SOON,
                        () -> !cluster.view()
                                .admin()
                                .listPartitionReassignments()
                                .reassignments()
                                .get()
                                .isEmpty());
                cluster.node(cluster.view().activeController()).kill();
                assertThat(replicasOn(cluster, 4)).isPositive();

                assertThat(drain.get().succeeded()).contains("left", "Broker 4 is empty");
                cluster.await("no replica on broker 4", SOON, () -> replicasOn(cluster, 4) == 0);
                assertThat(isr.answers()).isPositive();
                assertThat(isr.worst())
                        .as("partitions with fewer than three in-sync replicas")
                        .isZero();

                Ran blocked = run(cluster, "brokers remove 3");
                assertThat(blocked.status()).isOne();
                assertThat(blocked.output()).contains("Broker 3 cannot be drained");
                assertThat(run(cluster, "brokers").succeeded()).containsOnlyOnce("draining");

                run(cluster, "brokers remove 4").succeeded();
                cluster.await("broker 4 to exit", SOON, () -> !cluster.node(4).alive());
                assertThat(cluster.node(4).output()).contains("was removed from the cluster");
                run(cluster, "brokers undrain 4").succeeded();
                cluster.node(4).start();
                cluster.await(
                        "broker 4 to be back",
                        SOON,
                        () -> cluster.view().brokers().contains(4));
                load.awaitProgress();
                load.verify();
            }
        }
    }

    @Test
    void ofThreeNodesThatAskAtOnceOnlyOneStops() throws Exception {
        try (var cluster = ClusterProcesses.start(
                        ClusterPlan.of(Subject.MOLDAU, folder).combined(3));
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.view().createTopic(TOPIC, PARTITIONS, TWO_IN_SYNC);
            try (var load = new PacedLoad(cluster.bootstrap(), TOPIC, PARTITIONS)) {
                for (int round = 0; round < 3; round++) {
                    for (NodeHandle node : cluster.nodes()) {
                        cluster.await(
                                "a yes of node " + node.id(),
                                SOON,
                                () -> AdminPages.get(node, "/safe-to-stop").statusCode() == 200);
                    }
                    load.awaitProgress();
                    for (Future<Ran> ended : threads.invokeAll(
                            cluster.nodes().stream().map(DrainIT::stop).toList())) {
                        assertThat(ended.get().output()).containsAnyOf("\"granted\": true", "It is not safe to stop");
                    }
                    List<NodeHandle> stopped = cluster.nodes().stream()
                            .filter(node -> !node.alive())
                            .toList();
                    assertThat(stopped).hasSize(1);
                    stopped.getFirst().start();
                    cluster.await(
                            "three brokers in sync", SOON, () -> cluster.view().allInSync(List.of(TOPIC)));
                }
                load.verify();
            }
        }
    }

    private static Callable<Ran> stop(NodeHandle node) {
        return () -> Ran.moldau(
                "stop",
                "--when-safe",
                "--json",
                "--timeout",
                "15",
                "--node",
                node.plan().adminUrl());
    }
}
