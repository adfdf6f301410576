package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.Network;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.lifecycle.Startables;

/// A quorum of one container grows to three, as it does when a StatefulSet is scaled: the first names itself, and the
/// others name the first.
@Testcontainers(disabledWithoutDocker = true)
@RunsIn({Part.CI, Part.RELEASE})
class ControllersIT {

    private static final int FIRST = 101;
    private static final Duration SOON = Duration.ofMinutes(2);

    @Test
    void controllersJoinByThemselvesAndOutliveTheFirst() throws Exception {
        try (var clients = Network.newNetwork();
                var peers = Network.builder()
                        .createNetworkCmdModifier(create -> create.withInternal(true))
                        .build();
                var first = controller(FIRST).withPeers(clients, peers);
                var second = controller(FIRST + 1).withPeers(clients, peers);
                var third = controller(FIRST + 2).withPeers(clients, peers);
                var broker = broker().withPeers(clients, peers);
                var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            Startables.deepStart(first, broker).join();
            assertThat(voters(admin).keySet()).containsExactly(FIRST);
            create(admin, "before");

            Startables.deepStart(second, third).join();
            Conditions.await(
                    "three voters", SOON, () -> voters(admin).keySet().equals(Set.of(FIRST, FIRST + 1, FIRST + 2)));
            assertThat(status(broker).lines().filter(line -> line.matches(" *10\\d +(leader|voter)\\b.*")))
                    .hasSize(3);

            first.kill();
            Conditions.await("a topic without the first controller", SOON, () -> {
                create(admin, "after");
                return true;
            });
            first.close();

            // It comes back with an empty volume, and names another controller.
            try (var back = controller(FIRST)
                    .withPeers(clients, peers)
                    .with("MOLDAU_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", NodeContainer.peerName(FIRST + 1) + ":9093")) {
                Uuid lost = voters(admin).get(FIRST);
                back.start();
                Conditions.await("the first controller to be a voter again", SOON, () -> {
                    Map<Integer, Uuid> voters = voters(admin);
                    return voters.size() == 3 && !Objects.equals(voters.get(FIRST), lost);
                });
            }
            assertThat(admin.listTopics().names().get()).contains("before", "after");
        }
    }

    private static NodeContainer controller(int id) {
        return new NodeContainer(id)
                .with("MOLDAU_JVM_OPTS", "-XX:TieredStopAtLevel=1")
                .with("MOLDAU_PROCESS_ROLES", "controller")
                .with("MOLDAU_LISTENERS", "CONTROLLER://:9093")
                .with("MOLDAU_ALLOW_ANONYMOUS_LISTENERS", "CONTROLLER")
                .with("MOLDAU_ADVERTISED_LISTENERS", "CONTROLLER://" + NodeContainer.peerName(id) + ":9093")
                .with("MOLDAU_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", NodeContainer.peerName(FIRST) + ":9093")
                .with("MOLDAU_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE", "true")
                .withMemory(256);
    }

    private static NodeContainer broker() {
        var broker = new NodeContainer(1);
        return broker.with("MOLDAU_JVM_OPTS", "-XX:TieredStopAtLevel=1")
                .with("MOLDAU_PROCESS_ROLES", "broker")
                .with("MOLDAU_LISTENERS", "OUTSIDE://:9092,INSIDE://:19092")
                .with("MOLDAU_ALLOW_ANONYMOUS_LISTENERS", "OUTSIDE,INSIDE")
                .with(
                        "MOLDAU_ADVERTISED_LISTENERS",
                        "OUTSIDE://" + broker.bootstrap() + ",INSIDE://" + NodeContainer.peerName(1) + ":19092")
                .with("MOLDAU_INTER_BROKER_LISTENER_NAME", "INSIDE")
                .with(
                        "MOLDAU_LISTENER_SECURITY_PROTOCOL_MAP",
                        "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT")
                .with("MOLDAU_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", NodeContainer.peerName(FIRST) + ":9093");
    }

    private static void create(Admin admin, String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get(20, TimeUnit.SECONDS);
    }

    /// The command as an operator calls it, inside the broker's container.
    private static String status(NodeContainer broker) throws Exception {
        return broker.succeeds("moldau", "quorum", "status", "-b", NodeContainer.peerName(1) + ":19092");
    }

    /// Their directory ids by their node ids. To poll the command instead would start a JVM each time.
    private static Map<Integer, Uuid> voters(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get(10, TimeUnit.SECONDS).voters().stream()
                .collect(Collectors.toMap(
                        ReplicaState::replicaId, ReplicaState::replicaDirectoryId, (first, second) -> first));
    }
}
