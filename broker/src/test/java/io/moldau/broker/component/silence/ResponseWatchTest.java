package io.moldau.broker.component.silence;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.PeerActivity;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.ClusterImage;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ResponseWatchTest {
    private final ClusterImage cluster = TestImages.withBrokers(2).cluster();
    private final PeerActivity activity = new PeerActivity();
    private final ResponseWatch watch = new ResponseWatch(activity);
    private Set<Integer> eligible = Set.of();
    private boolean responds;

    @Test
    void aLeaderIsReportedAgainIfOnlyAProbeSucceededInBetween() {
        activity.follow(Set.of(1));
        pass(15_000);
        assertThat(watch.silentFor(2_000)).containsExactly(1);

        watch.probed(1, true);
        assertThat(watch.silentFor(2_000)).isEmpty();

        pass(3_000);
        assertThat(watch.silentFor(2_000)).containsExactly(1);
    }

    @Test
    void anEligibleLeaderIsProbedForAsLongAsItIsEligible() {
        eligible = Set.of(1);
        responds = true;
        pass(30_000);
        assertThat(watch.responsive(eligible)).containsExactly(1);

        responds = false;
        pass(3_000);
        assertThat(watch.responsive(eligible)).isEmpty();
        assertThat(watch.silentFor(2_000)).containsExactly(1);

        eligible = Set.of();
        pass(PeerSilence.TICK_MS);
        assertThat(watch.silentFor(2_000)).isEmpty();
    }

    @Test
    void anEligibleLeaderThatNeverRespondsIsResponsiveForLessThanTheControllerRequires() {
        eligible = Set.of(1);
        pass(3_000);

        assertThat(watch.responsive(eligible)).isEmpty();
    }

    private void pass(long ms) {
        for (long left = ms; left > 0; left -= PeerSilence.TICK_MS) {
            watch.tick(
                    cluster,
                    Set.of(1),
                    eligible,
                    PeerSilence.TICK_MS,
                    PeerSilence.TICK_MS,
                    id -> watch.probed(id, responds));
        }
    }
}
