package io.moldau.broker.component.coordinators;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.time.HashedWheelTimer;
import io.moldau.testing.MockTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartFsyncsTest {
    private final MockTime time = new MockTime();
    private final HashedWheelTimer timer = new HashedWheelTimer(time.nanoseconds(), () -> {});
    private final ArrayDeque<Runnable> thread = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final StartFsyncs fsyncs = new StartFsyncs(
            new StartFsyncs.Services(_ -> events.add("fsync"), thread::add, Runnable::run, time, timer, 5_000));

    private void request() {
        fsyncs.fsync(0, () -> events.add("response"));
    }

    @Test
    void requestsShareAnFsyncThatHasNotBegun() {
        request();
        request();
        thread.remove().run();
        request();
        thread.remove().run();

        assertThat(events).containsExactly("fsync", "response", "response", "fsync", "response");
        assertThat(thread).isEmpty();
    }

    @Test
    void aDiskThatHangsOnlyDelaysTheResponse() {
        request();
        time.advanceMillis(5_100);
        timer.advanceTo(time.nanoseconds());
        assertThat(events).containsExactly("response");

        thread.remove().run();
        assertThat(events).containsExactly("response", "fsync");
    }
}
