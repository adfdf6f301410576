package io.moldau.broker.replica;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Applies new roles and settings to the replicas of one directory, on a broker that has several. That takes the locks
/// of logs and can write files, and the metadata loader must not hang with a disk whose stall is not detected yet.
///
/// Owned by the loader's thread; bounded by the number of replicas, each of which has at most one task here.
final class DirectoryChanges {
    /// On a healthy disk a replica has its role before clients see the metadata that names it.
    private static final long PATIENCE_MS = 500;

    private final Executor thread;
    private final Semaphore completed = new Semaphore(0);
    private int outstanding;
    private boolean timedOut;

    DirectoryChanges(Executor thread) {
        this.thread = thread;
    }

    void execute(Runnable change) {
        try {
            thread.execute(() -> {
                change.run();
                completed.release();
            });
            outstanding++;
        } catch (RejectedExecutionException _) {
            // The node is stopping, and the mailbox must not stay occupied.
            change.run();
        }
    }

    /// Waits for as long as changes keep completing. It does not wait twice for the same one.
    void awaitProgress() {
        try {
            while (outstanding > 0 && completed.tryAcquire(timedOut ? 0 : PATIENCE_MS, TimeUnit.MILLISECONDS)) {
                outstanding--;
                timedOut = false;
            }
            timedOut = outstanding > 0;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
