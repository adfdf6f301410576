package io.moldau.metadata.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.quorum.transport.RaftTransport;
import io.moldau.testing.Await;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdmissionRestTest {

    private final AtomicBoolean hasLeader = new AtomicBoolean(true);
    private final AtomicInteger reads = new AtomicInteger();

    private Admission.MemberState state() {
        reads.incrementAndGet();
        var end = new LogPosition(1, 5);
        return new Admission.MemberState(
                "1", new Uuid(1, 1), 1, end, end, end, true, hasLeader.get(), false, 3, List.of());
    }

    @Test
    void itRestsWhileThereIsALeaderAndTicksAgainWithAnElection(@TempDir Path directory) throws IOException {
        var faults = new FaultHandler.Recording();
        var settings = new AdmissionSettings(1, directory, null, List.of(), List.of(), false, 0, "");
        try (var admission = Admission.start(settings, RaftTransport.none(), new MockTime(), new Hazards(), faults)) {
            admission.attach(this::state);
            Await.until("the rest", admission::isResting);

            hasLeader.set(false);
            int before = reads.get();
            admission.leadershipInDoubt();
            Await.until("two more ticks", () -> reads.get() >= before + 2);
            assertThat(admission.isResting()).isFalse();

            hasLeader.set(true);
            Await.until("the next rest", admission::isResting);
        }
        assertThat(faults.faults()).isEmpty();
    }
}
