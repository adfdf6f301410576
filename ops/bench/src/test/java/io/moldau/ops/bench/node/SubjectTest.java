package io.moldau.ops.bench.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.ops.bench.node.NodePlan.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How nodes of each kind are started; nothing is started here.
class SubjectTest {

    private static final Path FOLDER = Path.of("/data/n");
    private static final NodePlan SECOND =
            NodePlan.member(FOLDER, 2, List.of(new Ports(1, 2), new Ports(3, 4), new Ports(5, 6)));

    @TempDir
    private Path folder;

    @Test
    void moldauAloneNeedsNoPropertiesOfAController() {
        var moldau = new MoldauSubject("Moldau", Path.of("/bin/moldau"), "");

        assertThat(moldau.plan(NodePlan.single(FOLDER, new Ports(1, 2))).start())
                .startsWith("/bin/moldau", "start", "--data", "/data/n/data", "-o", "listeners=PLAINTEXT://127.0.0.1:1")
                .noneMatch(it -> it.contains("CONTROLLER"));
        assertThat(moldau.plan(SECOND).start())
                .contains(
                        "node.id=2",
                        "controller.quorum.voters=1@127.0.0.1:2,2@127.0.0.1:4,3@127.0.0.1:6",
                        "min.insync.replicas=2");
        assertThat(moldau.plan(SECOND).environment()).isEmpty();
    }

    @Test
    void kafkaIsFoundInADistributionAndByItsJars() throws Exception {
        Path jars = Files.createDirectories(folder.resolve("libs"));
        Files.createFile(jars.resolve("kafka-clients-4.4.0.jar"));

        KafkaSubject distribution = KafkaSubject.of(Path.of("/java"), folder, "");

        assertThat(distribution).isEqualTo(KafkaSubject.of(Path.of("/java"), jars, ""));
        assertThat(distribution.name()).isEqualTo("Apache Kafka 4.4.0");
        assertThat(distribution.heap()).isEqualTo("1G");
        StartPlan plan = distribution.plan(SECOND);
        assertThat(plan.files().get(FOLDER.resolve("server.properties")))
                .contains("node.id=2\n", "listeners=PLAINTEXT://127.0.0.1:3,CONTROLLER://127.0.0.1:4\n");
        assertThat(plan.start()).contains("-Xmx1G", "kafka.Kafka");
        assertThat(plan.prepare()).hasValueSatisfying(it -> assertThat(it).contains("format"));
        assertThatThrownBy(() -> KafkaSubject.of(Path.of("/java"), folder.resolve("none"), ""))
                .hasMessageContaining("no kafka-clients jar");
    }

    @Test
    void theWordsOfACommandAreReplaced() {
        var other =
                new CommandSubject("peer", "run {dir} {port} {controllerPort} {heap} {id} {voters} {replicas}", "2g");

        assertThat(other.plan(SECOND).start())
                .containsExactly("sh", "-c", "exec run /data/n 3 4 2g 2 1@127.0.0.1:2,2@127.0.0.1:4,3@127.0.0.1:6 3");
    }
}
