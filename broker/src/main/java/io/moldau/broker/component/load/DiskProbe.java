package io.moldau.broker.component.load;

import io.moldau.common.time.Time;
import io.moldau.log.storage.DiskCheck;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures how long a small write and its fsync take in the slowest log directory. It runs on a thread of its
/// own, so that a disk that hangs does not hold up the reports about it. Thread-safe.
final class DiskProbe {

    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);

    static final String FILE_NAME = DiskCheck.FILE_NAME;

    /// The fastest of so many attempts counts, because a busy machine delays single ones.
    private static final int ATTEMPTS = 3;

    /// An attempt this fast needs no second one.
    private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final LogStorage storage;
    private final Time time;
    private final Executor thread;

    // Guarded by this.
    private boolean running;
    private long startedNanos;
    private long untakenNanos;

    DiskProbe(LogStorage storage, Time time, Executor thread) {
        this.storage = storage;
        this.time = time;
        this.thread = thread;
    }

    /// Does nothing while a probe is running.
    void start(List<Path> directories) {
        synchronized (this) {
            if (running) {
                return;
            }
            running = true;
            startedNanos = time.nanoseconds();
        }
        thread.execute(() -> {
            long slowest = directories.stream().mapToLong(this::measure).max().orElse(0);
            synchronized (this) {
                running = false;
                untakenNanos = slowest;
            }
        });
    }

    /// The result of the last probe in microseconds, once; 0 if there is none. A probe that has been running for
    /// longer than `overdueNanos` counts with the time that each of its attempts has taken at least.
    synchronized long takeMicros(long overdueNanos) {
        long runningNanos = running ? time.nanoseconds() - startedNanos : 0;
        long nanos = runningNanos > overdueNanos ? runningNanos / ATTEMPTS : untakenNanos;
        untakenNanos = 0;
        return Math.ceilDiv(nanos, 1000);
    }

    /// 0 if the directory cannot be written.
    private long measure(Path directory) {
        try (LogFile file = storage.open(directory.resolve(FILE_NAME), LogStorage.Access.CREATE)) {
            long fastest = Long.MAX_VALUE;
            for (int i = 0; i < ATTEMPTS && fastest > FAST_NANOS; i++) {
                long start = time.nanoseconds();
                file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, start), 0);
                file.force();
                fastest = Math.min(fastest, time.nanoseconds() - start);
            }
            return Math.max(1, fastest);
        } catch (IOException e) {
            // The logs find a failed or full disk themselves, and report it.
            LOG.debug("The disk latency cannot be measured directory={}", directory, e);
            return 0;
        }
    }
}
