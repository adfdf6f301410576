package io.moldau.log.storage;

import io.moldau.common.os.DescriptorBudget;
import io.moldau.common.os.DescriptorBudget.Use;
import io.moldau.common.os.EventLoopThreads;
import io.moldau.common.os.SystemError;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Keeps the long-lived files of logs within their share of the [DescriptorBudget] by closing idle ones, least recently
/// used first (second chance). They reopen on their next use: [ReopenableFile].
///
/// A file with unsynced writes is fsynced before it is closed, by background threads that keep an eighth of the share
/// free. An event loop closes only clean files. Opening never fails for the budget, because the caller may be halfway
/// through a change; instead no further file may become dirty or be held while the share is overdrawn.
///
/// Thread-safe. The monitor guards the order of files and is never held over a system call.
public final class OpenFiles {

    private static final int MAX_CLOSERS = 8;

    /// How many files an event loop examines to find a clean one.
    private static final int SCAN_ON_EVENT_LOOP = 128;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// So many files are closed beyond the budget when the system refuses, for the users that it does not count.
    private static final int CLOSE_AFTER_SYSTEM_REFUSAL = 64;

    /// A step that needs a descriptor and changes nothing if it gets none.
    interface Step<T> {
        T run() throws IOException;
    }

    /// Opens the file that is at a path now.
    interface Opener {
        LogFile open(Path path, LogStorage.Access access) throws IOException;
    }

    private static final class OfProcess {
        static final OpenFiles FILES = new OpenFiles(
                DescriptorBudget.ofProcess(),
                task -> Thread.ofPlatform().name("moldau-file-closer").daemon().start(task),
                Duration.ofSeconds(30),
                new DescriptorReserve(DescriptorReserve.SIZE));
    }

    private final DescriptorBudget budget;
    private final Executor closers;
    private final long retries;
    private final DescriptorReserve reserve;
    private final FileNames names = new FileNames();
    private final LinkedHashSet<ReopenableFile> open = new LinkedHashSet<>();
    private final AtomicInteger runningClosers = new AtomicInteger();
    private final AtomicInteger extraToClose = new AtomicInteger();
    private final LongAdder held = new LongAdder();
    private final LongAdder closed = new LongAdder();
    private final LongAdder reopened = new LongAdder();

    /// @param closers runs tasks that wait for the disk
    /// @param patience how long a thread that may wait does so when the system has no descriptor
    public OpenFiles(DescriptorBudget budget, Executor closers, Duration patience) {
        this(budget, closers, patience, new DescriptorReserve(0));
    }

    OpenFiles(DescriptorBudget budget, Executor closers, Duration patience, DescriptorReserve reserve) {
        this.reserve = reserve;
        this.budget = budget;
        this.closers = closers;
        this.retries = patience.toNanos() / RETRY_NANOS;
    }

    /// The files of all nodes in this process.
    public static OpenFiles ofProcess() {
        return OfProcess.FILES;
    }

    public DescriptorBudget budget() {
        return budget;
    }

    /// How often an idle file was closed.
    public long closedCount() {
        return closed.sum();
    }

    /// How often such a file was needed again.
    public long reopenedCount() {
        return reopened.sum();
    }

    /// Takes a descriptor for a client's connection, if necessary from an idle file. Never waits.
    public boolean tryAcquireForClient() {
        if (budget.used(Use.CLIENTS) >= budget.limit(Use.CLIENTS)) {
            return false;
        }
        boolean acquired = budget.tryAcquire(Use.CLIENTS);
        while (!acquired && budget.free() <= 0 && closeOne(false)) {
            acquired = budget.tryAcquire(Use.CLIENTS);
        }
        startCloserIfNeeded();
        return acquired;
    }

    // ---- for the storage

    LogFile open(Path path, LogStorage.Access access, Opener opener) throws IOException {
        closeIdleUntilFree(1);
        LogFile first = withDescriptor(path, () -> opener.open(path, access));
        var file = new ReopenableFile(this, opener, path, access, first);
        names.add(path, file);
        opened(file, false);
        startCloserIfNeeded();
        return file;
    }

    FileNames names() {
        return names;
    }

    /// Runs the step. If the system has no descriptor although the budget is kept, closes files and tries again.
    <T> T withDescriptor(Path path, Step<T> step) throws IOException {
        long retriesLeft = retries;
        while (true) {
            try {
                return step.run();
            } catch (IOException e) {
                if (!SystemError.TOO_MANY_OPEN_FILES.matches(e)) {
                    throw e;
                }
                boolean mayWait = !EventLoopThreads.isCurrent();
                boolean freed = closeOne(mayWait) || reserve.releaseOne();
                extraToClose.set(CLOSE_AFTER_SYSTEM_REFUSAL);
                startCloserIfNeeded();
                if (!freed) {
                    if (!mayWait || retriesLeft-- <= 0) {
                        throw refusal(path, e);
                    }
                    pause(path);
                }
            }
        }
    }

