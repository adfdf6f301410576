package io.moldau.broker.component.silence;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.PeerActivity;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerSilenceTest {

    private final PeerSilence peer = new PeerSilence(1);

    /// Returns the number of probes.
    private long quietTicks(int count) {
        return IntStream.range(0, count)
                .filter(_ -> peer.tick(PeerSilence.TICK_MS, PeerSilence.TICK_MS, -1))
                .count();
    }

    @Test
    void aPeerThatHasNeverReplicatedIsNotWatched() {
        assertThat(quietTicks(100)).isZero();
        assertThat(peer.silentMs()).isZero();
    }

    @Test
    void aPeerThatReplicatesAndHangsBeforeTheFirstTickBecomesSilent() {
        var activity = new PeerActivity();
        activity.watchOnly(Set.of(3));
        activity.heard(3);

        peer.tick(750, 750, activity.takeAgeNanos(3));
        quietTicks(8);

        assertThat(peer.silentMs()).isEqualTo(2_000);
    }

    @Test
    void aQuietPeerIsProbedOnceAndItsResponseEndsTheSilence() {
        peer.tick(PeerSilence.TICK_MS, PeerSilence.TICK_MS, 0);
        assertThat(quietTicks(2)).isZero();
        assertThat(quietTicks(6)).isOne();
        assertThat(peer.silentMs()).isEqualTo(2_000);

        peer.probed(false);
        assertThat(quietTicks(1)).isOne();
        peer.probed(true);
        assertThat(peer.silentMs()).isZero();
    }

    @Test
    void aPauseOfThisProcessIsNoEvidence() {
        peer.tick(PeerSilence.TICK_MS, PeerSilence.TICK_MS, 0);
        peer.tick(30_000, PeerSilence.TICK_MS, -1);

        assertThat(peer.silentMs()).isZero();
    }

    @Test
    void probesEndWhenReplicationHasEnded() {
        peer.tick(PeerSilence.TICK_MS, PeerSilence.TICK_MS, 0);
        quietTicks(40);
        peer.probed(true);

        assertThat(quietTicks(100)).isZero();
    }

    @Test
    void theDefaultTimeoutFollowsALongerSession() {
        assertThat(SilenceComponent.timeoutMs(-1, 9_000)).isEqualTo(2_000);
        assertThat(SilenceComponent.timeoutMs(-1, 3_000)).isEqualTo(2_000);
        assertThat(SilenceComponent.timeoutMs(-1, 45_000)).isEqualTo(10_000);
        assertThat(SilenceComponent.timeoutMs(1, 9_000)).isEqualTo(1_000);
        assertThat(SilenceComponent.timeoutMs(0, 9_000)).isZero();
    }

    @Test
    void aPeerThatReplicatesIsLookedAtOnlyWhenAProbeCouldBeDue() {
        assertThat(peer.tick(750, 750, 0)).isFalse();
        assertThat(peer.nextTickMs()).isEqualTo(750);

        assertThat(peer.tick(750, 750, 200)).isFalse();
        assertThat(peer.nextTickMs()).isEqualTo(550);

        assertThat(peer.tick(550, 550, -1)).isTrue();
        assertThat(peer.nextTickMs()).isEqualTo(PeerSilence.TICK_MS);
    }

    @Test
    void aPauseWithinALongSleepOnlyStartsAProbe() {
        peer.tick(750, 750, 0);

        assertThat(peer.tick(1_000, 750, -1)).isTrue();
        assertThat(peer.silentMs()).isEqualTo(750);
    }
}
