package io.moldau.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.NodeConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeOptionsTest {

    private static Map<String, String> settings(String line) {
        return NodeSettings.of(StartArguments.parse(List.of(line.split(" "))), Map.of());
    }

    @Test
    void anIdAndAnAddressAreEnoughOnOneMachine() {
        Map<String, String> settings = settings("--id 2 --join localhost");

        assertThat(settings)
                .containsEntry("node.id", "2")
                .containsEntry("listeners", "PLAINTEXT://localhost:9094,CONTROLLER://127.0.0.1:9095")
                .containsEntry("admin.listener", "http://127.0.0.1:9645")
                .containsEntry("controller.quorum.bootstrap.servers", "localhost:9093")
                .containsEntry("controller.quorum.auto.join.enable", "true")
                .containsEntry("moldau.join.only", "true");
        assertThat(settings.get("log.dirs")).endsWith("/data2");
        assertThat(NodeConfig.findings(settings)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--id 4 --roles broker --join localhost:9093   | PLAINTEXT://localhost:9098",
                "--id 5 --roles=controller --join [::1]:9093   | CONTROLLER://127.0.0.1:9101",
                "--id 900 --port 7000 --join localhost         | PLAINTEXT://localhost:7000,CONTROLLER://127.0.0.1:7001",
                "--id 2 --host two --join one,three:9093       | PLAINTEXT://two:9092,CONTROLLER://two:9093",
                "--id 2 -o listeners=CONTROLLER://:1 --join one | CONTROLLER://:1",
            })
    void theListenersFollowFromTheOptions(String line, String listeners) {
        assertThat(settings(line)).containsEntry("listeners", listeners);
    }

    @ParameterizedTest
    @CsvSource({
        "--id 1, -1",
        "--id 2 --host two --join one, -1",
        "-o default.replication.factor=1, 1",
        "-o listeners=PLAINTEXT://localhost:9092,"
    })
    void theReplicationFactorFollowsTheBrokersUnlessTheNodeIsConfigured(String line, String factor) {
        assertThat(settings(line).get("default.replication.factor")).isEqualTo(factor);
    }

    @Test
    void aHostDoesNotOpenTheNodeWithoutAuthenticationByItself() {
        assertThat(NodeConfig.findings(settings("--host one")))
                .singleElement()
                .asString()
                .contains("moldau.allow.anonymous.listeners=PLAINTEXT,CONTROLLER");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--id two                                  | --id needs a number",
                "--id -1                                   | --id needs a number",
                "--id 4294967298                           | --id needs a number",
                "--id 900                                  | Add --port",
                "--port 65535                              | from 1 to 65534",
                "--id 2 --join one:9093                    | Add --host",
                "--id 2 --join=                            | address of a controller",
                "--host one:9092                           | without a port",
                "--host one -o listeners=PLAINTEXT://:9092 | Keep one",
            })
    void aWrongOptionIsRefusedWithARemedy(String line, String message) {
        assertThatThrownBy(() -> settings(line))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }
}
