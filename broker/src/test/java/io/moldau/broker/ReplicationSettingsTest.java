package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazard;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicationSettingsTest {
    @TempDir
    private Path data;

    @Test
    void aBrokersSettingsThatTheControllerLacksApplyOrRaiseAHazard() throws Exception {
        String controller = "127.0.0.1:" + TestCluster.freePorts(1).getFirst();
        try (TestCluster cluster = new TestCluster(data)
                        .add(1, "process.roles", "controller", "listeners", "CONTROLLER://" + controller)
                        .set(1, "controller.quorum.voters", "1@" + controller)
                        .addBroker(2)
                        .set(2, "default.replication.factor", "2")
                        .set(2, "min.insync.replicas", "2")
                        .addBroker(3)
                        .set(3, "default.replication.factor", "2")
                        .start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            var created = admin.createTopics(List.of(
                    new NewTopic("default", Optional.empty(), Optional.empty()),
                    new NewTopic("single", 1, (short) 1),
                    new NewTopic("assigned", Map.of(0, List.of(2)))));
            assertThat(created.replicationFactor("default").get()).isEqualTo(2);
            assertThat(created.replicationFactor("single").get()).isEqualTo(1);
            assertThat(created.replicationFactor("assigned").get()).isEqualTo(1);

            assertThat(cluster.hazards(3).all()).isEmpty();
            assertThat(cluster.hazards(2).all()).singleElement().satisfies(hazard -> {
                assertThat(hazard.kind()).isEqualTo(Hazard.OVERRIDDEN_SETTING);
                assertThat(hazard.text()).contains("moldau configs set broker default min.insync.replicas=2");
            });

            var remedy = new AlterConfigOp(new ConfigEntry("min.insync.replicas", "2"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(remedy)))
                    .all()
                    .get();
            Await.until("the hazard's end", () -> cluster.hazards(2).all().isEmpty());
        }
    }

    @Test
    @RunsIn(Part.CI)
    void aBrokerThatLacksTheControllersDurabilityRaisesAHazard() throws Exception {
        String controller = "127.0.0.1:" + TestCluster.freePorts(1).getFirst();
        try (TestCluster cluster = new TestCluster(data)
                        .add(1, "process.roles", "controller", "listeners", "CONTROLLER://" + controller)
                        .set(1, "controller.quorum.voters", "1@" + controller)
                        .set(1, "moldau.durability", "flushed")
                        .addBroker(2)
                        .addBroker(3)
                        .set(3, "moldau.durability", "flushed")
                        .start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            Await.until("the hazard", () -> cluster.hazards(2).count(Hazard.OVERRIDDEN_SETTING) == 1);
            assertThat(cluster.hazards(2).all().getFirst().text())
                    .contains("Controller 1", "moldau configs set broker default moldau.durability=flushed");
            assertThat(cluster.hazards(3).all()).isEmpty();

            var remedy = new AlterConfigOp(new ConfigEntry("moldau.durability", "flushed"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(remedy)))
                    .all()
                    .get();
            Await.until("the hazard's end", () -> cluster.hazards(2).all().isEmpty());
        }
    }
}
