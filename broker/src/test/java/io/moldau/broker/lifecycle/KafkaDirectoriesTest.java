package io.moldau.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.Node;
import io.moldau.broker.config.NodeConfig;
import io.moldau.log.storage.NioLogStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaDirectoriesTest {

    @TempDir
    Path data;

    @BeforeEach
    void formatAsKafkaDoes() throws IOException {
        Files.writeString(
                data.resolve("meta.properties"),
                "#\n#Mon Jan 05 10:00:00 UTC 2026\ncluster.id=4L6g3nShT-eMCtK--X86sw\n"
                        + "directory.id=cmV2aWV3LWNsdXN0ZXItMQ\nnode.id=1\nversion=1\n");
    }

    private List<String> findings() {
        return KafkaDirectories.findings(new NioLogStorage(), List.of(data));
    }

    @Test
    void aNodeRefusesKafkasDataAndCreatesNoFile() throws IOException {
        Files.createDirectory(data.resolve("orders-0"));
        Files.createDirectory(data.resolve("__cluster_metadata-0"));
        var config =
                NodeConfig.fromProperties(Map.of("log.dirs", data.toString(), "listeners", "PLAINTEXT://127.0.0.1:0"));

        assertThatThrownBy(() -> Node.start(config).close())
                .isInstanceOf(StartException.class)
                .hasMessageContaining(data + " holds the data of Apache Kafka");
        assertThat(data.toFile().list())
                .containsExactlyInAnyOrder("meta.properties", "orders-0", "__cluster_metadata-0");
    }

    @Test
    void aSecondLogDirectoryOfKafkaIsRecognisedToo() throws IOException {
        Files.createDirectory(data.resolve("orders-0"));
        assertThat(findings()).hasSize(1);
    }

    @Test
    void aDirectoryThatKafkaOnlyFormattedOrThatMoldauHasUsedIsAccepted() throws IOException {
        assertThat(findings()).isEmpty();

        Files.createDirectory(data.resolve("orders-0"));
        Files.createFile(data.resolve("moldau-log-checkpoint"));
        assertThat(findings()).isEmpty();
    }
}