    /// As [#withDescriptor], but free descriptors go to the reserve first.
    <T> T withFullReserve(Path path, Step<T> step) throws IOException {
        return withDescriptor(path, () -> {
            reserve.refill();
            return step.run();
        });
    }

    private static void pause(Path path) throws InterruptedIOException {
        LockSupport.parkNanos(RETRY_NANOS);
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("Interrupted while waiting for a file descriptor for '" + path + "'");
        }
    }

    // ---- for the files

    /// Closes idle files until so many descriptors of the share are free.
    ///
    /// @return whether they are
    boolean closeIdleUntilFree(int wanted) {
        while (budget.free() < wanted) {
            startCloserIfNeeded();
            if (!closeOne(!EventLoopThreads.isCurrent())) {
                return false;
            }
        }
        return true;
    }

    /// Lets a file that is in use become dirty, which keeps it open until the next fsync.
    void admitWrite(Path path) throws OutOfDescriptorsException {
        // Any other thread has fsynced what it could; the rest is in use for a moment, or held.
        if (!closeIdleUntilFree(0) && EventLoopThreads.isCurrent()) {
            throw refusal(path, null);
        }
    }

    /// Whether one more file may be held open. Half of the share is kept from slow readers, for writes.
    boolean mayHold() {
        int limit = budget.limit(Use.SEGMENTS);
        return budget.used(Use.SEGMENTS) <= limit / 2 || held.sum() < limit / 2;
    }

    void heldChanged(int by) {
        held.add(by);
    }

    OutOfDescriptorsException refusal(Path path, @Nullable IOException cause) {
        budget.countRefusal(Use.SEGMENTS);
        return new OutOfDescriptorsException(path, cause);
    }

    void opened(ReopenableFile file, boolean again) {
        budget.acquire(Use.SEGMENTS);
        synchronized (this) {
            open.add(file);
        }
        if (again) {
            reopened.increment();
        }
    }

    void closed(ReopenableFile file, boolean wasIdle) {
        synchronized (this) {
            open.remove(file);
        }
        budget.release(Use.SEGMENTS);
        if (wasIdle) {
            closed.increment();
        }
    }

    // ---- closing

    private boolean needsClosing() {
        return budget.free() < budget.limit(Use.SEGMENTS) / 8 || extraToClose.get() > 0;
    }

    void startCloserIfNeeded() {
        int running = runningClosers.get();
        if (running < MAX_CLOSERS && needsClosing() && runningClosers.compareAndSet(running, running + 1)) {
            closers.execute(this::closeInBackground);
        }
    }

    private void closeInBackground() {
        try {
            // Further than the mark, so that not every open starts a thread.
            while ((extraToClose.getAndUpdate(n -> Math.max(n - 1, 0)) > 0
                    || budget.free() < budget.limit(Use.SEGMENTS) / 6)) {
                if (!closeOne(true)) {
                    extraToClose.set(0);
                    return;
                }
            }
        } finally {
            runningClosers.decrementAndGet();
        }
    }

    /// @param mayFsync whether a dirty file will do
    /// @return false if no file could be closed
    private boolean closeOne(boolean mayFsync) {
        // A candidate can be used again before it is closed.
        for (int attempt = 0; attempt < 8; attempt++) {
            ReopenableFile candidate = nextIdle(mayFsync);
            if (candidate == null) {
                return false;
            }
            if (candidate.closeIfIdle(mayFsync)) {
                return true;
            }
        }
        return false;
    }

    private synchronized @Nullable ReopenableFile nextIdle(boolean mayFsync) {
        ReopenableFile recentlyUsed = null;
        for (int scanned = 0; scanned < open.size(); scanned++) {
            if (scanned >= SCAN_ON_EVENT_LOOP && (!mayFsync || recentlyUsed != null)) {
                break;
            }
            ReopenableFile file = open.getFirst();
            open.addLast(file);
            if (file.isIdle() && (mayFsync || !file.isDirty())) {
                if (!file.takeUsedMark()) {
                    return file;
                }
                recentlyUsed = recentlyUsed == null ? file : recentlyUsed;
            }
        }
        return recentlyUsed;
    }
}
