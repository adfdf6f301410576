package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.quota.QuotaKey;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedAllowanceTest {
    private static final int LIMIT = 50_000;
    private static final int SECONDS = 200;

    /// One consumer takes 15 kB/s, and the other has a backlog in batches of that size.
    @ParameterizedTest
    @ValueSource(ints = {10_000, 90_000})
    void aBacklogGetsWhatAnotherConsumerLeaves(int batchBytes) {
        var quota = new Allowance(QuotaKey.CONSUMER_BYTE_RATE, "", "app", LIMIT, 11, 1);
        long live = 0;
        long backlog = 0;
        long resumeMs = 10_000;
        for (long ms = 0; ms < SECONDS * 1_000; ms += 100) {
            long now = TimeUnit.MILLISECONDS.toNanos(ms);
            live += quota.tryUse(1_500, now) == 0 ? 1_500 : 0;
            if (ms >= resumeMs) {
                long bytes = Math.max(1, quota.fitting(now) / batchBytes) * batchBytes;
                int waitMs = quota.tryUse(bytes, now);
                backlog += waitMs == 0 ? bytes : 0;
                resumeMs = ms + waitMs;
            }
        }

        assertThat(backlog / SECONDS).isGreaterThan(LIMIT / 2);
        assertThat(live / SECONDS).isGreaterThan(10_000);
        assertThat((live + backlog) / SECONDS).isLessThan(LIMIT * 11 / 10);
    }
}
