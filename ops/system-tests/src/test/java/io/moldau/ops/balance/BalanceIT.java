package io.moldau.ops.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.cli.Tool;
import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three skewed brokers and a fourth, under load. Only the long form has the machine to itself, and judges latency.
@RunsIn({Part.CI, Part.BALANCE})
class BalanceIT {

    private static final boolean LONG = Boolean.getBoolean("moldau.long");
    private static final List<String> TOPICS = List.of("bulk", "steady", "hot");
    private static final int BULK_PARTITIONS = 36;
    private static final int BULK_RECORD_BYTES = 500_000;

    /// For the headers of the load's batches, and a remainder of the bulk load that is far below a hot partition.
    private static final int SPARE_BYTES_PER_SECOND = 100_000;

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aFourthBrokerGetsItsShareAndAHotPairIsSeparated() throws Exception {
        // The skew is made by manual assignments, which would otherwise stay for a day.
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(3)
                .brokers(4)
                .with("moldau.balance.mode", "advise")
                .with("moldau.balance.manual.hold.ms", "0")
                .with("moldau.balance.settle.ms", "10000");
        try (var cluster = ClusterProcesses.start(plan, List.of(1, 2, 3))) {
            createSkewedTopics(cluster);
            cluster.node(4).start();
            var recordBytes = new HashMap<TopicPartition, Integer>();
            IntStream.range(0, 10).forEach(partition -> recordBytes.put(new TopicPartition("steady", partition), 100));
            IntStream.range(0, 2).forEach(partition -> recordBytes.put(new TopicPartition("hot", partition), 5_000));
            try (var load = new TimedLoad(cluster.bootstrap(), recordBytes)) {
                cluster.await(
                        "advice",
                        Duration.ofMinutes(2),
                        () -> moldau(cluster, "balance status").contains("Advises"));
                Await.pass(Duration.ofSeconds(10));
                awaitOnlyTheLoadIsReported(cluster, load);
                var _ = load.takeP99Ms();
                Await.pass(Duration.ofSeconds(LONG ? 20 : 2));
                double baseline = load.takeP99Ms();
                long[] before = bytes(cluster);
                System.out.println(moldau(cluster, "balance status --limit 60"));

                long start = System.nanoTime();
                moldau(cluster, "configs set broker default moldau.balance.mode=on");
                String status = moldau(cluster, "balance status --wait --max-wait 600 --json");
                double seconds = (System.nanoTime() - start) / 1e9;
                double during = load.takeP99Ms();

                long[] leaders = cluster.view().leaderships(TOPICS).values().stream()
                        .mapToLong(it -> it)
                        .toArray();
                long[] after = bytes(cluster);
                double mean = LongStream.of(before).average().orElseThrow();
                double least = LongStream.of(before)
                        .mapToDouble(it -> Math.max(0, it - mean))
                        .sum();
                double moved = number(status, "completedBytes");
                System.out.println(moldau(cluster, "balance status"));
                System.out.printf(
                        "BALANCE: at rest after %.0f s; leaders %s; bytes %s, before %s; moved %.2f times the least;"
                                + " p99 %.1f ms, before %.1f ms%n",
                        seconds,
                        Arrays.toString(leaders),
                        Arrays.toString(after),
                        Arrays.toString(before),
                        moved / least,
                        during,
                        baseline);
                load.verify();
                assertBulkIsComplete(cluster);
                assertThat(leaders).hasSize(4);
                assertThat(spread(leaders)).as("leaders").isLessThanOrEqualTo(0.10);
                assertThat(spread(after)).as("bytes").isLessThanOrEqualTo(0.15);
                assertThat(moved).as("moved bytes").isLessThanOrEqualTo(1.3 * least);
                assertThat(cluster.view().leader("hot", 0))
                        .isNotEqualTo(cluster.view().leader("hot", 1));
                if (LONG) {
                    assertThat(during).as("p99 in ms").isLessThan(2 * baseline);
                }
            }
        }
    }

    /// While the bulk load still counts as traffic, the balancer also moves replicas to spread that.
    private static void awaitOnlyTheLoadIsReported(ClusterProcesses cluster, TimedLoad load) {
        // The first broker in the status has a replica of every partition.
        cluster.await(
                "a write rate without the bulk load",
                Duration.ofMinutes(2),
                () -> number(moldau(cluster, "balance status --json"), "writeBytesPerSecond")
                        <= load.bytesPerSecond() + SPARE_BYTES_PER_SECOND);
    }

    private static void createSkewedTopics(ClusterProcesses cluster) throws Exception {
        List<List<Integer>> skewed = List.of(List.of(1, 2), List.of(1, 3), List.of(1, 2), List.of(2, 1));
        cluster.view()
                .admin()
                .createTopics(List.of(
                        assigned("bulk", BULK_PARTITIONS, skewed),
                        assigned("steady", 10, skewed),
                        assigned("hot", 2, List.of(List.of(1, 2)))))
                .all()
                .get();
        try (var producer = TextClients.producer(cluster.bootstrap(), Map.of("acks", "all"))) {
            String value = "x".repeat(BULK_RECORD_BYTES);
            for (int partition = 0; partition < BULK_PARTITIONS; partition++) {
                for (int i = 0; i < bulkRecords(partition); i++) {
                    producer.send(new ProducerRecord<>("bulk", partition, "k", value))
                            .get();
                }
            }
        }
    }

    private static int bulkRecords(int partition) {
        return 20 + partition;
    }

    private static NewTopic assigned(String name, int partitions, List<List<Integer>> pattern) {
        return new NewTopic(
                name,
                IntStream.range(0, partitions)
                        .boxed()
                        .collect(Collectors.toMap(it -> it, it -> pattern.get(it % pattern.size()))));
    }

    private static void assertBulkIsComplete(ClusterProcesses cluster) {
        for (int partition = 0; partition < BULK_PARTITIONS; partition++) {
            assertThat(TextClients.read(cluster.bootstrap(), new TopicPartition("bulk", partition), 0)
                            .size())
                    .isEqualTo(bulkRecords(partition));
        }
    }

    private static long[] bytes(ClusterProcesses cluster) throws Exception {
        return cluster.view().admin().describeLogDirs(List.of(1, 2, 3, 4)).allDescriptions().get().values().stream()
                .mapToLong(directories -> directories.values().stream()
                        .flatMap(directory -> directory.replicaInfos().values().stream())
                        .mapToLong(replica -> replica.size())
                        .sum())
                .toArray();
    }

    /// The largest distance from the mean, as a share of it.
    private static double spread(long[] values) {
        double mean = LongStream.of(values).average().orElseThrow();
        return LongStream.of(values)
                .mapToDouble(value -> Math.abs(value / mean - 1))
                .max()
                .orElseThrow();
    }

    private static long number(String json, String field) {
        Matcher matcher = Pattern.compile('"' + field + "\": ?(\\d+)").matcher(json);
        assertThat(matcher.find()).as("%s in %s", field, json).isTrue();
        return Long.parseLong(matcher.group(1));
    }

    private static String moldau(ClusterProcesses cluster, String command) {
        var out = new StringWriter();
        var notes = new StringWriter();
        int status = Tool.run(
                InputStream.nullInputStream(),
                new PrintWriter(out, true),
                new PrintWriter(notes, true),
                (command + " -b " + cluster.bootstrap()).split(" ", -1));
        System.out.print(notes);
        assertThat(status).as("moldau %s: %s", command, notes).isZero();
        return out.toString();
    }
}
