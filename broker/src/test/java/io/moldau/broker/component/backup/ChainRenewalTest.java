package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.message.CutResponse.Offsets;
import io.moldau.metadata.message.SavedChain;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ChainRenewalTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);
    private static final long DAY = TimeUnit.DAYS.toMillis(1);

    private final SavedChain.Builder chain = SavedChain.newBuilder();

    @Test
    void aChainIsRenewedAfterADayIfItsLogWasCompactedSince() {
        ChainRenewal.begin(chain, cleanedUpTo(10), 9 * DAY);

        assertThat(isDue(11, 10 * DAY - 1)).isFalse();
        assertThat(isDue(11, 10 * DAY)).isTrue();
        assertThat(isDue(10, 100 * DAY)).isFalse();
        assertThat(isDue(11, 0)).as("the clock was ahead").isTrue();
    }

    @Test
    void aChainOfAnEarlierLevelIsRenewedIfItsLogWasEverCompacted() {
        assertThat(isDue(0, DAY)).isFalse();
        assertThat(isDue(1, DAY)).isTrue();
    }

    @Test
    void aFailedRenewalIsRepeatedAfterAnHour() {
        ChainRenewal.postpone(chain, DAY);

        assertThat(isDue(1, DAY + HOUR - 1)).isFalse();
        assertThat(isDue(1, DAY + HOUR)).isTrue();
    }

    private boolean isDue(long cleaned, long nowMs) {
        return ChainRenewal.isDue(chain.build(), cleanedUpTo(cleaned), nowMs);
    }

    private static Offsets cleanedUpTo(long offset) {
        return Offsets.newBuilder().setCleanedOffset(offset).build();
    }
}
