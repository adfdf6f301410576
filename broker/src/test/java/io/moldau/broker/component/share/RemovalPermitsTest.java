package io.moldau.broker.component.share;

import static io.moldau.broker.component.share.RemovalPermits.GRACE_NANOS;
import static io.moldau.broker.component.share.RemovalPermits.RECHECK_NANOS;
import static io.moldau.log.RemovalGate.NOTHING;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.component.share.RemovalPermits.Request;
import io.moldau.broker.component.share.ShareStarts.Verdict;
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

    @Test
    void aBusyLogDoesNotStarveAnother() {
        permits.want("busy", 10, 0);
        permits.want("quiet", 10, 1);
        permits.apply(request(2), upTo(10), 2);
        permits.want("busy", 20, 3);

        assertThat(request(3).key()).isEqualTo("quiet");
    }
}
