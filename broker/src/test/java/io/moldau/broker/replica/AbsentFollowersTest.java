package io.moldau.broker.replica;

import static io.moldau.broker.replica.AbsentFollowers.LONG_DELAY_NANOS;
import static io.moldau.broker.replica.AbsentFollowers.SHORT_DELAY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.partition.AbsentReplica;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The leader of epoch 7 has 10 records, and follower 2 is outside the ISR.
class AbsentFollowersTest {
    private static final List<Integer> REPLICAS = List.of(1, 2);
    private static final List<Integer> ISR = List.of(1);
    private static final List<AbsentReplica> LISTED = List.of(new AbsentReplica(2, 7, 4, 10));

    private final LeaderState state =
            new LeaderState(1, 7, 3, REPLICAS, ISR, 1, 10, LeaderState.NEED_NOT_BE_FORCED, 10, 0);
    private boolean down = true;
    private long now;

    private final LeaderState.Eligibility brokers = new LeaderState.Eligibility() {
        @Override
        public boolean isEligible(int brokerId, long brokerEpoch) {
            return !down;
        }

        @Override
        public long absenceDelayNanos(int brokerId) {
            return down ? SHORT_DELAY_NANOS : AbsentFollowers.NEVER;
        }
    };

    private @Nullable List<AbsentReplica> proposalAfter(long nanos) {
        now += nanos;
        var proposal = state.proposeAbsence(now, brokers, () -> 4);
        return proposal == null ? null : proposal.absent();
    }

    private void metadata(int partitionEpoch, List<AbsentReplica> absent) {
        state.onRegistration(partitionEpoch, REPLICAS, ISR, now);
        state.onAbsent(partitionEpoch, absent);
    }

    private void fetch(long offset) {
        state.onFollowerFetch(2, offset, 0, 102, now, Long.MAX_VALUE, brokers);
    }

    private void propose() {
        metadata(3, List.of());
        assertThat(proposalAfter(0)).isNull();
        assertThat(proposalAfter(SHORT_DELAY_NANOS - 1)).isNull();
        assertThat(state.withholds(2)).isFalse();
        assertThat(proposalAfter(1)).isEqualTo(LISTED);
    }

    @Test
    void aFollowerGetsNoRecordsFromTheProposalUntilTheMetadataDropsIt() {
        propose();
        assertThat(state.withholds(2)).isTrue();
        metadata(4, LISTED);
        state.onLocalAppend(20, now);
        assertThat(proposalAfter(LONG_DELAY_NANOS)).as("the position stays").isNull();

        down = false;
        fetch(10);
        assertThat(proposalAfter(0)).isEmpty();
        state.onProposalAccepted(5, ISR, now);
        assertThat(state.withholds(2)).isTrue();
        assertThat(proposalAfter(0)).isNull();

        metadata(5, List.of());
        assertThat(state.withholds(2)).isFalse();
        assertThat(proposalAfter(LONG_DELAY_NANOS)).isNull();
    }

    @Test
    void aRejectedProposalMayStillArriveAndHasToBeOutdated() {
        propose();
        state.onProposalRejected(3);
        metadata(3, List.of());
        assertThat(state.withholds(2)).isTrue();

        fetch(10);

        assertThat(proposalAfter(0)).isEmpty();
        assertThat(state.withholds(2)).isTrue();
    }

    @Test
    void aListedFollowerNeitherJoinsNorHoldsUpTheHighWatermark() {
        metadata(3, LISTED);
        down = false;

        fetch(10);

        assertThat(state.proposeExpansion(2, brokers)).isNull();
        assertThat(state.onLocalAppend(20, now)).isEqualTo(20);
    }

    @Test
    void theShortDelayAppliesAgainAfterAFollowerWasInSync() {
        metadata(3, List.of());
        assertThat(proposalAfter(0)).isNull();
        fetch(10);
        state.onRegistration(4, REPLICAS, REPLICAS, now);
        metadata(5, List.of());

        assertThat(proposalAfter(0)).isNull();
        assertThat(proposalAfter(SHORT_DELAY_NANOS)).isEqualTo(LISTED);
    }

    @Test
    void aFencedFollowerThatFetchesIsListedEverMoreRarely() {
        propose();
        metadata(4, LISTED);
        fetch(10);
        assertThat(proposalAfter(0)).isEmpty();
        metadata(5, List.of());

        assertThat(proposalAfter(2 * LONG_DELAY_NANOS - 1)).isNull();
        assertThat(proposalAfter(1)).isEqualTo(LISTED);
    }
}
