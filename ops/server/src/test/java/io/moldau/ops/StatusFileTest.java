package io.moldau.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusFileTest {

    /// The unit has no start timeout, so a boot would otherwise never end.
    @ParameterizedTest
    @CsvSource({"STALE_METADATA, true", "VOTERS_MISMATCH, true", "WAITING_FOR_CONTROLLER, true", "STRAY_LOGS, false"})
    void aStartThatCannotEndByItselfIsReportedAsWaiting(Hazard kind, boolean waiting) {
        var hazards = new Hazards();
        hazards.raise(kind, "", "a cause");

        assertThat(StatusFile.line(hazards, null)).isEqualTo(waiting ? "waiting" : "starting");
    }

    @ParameterizedTest
    @CsvSource({"false, waiting", "true, ready http://host"})
    void aNodeThatHasStartedMustAlsoBeReady(boolean ready, String line) {
        assertThat(StatusFile.line(new Hazards(), new StatusFile.Started("http://host", () -> ready)))
                .isEqualTo(line);
    }
}
