package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.recovery.MetadataCopyFormat;
import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.chaos.cluster.Volumes;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Controllers are destroyed under acks=all load, and `moldau quorum recover` brings the cluster back.
@Timeout(600)
@RunsIn(Part.SAFETY)
class QuorumRecoveryIT {
    private static final String TOPIC = "orders";
    private static final int[] BROKERS = {1, 2, 3};

    @TempDir
    private Path folder;

    @Test
    @RunsIn({Part.CI, Part.SAFETY})
    void twoOfThreeFixedVotersAreLostThenAllThree() throws Exception {
        try (Drill drill = Drill.start(plan().controllers(7, 8, 9).brokers(BROKERS))) {
            drill.write(TOPIC, 1, 2, 3);
            try (var load = new AcknowledgedLoad(drill.cluster().bootstrap(), TOPIC)) {
                // The survivor lacks a topic, and has broker 3 in an ISR that it has left.
                drill.kill(9);
                drill.kill(3);
                drill.awaitInSync(TOPIC, 2);
                drill.write("young", 2, 1);
                load.awaitProgress();
                drill.kill(7, 8);

                recover(drill, 9, "--confirm").succeeded();
                useBootstrapServers(drill, 9);
                drill.launch(9);
                drill.awaitHazard(1, "no_complete_replica");
                assertThat(finish(drill).output()).contains("wait for their replicas on the brokers [3]");

                // The old majority returns before the broker that has missed the recovery.
                drill.launch(7, 8);
                drill.awaitHazard(7, "controller_superseded");
                drill.awaitHazard(8, "controller_superseded");
                drill.launch(3);
                load.awaitProgress();
                drill.awaitInSync(TOPIC, 3);
                finish(drill).succeeded();
                assertThat(AdminPages.isReady(drill.node(9))).isTrue();
                rejoin(drill, 7, 8);

                drill.write("younger", 3, 1);
                drill.wipe(7, 8, 9);
                recover(drill, 8, "--node-id", "8", "--confirm").succeeded();
                long start = System.nanoTime();
                drill.launch(8);
                drill.awaitHazard(1, "recovery_unfinished");
                load.awaitProgress();
                System.out.printf(
                        "writes resumed %d ms after the controller was launched%n",
                        (System.nanoTime() - start) / 1_000_000);
                finish(drill).succeeded();
                rejoin(drill, 7, 9);

                drill.kill(8);
                drill.write("last", 1, 2, 3);
                load.assertAllKept();
            }
            drill.assertKept("young");
            drill.assertKept("younger");
            for (int id : BROKERS) {
                assertThat(AdminPages.hasHazard(drill.node(id), "stray_logs")).isFalse();
            }
        }
    }

    @Test
    void combinedNodesGoOnWithoutTheTwoThatAreGone() throws Exception {
        ClusterPlan plan = plan().combined(3).dynamicQuorum().with("controller.quorum.auto.join.enable", "true");
        try (Drill drill = Drill.start(plan)) {
            drill.awaitVoters(3);
            drill.write(TOPIC, 1, 2, 3);
            try (var load = new AcknowledgedLoad(drill.cluster().bootstrap(), TOPIC)) {
                load.awaitProgress();
                drill.awaitInSync(TOPIC, 3);
                drill.kill(1, 2, 3);
                Volumes.wipe(data(drill, 1));

                recover(drill, 3, "--without-broker", "1", "--confirm").succeeded();
                useBootstrapServers(drill, 2, 3);
                drill.launch(3);
                drill.awaitHazard(3, "no_complete_replica");
                // An old voter: its controller stays out, and its broker joins.
                drill.launch(2);
                drill.awaitHazard(2, "controller_superseded");
                load.awaitProgress();
                finish(drill).succeeded();

                rejoin(drill, 1, 2);
                drill.awaitInSync(TOPIC, 3);
                load.awaitProgress();
                load.assertAllKept();
            }
        }
    }

