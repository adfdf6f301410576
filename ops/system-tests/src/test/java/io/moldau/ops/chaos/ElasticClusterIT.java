package io.moldau.ops.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.check.ReadBack;
import io.moldau.ops.chaos.load.History;
import io.moldau.ops.chaos.load.JavaLoad;
import io.moldau.ops.chaos.load.LiveReader;
import io.moldau.ops.chaos.load.LoadPlan;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.FreePorts;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clusters of processes that grow and shrink by the manual's commands, under acks=all load and ten changes of the
/// metadata a second.
@RunsIn(Part.BALANCE)
class ElasticClusterIT {

    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 12;
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final Duration LONGEST_PAUSE = Await.patienceFor(Duration.ofSeconds(2));

    @TempDir
    private Path folder;

    private final Map<Integer, Integer> ports = new ConcurrentHashMap<>();
    private final Map<Integer, NodeProcess> nodes = new ConcurrentHashMap<>();

    @AfterEach
    void killAll() {
        nodes.values().forEach(NodeProcess::close);
    }

    @Test
    void oneNodeGrowsToFiveControllersAndFourBrokersAndShrinksToThree() throws Exception {
        start(1, "");
        String join = "--join " + controller(1);
        try (var work = new Work(client(1))) {
            together(id -> start(id, join), 2, 3);
            work.awaitVoters("1 to 3 nodes", 1, 2, 3);
            work.run("topics alter --all --replication-factor 3 --wait");
            assertThat(work.replicas())
                    .allSatisfy(replicas -> assertThat(replicas).hasSize(3));

            start(4, join + " --roles broker");
            work.run("topics move " + TOPIC + " 0 --replicas 4,1,2");
            together(id -> start(id, join + " --roles controller"), 5, 6);
            work.awaitVoters("3 to 5 controllers", 1, 2, 3, 5, 6);

            // The founder leads the quorum, and is the only controller that the others' options name.
            work.run("quorum remove 1");
            work.run("quorum remove 5");
            node(5).stop();
            work.awaitVoters("5 to 3 controllers", 2, 3, 6);

            work.run("brokers drain 4");
            assertThat(work.replicas())
                    .allSatisfy(replicas -> assertThat(replicas).hasSize(3).doesNotContain(4));
            work.run("brokers remove 4");
            Await.until("the removed broker to exit", SOON, () -> !node(4).isAlive(), node(4)::output);
            assertThat(work.admin.describeCluster().nodes().get()).hasSize(3);

            node(3).stop();
            startAgain(3);
            work.awaitVoters("a restart", 2, 3, 6);
            work.finish();
        }
    }

    @Test
    void fixedVotersBecomeDynamicAndAreReplaced() throws Exception {
        String voters =
                IntStream.of(1, 2, 3).mapToObj(id -> id + "@" + controller(id)).collect(Collectors.joining(","));
        String dynamic = "-o controller.quorum.bootstrap.servers=" + controllers(1, 2, 3);
        together(id -> start(id, "--roles controller -o controller.quorum.voters=" + voters), 1, 2, 3);
        start(9, "--roles broker -o controller.quorum.voters=" + voters);
        try (var work = new Work(client(9))) {
            start(4, "--roles controller " + dynamic);
            for (int id = 1; id <= 3; id++) {
                assertThat(work.attempt("quorum add 4").output()).contains("fixed by controller.quorum.voters");
                node(id).stop();
                start(id, "--roles controller " + dynamic);
                work.awaitVoters("converting " + id, 1, 2, 3);
            }

            work.run("quorum replace 1 --with 4");
            node(1).stop();
            work.awaitVoters("another controller", 2, 3, 4);

            var lost = work.directoryOf(2);
            node(2).stop();
            Files.move(node(2).data(), folder.resolve("old-disk"));
            startAgain(2);
            work.run("quorum replace 2");
            work.awaitVoters("another disk", 2, 3, 4);
            assertThat(work.directoryOf(2)).isNotEqualTo(lost);
            assertThat(work.quorum().nodes()).containsOnlyKeys(2, 3, 4);
            work.finish();
        }
    }

    /// With the settings of `docker/kubernetes`. A StatefulSet starts and stops its pods in parallel.
    @Test
    void theReplicaCountOfAStatefulSetIsEnough() throws Exception {
        String bootstrap = "-o controller.quorum.bootstrap.servers=" + controllers(100, 101, 102);
        IntConsumer pod = id -> start(
                id,
                "--roles controller " + bootstrap + " -o controller.quorum.auto.join.enable=true"
                        + " -o moldau.quorum.min.voters=3 -o moldau.quorum.surplus.voter.timeout.ms=5000");
        together(pod, 100, 101, 102);
        start(200, "--roles broker " + bootstrap);
        try (var work = new Work(client(200))) {
            together(pod, 103, 104);
            work.awaitVoters("3 to 5", 100, 101, 102, 103, 104);

            for (int id = 104; id >= 100; id--) {
                node(id).stop();
                assertThat(work.voters()).contains(100, 101, 102);
                startAgain(id);
                work.awaitVoters("restarting " + id, 100, 101, 102, 103, 104);
            }

            together(id -> node(id).stop(), 103, 104);
            assertThat(work.voters()).containsOnly(100, 101, 102);
            assertThat(work.quorum().nodes()).containsOnlyKeys(100, 101, 102);
            work.awaitVoters("5 to 3", 100, 101, 102);

            together(pod, 103, 104);
            work.awaitVoters("3 to 5 with old volumes", 100, 101, 102, 103, 104);

            together(id -> node(id).kill(), 103, 104);
            work.awaitVoters("5 to 3 without a stop", 100, 101, 102);
            together(pod, 103, 104);
            work.awaitVoters("3 to 5 after an unseen removal", 100, 101, 102, 103, 104);
            work.finish();
        }
    }

