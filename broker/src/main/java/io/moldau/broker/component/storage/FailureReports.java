package io.moldau.broker.component.storage;

import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Reports a failed log directory to the controller once the other directories have recorded the failure. The
/// controller then forgets the directory, so only they can tell the next start that logs may be lost. Never blocks.
final class FailureReports {

    /// Leaders must move even if another disk hangs.
    static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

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
}
