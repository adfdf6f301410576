package io.moldau.ops.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.ops.balance.TimedLoad;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.crash.DiskFaults.Call;
import io.moldau.ops.crash.DiskFaults.Outcome;
import io.moldau.ops.crash.DiskFaults.Rule;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with the balancer's default settings, of which one gets 200 ms of delay on each fsync.
@RunsIn(Part.BALANCE)
class SlowBrokerIT {

    private static final List<String> TOPICS = List.of("orders");
    private static final int PARTITIONS = 6;

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aSlowBrokerLeadsNothingAfterThirtySecondsAndLeadsAgainWhenHealthy() throws Exception {
        assumeTrue(WatchedDisk.isPossible(), "no gcc");
        var disks = new WatchedCluster(folder);
        try (var cluster = ClusterProcesses.start(disks.plan().with("moldau.durability", "flushed"))) {
            cluster.view().createTopic("orders", PARTITIONS, Map.of());
            cluster.await(
                    "replicas in sync",
                    Duration.ofMinutes(1),
                    () -> cluster.view().allInSync(TOPICS));
            // The harder case: the balancer itself runs on the slow disk.
            int slow = cluster.view().activeController();
            Map<TopicPartition, Integer> recordBytes = IntStream.range(0, PARTITIONS)
                    .boxed()
                    .collect(Collectors.toMap(partition -> new TopicPartition("orders", partition), _ -> 100));
            try (var load = new TimedLoad(cluster.bootstrap(), recordBytes)) {
                Await.pass(Duration.ofSeconds(10));
                assertThat(leaders(cluster, slow)).isEqualTo(2);

                disks.disk(slow).faults().set(new Rule(Call.FORCE, new Outcome.Slow(200), 0, 0, "data"));
                long start = System.nanoTime();
                cluster.await(
                        "no leaders", Await.patienceFor(Duration.ofSeconds(30)), () -> leaders(cluster, slow) == 0);
                double demoted = (System.nanoTime() - start) / 1e9;
                assertThat(Await.within(Duration.ofSeconds(30), () -> leaders(cluster, slow) > 0))
                        .as("leads again while it is slow")
                        .isFalse();

                disks.disk(slow).faults().clear();
                start = System.nanoTime();
                cluster.await(
                        "its leaders", Await.patienceFor(Duration.ofSeconds(60)), () -> leaders(cluster, slow) == 2);
                System.out.printf(
                        "SLOW BROKER: led nothing after %.1f s; led again %.1f s after the delay ended%n",
                        demoted, (System.nanoTime() - start) / 1e9);
                load.verify();
            }
        }
    }

    private static long leaders(ClusterProcesses cluster, int broker) throws Exception {
        return cluster.view().leaderships(TOPICS).getOrDefault(broker, 0L);
    }
}
