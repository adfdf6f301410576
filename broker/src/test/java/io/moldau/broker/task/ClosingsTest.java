package io.moldau.broker.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ClosingsTest {

    @Test
    void aRejectedTaskIsAFaultOnlyWhileTheNodeRuns() {
        var closings = new Closings();
        var recorded = new FaultHandler.Recording();
        FaultHandler faults = closings.exceptRejectionsAtStop(recorded);
        closings.add("timer", () -> {
            faults.handle("rejected at stop", new RejectedExecutionException());
            faults.handle("broken at stop", new IllegalStateException());
        });

        faults.handle("rejected while running", new RejectedExecutionException());
        closings.close();

        assertThat(recorded.faults())
                .extracting(FaultHandler.Recording.Fault::where)
                .containsExactly("rejected while running", "broken at stop");
    }
}
