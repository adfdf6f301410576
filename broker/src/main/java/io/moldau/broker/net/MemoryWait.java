package io.moldau.broker.net;

import io.moldau.broker.delayed.Deadlines;
import io.moldau.broker.delayed.Deadlines.Deadline;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The wait of one connection for a pool of memory. The pool wakes its waiters when half is free, and requests that
/// stay open for long can keep it from getting there, so the connection also tries again at intervals. Owned by the
/// connection's event loop.
final class MemoryWait {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Executor loop;
    private final Deadlines deadlines;
    private final Runnable resume;
    private final Runnable whenReleased = this::released;
    private @Nullable Deadline retry;
    private @Nullable RequestMemory pool;

    /// @param resume tries again, and calls [#begin] if there still is no memory
    MemoryWait(Executor loop, Deadlines deadlines, Runnable resume) {
        this.loop = loop;
        this.deadlines = deadlines;
        this.resume = resume;
    }

    boolean isWaiting() {
        return retry != null;
    }

    void begin(RequestMemory usedUp) {
        if (retry == null) {
            retry = deadlines.after(RETRY_NANOS, this::tryAgain);
        }
        if (!usedUp.equals(pool)) {
            leavePool();
            pool = usedUp;
            usedUp.whenReleased(whenReleased);
        }
    }

    void cancel() {
        cancelRetry();
        leavePool();
    }

    /// On the thread that released the memory.
    private void released() {
        loop.execute(() -> {
            leavePool();
            tryAgain();
        });
    }

    private void tryAgain() {
        cancelRetry();
        resume.run();
        if (retry == null) {
            leavePool();
        }
    }

    private void cancelRetry() {
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
    }

    private void leavePool() {
        if (pool != null) {
            pool.stopWaiting(whenReleased);
            pool = null;
        }
    }
}
