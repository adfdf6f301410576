package io.moldau.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.quorum.QuorumDescription;
import io.moldau.metadata.quorum.QuorumDescription.Replica;
import java.util.List;
import org.junit.jupiter.api.Test;

class StopRequestsTest {

    private static final long NOW_MS = 100_000;

    @Test
    void aVoterThatRespondsButIsCatchingUpCountsAsStopped() {
        var quorum = new QuorumDescription(
                1,
                5,
                900,
                List.of(
                        new Replica(1, Uuid.ZERO, 900, NOW_MS, NOW_MS),
                        new Replica(2, Uuid.ZERO, 899, NOW_MS, NOW_MS - 500),
                        new Replica(3, Uuid.ZERO, 400, NOW_MS, NOW_MS - 60_000),
                        new Replica(4, Uuid.ZERO, 0, NOW_MS, -1)));

        assertThat(StopRequests.voters(quorum, NOW_MS).alive()).containsOnly(1, 2);
    }
}
