package io.moldau.metadata.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.message.FetchMetadataResponse;
import org.junit.jupiter.api.Test;

class FetchHazardsTest {

    @Test
    void aRefusalLastsThroughControllersThatDoNotRespondUntilMetadataIsAccepted() {
        var hazards = new FetchHazards(new Hazards(), 0);
        assertThat(hazards.isRefusedFor(30, 100)).isFalse();

        hazards.refused(FetchMetadataResponse.getDefaultInstance(), 100);
        hazards.unserved(110);
        hazards.refused(FetchMetadataResponse.getDefaultInstance(), 120);
        assertThat(hazards.isRefusedFor(30, 129)).isFalse();
        assertThat(hazards.isRefusedFor(30, 130)).isTrue();

        hazards.accepted();
        assertThat(hazards.isRefusedFor(30, 140)).isFalse();
    }
}
