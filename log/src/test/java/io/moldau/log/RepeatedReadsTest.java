package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RepeatedReadsTest {

    private final RepeatedReads reads = new RepeatedReads();

    private boolean read(long offset, long atMs) {
        return reads.isRepeat(offset, TimeUnit.MILLISECONDS.toNanos(atMs));
    }

    @Test
    void readersThatAdvanceTogetherAreNeverVerified() {
        for (int step = 0; step < 1_000; step++) {
            assertThat(read(step, 100L * step)).isFalse();
            assertThat(read(step, 100L * step + 20)).isFalse();
        }
    }

    @Test
    void aStuckReaderIsNoticedBesideReadersThatAreAheadAndAtMostTwiceASecond() {
        int verified = 0;
        for (int step = 0; step <= 100; step++) {
            assertThat(read(1_000 + step, 100L * step)).isFalse();
            verified += read(7, 100L * step) ? 1 : 0;
        }
        assertThat(verified).isEqualTo(20);
    }

    @Test
    void anOffsetThatAReaderHasPassedIsForgotten() {
        assertThat(read(0, 0)).isFalse();
        assertThat(read(7, 6_000)).isFalse();
        assertThat(read(7, 7_000)).isTrue();
    }
}
