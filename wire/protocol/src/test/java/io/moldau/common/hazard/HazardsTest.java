package io.moldau.common.hazard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HazardsTest {

    private final List<String> changes = new ArrayList<>();
    private final Hazards hazards = new Hazards((hazard, active) -> changes.add((active ? "+" : "-") + hazard.text()));

    @Test
    void eachChangeIsReportedOnce() {
        hazards.raise(Hazard.STRAY_LOGS, "a", "one");
        hazards.raise(Hazard.STRAY_LOGS, "a", "one");
        hazards.raise(Hazard.STRAY_LOGS, "a", "two");
        hazards.clear(Hazard.STRAY_LOGS, "a");
        hazards.clear(Hazard.STRAY_LOGS, "a");

        assertThat(changes).containsExactly("+one", "+two", "-two");
        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void onlySomeKindsBlockReadiness() {
        hazards.raise(Hazard.STRAY_LOGS, "", "kept");
        assertThat(hazards.blocksReadiness()).isFalse();

        hazards.raise(Hazard.STALE_METADATA, "", "refused");
        assertThat(hazards.blocksReadiness()).isTrue();
    }

    @Test
    void aControllerWithoutAQuorumWaitsAndABrokerWithoutAControllerDoesNot() {
        hazards.raise(Hazard.WAITING_FOR_CONTROLLER, "", "none");
        assertThat(hazards.awaitsOperator()).isFalse();

        hazards.raise(Hazard.NO_QUORUM, "", "none");
        assertThat(hazards.awaitsOperator()).isTrue();
    }

    @Test
    void subjectsOfOneKindAreBounded() {
        for (int i = 0; i < 2 * Hazards.MAX_SUBJECTS; i++) {
            hazards.raise(Hazard.DUPLICATE_BROKER, "broker " + i, "twice");
        }
        hazards.raise(Hazard.NO_QUORUM, "", "none");

        assertThat(hazards.count(Hazard.DUPLICATE_BROKER)).isEqualTo(Hazards.MAX_SUBJECTS);
        assertThat(hazards.count(Hazard.NO_QUORUM)).isEqualTo(1);
    }
}
