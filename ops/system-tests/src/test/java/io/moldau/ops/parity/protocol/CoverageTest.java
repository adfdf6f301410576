package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.ELECT_LEADERS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CoverageTest {

    @Test
    void eachVersionMustSucceedOnceAtTheListenerThatAdvertisesIt() {
        var coverage = new Coverage();
        coverage.count(Listener.BROKER, ELECT_LEADERS, 0, true);
        coverage.count(Listener.BROKER, ELECT_LEADERS, 0, false);
        coverage.count(Listener.BROKER, ELECT_LEADERS, 1, false);
        coverage.count(Listener.CONTROLLER, ELECT_LEADERS, 2, true);

        assertThat(coverage.gaps(Listener.BROKER, ELECT_LEADERS, 0, 2))
                .containsExactly("ElectLeaders v1 always refused", "ElectLeaders v2 never sent");
    }
}
