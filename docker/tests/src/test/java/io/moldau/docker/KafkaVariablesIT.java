package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.testcontainers.junit.jupiter.Testcontainers;

/// The image in the place of one of Kafka's. `ImageVariablesTest` has the mapping of each variable.
@Testcontainers(disabledWithoutDocker = true)
@RunsIn({Part.CI, Part.RELEASE})
class KafkaVariablesIT {

    private static final String CLUSTER = "4L6g3nShT-eMCtK--X86sw";

    @Test
    void aKraftServiceRunsOnItsOwnVolume() throws Exception {
        try (var node = new NodeContainer(1)) {
            node.with("CLUSTER_ID", CLUSTER)
                    .with("KAFKA_PROCESS_ROLES", "broker,controller")
                    .with("KAFKA_LISTENERS", "PLAINTEXT://:9092,CONTROLLER://localhost:9093")
                    .with("KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://localhost:9092")
                    .with("KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER")
                    .with("KAFKA_CONTROLLER_QUORUM_VOTERS", "1@localhost:9093")
                    .with("KAFKA_CFG_NUM_PARTITIONS", "7")
                    .with("KAFKA_HEAP_OPTS", "-Xms64m -Xmx80m")
                    .with("KAFKA_OPTS", "-Dsome.property=set -javaagent:/absent.jar")
                    .with("KAFKA_JMX_PORT", "9101")
                    .with("MOLDAU_ALLOW_ANONYMOUS_LISTENERS", "PLAINTEXT")
                    .with("MOLDAU_LOG_FORMAT", "json")
                    .withCreateContainerCmdModifier(create -> Objects.requireNonNull(create.getHostConfig())
                            .withMounts(List.of(
                                    new Mount().withType(MountType.VOLUME).withTarget("/var/lib/kafka/data"))));
            node.start();

            node.succeeds("moldau", "topics", "create", "orders");

            assertThat(node.succeeds("cat", "/var/lib/kafka/data/meta.properties"))
                    .contains(CLUSTER);
            assertThat(node.succeeds("cat", "/proc/1/cmdline")).contains("-Xmx80m", "-Dsome.property=set");
            assertThat(node.getLogs()).contains("KAFKA_JMX_PORT").containsPattern("Topic created .* partitions=7");
            assertThat(node.getLogs().lines()).allMatch(line -> line.startsWith("{\"time\":") && line.endsWith("}"));
        }
    }

    @Test
    void aVolumeOfAnotherUserIsNamed() throws Exception {
        var result = Programs.run(
                Path.of("."),
                Map.of(),
                List.of("docker", "run", "--rm", "--tmpfs", "/bitnami/kafka:uid=1001,mode=755", NodeContainer.IMAGE));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.output()).contains("/bitnami/kafka/data is not writable", "user: \"1001\"");
    }
}
