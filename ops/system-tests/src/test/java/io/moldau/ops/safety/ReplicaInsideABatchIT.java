package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new replica whose log starts inside a batch replaces its empty first segment. After a kill it must open.
@RunsIn({Part.CI, Part.SAFETY})
class ReplicaInsideABatchIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final TopicPartition MOVED = new TopicPartition("moved", 0);
    private static final TopicPartition BALLAST = new TopicPartition("ballast", 0);

    @TempDir
    private Path folder;

    @Test
    void theOnlyCopyOpensAfterAKill() throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(1)
                .brokers(2)
                .with("replica.high.watermark.checkpoint.interval.ms", "3600000")
                .with("replication.quota.window.num", "600");
        try (var cluster = ClusterProcesses.start(plan)) {
            var admin = cluster.view().admin();
            var target = cluster.node(2);
            fill(cluster);
            admin.deleteRecords(Map.of(MOVED, RecordsToDelete.beforeOffset(5)))
                    .all()
                    .get();

            // The ballast uses up the throttle, so that the new replica stays empty.
            throttle(admin, 100);
            reassign(admin, BALLAST, List.of(1, 2));
            cluster.await("the ballast is copied", PATIENCE, () -> Files.exists(segment(cluster, BALLAST, 0)));
            reassign(admin, MOVED, List.of(2));
            cluster.await("the replica starts at 5", PATIENCE, () -> Files.exists(segment(cluster, MOVED, 5)));
            // The stop writes the only checkpoint.
            target.stop();
            assertThat(segment(cluster, MOVED, 5)).isEmptyFile();
            target.start();
            throttle(admin, 1 << 30);
            cluster.await(
                    "the move has ended",
                    PATIENCE,
                    () -> cluster.view()
                                    .partitions(MOVED.topic())
                                    .getFirst()
                                    .replicas()
                                    .size()
                            == 1);
            assertThat(segment(cluster, MOVED, 0)).exists();

            target.kill();
            target.start();

            assertThat(TextClients.read(cluster.bootstrap(), MOVED, 5))
                    .containsExactly("k=5", "k=6", "k=7", "k=8", "k=9");
        }
    }

    private static void fill(ClusterProcesses cluster) throws Exception {
        for (var partition : List.of(MOVED, BALLAST)) {
            var topic = new NewTopic(partition.topic(), Map.of(0, List.of(1)))
                    .configs(Map.of("leader.replication.throttled.replicas", "*"));
            cluster.view().admin().createTopics(List.of(topic)).all().get();
        }
        try (var producer = TextClients.producer(cluster.bootstrap(), Map.of("linger.ms", 10_000))) {
            var _ = producer.send(new ProducerRecord<>(BALLAST.topic(), "x".repeat(900_000)));
            producer.flush();
            for (int i = 0; i < 10; i++) {
                var _ = producer.send(new ProducerRecord<>(MOVED.topic(), "k", Integer.toString(i)));
            }
            producer.flush();
        }
    }

    private static Path segment(ClusterProcesses cluster, TopicPartition partition, long baseOffset) {
        return cluster.node(2)
                .plan()
                .logDirs()
                .getFirst()
                .resolve(partition.toString())
                .resolve("%020d.log".formatted(baseOffset));
    }

    private static void reassign(Admin admin, TopicPartition partition, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
    }

    private static void throttle(Admin admin, int bytesPerSecond) throws Exception {
        var rate = new ConfigEntry("leader.replication.throttled.rate", Integer.toString(bytesPerSecond));
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, "1"),
                        List.of(new AlterConfigOp(rate, AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }
}
