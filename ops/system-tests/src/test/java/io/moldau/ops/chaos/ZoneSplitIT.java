package io.moldau.ops.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.chaos.net.Flow;
import io.moldau.ops.chaos.net.LinkKind;
import io.moldau.ops.chaos.net.Network;
import io.moldau.ops.metrics.Scrape;
import io.moldau.ops.upgrade.PacedLoad;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The brokers of two zones lose their links, while clients and the controller reach all of them.
@RunsIn({Part.CI, Part.FAILOVER})
class ZoneSplitIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String TOPIC = "orders";
    private static final List<Integer> FIRST_ZONE = List.of(1, 2);
    private static final List<Integer> SECOND_ZONE = List.of(3, 4);

    @TempDir
    private Path folder;

    /// As after a restart of that zone, no partition uses the link between brokers 3 and 4.
    @Test
    void theZoneWithTwoReplicasTakesOverAlthoughItLeadsNothing() throws Exception {
        try (var network = new Network();
                var cluster = ClusterProcesses.start(ClusterPlan.proxied(Subject.MOLDAU, folder, network)
                        .controllers(9)
                        .brokers(1, 2, 3, 4)
                        .with("replica.lag.time.max.ms", "4000"))) {
            var topic = new NewTopic(TOPIC, Map.of(0, List.of(1, 3, 4), 1, List.of(2, 4, 3)))
                    .configs(Map.of("min.insync.replicas", "2"));
            cluster.view().admin().createTopics(List.of(topic)).all().get();
            try (var load = new PacedLoad(cluster.bootstrap(), TOPIC, 2)) {
                load.awaitProgress();
                cluster.await("all replicas in sync", SOON, () -> cluster.view().allInSync(List.of(TOPIC)));

                split(network);

                cluster.await(
                        "leaders in the other zone",
                        SOON,
                        () -> SECOND_ZONE.containsAll(cluster.view().partitions(TOPIC).stream()
                                .map(it ->
                                        it.leader() == null ? -1 : it.leader().id())
                                .toList()));
                load.awaitProgress();
                network.heal();
                cluster.await("all replicas in sync", SOON, () -> cluster.view().allInSync(List.of(TOPIC)));
                load.verify();
            }
            assertThat(Scrape.of(cluster.node(9).plan().adminUrl())
                            .sum("moldau_controller_stranded_leaders_replaced_total"))
                    .isPositive();
        }
    }

    private static void split(Network network) {
        for (int one : FIRST_ZONE) {
            for (int other : SECOND_ZONE) {
                network.link(one, other, LinkKind.BROKER).set(Flow.CUT);
                network.link(other, one, LinkKind.BROKER).set(Flow.CUT);
            }
        }
    }
}
