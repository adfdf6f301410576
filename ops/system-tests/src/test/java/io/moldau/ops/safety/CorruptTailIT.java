package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An eligible leader of a flushed topic whose recovery truncates a corrupt batch, while the other brokers are down.
@Timeout(600)
@RunsIn({Part.CI, Part.SAFETY})
class CorruptTailIT {

    private static final String TOPIC = "orders";

    @Test
    void itWaitsForAnotherEligibleLeaderAlsoAfterASecondRestart(@TempDir Path folder) throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(9)
                .brokers(1, 2, 3)
                .with("moldau.durability", "flushed")
                // All stay eligible, in whatever order the controller sees them die.
                .with("min.insync.replicas", "3");
        try (var drill = Drill.start(plan)) {
            drill.write(TOPIC, 1, 2, 3);
            drill.kill(1, 2, 3, 9);
            corruptLastBatch(drill.segment(1, TOPIC));
            long size = Files.size(drill.segment(1, TOPIC));

            // Without a controller, so that only the disk knows of the loss.
            drill.launch(1);
            drill.await("the truncation", () -> Files.size(drill.segment(1, TOPIC)) < size);
            drill.kill(1);
            drill.launch(9, 1);
            drill.awaitReady(9, 1);
            drill.await("a decision", () -> {
                var partition = drill.partition(TOPIC);
                return ids(partition.isr()).equals(List.of(1))
                        || ids(partition.elr()).equals(List.of(2, 3));
            });
            assertThat(drill.partition(TOPIC).isr()).isEmpty();

            drill.launch(2, 3);
            drill.awaitInSync(TOPIC, 3);

            drill.assertKept(TOPIC);
            assertThat(drill.segment(1, TOPIC)).hasSameBinaryContentAs(drill.segment(2, TOPIC));
            drill.await("the replica to count as complete", () -> {
                try (Stream<Path> files = Files.list(drill.node(1).plan().data())) {
                    return files.anyMatch(it -> it.toString().matches(".*\\.tail\\p{XDigit}+-stray"));
                }
            });
        }
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private static void corruptLastBatch(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        for (int i = bytes.length - 6; i < bytes.length - 1; i++) {
            bytes[i] ^= 0x55;
        }
        Files.write(segment, bytes);
    }
}
