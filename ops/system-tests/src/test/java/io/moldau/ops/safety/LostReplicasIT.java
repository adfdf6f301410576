package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.space.SmallVolume;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The complete replicas of a partition outlive an empty one and a reassignment.
@Timeout(600)
@RunsIn({Part.CI, Part.SAFETY})
class LostReplicasIT {

    private static final String TOPIC = "orders";

    @TempDir
    private Path folder;

    private Drill start(int minInSync) throws Exception {
        return Drill.start(ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(9)
                .brokers(1, 2, 3)
                .with("min.insync.replicas", Integer.toString(minInSync)));
    }

    @Test
    void theLastToStopDoesNotLeadWithANewDisk() throws Exception {
        try (var drill = start(1)) {
            drill.write(TOPIC, 1, 2, 3);
            drill.cluster().brokers().forEach(NodeHandle::stop);
            drill.wipe(3);

            drill.launch(1, 2, 3);
            drill.awaitReady(1, 2, 3);
            drill.awaitInSync(TOPIC, 3);

            drill.assertKept(TOPIC);
            assertThat(drill.segment(3, TOPIC)).hasSameBinaryContentAs(drill.segment(1, TOPIC));
        }
    }

    /// The controller restarts too, so only the mount shows that the volume is a snapshot. Needs a loop device.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @RunsIn(Part.SAFETY)
    void aKilledBrokerLeadsAloneUnlessItsVolumeIsASnapshot(boolean restored) throws Exception {
        SmallVolume.assumePossible(folder);
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(9)
                .brokers(1, 2)
                .with("min.insync.replicas", "1");
        try (var drill = Drill.prepare(plan);
                var volume = SmallVolume.mountExt4(drill.node(1).plan().data(), 512)) {
            drill.launch(9, 1, 2);
            drill.awaitReady(9, 1, 2);
            volume.snapshot(folder.resolve("snapshot"));
            drill.write(TOPIC, 1, 2);
            drill.node(2).stop();
            drill.kill(1, 9);
            if (restored) {
                volume.restore(folder.resolve("snapshot"));
            }

            drill.launch(9, 1);
            drill.awaitReady(9, 1);

            if (restored) {
                drill.awaitHazard(1, "no_complete_replica");
                drill.launch(2);
                drill.awaitInSync(TOPIC, 2);
            }
            drill.assertKept(TOPIC);
        }
    }

    /// Another mount after a kill counts as a power loss. Needs a loop device.
    @ParameterizedTest
    @ValueSource(strings = {"flushed", "replicated"})
    @RunsIn(Part.SAFETY)
    void aBrokerIsJudgedByItsOwnDurabilityAndNotTheControllers(String onBrokers) throws Exception {
        SmallVolume.assumePossible(folder);
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(9)
                .brokers(1, 2)
                .with("min.insync.replicas", "1")
                .environment(id -> Map.of("MOLDAU_DURABILITY", id == 9 ? "flushed" : onBrokers));
        try (var drill = Drill.prepare(plan);
                var volume = SmallVolume.mountExt4(drill.node(1).plan().data(), 512)) {
            drill.launch(9, 1, 2);
            drill.awaitReady(9, 1, 2);
            drill.write(TOPIC, 1, 2);
            drill.node(2).stop();
            drill.kill(1);
            volume.snapshot(folder.resolve("snapshot"));
            volume.restore(folder.resolve("snapshot"));

            drill.launch(1);
            drill.awaitReady(1);

            if (onBrokers.equals("replicated")) {
                drill.awaitHazard(1, "no_complete_replica");
                drill.launch(2);
                drill.awaitInSync(TOPIC, 2);
            }
            drill.assertKept(TOPIC);
        }
    }

    /// With 2 another replica is an eligible leader. With 1 only the reports show that the others are complete.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theLastToStopYieldsIfItsLogIsCorrupt(int minInSync) throws Exception {
        try (var drill = start(minInSync)) {
            drill.write(TOPIC, 1, 2, 3);
            drill.cluster().brokers().forEach(NodeHandle::stop);
            Files.write(drill.segment(3, TOPIC), new byte[30]);

            drill.launch(3);
            drill.awaitReady(3);
            drill.launch(1, 2);
            drill.awaitReady(1, 2);
            drill.awaitInSync(TOPIC, 3);

            drill.assertKept(TOPIC);
            assertThat(drill.segment(3, TOPIC)).hasSameBinaryContentAs(drill.segment(1, TOPIC));
        }
    }

    @Test
    @RunsIn(Part.SAFETY)
    void aKilledLeaderDoesNotLeadAgainWithANewDisk() throws Exception {
        try (var drill = start(2)) {
            drill.write(TOPIC, 1, 2, 3);
            drill.kill(2);
            drill.awaitInSync(TOPIC, 2);
            drill.kill(3);
            drill.awaitInSync(TOPIC, 1);
            drill.wipe(1);

            drill.launch(2, 3);
            drill.awaitReady(2, 3);
            Await.pass(Duration.ofSeconds(2));
            var leaderMeanwhile = drill.partition(TOPIC).leader();
            drill.restartBroker(1);
            drill.awaitInSync(TOPIC, 3);

            drill.assertKept(TOPIC);
            // A kill within one boot of the machine loses nothing, so the last follower was eligible.
            assertThat(leaderMeanwhile).isNotNull().extracting(Node::id).isEqualTo(3);
        }
    }

    @Test
    @RunsIn(Part.SAFETY)
    void aReassignmentKeepsTheRemovedReplicaUntilTheOthersAreInSync() throws Exception {
        try (var drill = start(2)) {
            var admin = drill.cluster().view().admin();
            admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3)))))
                    .all()
                    .get();
            drill.node(2).stop();
            drill.awaitInSync(TOPIC, 2);
            drill.fill(TOPIC);

            admin.alterPartitionReassignments(Map.of(
                            new TopicPartition(TOPIC, 0), Optional.of(new NewPartitionReassignment(List.of(1, 2)))))
                    .all()
                    .get();
            Await.pass(Duration.ofSeconds(2));

            assertThat(drill.segment(3, TOPIC)).hasSameBinaryContentAs(drill.segment(1, TOPIC));
            assertThat(drill.partition(TOPIC).isr()).extracting(Node::id).containsExactlyInAnyOrder(1, 3);
            drill.restartBroker(2);
            drill.await(
                    "the reassignment to end",
                    () -> drill.partition(TOPIC).replicas().size() == 2);
            assertThat(drill.segment(2, TOPIC)).hasSameBinaryContentAs(drill.segment(1, TOPIC));
            drill.assertKept(TOPIC);
        }
    }
}
