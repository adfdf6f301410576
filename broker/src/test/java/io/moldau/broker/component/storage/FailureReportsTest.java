package io.moldau.broker.component.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.testing.MockTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailureReportsTest {

    private final MockTime time = new MockTime();
    private final HashedWheelTimer timer = new HashedWheelTimer(time.nanoseconds(), () -> {});
    private final List<Runnable> background = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final FailureReports reports =
            new FailureReports(() -> events.add("recorded"), _ -> events.add("reported"), background::add, time, timer);

    @Test
    void aFailureIsRecordedOnAnotherThreadBeforeItIsReported() {
        reports.add(new Uuid(7, 1));
        assertThat(events).isEmpty();

        background.forEach(Runnable::run);

        assertThat(events).containsExactly("recorded", "reported");
    }

    @Test
    void aNodeThatReachesNoControllerExitsAnyway() {
        reports.whenStored(() -> false, () -> events.add("exit"));
        assertThat(events).isEmpty();

        time.advanceMillis(FailureReports.MAX_EXIT_DELAY_NANOS / 1_000_000);
        timer.advanceTo(time.nanoseconds());

        assertThat(events).containsExactly("exit");
    }

    @Test
    void aHungDiskDelaysTheReportOnlyBriefly() {
        reports.add(new Uuid(7, 1));

        timer.advanceTo(time.nanoseconds() + 2 * FailureReports.MAX_DELAY_NANOS);

        assertThat(events).containsExactly("reported");
    }
}
