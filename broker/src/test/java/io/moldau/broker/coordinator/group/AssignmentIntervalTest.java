package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AssignmentIntervalTest {
    private static final long ASSIGNED_AT_MS = 1_780_000_000_000L;

    @ParameterizedTest
    @CsvSource({"0, false", "999, false", "1000, true", "-999, false", "-1000, true", "-1800000, true"})
    void aClockThatWasSetBackDoesNotDelayTheNextAssignment(long sinceMs, boolean due) {
        var epochs = new ConsumerGroup.Epochs(3, 0, 2, ASSIGNED_AT_MS);

        assertThat(epochs.isAssignmentDue(1_000, ASSIGNED_AT_MS + sinceMs)).isEqualTo(due);
    }
}
