package io.moldau.broker.component.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogView;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteRateTest {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private static LogView log(long start, long end, long bytes) {
        return new LogView(start, end, 0, 0, Long.MAX_VALUE, bytes, 0);
    }

    @Test
    void growthGivesTheRateAndAnEndedBurstIsSoonForgotten() {
        WriteRate busy = WriteRate.first(log(0, 10, 1_000), 0).next(log(0, 30, 3_000), 2 * SECOND, 10 * SECOND);
        WriteRate idle = busy.next(log(0, 30, 3_000), 52 * SECOND, 10 * SECOND);

        assertThat(busy.bytesPerSecond()).isEqualTo(1_000);
        assertThat(idle.bytesPerSecond()).isLessThan(20);
    }

    @Test
    void retentionDoesNotHideWrites() {
        WriteRate rate = WriteRate.first(log(0, 100, 10_000), 0).next(log(90, 110, 2_000), SECOND, 10 * SECOND);

        assertThat(rate.bytesPerSecond()).isEqualTo(1_000);
    }

    @Test
    void aBurstAfterSkippedReportsIsNotSpreadOverThem() {
        WriteRate rate = WriteRate.first(log(0, 10, 1_000), 0)
                .idleUntil(600 * SECOND, 10 * SECOND)
                .next(log(0, 110, 11_000), 610 * SECOND, 10 * SECOND);

        assertThat(rate.bytesPerSecond()).isBetween(100L, 1_000L);
    }
}
