package io.moldau.broker.component.share;

import static io.moldau.broker.component.share.RemovalPermits.GRACE_NANOS;
import static io.moldau.broker.component.share.RemovalPermits.OUTAGE_NANOS;
import static io.moldau.broker.component.share.RemovalPermits.RECHECK_NANOS;
import static io.moldau.log.RemovalGate.NOTHING;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.component.share.RemovalPermits.Request;
import io.moldau.broker.component.share.ShareStarts.Verdict;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RemovalPermitsTest {
    private final RemovalPermits<String> permits = new RemovalPermits<>();

    private static Verdict upTo(long end) {
        return new Verdict.Known(end, new TreeSet<>());
    }

    private Request<String> request(long nowNanos) {
        return permits.due(1, nowNanos).getFirst();
    }

    @Test
    void whatExpiresAfterARequestNeedsAnother() {
        assertThat(permits.want("log", 10, 0)).isEqualTo(NOTHING);
        permits.apply(request(0), upTo(10), 0);
        assertThat(permits.due(9, 0)).isEmpty();

        assertThat(permits.want("log", 20, 0)).isEqualTo(10);
        assertThat(request(0).wantedEnd()).isEqualTo(20);
    }

    @Test
    void aHoldIsRecheckedAndReportedUntilNothingIsWanted() {
        permits.want("log", 10, 0);
        permits.apply(request(0), upTo(4), 0);
        assertThat(permits.due(9, RECHECK_NANOS - 1)).isEmpty();
        permits.apply(request(RECHECK_NANOS), new Verdict.Unknown(new TreeSet<>()), RECHECK_NANOS);

        assertThat(permits.want("log", 10, RECHECK_NANOS)).isEqualTo(4);
        assertThat(permits.heldFor(GRACE_NANOS, GRACE_NANOS - 1)).isEmpty();
        assertThat(permits.heldFor(GRACE_NANOS, GRACE_NANOS)).containsOnlyKeys("log");

        permits.want("log", NOTHING, GRACE_NANOS);
        assertThat(permits.heldFor(0, GRACE_NANOS)).isEmpty();
        assertThat(permits.due(9, GRACE_NANOS)).isEmpty();
    }

    @Test
    void aTruncationVoidsThePermitAndTheResponseOnItsWay() {
        permits.want("log", 10, 0);
        permits.apply(request(0), upTo(10), 0);
        permits.want("log", 20, 0);
        var late = request(0);

        assertThat(permits.want("log", 5, 0)).isEqualTo(NOTHING);
        permits.apply(late, upTo(20), 0);
        assertThat(permits.want("log", 5, 0)).isEqualTo(NOTHING);
    }

    private static Verdict without(String group, long end) {
        return new Verdict.Incomplete(new Verdict.Known(end, new TreeSet<>()), group::equals);
    }

    @Test
    void aTopicWithoutQueueSettingsWaitsOutAFailoverOnceForEachOutage() {
        permits.want("log", 10, 0);
        permits.apply(request(0), without("g", 10), 0);
        assertThat(permits.want("log", 10, 0)).isEqualTo(NOTHING);
        assertThat(permits.heldFor(0, 0)).isEmpty();

        permits.apply(request(OUTAGE_NANOS), without("g", 10), OUTAGE_NANOS);
        assertThat(permits.want("log", 20, OUTAGE_NANOS)).isEqualTo(10);
        permits.apply(request(OUTAGE_NANOS), without("g", 20), OUTAGE_NANOS);
        assertThat(permits.want("log", 30, OUTAGE_NANOS)).isEqualTo(20);

        permits.apply(request(OUTAGE_NANOS), upTo(30), OUTAGE_NANOS);
        permits.want("log", 40, OUTAGE_NANOS);
        permits.apply(request(OUTAGE_NANOS), without("g", 40), OUTAGE_NANOS);
        assertThat(permits.want("log", 40, OUTAGE_NANOS)).isEqualTo(30);

        long muchLater = 10 * OUTAGE_NANOS;
        permits.apply(request(muchLater), without("g", 40), muchLater);
        assertThat(permits.want("log", 40, muchLater)).isEqualTo(30);
    }

    @Test
    void aKnownHoldOutlastsAnyOutageOfItsOwnCoordinator() {
        permits.want("log", 10, 0);
        permits.apply(request(0), new Verdict.Known(4, new TreeSet<>(Set.of("g"))), 0);
        permits.apply(request(RECHECK_NANOS), new Verdict.Unknown(new TreeSet<>(Set.of("other"))), RECHECK_NANOS);
        for (long now = OUTAGE_NANOS; now <= 3 * OUTAGE_NANOS; now += OUTAGE_NANOS) {
            permits.apply(request(now), without("g", 10), now);
            assertThat(permits.want("log", 10, now)).isEqualTo(4);
            assertThat(permits.heldFor(0, now).get("log")).isInstanceOf(Verdict.Unknown.class);
            assertThat(permits.heldByGroups()).containsExactly("log");
        }

        permits.apply(request(4 * OUTAGE_NANOS), without("other", 10), 4 * OUTAGE_NANOS);
        assertThat(permits.want("log", 10, 4 * OUTAGE_NANOS)).isEqualTo(10);
        assertThat(permits.heldByGroups()).isEmpty();
    }

    @Test
    void aHoldThatIsReportedDuringAnotherOutageIsKnownToo() {
        permits.want("log", 10, 0);
        var held = new Verdict.Known(4, new TreeSet<>(Set.of("g")));
        permits.apply(request(0), new Verdict.Incomplete(held, "other"::equals), 0);

        permits.apply(request(OUTAGE_NANOS), without("g", 10), OUTAGE_NANOS);

        assertThat(permits.want("log", 10, OUTAGE_NANOS)).isEqualTo(NOTHING);
    }

    @Test
    void aBusyLogDoesNotStarveAnother() {
        permits.want("busy", 10, 0);
        permits.want("quiet", 10, 1);
        permits.apply(request(2), upTo(10), 2);
        permits.want("busy", 20, 3);

        assertThat(request(3).key()).isEqualTo("quiet");
    }
}
