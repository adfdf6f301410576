package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes that join a cluster by naming one of its controllers, and leave it again.
class JoiningTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path data;

    /// Of node N: 2N for clients, 2N + 1 for controllers.
    private final List<Integer> ports = TestCluster.freePorts(12);

    private String client(int id) {
        return "127.0.0.1:" + ports.get(2 * id);
    }

    private String controller(int id) {
        return "127.0.0.1:" + ports.get(2 * id + 1);
    }

    private TestCluster first() {
        return new TestCluster(data).add(1, "listeners", "PLAINTEXT://" + client(1) + ",CONTROLLER://" + controller(1));
    }

    private TestCluster join(TestCluster cluster, int id, String role, String address) {
        return cluster.add(
                id,
                "process.roles",
                role,
                "listeners",
                role.equals("broker") ? "PLAINTEXT://" + client(id) : "CONTROLLER://" + controller(id),
                "controller.quorum.bootstrap.servers",
                address,
                "controller.quorum.auto.join.enable",
                "true",
                "moldau.join.only",
                "true");
    }

    private static List<ReplicaState> voters(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().voters();
    }

    private static void awaitVoters(Admin admin, Integer... ids) throws Exception {
        Await.whileTrue(() -> !voters(admin).stream()
                .map(ReplicaState::replicaId)
                .collect(Collectors.toSet())
                .equals(Set.of(ids)));
    }

    private static void awaitRegistered(Node node, Integer... ids) throws Exception {
        Await.whileTrue(() -> !node.metadata().image().cluster().controllers().stream()
                .map(ControllerRegistration::id)
                .collect(Collectors.toSet())
                .equals(Set.of(ids)));
    }

    @Test
    @RunsIn(Part.CI)
    void nodesOutliveTheOnlyControllerThatTheirSettingsName() throws Exception {
        try (TestCluster cluster = first().start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", client(1) + "," + client(4)))) {
            join(cluster, 2, "controller", controller(1));
            join(cluster, 3, "controller", controller(1)).start();
            awaitVoters(admin, 1, 2, 3);

            // The founder names nobody, and still follows once it is removed.
            remove(admin, 1);
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            Await.whileTrue(() -> cluster.node(1).metadata().image().topics().topic("orders") == null);
            // As an observer it still leads new nodes to the voters.
            join(cluster, 4, "broker", controller(1)).start();
            remove(admin, 3);
            cluster.stop(1);
            awaitRegistered(cluster.node(2), 2, 3);
            // It joins by itself, but not after a removal.
            awaitVoters(admin, 2);

            cluster.stop(3);
            cluster.stop(4);
            cluster.begin(3);
            cluster.begin(4).awaitReady(PATIENCE);
            awaitVoters(admin, 2, 3);
        }
    }

    @Test
    @RunsIn(Part.CI)
    void aVoterDoesNotFollowAQuorumThatWasRestoredFromBeforeItJoined() throws Exception {
        try (TestCluster cluster = first().start()) {
            cluster.stop(1);
            AcceptedMetadataTest.copy(data.resolve("node-1"), data.resolve("backup"));
            join(cluster, 2, "controller", controller(1)).start();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", client(1)))) {
                awaitVoters(admin, 1, 2);
            }
            createTopic("young");
            Await.whileTrue(() -> cluster.node(2).metadata().image().topics().topic("young") == null);
            cluster.stop(1);
            var original =
                    Objects.requireNonNull(cluster.node(2).view().quorum().get());
            // Its node can then load the metadata from its own controller, and sees no conflict.
            original.takeSnapshot().get();
            cluster.stop(2);
            Files.move(data.resolve("node-1"), data.resolve("lost"));
            Files.move(data.resolve("backup"), data.resolve("node-1"));
            // With a later term, the restored voter looks as if it had removed the other.
            cluster.begin(1).awaitReady(PATIENCE);
            while (cluster.node(1).metadata().image().provenance().epoch()
                    <= original.applied().position().term() + 1) {
                cluster.stop(1);
                cluster.begin(1).awaitReady(PATIENCE);
            }
            for (int i = 0; i <= original.applied().position().index(); i++) {
                createTopic("other-" + i);
            }

            assertThatVoterRefuses(cluster);

            // As with a separate metadata disk beside a new data disk, which takes the restored position.
            cluster.stop(2);
            Files.write(
                    data.resolve("node-2").resolve(PositionFile.NAME),
                    Files.readAllBytes(data.resolve("node-1").resolve(PositionFile.NAME)));
            assertThatVoterRefuses(cluster);
        }
    }

    private static void assertThatVoterRefuses(TestCluster cluster) {
        Node second = cluster.begin(2);

        var quorum = Objects.requireNonNull(second.view().quorum().get());
        Await.until(
                "the observer's refusal",
                () -> cluster.hazards(2).all().stream()
                        .anyMatch(it -> it.kind() == Hazard.STALE_METADATA
                                && it.subject().equals("quorum observer")));
        assertThat(quorum.applied().image().topics().topic("other-0")).isNull();
    }

    private void createTopic(String name) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", client(1)))) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
        }
    }

    private static void remove(Admin admin, int id) throws Exception {
        Uuid directory = voters(admin).stream()
                .filter(voter -> voter.replicaId() == id)
                .findFirst()
                .orElseThrow()
                .replicaDirectoryId();
        // The addition before it may still be ending.
        Await.whileTrue(() -> admin.removeRaftVoter(id, directory)
                .all()
                .toCompletionStage()
                .handle((_, failure) -> failure instanceof org.apache.kafka.common.errors.TimeoutException)
                .toCompletableFuture()
                .join());
        assertThat(voters(admin)).extracting(ReplicaState::replicaId).doesNotContain(id);
    }

    @Test
    void aWrongAddressOrATakenIdIsRefusedBeforeAnythingIsWritten() throws Exception {
        try (TestCluster cluster = first().start();
                TestCluster others = new TestCluster(data.resolve("others"))) {
            assertThatThrownBy(
                            () -> join(others, 2, "controller", controller(2)).begin(2))
                    .hasMessageContaining("its own controller listener");
            assertThatThrownBy(() -> join(others, 2, "broker", client(1)).begin(2))
                    .hasMessageContaining(client(1) + " is a broker's listener");
            assertThatThrownBy(() -> join(others, 2, "controller", controller(1))
                            .set(2, "node.id", "1")
                            .begin(2))
                    .hasMessageContaining("A running node of this cluster has id 1")
                    .hasMessageContaining("--id 2");

            assertThat(Files.exists(data.resolve("others/node-2/meta.properties")))
                    .isFalse();
            awaitRegistered(cluster.node(1), 1);
            assertThat(cluster.node(1).metadata().image().cluster().controllers())
                    .flatExtracting(ControllerRegistration::listeners)
                    .singleElement()
                    .satisfies(listener -> assertThat(listener.port()).isEqualTo(ports.get(3)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstNodeEndsIfItFoundsASecondClusterOnAnEmptyDisk(boolean sameClusterId) throws Exception {
        Map<String, String> pinned = sameClusterId ? Map.of("moldau.cluster.id", "4L6g3nShT-eMCtK--X86sw") : Map.of();
        TestCluster founder = first();
        pinned.forEach((key, value) -> founder.set(1, key, value));
        try (TestCluster cluster = founder.start()) {
            join(cluster, 2, "controller", controller(1)).start();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", client(1)))) {
                awaitVoters(admin, 1, 2);
            }
            cluster.stop(1);

            var faults = new FaultHandler.Recording();
            Map<String, String> settings = new HashMap<>(pinned);
            settings.put("log.dirs", data.resolve("empty").toString());
            settings.put("listeners", "PLAINTEXT://" + client(1) + ",CONTROLLER://" + controller(1));
            try (Node _ = Node.start(
                    NodeConfig.fromProperties(settings), NodeServices.real().withFaults(faults))) {
                Await.whileTrue(() -> faults.faults().isEmpty());
            }

            assertThat(faults.faults().getFirst().cause()).hasMessageContaining("start it with --join");
        }
    }

    /// As the pods of a StatefulSet do, with one permanent voter in place of three.
    @Test
    void surplusVotersLeaveWhenTheyStopAndReturnWithTheirOldDisks() throws Exception {
        TestCluster nodes = first().set(1, "controller.quorum.auto.join.enable", "true");
        for (int id = 2; id <= 3; id++) {
            join(nodes, id, "controller", controller(1)).set(id, "moldau.quorum.min.voters", "1");
        }
        try (TestCluster cluster = nodes.start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", client(1)))) {
            awaitVoters(admin, 1, 2, 3);

            var other = CompletableFuture.runAsync(() -> cluster.stop(2), Thread.ofPlatform()::start);
            cluster.stop(3);
            other.join();
            awaitVoters(admin, 1);
            awaitRegistered(cluster.node(1), 1);

            cluster.start();
            awaitVoters(admin, 1, 2, 3);
        }
    }
}
