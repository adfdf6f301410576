package io.moldau.ops.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.crash.DiskFaults.Call;
import io.moldau.ops.crash.DiskFaults.Outcome;
import io.moldau.ops.crash.DiskFaults.Rule;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with two log directories each, where records are flushed, and one directory of one node whose forces
/// take seconds. Its followers leave the ISR, what it leads becomes slow and stays where it is, and all other
/// partitions are as quick as before.
@RunsIn(Part.BALANCE)
class SlowDiskIT {

    private static final String TOPIC = "slow";
    private static final int NODE = 2;
    private static final int FORCE_MS = 4_000;
    private static final int LAG_MS = 2_000;
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aSlowDirectoryHoldsUpItsOwnLeadersOnly() throws Exception {
        assumeTrue(WatchedDisk.isPossible(), "no gcc");
        var disks = new WatchedCluster(folder);
        var plan = disks.plan()
                .directories(2)
                .with("moldau.durability", "flushed")
                .with("replica.lag.time.max.ms", Integer.toString(LAG_MS));
        try (var cluster = ClusterProcesses.start(plan);
                var producer = producer(cluster.bootstrap())) {
            cluster.view().createTopic(TOPIC, 6, Map.of());
            cluster.await("replicas in sync", SOON, () -> cluster.view().allInSync(List.of(TOPIC)));
            // So that every replica has its files, and the client its connections.
            for (int partition = 0; partition < 6; partition++) {
                medianMs(producer, List.of(partition));
            }
            var partitions = cluster.view().partitions(TOPIC);
            var slow = partitions.stream()
                    .filter(it -> isIn(cluster.node(NODE), 2, it.partition()))
                    .toList();
            var led = numbers(slow.stream().filter(it -> leader(it) == NODE).toList());
            var followed =
                    numbers(slow.stream().filter(it -> leader(it) != NODE).toList());
            var others =
                    numbers(partitions.stream().filter(it -> !slow.contains(it)).toList());
            assertThat(followed).as("partitions that follow in that directory").isNotEmpty();
            assertThat(others).as("partitions elsewhere").isNotEmpty();
            double before = medianMs(producer, others);

            disks.disk(NODE).faults().set(new Rule(Call.FORCE, new Outcome.Slow(FORCE_MS), 0, 0, "data-2/" + TOPIC));
            long began = System.nanoTime();
            double left;
            double during;
            var busy = new AtomicBoolean(true);
            var writer = Thread.ofPlatform().start(() -> {
                while (busy.get()) {
                    medianMs(producer, followed);
                }
            });
            try {
                cluster.await(
                        "the slow follower to leave the ISR",
                        SOON,
                        () -> cluster.view().partitions(TOPIC).stream()
                                .filter(it -> followed.contains(it.partition()))
                                .noneMatch(it -> it.isr().stream().anyMatch(node -> node.id() == NODE)));
                left = (System.nanoTime() - began) / 1e9;
                during = medianMs(producer, others);
            } finally {
                busy.set(false);
                writer.join();
            }
            double without = medianMs(producer, followed);
            double leading = led.isEmpty() ? 0 : timeMs(producer, led.getFirst());
            System.out.printf(
                    "SLOW DISK, %d ms a force: followers out of the ISR after %.1f s; median of an acknowledgement"
                            + " elsewhere %.1f ms before, %.1f ms during; of those without the follower %.1f ms; led from"
                            + " there %.0f ms%n",
                    FORCE_MS, left, before, during, without, leading);
            assertThat(during).as("ms elsewhere while a force takes seconds").isLessThan(FORCE_MS / 4.0);
            assertThat(without).as("ms without the slow follower").isLessThan(FORCE_MS / 4.0);
            assertThat(led.isEmpty() || leading >= FORCE_MS / 2.0)
                    .as("what is led from the slow directory waits for it: %s ms", leading)
                    .isTrue();
            for (int partition : led) {
                assertThat(cluster.view().leader(TOPIC, partition))
                        .as("leader of %d", partition)
                        .isEqualTo(NODE);
            }
            disks.disk(NODE).faults().clear();
            cluster.await("all to be in sync again", SOON, () -> cluster.view().allInSync(List.of(TOPIC)));
        }
    }

    private static KafkaProducer<String, String> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "acks", "all"), new StringSerializer(), new StringSerializer());
    }

    private static int leader(TopicPartitionInfo partition) {
        return Objects.requireNonNull(partition.leader()).id();
    }

    private static List<Integer> numbers(List<TopicPartitionInfo> partitions) {
        return partitions.stream().map(TopicPartitionInfo::partition).toList();
    }

    private static boolean isIn(NodeHandle node, int directory, int partition) {
        return Files.isDirectory(node.plan().directory(directory).resolve(TOPIC + "-" + partition));
    }

    /// Of single records, one after the other.
    private static double medianMs(KafkaProducer<String, String> producer, List<Integer> partitions) {
        var times = new ArrayList<Double>();
        for (int i = 0; i < 15; i++) {
            times.add(timeMs(producer, partitions.get(i % partitions.size())));
        }
        times.sort(null);
        return times.get(times.size() / 2);
    }

    private static double timeMs(KafkaProducer<String, String> producer, int partition) {
        long began = System.nanoTime();
        try {
            producer.send(new ProducerRecord<>(TOPIC, partition, null, "value")).get(60, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError("A record for partition " + partition + " was not taken", e);
        }
        return (System.nanoTime() - began) / 1e6;
    }
}
