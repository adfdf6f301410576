package io.moldau.ops.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.safety.TextClients;
import io.moldau.ops.upgrade.PacedLoad;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node is paused with SIGSTOP under acks=all load. The session timeout is too long to explain the failover.
@RunsIn(Part.BALANCE)
class HungBrokerIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String TOPIC = "orders";
    private static final String PROBE = "probe";

    @TempDir
    private Path folder;

    @Test
    void itsPeersGetItFencedAndNothingIsLost() throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(3)
                .with("broker.session.timeout.ms", "600000")
                .with("moldau.broker.silence.timeout.ms", "2000");
        try (var cluster = ClusterProcesses.start(plan)) {
            cluster.view().createTopic(TOPIC, 3, Map.of("min.insync.replicas", "2"));
            cluster.view().createTopic(PROBE, 3, Map.of("min.insync.replicas", "2"));
            try (var load = new PacedLoad(cluster.bootstrap(), TOPIC, 3)) {
                int controller = cluster.view().activeController();
                for (int victim : List.of(controller % 3 + 1, controller)) {
                    load.awaitProgress();
                    cluster.view().electPreferred(PROBE);
                    Duration stall = pause(cluster, cluster.node(victim));
                    System.out.println(
                            (victim == controller ? "hung controller: " : "hung broker: ") + stall.toMillis() + " ms");
                    cluster.await(
                            "all replicas in sync", SOON, () -> cluster.view().allInSync(List.of(TOPIC, PROBE)));
                }
                load.awaitProgress();
                load.verify();
            }
            assertThat(cluster.nodes().stream().flatMap(node -> node.output().lines()))
                    .filteredOn(line -> line.contains("it does not respond to brokers"))
                    .hasSize(2);
        }
    }

    /// Returns how long a write to a partition that the victim follows was held up. One metadata batch moves all
    /// its leaders and takes it out of every ISR.
    private static Duration pause(ClusterProcesses cluster, NodeHandle victim) throws Exception {
        int partition = cluster.view().partitions(PROBE).stream()
                .filter(it -> it.leader().id() != victim.id())
                .findFirst()
                .orElseThrow()
                .partition();
        var record = new ProducerRecord<String, String>(PROBE, partition, null, "x");
        try (var producer = TextClients.producer(cluster.bootstrap(), Map.of("linger.ms", 0))) {
            producer.send(record).get();
            victim.pause();
            long start = System.nanoTime();
            try {
                var written = producer.send(record);
                cluster.await("the write without broker " + victim.id(), Duration.ofSeconds(20), written::isDone);
                written.get();
                return Duration.ofNanos(System.nanoTime() - start);
            } finally {
                victim.resume();
            }
        }
    }
}
