package io.moldau.ops.migration;

import static io.moldau.ops.migration.MigratingCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.migration.MigratingCluster.Layout;
import io.moldau.ops.migration.MigratingCluster.Member;
import io.moldau.ops.migration.MigratingCluster.Release;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Adopts clusters of Apache Kafka with the commands of `migration.md`, under clients that stay connected.
@Timeout(900)
@RunsIn({Part.VERIFY, Part.MIGRATION})
class AdoptIT {

    private static final boolean KILLED = true;
    private static final boolean STOPPED = false;

    @TempDir
    private Path folder;

    @Test
    void oneNodeOf44Stopped() throws Exception {
        adopt(Release.KAFKA_4_4, Layout.ONE_NODE, STOPPED);
    }

    @Test
    @RunsIn(Part.MIGRATION)
    void oneNodeOf44Killed() throws Exception {
        adopt(Release.KAFKA_4_4, Layout.ONE_NODE, KILLED);
    }

    @Test
    @RunsIn(Part.MIGRATION)
    void oneNodeOf39Stopped() throws Exception {
        adopt(Release.KAFKA_3_9, Layout.ONE_NODE, STOPPED);
    }

    @Test
    @RunsIn(Part.MIGRATION)
    void oneNodeOf39Killed() throws Exception {
        adopt(Release.KAFKA_3_9, Layout.ONE_NODE, KILLED);
    }

    @Test
    @RunsIn(Part.MIGRATION)
    void threeNodesOf44Stopped() throws Exception {
        adopt(Release.KAFKA_4_4, Layout.DYNAMIC_VOTERS, STOPPED);
    }

    @Test
    @RunsIn(Part.MIGRATION)
    void threeNodesOf44Killed() throws Exception {
        adopt(Release.KAFKA_4_4, Layout.STATIC_VOTERS, KILLED);
    }

    @Test
    @RunsIn(Part.MIGRATION)
    void threeNodesOf39Stopped() throws Exception {
        adopt(Release.KAFKA_3_9, Layout.SEPARATE_ROLES, STOPPED);
    }

    @Test
    @RunsIn(Part.MIGRATION)
    void threeNodesOf39Killed() throws Exception {
        adopt(Release.KAFKA_3_9, Layout.STATIC_VOTERS, KILLED);
    }

    private void adopt(Release release, Layout layout, boolean kill) throws Exception {
        try (var cluster = new MigratingCluster(folder, release, layout);
                var tenant = new Tenant(cluster)) {
            cluster.formatAndStartKafka();
            tenant.moveIn();
            if (release == Release.KAFKA_4_4) {
                tenant.joinWithConsumerProtocol();
            }
            Member first = cluster.members().getFirst();
            boolean threeVoters = layout == Layout.STATIC_VOTERS || layout == Layout.DYNAMIC_VOTERS;
            if (threeVoters) {
                // From here on its metadata and its replicas are stale.
                first.stop(kill);
                tenant.writeOrders();
            }
            if (layout != Layout.ONE_NODE) {
                tenant.beginReassignment();
            }
            tenant.remember();
            cluster.stop(kill);

            assertThat(first.run("1. Check").succeeded()).contains("can be adopted");
            for (Member member : cluster.members()) {
                assertThat(member.run("3. Adopt").succeeded()).contains("is adopted");
                member.startMoldau();
                if (threeVoters && member.id == 2) {
                    first.awaitOutput("have not reported their metadata: [3]");
                }
            }
            for (Member member : cluster.members()) {
                member.awaitOutput("is ready");
            }
            Await.until("a leader for every partition", PATIENCE, () -> allLed(tenant), cluster::outputs);

            tenant.assertUnchanged();
            tenant.assertClientsContinue();
            if (layout != Layout.ONE_NODE) {
                tenant.finishReassignment();
            }
            if (threeVoters) {
                Await.until(
                        "three voters",
                        PATIENCE,
                        () -> tenant.admin()
                                        .describeMetadataQuorum()
                                        .quorumInfo()
                                        .get()
                                        .voters()
                                        .size()
                                == 3);
            }
            if (release == Release.KAFKA_3_9) {
                assertThat(first.run("5. Verify").succeeded()).contains("orders", "billing");
                cluster.stop(STOPPED);
                assertThat(first.run("Going back").output()).contains("cannot return to Kafka");
                first.startKafka();
                assertThat(first.awaitExit()).as("Kafka's exit status").isNotZero();
            }
        }
    }

    private static boolean allLed(Tenant tenant) throws Exception {
        var names = tenant.admin().listTopics().names().get();
        return tenant.admin().describeTopics(names).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition ->
                        partition.leader() != null && !partition.leader().isEmpty());
    }

    @Test
    @RunsIn(Part.MIGRATION)
    void goesBackAfterBrokersHaveStartedWithoutTheirController() throws Exception {
        try (var cluster = new MigratingCluster(folder, Release.KAFKA_4_4, Layout.SEPARATE_ROLES);
                var tenant = new Tenant(cluster)) {
            cluster.formatAndStartKafka();
            tenant.moveIn();
            tenant.remember();
            Member controller = cluster.members().getFirst();
            assertThat(controller.run("1. Check").output()).contains("in use by a running node");
            assertThat(newBrokerOf(controller).output()).contains("is a KRaft controller of Apache Kafka");
            for (Member broker : cluster.brokers()) {
                broker.stop(STOPPED);
                broker.run("3. Adopt").succeeded();
                broker.startMoldau();
                broker.awaitOutput("is a KRaft controller of Apache Kafka");
            }
            controller.stop(STOPPED);
            try (var _ = emptyControllerInPlaceOf(controller)) {
                for (Member broker : cluster.brokers()) {
                    assertThat(broker.awaitExit()).isNotZero();
                    assertThat(broker.output()).contains("older than what this node had seen under Apache Kafka");
                }
            }
            controller.run("3. Adopt").succeeded();

            for (Member member : cluster.members()) {
                member.run("Going back").succeeded();
            }
            for (Member member : cluster.members()) {
                member.startKafka();
            }

            tenant.assertUnchanged();
            tenant.assertClientsContinue();
        }
    }

    private NodeProcess emptyControllerInPlaceOf(Member controller) throws Exception {
        return NodeProcess.startWithFile(Files.write(
                folder.resolve("empty.properties"),
                List.of(
                        "process.roles=controller",
                        "node.id=1",
                        "admin.listener=",
                        "log.dirs=" + folder.resolve("empty"),
                        "moldau.cluster.id=" + MigratingCluster.CLUSTER_ID,
                        "listeners=CONTROLLER://127.0.0.1:" + controller.controllerPort,
                        "controller.listener.names=CONTROLLER",
                        "controller.quorum.voters=1@127.0.0.1:" + controller.controllerPort)));
    }

    private Ran newBrokerOf(Member controller) throws Exception {
        var words =
                new ArrayList<>(List.of("start", "--data", folder.resolve("new").toString()));
        for (String setting : List.of(
                "process.roles=broker",
                "node.id=9",
                "admin.listener=",
                "listeners=PLAINTEXT://127.0.0.1:" + NodeProcess.freePort(),
                "controller.listener.names=CONTROLLER",
                "controller.quorum.voters=1@127.0.0.1:" + controller.controllerPort)) {
            words.addAll(List.of("-o", setting));
        }
        return Ran.moldau(words.toArray(String[]::new));
    }
}
