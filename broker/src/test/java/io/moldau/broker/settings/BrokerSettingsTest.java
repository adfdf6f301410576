package io.moldau.broker.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.NodeConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BrokerSettingsTest {

    @Test
    void internalTopicsGetSegmentsThatATopicMayHave() {
        var config = NodeConfig.fromProperties(Map.of(
                "log.dirs", "data",
                "offsets.topic.segment.bytes", "65536",
                "transaction.state.log.segment.bytes", "1",
                "share.coordinator.state.topic.segment.bytes", "2000000"));

        assertThat(new BrokerSettings(config, 256L << 20).internalTopics().values())
                .extracting(topic -> topic.configs().get("segment.bytes"))
                .containsExactlyInAnyOrder("1048576", "1048576", "2000000");
    }
}
