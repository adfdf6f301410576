package io.moldau.broker.replica;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// The threads that append to the logs of one directory, on a broker that has several. A disk that hangs then holds
/// up no event loop, and so no other directory. Thread-safe.
final class DirectoryWriters {

    private final Executor threads;
    final DirectoryChanges changes;
    private volatile boolean blocked;

    DirectoryWriters(Executor threads, Executor changeThread) {
        this.threads = threads;
        this.changes = new DirectoryChanges(changeThread);
    }

    /// Whether a write or read hangs, so that no other thread may touch the directory's logs.
    boolean isBlocked() {
        return blocked;
    }

    void setBlocked(boolean now) {
        blocked = now;
    }

    void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException _) {
            // The node is stopping, and the mailbox must not stay occupied.
            task.run();
        }
    }
}
