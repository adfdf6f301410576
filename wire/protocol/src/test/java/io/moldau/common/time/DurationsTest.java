package io.moldau.common.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class DurationsTest {

    private static final long NOW_MS = 1_800_000_000_000L;

    @Test
    void ordinaryValuesAreExact() {
        assertThat(Durations.afterMs(NOW_MS, 60_000)).isEqualTo(NOW_MS + 60_000);
        assertThat(Durations.afterMs(NOW_MS, -5)).isEqualTo(NOW_MS - 5);
        assertThat(Durations.nanos(3)).isEqualTo(3_000_000);
        assertThat(Durations.plus(Long.MAX_VALUE, -1)).isEqualTo(Long.MAX_VALUE - 1);
    }

    @Test
    void extremeValuesSaturate() {
        assertThat(Durations.afterMs(NOW_MS, Long.MAX_VALUE)).isEqualTo(Durations.NEVER_MS);
        assertThat(Durations.nanos(Long.MAX_VALUE)).isEqualTo(Durations.LONGEST_NANOS);
        assertThat(Durations.nanos(Long.MIN_VALUE)).isEqualTo(-Durations.LONGEST_NANOS);
        assertThat(Durations.plus(Long.MAX_VALUE, 1)).isEqualTo(Long.MAX_VALUE);
        assertThat(Durations.plus(Long.MIN_VALUE, -1)).isEqualTo(Long.MIN_VALUE);
    }

    @Test
    void aTimerThatHasBeenIdleAcceptsTheFarthestDeadline() {
        var fired = new ArrayList<String>();
        var timer = new HashedWheelTimer(0, () -> {});
        long nowNanos = 5_000_000_000L;

        timer.schedule(Deadline.afterMillis(nowNanos, Long.MAX_VALUE), () -> fired.add("never"));
        timer.schedule(Deadline.afterMillis(nowNanos, 1), () -> fired.add("soon"));
        timer.advanceTo(2 * nowNanos);

        assertThat(fired).containsExactly("soon");
    }
}
