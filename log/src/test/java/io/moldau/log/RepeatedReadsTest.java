package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RepeatedReadsTest {

    private final RepeatedReads reads = new RepeatedReads();

    private boolean read(long offset, long atMs) {
        return reads.isSuspicious(1, offset, TimeUnit.MILLISECONDS.toNanos(atMs));
    }

    @Test
    void readersThatAdvanceTogetherAreNeverVerified() {
        for (int step = 0; step < 1_000; step++) {
            assertThat(read(step, 100L * step)).isFalse();
            assertThat(read(step, 100L * step + 20)).isFalse();
        }
    }

    @Test
    void aStuckReaderIsNoticedAtItsThirdAttemptAmongReadersBeforeAndAfterIt() {
        for (int ms = 0; ms < 2_000; ms++) {
            assertThat(read(ms, ms)).isFalse();
            assertThat(read(20_000 + ms, ms)).isFalse();
            assertThat(ms % 1_000 == 0 && read(10_000, ms)).isFalse();
        }
        assertThat(read(10_000, 2_000)).isTrue();
    }

    @Test
    void everyFourthReadOfAnOffsetIsVerifiedHoweverFarApartTheyAre() {
        int verified = 0;
        for (int group = 0; group < 32; group++) {
            verified += read(7, 60_000L * group) ? 1 : 0;
        }
        assertThat(verified).isEqualTo(8);
    }

    @Test
    void theSameOffsetOfOtherLogsIsNoRepeat() {
        for (int log = 0; log < 100; log++) {
            assertThat(reads.isSuspicious(log, 0, TimeUnit.SECONDS.toNanos(log)))
                    .isFalse();
        }
    }
}
