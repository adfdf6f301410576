package io.moldau.broker.task;

import io.moldau.common.FaultHandler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [Task] on a thread of the lowest priority. The thread is never interrupted: that would close the files it
/// reads, which others read too. Thread-safe.
final class WorkerThread implements Worker {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerThread.class);
    private static final long STOP_SECONDS = 10;
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Thread thread;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    // Under the lock.
    private boolean woken;
    private boolean ended;

    private WorkerThread(String name, String what, Task task, FaultHandler faults) {
        this.thread = Thread.ofPlatform()
                .name(name)
                .daemon(true)
                .priority(Thread.MIN_PRIORITY)
                .unstarted(() -> run(what, task, faults));
    }

    static Worker start(String name, String what, Task task, FaultHandler faults) {
        var worker = new WorkerThread(name, what, task, faults);
        worker.thread.start();
        return worker;
    }

    private void run(String what, Task task, FaultHandler faults) {
        try {
            long waitNanos = 0;
            while (waitNanos != Task.DONE && pause(waitNanos)) {
                waitNanos = step(what, task);
            }
        } catch (RuntimeException | Error e) {
            faults.handle(what, e);
        }
    }

    /// A native library or direct memory that is missing would halt every replica again after each restart.
    private long step(String what, Task task) {
        try {
            return task.step(this::pause);
        } catch (LinkageError | OutOfMemoryError e) {
            LOG.error("Background work failed and will be retried work=\"{}\"", what, e);
            return RETRY_NANOS;
        }
    }

    private boolean pause(long nanos) {
        lock.lock();
        try {
            long left = nanos;
            while (!ended && !woken && left > 0) {
                left = changed.awaitNanos(left);
            }
            woken = false;
            return !ended;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void wake() {
        lock.lock();
        try {
            woken = true;
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() throws InterruptedException {
        lock.lock();
        try {
            ended = true;
            changed.signal();
        } finally {
            lock.unlock();
        }
        thread.join(TimeUnit.SECONDS.toMillis(STOP_SECONDS));
    }
}
