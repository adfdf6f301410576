package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TierHandoverTest {
    private final TierHandover handover = new TierHandover();
    private final List<CompletableFuture<Void>> checks = new ArrayList<>();

    @Test
    void aFollowerThatSkipsRecordsMuchLaterWaitsForANewCheck() {
        assertThat(delaysAt(0)).isTrue();
        checks.getFirst().complete(null);
        assertThat(delaysAt(1)).isFalse();

        assertThat(delaysAt(3_600)).isTrue();

        assertThat(checks).hasSize(2);
    }

    @Test
    void aLongCheckIsNotRepeated() {
        assertThat(delaysAt(0)).isTrue();
        assertThat(delaysAt(3_600)).isTrue();
        checks.getFirst().complete(null);

        assertThat(delaysAt(3_601)).isFalse();
    }

    private boolean delaysAt(long seconds) {
        return handover.delays(
                2,
                /* skipsCorrupt= */ true,
                TimeUnit.SECONDS.toNanos(seconds),
                () -> {
                    checks.add(new CompletableFuture<>());
                    return checks.getLast();
                });
    }
}
