package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.net.ConnectionLimits.Admission;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {

    @Test
    void countsPerAddressAndInAll() {
        var limits = new ConnectionLimits(4, 2, Map.of("b", 1));
        assertThat(limits.open("L", ListenerLimits.NONE, "a")).isEqualTo(Admission.ACCEPTED);
        assertThat(limits.open("L", ListenerLimits.NONE, "a")).isEqualTo(Admission.ACCEPTED);
        assertThat(limits.open("L", ListenerLimits.NONE, "a")).isEqualTo(Admission.TOO_MANY_PER_IP);
        assertThat(limits.open("L", ListenerLimits.NONE, "b")).isEqualTo(Admission.ACCEPTED);
        assertThat(limits.open("L", ListenerLimits.NONE, "b")).isEqualTo(Admission.TOO_MANY_PER_IP);
        assertThat(limits.open("L", ListenerLimits.NONE, "c")).isEqualTo(Admission.ACCEPTED);
        assertThat(limits.open("L", ListenerLimits.NONE, "d")).isEqualTo(Admission.TOO_MANY);
        limits.close("L", "a");
        assertThat(limits.open("L", ListenerLimits.NONE, "a")).isEqualTo(Admission.ACCEPTED);
        assertThat(limits.total()).isEqualTo(4);
    }

    @Test
    void aListenerHasItsOwnLimitAndBrokersAreLetInBeyondTheNodes() {
        var limits = new ConnectionLimits(2, 10, Map.of());
        var one = new ListenerLimits(1, Integer.MAX_VALUE, false);
        var ofBrokers = new ListenerLimits(2, Integer.MAX_VALUE, true);
        assertThat(limits.open("OUT", one, "a")).isEqualTo(Admission.ACCEPTED);
        assertThat(limits.open("OUT", one, "b")).isEqualTo(Admission.TOO_MANY);
        assertThat(limits.open("OTHER", ListenerLimits.NONE, "b")).isEqualTo(Admission.ACCEPTED);
        assertThat(limits.open("OTHER", ListenerLimits.NONE, "b")).isEqualTo(Admission.TOO_MANY);
        assertThat(limits.open("BROKERS", ofBrokers, "c")).isEqualTo(Admission.ACCEPTED);
        assertThat(limits.open("BROKERS", ofBrokers, "c")).isEqualTo(Admission.ACCEPTED);
        assertThat(limits.open("BROKERS", ofBrokers, "c")).isEqualTo(Admission.TOO_MANY);
        limits.close("OUT", "a");
        assertThat(limits.open("OUT", one, "b")).isEqualTo(Admission.TOO_MANY);
        limits.close("OTHER", "b");
        limits.close("BROKERS", "c");
        assertThat(limits.open("OUT", one, "b")).isEqualTo(Admission.ACCEPTED);
    }
}
