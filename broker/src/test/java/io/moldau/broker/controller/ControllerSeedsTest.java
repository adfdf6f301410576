package io.moldau.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.NodeConfig;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControllerSeedsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.1.1 | 127.0.1.1:9093,127.0.1.2:9093 | 1 | true
            127.0.1.2 | 127.0.1.1:9093,127.0.1.2:9093 | 1 | false
            127.0.0.1 | 127.0.1.1:9093                | 0 | true
            """)
    void ofControllersWithOnePortOnOneMachineOnlyTheFirstFounds(
            String listener, String servers, int others, boolean isFirst) {
        var seeds = new ControllerSeeds(NodeConfig.fromProperties(Map.of(
                "node.id",
                "1",
                "process.roles",
                "controller",
                "listeners",
                "CONTROLLER://" + listener + ":9093",
                "controller.quorum.bootstrap.servers",
                servers)));

        assertThat(seeds.bootstrap()).hasSize(others);
        assertThat(seeds.isFirstBootstrapServer()).isEqualTo(isFirst);
    }
}
