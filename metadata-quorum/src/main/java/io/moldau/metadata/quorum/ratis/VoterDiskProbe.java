package io.moldau.metadata.quorum.ratis;

import io.moldau.common.time.Time;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out whether this voter could store more entries. Its log does not show that: an idle quorum writes nothing,
/// and on a full disk entries still fit into the preallocated file. So a probe checks the free space, and overwrites
/// and fsyncs a small file.
///
/// The result only decides whether the voter counts for a stop or a change of the voters. It keeps voting either way,
/// since the last bytes of a disk are needed to delete topics.
///
/// Thread-safe. One probe runs at a time.
final class VoterDiskProbe {

    static final String FILE = "disk.probe";

    /// The age of a probe that has never passed.
    static final long NEVER = Long.MAX_VALUE;

    /// How long a passed probe counts for a stop: a second until the next one starts, and one for its fsync.
    static final long VALID_MS = 2000;

    private static final Logger LOG = LoggerFactory.getLogger(VoterDiskProbe.class);

    private static final long REPORT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Path directory;
    private final LongSupplier usableBytes;
    private final Time time;
    private final Executor executor;
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicBoolean reported = new AtomicBoolean();
    private volatile long startedNanos;

    /// When the last probe that passed was started.
    private volatile @Nullable Long passedNanos;

    /// @param executor has nothing else to do, since it hangs with the disk
    VoterDiskProbe(Path directory, LongSupplier usableBytes, Time time, Executor executor) {
        this.directory = directory;
        this.usableBytes = usableBytes;
        this.time = time;
        this.executor = executor;
        this.startedNanos = time.nanoseconds();
    }

    /// Starts a probe unless one runs. Never blocks.
    void request() {
        try {
            if (begin()) {
                executor.execute(this::run);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("the quorum is closing", e);
        }
    }

    /// The same on the caller's thread.
    void runNow() {
        if (begin()) {
            run();
        }
    }

    /// The time since the start of the last probe that passed, or [#NEVER].
    long ageMs() {
        Long passed = passedNanos;
        return passed == null ? NEVER : TimeUnit.NANOSECONDS.toMillis(time.nanoseconds() - passed);
    }

    /// The wall-clock time of a probe that has this age at `nowMs`; -1 for [#NEVER].
    static long passedMs(long ageMs, long nowMs) {
        return Math.max(-1, nowMs - ageMs);
    }

    private boolean begin() {
        if (running.compareAndSet(false, true)) {
            startedNanos = time.nanoseconds();
            return true;
        }
        if (time.nanoseconds() - startedNanos >= REPORT_AFTER_NANOS) {
            report("a write or fsync does not return");
        }
        return false;
    }

    private void run() {
        try {
            checkSpace();
            write();
            passedNanos = startedNanos;
            if (reported.getAndSet(false)) {
                LOG.info("The metadata disk is healthy again directory={}", directory);
            }
        } catch (IOException e) {
            report(e.getMessage());
        } finally {
            running.set(false);
        }
    }

    /// A file system that reports no size reports no free space either.
    private void checkSpace() throws IOException {
        long usable = usableBytes.getAsLong();
        if (usable < FullDiskPause.RETRY_BYTES && directory.toFile().getTotalSpace() > 0) {
            throw new IOException("only " + usable + " bytes of disk space are free");
        }
    }

    /// In place and without the file's metadata, so that most file systems need no journal commit.
    private void write() throws IOException {
        try (FileChannel channel =
                FileChannel.open(directory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(1));
            channel.force(false);
        }
    }

    private void report(@Nullable String cause) {
        if (!reported.getAndSet(true)) {
            LOG.warn(
                    "The metadata disk is full or faulty, so this voter does not count for a stop or a change of the"
                            + " voters. Free disk space or check the disk directory={} cause=\"{}\"",
                    directory,
                    cause);
        }
    }
}
