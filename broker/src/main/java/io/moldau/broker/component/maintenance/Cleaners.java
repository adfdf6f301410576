package io.moldau.broker.component.maintenance;

import io.moldau.broker.settings.CleanerSettings;
import io.moldau.broker.task.BackgroundTasks;
import io.moldau.broker.task.Task;
import io.moldau.broker.task.Worker;
import io.moldau.common.time.Time;
import io.moldau.log.dir.LogCleaner;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The tasks that compact a node's logs, as many as `log.cleaner.threads` says at the moment, and the bound on how
/// much they read and write together. They wait for nothing but the disk and their own pauses. Thread-safe.
final class Cleaners implements AutoCloseable {
    // Even if a bound on bytes asks for more.
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LogCleaner cleaner;
    private final Runnable refreshReplicas;
    private final Supplier<CleanerSettings> settings;
    private final Time time;
    private final BackgroundTasks tasks;

    // All below: guarded by this.
    private final List<Worker> workers = new ArrayList<>();
    private boolean ended;
    private long freeAtNanos;
    private double rate;
    private long refreshedNanos;

    /// @param refreshReplicas requests how far other replicas have compacted, without waiting
    Cleaners(
            LogCleaner cleaner,
            Runnable refreshReplicas,
            Supplier<CleanerSettings> settings,
            Time time,
            BackgroundTasks tasks) {
        this.cleaner = cleaner;
        this.refreshReplicas = refreshReplicas;
        this.refreshedNanos = time.nanoseconds();
        this.settings = settings;
        this.time = time;
        this.tasks = tasks;
        this.freeAtNanos = time.nanoseconds();
        this.rate = settings.get().maxBytesPerSecond();
    }

    /// Takes note of changed settings: starts the tasks that are missing, and wakes those that wait for the previous
    /// bound on bytes. Tasks that are too many end by themselves.
    synchronized void adjust() {
        CleanerSettings now = settings.get();
        if (now.maxBytesPerSecond() != rate) {
            rate = now.maxBytesPerSecond();
            freeAtNanos = time.nanoseconds();
            workers.forEach(Worker::wake);
        }
        while (!ended && workers.size() < now.threads()) {
            int index = workers.size();
            workers.add(tasks.start("log-cleaner-" + index, "compaction of the logs", pace -> step(index, pace)));
        }
    }

    private long step(int index, Task.Pace pace) {
        CleanerSettings now = settings.get();
        if (retires(index, now)) {
            return Task.DONE;
        }
        if (isRefreshDue(now)) {
            refreshReplicas.run();
        }
        return cleaner.cleanNext(now.config(), bytes -> pace.pause(reserve(bytes)))
                ? 0
                : TimeUnit.MILLISECONDS.toNanos(now.backoffMs());
    }

    private synchronized boolean isRefreshDue(CleanerSettings now) {
        long nowNanos = time.nanoseconds();
        boolean due = nowNanos - refreshedNanos >= TimeUnit.MILLISECONDS.toNanos(now.backoffMs());
        if (due) {
            refreshedNanos = nowNanos;
        }
        return due;
    }

    /// The last one ends first when there are too many.
    private synchronized boolean retires(int index, CleanerSettings now) {
        boolean surplus = index >= now.threads() && index == workers.size() - 1;
        if (surplus) {
            workers.removeLast();
        }
        return surplus;
    }

    /// How long to wait after these bytes.
    private synchronized long reserve(long bytes) {
        long now = time.nanoseconds();
        long begins = freeAtNanos - now > 0 ? freeAtNanos : now;
        double costs = bytes / Math.max(rate, 1) * TimeUnit.SECONDS.toNanos(1);
        freeAtNanos = begins + (long) Math.min(costs, LONGEST_PAUSE_NANOS);
        return freeAtNanos - now;
    }

    /// Ends the tasks. A compaction in progress is given up; the log is as it was before, or compacted in part.
    @Override
    public void close() throws InterruptedException {
        List<Worker> left;
        synchronized (this) {
            ended = true;
            left = List.copyOf(workers);
        }
        for (Worker worker : left) {
            worker.close();
        }
    }
}
