package io.moldau.sim;

import io.moldau.common.time.Time;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Where a process runs: a clock of its own, and a life that ends with the process.
class Machine implements Time {

    /// In 2026.
    static final long WALL_ORIGIN_MS = 1_780_000_000_000L;

    /// The threads that read or write the disk. Heartbeats, timers and the controller are not among them.
    private static final Set<String> DISK_THREADS = Set.of(
            "connection",
            "replica-fetcher",
            "background",
            "flush",
            "maintenance",
            "metadata-loader",
            "log-recovery",
            "log-scrub",
            "stalled-consumers");

    private final Scheduler scheduler;
    private final String name;
    private final int id;
    private int life;
    private long pausedUntil;
    private long diskHangsUntil;
    private long wallStepMs;

    Machine(Scheduler scheduler, String name, int id) {
        this.scheduler = scheduler;
        this.name = name;
        this.id = id;
    }

    final String name() {
        return name;
    }

    final int id() {
        return id;
    }

    final Scheduler scheduler() {
        return scheduler;
    }

    /// Counts the processes that ended here.
    final int life() {
        return life;
    }

    final void endLife() {
        life++;
        pausedUntil = 0;
        diskHangsUntil = 0;
    }

    final boolean isPaused() {
        return pausedUntil > scheduler.now();
    }

    /// Nothing happens on this machine before that time.
    final void pauseUntil(long nanos) {
        pausedUntil = nanos;
    }

    /// A simulated disk call cannot block, so the threads that use the disk stop between two tasks instead.
    final void hangDiskUntil(long nanos) {
        diskHangsUntil = nanos;
    }

    final boolean isDiskHanging() {
        return diskHangsUntil > scheduler.now();
    }

    /// The time before which the thread of that name runs nothing.
    final long blockedUntil(String thread) {
        return diskHangsUntil > pausedUntil && DISK_THREADS.contains(thread) ? diskHangsUntil : pausedUntil;
    }

    /// Somebody sets the wall clock. The monotonic clock does not notice.
    final void stepWallClock(long byMs) {
        wallStepMs += byMs;
    }

    @Override
    public final long milliseconds() {
        return WALL_ORIGIN_MS + wallStepMs + TimeUnit.NANOSECONDS.toMillis(scheduler.now());
    }

    @Override
    public final long nanoseconds() {
        // Another origin on each machine, and one from which the readings run over.
        return scheduler.now() + (id % 2 == 0 ? Long.MAX_VALUE - 30_000_000_000L : id * 1_000_000_007L);
    }

    /// The scheduler's time for a reading of this machine's monotonic clock.
    final long toSchedulerNanos(long nanoseconds) {
        return scheduler.now() + (nanoseconds - nanoseconds());
    }

    @Override
    public String toString() {
        return name;
    }
}
