package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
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

    @Test
    void aRefusedChangeOfTheVotersDoesNotBlameTheClient() {
        var calls = new AdminCalls("localhost:9093", true, () -> null, 1_000);
        KafkaFuture<Object> refused = KafkaFuture.completedFuture(0).thenApply(_ -> {
            throw new InvalidRequestException("No majority. Start voter 3.");
        });

        assertThatThrownBy(() -> calls.voterChange("the removal of voter 2", refused))
                .hasMessage("The cluster rejected the removal of voter 2: No majority. Start voter 3.")
                .isInstanceOfSatisfying(
                        ToolException.class,
                        e -> assertThat(e.remedy())
                                .contains("moldau quorum status")
                                .doesNotContain("protocol"));
    }
}
