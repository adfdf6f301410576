package io.moldau.log.clean;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExpiryGateTest {

    private final ExpiryGate gate = new ExpiryGate();

    @Test
    void withoutOtherReplicasOnlyTheDeleteHorizonCounts() {
        Expiry expiry = gate.next(-1, ExpiryGate.NO_OTHER_REPLICA, 1_000);

        assertThat(expiry.covers(500, 1_000)).isTrue();
        assertThat(expiry.covers(500, 1_001)).isFalse();
    }

    @Test
    void nothingExpiresWhileAnotherReplicaIsUnknownOrBehind() {
        assertThat(gate.next(100, -1, 1_000).covers(0, 0)).isFalse();
        assertThat(gate.next(200, 99, 2_000).covers(0, 0)).isFalse();
    }

    @Test
    void aCopiedTombstoneSurvivesTheFirstCompaction() {
        assertThat(gate.next(-1, -1, 1_000).covers(0, 0)).isFalse();
    }

    @Test
    void whatAllReplicasHaveCompactedExpires() {
        assertThat(gate.next(100, 100, 1_000)).isEqualTo(new Expiry(100, 1_000));
    }

    @Test
    void aReplicaThatIsAlwaysAheadDropsWhatTheOthersHaveReached() {
        assertThat(gate.next(105, 100, 1_000)).isEqualTo(Expiry.NONE);
        assertThat(gate.next(155, 100, 1_500)).isEqualTo(Expiry.NONE);
        assertThat(gate.next(205, 200, 2_000)).isEqualTo(new Expiry(105, 1_000));
        assertThat(gate.next(305, 300, 3_000)).isEqualTo(new Expiry(205, 2_000));
    }
}
