package io.moldau.broker.component.storage;

import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Reports a failed log directory to the controller once the other directories have recorded the failure. The
/// controller then forgets the directory, so only they can tell the next start that logs may be lost. Never blocks.
final class FailureReports {

    /// Leaders must move even if another disk hangs.
    static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// Longer than [#MAX_DELAY_NANOS] and a heartbeat that is already under way.
    static final long MAX_EXIT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Runnable recordFailures;
    private final Consumer<Uuid> report;
    private final Executor background;
    private final Time time;
    private final Timer timer;

    /// @param recordFailures waits for the disks
    /// @param report must not block, and ignores repeats
    FailureReports(Runnable recordFailures, Consumer<Uuid> report, Executor background, Time time, Timer timer) {
        this.recordFailures = recordFailures;
        this.report = report;
        this.background = background;
        this.time = time;
        this.timer = timer;
    }

    void add(Uuid directory) {
        try {
            background.execute(() -> {
                recordFailures.run();
                report.accept(directory);
            });
            timer.schedule(time.nanoseconds() + MAX_DELAY_NANOS, () -> report.accept(directory));
        } catch (RejectedExecutionException _) {
            // The node is stopping.
            report.accept(directory);
        }
    }

    /// Delays the end of a node until the controller has stored the reports, or for a short time. A directory that has
    /// turned read-only cannot record its own failure, and would pass for complete at the next start.
    void whenStored(BooleanSupplier isStored, Runnable exit) {
        whenStored(isStored, exit, time.nanoseconds() + MAX_EXIT_DELAY_NANOS);
    }

    private void whenStored(BooleanSupplier isStored, Runnable exit, long deadlineNanos) {
        long now = time.nanoseconds();
        if (isStored.getAsBoolean() || now - deadlineNanos >= 0) {
            exit.run();
        } else {
            timer.schedule(now + POLL_NANOS, () -> whenStored(isStored, exit, deadlineNanos));
        }
    }
}
