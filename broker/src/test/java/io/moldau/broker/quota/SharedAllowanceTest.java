package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.quota.QuotaKey;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SharedAllowanceTest {
    private static final int LIMIT = 50_000;
    private static final int SECONDS = 200;

    /// One consumer takes 15 kB/s, and the other has a backlog in batches of that size.
    @ParameterizedTest
    @CsvSource({
        "10000, false",
        "90000, false",
        "400000, false",
        "1000000, false",
        "10000, true",
        "90000, true",
        "400000, true",
        "1000000, true"
    })
    void aBacklogGetsWhatAnotherConsumerLeaves(int batchBytes, boolean reconnects) {
        var quota = new Allowance(QuotaKey.CONSUMER_BYTE_RATE, "", "app", LIMIT, 11, 1);
        var credit = new FetchCredit();
        var liveCredit = new FetchCredit();
        long live = 0;
        long backlog = 0;
        long resumeMs = 10_000;
        for (long ms = 0; ms < SECONDS * 1_000; ms += 100) {
            long now = TimeUnit.MILLISECONDS.toNanos(ms);
            live += liveCredit.tryUse(quota, 1_500, now) == 0 ? 1_500 : 0;
            if (ms >= resumeMs) {
                long bytes = Math.max(1, quota.fitting(now) / batchBytes) * batchBytes;
                int waitMs = credit.tryUse(quota, bytes, now);
                backlog += waitMs == 0 ? bytes : 0;
                resumeMs = ms + waitMs;
                if (reconnects) {
                    credit.release();
                    credit = new FetchCredit();
                }
            }
        }

        assertThat(backlog / SECONDS).isGreaterThan(LIMIT / 2);
        assertThat(live / SECONDS).isGreaterThan(10_000);
        assertThat((live + backlog) / SECONDS).isLessThan(LIMIT * 11 / 10);
    }

    @Test
    void returnedCreditsDoNotAddUp() {
        var quota = new Allowance(QuotaKey.CONSUMER_BYTE_RATE, "", "app", LIMIT, 11, 1);
        quota.returnCredit(40_000);
        quota.returnCredit(30_000);

        assertThat(quota.takeReturnedCredit(1_000_000)).isEqualTo(40_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {400_000, 1_000_000})
    void aConsumerThatLosesItsCreditIsServedOnceItIsAlone(int batchBytes) {
        var quota = new Allowance(QuotaKey.CONSUMER_BYTE_RATE, "", "app", LIMIT, 11, 1);
        quota.use(200_000, 0);
        long ms = 0;
        for (int waitMs = 1; waitMs > 0; ms += waitMs) {
            assertThat(ms).isLessThan(15_000);
            waitMs = new FetchCredit().tryUse(quota, batchBytes, TimeUnit.MILLISECONDS.toNanos(ms));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {90_000, 400_000})
    void largeBatchesAdvanceBesideABacklogOfSmallOnes(int batchBytes) {
        var quota = new Allowance(QuotaKey.CONSUMER_BYTE_RATE, "", "app", LIMIT, 11, 1);
        int[] sizes = {1_000, batchBytes};
        FetchCredit[] credits = {new FetchCredit(), new FetchCredit()};
        long[] resumeMs = {0, 10_000};
        long[] read = new long[2];
        for (long ms = 0; ms < SECONDS * 1_000; ms += 10) {
            long now = TimeUnit.MILLISECONDS.toNanos(ms);
            for (int i = 0; i < 2; i++) {
                if (ms >= resumeMs[i]) {
                    long bytes = Math.max(1, quota.fitting(now) / sizes[i]) * sizes[i];
                    int waitMs = credits[i].tryUse(quota, bytes, now);
                    read[i] += waitMs == 0 ? bytes : 0;
                    resumeMs[i] = ms + waitMs;
                }
            }
        }

        assertThat(read[0] / SECONDS).isGreaterThan(LIMIT * 2 / 5);
        assertThat(read[1]).isGreaterThanOrEqualTo(2L * batchBytes);
        assertThat((read[0] + read[1]) / SECONDS).isLessThan(LIMIT * 11 / 10);
    }
}
