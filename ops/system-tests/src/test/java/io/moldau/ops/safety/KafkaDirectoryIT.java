package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Moldau is started with the settings and the directory of a stopped node of Apache Kafka.
@Timeout(600)
@RunsIn(Part.SAFETY)
class KafkaDirectoryIT {

    @TempDir
    private Path folder;

    @Test
    void isRefusedUnchangedAndKafkaStartsAgain() throws Exception {
        var plan = ClusterPlan.of(Subject.REFERENCE, folder).combined(1).with("min.insync.replicas", "1");
        try (var kafka = Drill.start(plan);
                var moldau = Drill.prepare(
                        Drill.unreplicated(folder.resolve("moldau")).combined(1))) {
            kafka.write("orders", 1);
            var node = kafka.node(1);
            node.stop();
            Path data = node.plan().data();
            var before = contents(data);
            var intruder = moldau.node(1);
            intruder.reconfigure(settings -> {
                settings.putAll(node.plan().settings());
                settings.put("log.dirs", data.toString());
            });

            intruder.start();
            moldau.await("the start to end or succeed", () -> !intruder.alive() || AdminPages.isReady(intruder));

            assertThat(contents(data)).as("Kafka's files").isEqualTo(before);
            assertThat(intruder.exitStatus().orElseThrow()).isNotZero();
            assertThat(intruder.output()).contains("holds the data of Apache Kafka", "MirrorMaker 2");
            var check = Ran.moldau(
                    "check-config",
                    node.plan().folder().resolve("server.properties").toString());
            assertThat(check.status()).isNotZero();
            assertThat(check.output()).contains("holds the data of Apache Kafka");
            assertThat(contents(data)).isEqualTo(before);
            node.start();
            kafka.assertKept("orders");
        }
    }

    /// A hash of each file by its path, and 0 for each folder.
    private static Map<Path, Integer> contents(Path directory) throws IOException {
        var contents = new TreeMap<Path, Integer>();
        try (var files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                contents.put(
                        directory.relativize(file),
                        Files.isDirectory(file)
                                ? 0
                                : ByteBuffer.wrap(Files.readAllBytes(file)).hashCode());
            }
        }
        return contents;
    }
}
