package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.quota.RateWindow;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// The largest value of a setting behaves as a very long time.
class LongestDurationsTest {

    private static final long LONGEST_SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(Integer.MAX_VALUE);

    @Test
    void aFollowerThatNeverFetchedIsNotCaughtUp() {
        assertThat(FollowerPosition.unknown(2, false, 0).isCaughtUp(10, 0, Long.MAX_VALUE))
                .isFalse();
        assertThat(FollowerPosition.unknown(2, true, 0).isCaughtUp(10, 1_000, Long.MAX_VALUE))
                .isTrue();
    }

    @Test
    void aQuotaWindowRemembersWhatWasUsed() {
        var window = new RateWindow(5, LONGEST_SAMPLE_NANOS);
        window.add(100, 0);
        assertThat(window.isEmpty(1)).isFalse();
    }

    @Test
    void aThrottleStaysClosed() {
        var rate = new ByteRate(5, LONGEST_SAMPLE_NANOS, 0);
        rate.record(Long.MAX_VALUE / 2, 0);
        assertThat(rate.belowNanos(1, 0)).isPositive();
    }
}
