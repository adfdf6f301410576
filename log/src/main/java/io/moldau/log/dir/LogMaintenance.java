package io.moldau.log.dir;

import io.moldau.common.time.Time;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.producer.ProducerMemory;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/// The upkeep of all logs. Has no thread of its own: its owner calls [#runOnce] about twice a second, or each of
/// [#directoryRounds], [#runWithoutDisks] and [#advanceRunMarks] on separate threads. Each has one caller at a time.
public final class LogMaintenance {

    private final Time time;
    /// Where the time of [ProducerMemory] is 0. Only a difference of readings survives an overflow of the clock.
    private final long originNanos;
    private final LogDirs dirs;
    private final LogDirsConfig config;
    private final LogMetrics metrics;
    private final ProducerEviction producerEviction;
    private final List<DirectoryMaintenance> directories = new CopyOnWriteArrayList<>();

    LogMaintenance(LogDirs dirs, LogDirsConfig config, Time time, ProducerMemory producerMemory, LogMetrics metrics) {
        this.time = time;
        this.originNanos = time.nanoseconds();
        this.dirs = dirs;
        this.config = config;
        this.metrics = metrics;
        this.producerEviction = new ProducerEviction(producerMemory, dirs::logs);
    }

    void add(LogDirectory directory) {
        directories.add(new DirectoryMaintenance(dirs, directory, config, time, this::reportRetention));
    }

    /// Does what is due.
    public void runOnce(long nowMs) {
        // First, since it advances the clock by which producers expire.
        runWithoutDisks();
        directories.forEach(directory -> directory.runOnce(nowMs));
        metrics.expiringCopies(dirs.doomed().copies());
    }

    /// For each directory, the work that waits for its disk alone. Each takes the time in milliseconds.
    public List<LongConsumer> directoryRounds() {
        return directories.stream()
                .<LongConsumer>map(directory -> directory::runOnce)
                .toList();
    }

    public void runWithoutDisks() {
        dirs.recovery().report();
        producerEviction.runOnce(TimeUnit.NANOSECONDS.toMillis(time.nanoseconds() - originNanos));
        metrics.expiringCopies(dirs.doomed().copies());
    }

    /// Waits for every disk, since their marks must advance together.
    public void advanceRunMarks() {
        dirs.runMarks().advance();
    }

    /// Has retention check the log in the next round, ahead of its interval. Any thread.
    public void requestRetention(PartitionLog log) {
        directories.forEach(directory -> directory.requestRetention(log));
    }

    void runRetention(long nowMs) {
        directories.forEach(directory -> directory.runRetention(nowMs));
    }

    private synchronized void reportRetention() {
        int heldByFuture = 0;
        long doomedBytes = 0;
        for (var directory : directories) {
            var retained = directory.retained();
            heldByFuture += retained.heldByFuture();
            doomedBytes += retained.doomedBytes();
        }
        metrics.retentionLooked(heldByFuture, doomedBytes);
    }
}
