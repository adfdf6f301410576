package io.moldau.broker.component.silence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The session is 10 s, and brokers 2 and 3 are the in-sync followers.
class IsolationTest {

    private final Isolation isolation = new Isolation(nanos(10), 0);

    private static long nanos(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    private Isolation.Verdict check(int confirmedAt, int now, IntPredicate fetches) {
        return isolation.check(nanos(now - confirmedAt), Set.of(2, 3), fetches, nanos(now));
    }

    /// The seconds at which clients are redirected, with one check in each.
    private List<Integer> redirects(int confirmedAt, int until, IntPredicate fetches) {
        return IntStream.range(confirmedAt, until)
                .filter(now -> check(confirmedAt, now, fetches).redirect())
                .boxed()
                .toList();
    }

    @Test
    void anOutageOfTheControllersAloneDisturbsNoClient() {
        assertThat(redirects(0, 1_000, _ -> true)).isEmpty();
    }

    @Test
    void aFencedVoterCountsUnlessAControllerConfirmsTheBrokerWithinHalfASession() {
        var reported = OptionalLong.of(nanos(21));

        assertThat(isolation.isSuperseded(nanos(20), reported, nanos(24))).isFalse();
        assertThat(isolation.isSuperseded(nanos(20), reported, nanos(25))).isTrue();
        assertThat(isolation.isSuperseded(nanos(22), reported, nanos(1_000))).isFalse();
        assertThat(isolation.isSuperseded(nanos(20), OptionalLong.empty(), nanos(1_000)))
                .isFalse();
    }

    @Test
    void aFetchThatWaitsIsNoSilence() {
        var patient = new Isolation(nanos(10), nanos(8));

        assertThat(IntStream.range(0, 100)
                        .mapToObj(now -> patient.check(nanos(now), Set.of(2), _ -> now % 9 == 0, nanos(now))))
                .containsOnly(Isolation.Verdict.CONNECTED);
    }

    @Test
    void silentFollowersAreLeftToAControllerThatResponds() {
        assertThat(IntStream.range(0, 100).mapToObj(now -> check(now, now, _ -> false)))
                .containsOnly(Isolation.Verdict.CONNECTED);
    }

    @Test
    void redirectsBeginAfterASessionAndBecomeRare() {
        assertThat(redirects(0, 1_000, follower -> follower == 3))
                .containsExactly(10, 15, 25, 45, 85, 165, 325, 645, 965);
        assertThat(check(0, 1_000, follower -> follower == 3).silentFollowers()).containsExactly(2);
    }

    @Test
    void theNextIsolationBeginsWithShortPausesAgain() {
        assertThat(redirects(0, 100, _ -> false)).hasSize(5);

        assertThat(redirects(100, 130, _ -> false)).containsExactly(110, 115, 125);
    }

    @Test
    void aPauseOfThisProcessIsNoSilenceOfItsFollowers() {
        check(0, 1, _ -> true);

        assertThat(check(0, 60, _ -> false)).isEqualTo(Isolation.Verdict.CONNECTED);
    }
}
