package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataHistory.Activation;
import io.moldau.metadata.quorum.ratis.LeaderHistory.Batch;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderHistoryTest {

    private static final Activation FIRST = new Activation(new Uuid(1, 1), -1);
    private static final Activation SECOND = new Activation(new Uuid(2, 2), 12);

    /// Entry 13 begins the leader's term, and 14 is its activation. A joining controller fetched 14 while the leader's
    /// snapshot was on its way.
    @Test
    void anActivationThatTheLeaderHasNotAppliedYetIsNoDivergence() {
        var leader = new LeaderHistory(List.of(FIRST), 13);

        assertThat(leader.lacks(new Batch(SECOND.id(), 13, 14, -1))).isFalse();
    }

    @Test
    void anUnknownActivationWithinWhatTheLeaderHasAppliedIsOne() {
        var leader = new LeaderHistory(List.of(FIRST), 14);

        assertThat(leader.lacks(new Batch(SECOND.id(), 13, 14, -1))).isTrue();
    }

    @Test
    void aBatchAfterTheEndOfItsActivationIsOneOnlyIfItCannotBeEarlier() {
        var leader = new LeaderHistory(List.of(FIRST, SECOND), 20);

        assertThat(leader.lacks(new Batch(FIRST.id(), 0, 13, -1))).isFalse();
        assertThat(leader.lacks(new Batch(FIRST.id(), 13, 13, -1))).isTrue();
    }
}
