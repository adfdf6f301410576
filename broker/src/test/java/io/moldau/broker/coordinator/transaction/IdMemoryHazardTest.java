package io.moldau.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import org.junit.jupiter.api.Test;

class IdMemoryHazardTest {

    @Test
    void lastsFromTheFirstRefusalUntilMemoryIsFree() {
        var share = new MemoryShare(MemoryUse.TRANSACTIONS, 100_000);
        var hazards = new Hazards();
        var hazard = new IdMemoryHazard(share, hazards);
        share.reserve(99_900);
        hazard.check();
        assertThat(hazards.all()).isEmpty();

        share.countRefusal();
        hazard.check();
        hazard.check();
        assertThat(hazards.all())
                .singleElement()
                .satisfies(raised -> assertThat(raised.text()).contains("99900 of 100000", "MOLDAU_HEAP"));
        assertThat(hazards.blocksReadiness()).isFalse();

        share.release(5_000);
        hazard.check();
        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void outlastsThePauseBetweenRetriesOfALargeRequest() {
        var share = new MemoryShare(MemoryUse.TRANSACTIONS, 100_000);
        var hazards = new Hazards();
        var hazard = new IdMemoryHazard(share, hazards);
        share.reserve(95_000);
        share.countRefusal();
        for (int checks = 0; checks < 30; checks++) {
            hazard.check();
            assertThat(hazards.all()).hasSize(1);
        }

        hazard.check();

        assertThat(hazards.all()).isEmpty();
    }
}
