package io.moldau.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.quorum.QuorumDescription.Replica;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumDescriptionTest {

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

        assertThat(quorum.keepingUp(NOW_MS, 1000)).containsOnly(1, 2);
    }

    /// Heartbeats are 5 s apart with the longer election timeout.
    @ParameterizedTest
    @CsvSource({"1000, 3000, true", "1000, 3001, false", "20000, 5000, true", "20000, 60001, false"})
    void aVoterCountsForThreeElectionTimeoutsEvenIfItLeads(int electionTimeoutMs, long lagMs, boolean counts) {
        var quorum = new QuorumDescription(1, 5, 900, List.of(new Replica(1, Uuid.ZERO, 900, NOW_MS, NOW_MS - lagMs)));

        assertThat(quorum.keepingUp(NOW_MS, electionTimeoutMs).contains(1)).isEqualTo(counts);
    }
}