    @ParameterizedTest(name = "added again at once: {0}")
    @ValueSource(booleans = {false, true})
    void anAddedPartitionThatIsLostLeavesNoOffsetsOrTransactions(boolean addsAtOnce) throws Exception {
        var kept = new TopicPartition(TOPIC, 0);
        var lost = new TopicPartition(TOPIC, 1);
        var transactional = Map.<String, Object>of("transactional.id", "writer");
        ClusterPlan plan = Drill.unreplicated(folder)
                .with("offsets.topic.replication.factor", "1")
                .with("transaction.state.log.replication.factor", "1")
                .with("transaction.state.log.min.isr", "1");
        try (Drill drill = Drill.start(plan.controllers(9).brokers(1))) {
            drill.write(TOPIC, 1);
            commit(drill, kept);
            try (var first = TextClients.producer(drill.cluster().bootstrap(), transactional)) {
                first.initTransactions();
            }
            drill.kill(9);
            Volumes.copy(data(drill, 9), folder.resolve("older"));
            drill.launch(9);
            addPartition(drill);
            var open = TextClients.producer(drill.cluster().bootstrap(), transactional);
            try {
                open.initTransactions();
                open.beginTransaction();
                open.send(new ProducerRecord<>(TOPIC, 1, "k", "lost")).get();
                commit(drill, lost);
                drill.wipe(9);
                drill.kill(1);
            } finally {
                open.close(Duration.ZERO);
            }
            Volumes.copy(folder.resolve("older"), data(drill, 9));

            Ran.moldau("quorum", "recover", "--data", data(drill, 9).toString(), "--without-copies", "--confirm")
                    .succeeded();
            useBootstrapServers(drill, 1, 9);
            drill.launch(9, 1);
            if (addsAtOnce) {
                retryAddingPartition(drill);
            }
            drill.awaitReady(9, 1);

            try (var admin = drill.admin();
                    var next = TextClients.producer(drill.cluster().bootstrap(), transactional)) {
                drill.await(
                        "only the offset of " + kept,
                        () -> admin.listConsumerGroupOffsets("readers")
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .equals(Map.of(kept, new OffsetAndMetadata(1))));
                next.initTransactions();
                if (!addsAtOnce) {
                    addPartition(drill);
                }
                next.beginTransaction();
                var sent = next.send(new ProducerRecord<>(TOPIC, 1, "k", "new"));
                next.commitTransaction();
                // The abort of the open transaction writes a marker if the partition exists by then.
                assertThat(sent.get().offset()).isEqualTo(addsAtOnce ? 1 : 0);
                assertThat(TextClients.read(drill.cluster().bootstrap(), lost, 0))
                        .containsExactly("k=new");
            }
            drill.assertKept(TOPIC);
        }
    }

    /// Without a pause, so that a coordinator's election and the new partition can arrive in one batch of metadata.
    private static void retryAddingPartition(Drill drill) throws Exception {
        try (var admin = drill.admin()) {
            Await.whileTrue(() -> admin.createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(2)))
                    .all()
                    .toCompletionStage()
                    .handle((_, failure) -> failure != null)
                    .toCompletableFuture()
                    .join());
        }
    }

    private static void addPartition(Drill drill) throws Exception {
        try (var admin = drill.admin()) {
            admin.createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
        }
    }

    private static void commit(Drill drill, TopicPartition partition) throws Exception {
        try (var admin = drill.admin()) {
            admin.alterConsumerGroupOffsets("readers", Map.of(partition, new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
    }

    private ClusterPlan plan() {
        return ClusterPlan.of(Subject.MOLDAU, folder).with("min.insync.replicas", "2");
    }

    private static Path data(Drill drill, int id) {
        return drill.node(id).plan().data();
    }

    /// With the copies of all brokers that have one.
    private static Ran recover(Drill drill, int controller, String... more) throws Exception {
        var words = new ArrayList<>(
                List.of("quorum", "recover", "--data", data(drill, controller).toString()));
        IntStream.of(BROKERS)
                .mapToObj(id -> data(drill, id).resolve(MetadataCopyFormat.FILE_NAME))
                .filter(Files::exists)
                .forEach(copy -> words.add("--from=" + copy));
        words.addAll(List.of(more));
        Ran ran = Ran.moldau(words.toArray(String[]::new));
        System.out.println(ran.output());
        return ran;
    }

    private static Ran finish(Drill drill) throws Exception {
        return Ran.moldau("quorum", "recover", "--finish", "-b", drill.cluster().bootstrap());
    }

    private static void useBootstrapServers(Drill drill, int... ids) {
        for (int id : ids) {
            drill.node(id).reconfigure(settings -> {
                settings.remove("controller.quorum.voters");
                settings.put(
                        "controller.quorum.bootstrap.servers", drill.cluster().controllerBootstrap());
                settings.put("controller.quorum.auto.join.enable", "true");
            });
        }
    }

    /// As the hazard of a fenced voter says.
    private void rejoin(Drill drill, int... ids) throws IOException {
        drill.kill(ids);
        for (int id : ids) {
            Path log = data(drill, id).resolve("__cluster_metadata");
            if (Files.exists(log)) {
                Files.move(log, Files.createTempDirectory(folder, "aside").resolve("log"));
            }
        }
        useBootstrapServers(drill, ids);
        drill.launch(ids);
        drill.awaitVoters(3);
        drill.awaitReady(ids);
    }
}