    // ---- Nodes.

    /// The port for clients; the next one is the controller's.
    private synchronized int port(int id) {
        return ports.computeIfAbsent(id, _ -> {
            int port = FreePorts.next();
            for (int next = FreePorts.from(port + 1); next != port + 1; next = FreePorts.from(port + 1)) {
                port = next;
            }
            return port;
        });
    }

    private String client(int id) {
        return "localhost:" + port(id);
    }

    private String controller(int id) {
        return "127.0.0.1:" + (port(id) + 1);
    }

    private String controllers(int... ids) {
        return IntStream.of(ids).mapToObj(this::controller).collect(Collectors.joining(","));
    }

    private void start(int id, String options) {
        String words = "--id " + id + " --port " + port(id) + " -o admin.listener= " + options;
        nodes.put(id, NodeProcess.startWithOptions(folder.resolve("data" + id), List.of(words.split(" "))));
    }

    private void startAgain(int id) {
        nodes.put(id, node(id).startAgain());
    }

    private NodeProcess node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    private static void together(IntConsumer action, int... ids) {
        CompletableFuture.allOf(IntStream.of(ids)
                        .mapToObj(id -> CompletableFuture.runAsync(() -> action.accept(id), Thread.ofPlatform()::start))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    /// The clients, and the operator's commands.
    private final class Work implements AutoCloseable {
        private final String bootstrap;
        private final History history = new History();
        private final Map<String, Duration> pauses = new LinkedHashMap<>();
        private final Admin admin;
        private final JavaLoad load;
        private final LiveReader reader;
        private final MetadataProbe probe;

        Work(String bootstrap) throws Exception {
            this.bootstrap = bootstrap;
            attempt("topics create " + TOPIC + " --partitions " + PARTITIONS + " --replication-factor 1")
                    .succeeded();
            admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
            reader = new LiveReader(bootstrap, TOPIC, "reader", history);
            load = new JavaLoad(new LoadPlan(bootstrap, TOPIC, PARTITIONS, 1, 200, 100), history);
            probe = new MetadataProbe(bootstrap, TOPIC, history);
            Await.until("the first records", SOON, () -> reader.records() > PARTITIONS, history.failures()::toString);
            probe.takeLongest();
        }

        Ran attempt(String command) throws Exception {
            return Ran.moldau((command + " -b " + bootstrap).split(" "));
        }

        void run(String command) throws Exception {
            attempt(command).succeeded();
            measure(command);
        }

        QuorumInfo quorum() throws Exception {
            return admin.describeMetadataQuorum().quorumInfo().get();
        }

        Set<Integer> voters() throws Exception {
            return quorum().voters().stream()
                    .map(QuorumInfo.ReplicaState::replicaId)
                    .collect(Collectors.toSet());
        }

        List<String> directoryOf(int id) throws Exception {
            return quorum().voters().stream()
                    .filter(voter -> voter.replicaId() == id)
                    .map(voter -> voter.replicaDirectoryId().toString())
                    .toList();
        }

        /// Of every partition, those of internal topics too.
        List<List<Integer>> replicas() throws Exception {
            var all = new ArrayList<List<Integer>>();
            for (var topic : admin.describeTopics(List.of(TOPIC, "__consumer_offsets"))
                    .allTopicNames()
                    .get()
                    .values()) {
                topic.partitions()
                        .forEach(it -> all.add(
                                it.replicas().stream().map(node -> node.id()).toList()));
            }
            return all;
        }

        /// Until these are the voters, and each has caught up since this call.
        void awaitVoters(String step, Integer... ids) throws Exception {
            long end = quorum().highWatermark();
            Await.until(
                    "the voters " + List.of(ids) + " after " + step,
                    SOON,
                    () -> voters().equals(Set.of(ids))
                            && quorum().voters().stream().allMatch(voter -> voter.logEndOffset() > end),
                    () -> nodes.values().stream().map(NodeProcess::output).collect(Collectors.joining("\n")));
            measure(step);
        }

        private void measure(String step) {
            pauses.put(step, Duration.ofNanos(probe.takeLongest().nanos()));
        }

        void finish() throws Exception {
            probe.close();
            measure("the end");
            load.finish();
            Await.until(
                    "the consumer to catch up",
                    SOON,
                    () -> reader.records() >= history.acknowledgedCount(),
                    history.failures()::toString);
            reader.finish();
            var findings = new ReadBack(bootstrap, TOPIC).check(PARTITIONS, history, reader);
            System.out.printf(
                    "ELASTIC %d records, longest producer gap %.2f s, longest change of metadata in each step: %s%n",
                    history.acknowledgedCount(), history.takeGaps().partition().seconds(), pauses);
            assertThat(findings.clean()).as("%s", findings).isTrue();
            assertThat(history.failures()).isEmpty();
            assertThat(history.failedCount()).isZero();
            assertThat(pauses).allSatisfy((_, pause) -> assertThat(pause).isLessThanOrEqualTo(LONGEST_PAUSE));
        }

        @Override
        public void close() {
            probe.close();
            load.close();
            reader.close();
            admin.close(Duration.ZERO);
        }
    }
}
