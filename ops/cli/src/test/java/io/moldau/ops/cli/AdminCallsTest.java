package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedEndpointTypeException;
import org.junit.jupiter.api.Test;

class AdminCallsTest {

    @Test
    void aListingAtAControllerNamesTheWrongRole() {
        var calls = new AdminCalls("localhost:9093", true, () -> null, 1_000);
        var failure = new KafkaException(
                "Failed to find brokers to send ListGroups", new UnsupportedEndpointTypeException("not supported"));

        assertThat(calls.explained("the list of groups", failure)).hasMessageContaining("has the other role");
    }
}
