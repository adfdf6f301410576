package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// A node starts on metadata with settings that commit 0a734be9 accepted and then could not read.
@Timeout(300)
@RunsIn({Part.CI, Part.UPGRADE})
class PoisonedSettingsIT {

    private static final Path ARCHIVE = Path.of("src", "test", "resources", "upgrade", "0a734be9", "poisoned.zip");
    private static final String HAZARD = "unreadable_setting";
    private static final String THROTTLED = "leader.replication.throttled.replicas";
    private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    private static final ConfigResource BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    private static final Map<ConfigResource, Map<String, String>> POISON = Map.of(
            TOPIC, Map.of(THROTTLED, "99999999999:1"),
            BROKERS,
                    Map.of(
                            "log.roll.ms",
                            "0",
                            "log.roll.jitter.ms",
                            "-1",
                            "log.flush.interval.ms",
                            "-1",
                            "log.retention.ms",
                            "-2"));

    @TempDir
    private Path folder;

    @Test
    void theNodeStartsReportsThemAndLetsThemBeDeletedOneByOne() throws Exception {
        try (var cluster = StoredNode.KILLED.prepare(folder)) {
            var node = cluster.node(1);
            Archives.unpack(ARCHIVE, node.plan().data());
            node.start();
            cluster.await("the node to be ready", Duration.ofSeconds(60), () -> AdminPages.isReady(node));

            assertThat(produce(cluster))
                    .as("the offset after the stored record")
                    .isEqualTo(1);
            assertThat(AdminPages.get(node, "/ready").body())
                    .contains(THROTTLED + " of topic t", "log.roll.ms of all brokers", "must be at least 1");
            try (var admin = admin(cluster)) {
                for (var resource : POISON.entrySet()) {
                    for (String key : resource.getValue().keySet()) {
                        assertThat(AdminPages.hasHazard(node, HAZARD)).isTrue();
                        var delete = new AlterConfigOp(new ConfigEntry(key, null), AlterConfigOp.OpType.DELETE);
                        admin.incrementalAlterConfigs(Map.of(resource.getKey(), List.of(delete)))
                                .all()
                                .get();
                    }
                }
            }
            cluster.await("the hazard to clear", Duration.ofSeconds(30), () -> !AdminPages.hasHazard(node, HAZARD));
        }
    }

    /// Writes the archive.
    @Test
    @EnabledIfSystemProperty(named = StoreDirectoriesIT.RELEASE, matches = "0a734be9")
    @RunsIn(Part.MANUAL)
    void store() throws Exception {
        try (var cluster = StoredNode.KILLED.prepare(folder)) {
            var node = cluster.node(1);
            node.useLauncher(PreviousRelease.launcher());
            node.reconfigure(settings -> settings.put("moldau.storage.reserve.bytes", "0"));
            node.start();
            cluster.await("the node to be ready", Duration.ofMinutes(1), () -> AdminPages.isReady(node));
            produce(cluster);
            var changes = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
            POISON.forEach((resource, settings) -> changes.put(
                    resource,
                    settings.entrySet().stream()
                            .map(setting -> new AlterConfigOp(
                                    new ConfigEntry(setting.getKey(), setting.getValue()), AlterConfigOp.OpType.SET))
                            .toList()));
            var admin = admin(cluster);
            try {
                admin.incrementalAlterConfigs(changes);
                cluster.await("the node to halt", Duration.ofSeconds(30), () -> !node.alive());
            } finally {
                admin.close(Duration.ZERO);
            }
            Archives.pack(node.plan().data(), ARCHIVE);
        }
    }

    private static Admin admin(ClusterProcesses cluster) {
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    private static long produce(ClusterProcesses cluster) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(TOPIC.name(), "record"))
                    .get()
                    .offset();
        }
    }
}
