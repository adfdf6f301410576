package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.store.StoreException;
import io.moldau.testing.MockTime;
import org.junit.jupiter.api.Test;

class RepairTurnsTest {
    private final MockTime time = new MockTime();
    private final RepairTurns turns = new RepairTurns(time);

    @Test
    void aPieceIsNotLostWhileItsRepairRunsOrWillBeRetried() throws StoreException {
        assertThat(turns.begin("a")).isTrue();
        time.advanceMillis(3_600_000);
        assertThatThrownBy(() -> turns.begin("a")).isInstanceOf(StoreException.class);

        turns.end("a", /* failedForNow= */ true);
        assertThatThrownBy(() -> turns.begin("a")).isInstanceOf(StoreException.class);

        time.advanceMillis(10_001);
        assertThat(turns.begin("a")).isTrue();
    }

    @Test
    void aRepairThatHasEndedIsRepeatedOnlyAfterTenMinutes() throws StoreException {
        turns.begin("a");
        turns.end("a", /* failedForNow= */ false);

        assertThat(turns.begin("a")).isFalse();
        assertThat(turns.begin("b")).isTrue();
        time.advanceMillis(600_001);
        assertThat(turns.begin("a")).isTrue();
    }
}
