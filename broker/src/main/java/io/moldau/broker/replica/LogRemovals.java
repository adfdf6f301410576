package io.moldau.broker.replica;

import io.moldau.common.FaultHandler;
import io.moldau.common.TopicPartition;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Deletes or sets aside the logs of replicas that have left this node, one after the other on a background thread.
/// Each takes fsyncs, and the metadata loader must not wait long for them: leader changes on other disks are behind
/// it.
///
/// A crash before a removal leaves a log that [StrayLogs] finds. Thread-safe; bounded by the number of logs.
final class LogRemovals {
    /// On a healthy disk the logs of a deleted topic are gone when its deletion is acknowledged.
    private static final long PATIENCE_MS = 500;

    static final CompletableFuture<?> AT_ONCE = CompletableFuture.completedFuture(null);

    /// @param directory of the log, null if there is none
    /// @param due until it completes, only [#finish] runs the action
    private record Removal(Runnable action, @Nullable Path directory, CompletableFuture<?> due) {}

    private final Executor background;
    private final FaultHandler faults;

    /// Held while a removal runs. Fair, so that the metadata loader waits for one removal and not for all.
    private final ReentrantLock running = new ReentrantLock(true);

    // Guarded by this. A removal stays in the map until it is done.
    private final SequencedMap<TopicPartition, Removal> pending = new LinkedHashMap<>();
    private Set<Path> blocked = Set.of();
    private @Nullable Removal current;
    private boolean draining;
    private final Semaphore drained = new Semaphore(0);

    LogRemovals(Executor background, FaultHandler faults) {
        this.background = background;
        this.faults = faults;
    }

    void add(TopicPartition partition, @Nullable Path directory, CompletableFuture<?> due, Runnable removal) {
        synchronized (this) {
            pending.put(partition, new Removal(removal, directory, due));
        }
        var _ = due.whenComplete((_, _) -> {
            // Only the action cancels it, and must not start itself again.
            if (!due.isCancelled()) {
                drain();
            }
        });
    }

    /// Removals in these directories wait, in their order, since one that hangs would hold up all others.
    void setBlocked(Set<Path> directories) {
        synchronized (this) {
            if (blocked.equals(directories)) {
                return;
            }
            blocked = Set.copyOf(directories);
        }
        drain();
    }

    boolean isPending(TopicPartition partition) {
        return removalOf(partition) != null;
    }

    /// Whether the partition's removal is on a disk that hangs.
    synchronized boolean isBlocked(TopicPartition partition) {
        return isBlocked(pending.get(partition));
    }

    private boolean isBlocked(@Nullable Removal removal) {
        return removal instanceof Removal(Runnable _, Path directory, CompletableFuture<?> _)
                && directory != null
                && blocked.contains(directory);
    }

    private synchronized boolean hangs() {
        return isBlocked(current);
    }

    /// Runs a step between two removals, for one that needs what they lock.
    ///
    /// @return false, without running it, once the running removal is found to hang
    boolean runBetween(Runnable step) {
        try {
            do {
                if (hangs()) {
                    return false;
                }
            } while (!running.tryLock(PATIENCE_MS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            step.run();
            return true;
        } finally {
            running.unlock();
        }
    }

    private void drain() {
        synchronized (this) {
            if (draining) {
                return;
            }
            draining = true;
            drained.drainPermits();
        }
        try {
            background.execute(this::finishAll);
        } catch (RejectedExecutionException e) {
            // The node is stopping.
            finishAll();
        }
    }

    /// Waits a moment for all removals.
    void awaitBriefly() {
        synchronized (this) {
            if (!draining) {
                return;
            }
        }
        try {
            var _ = drained.tryAcquire(PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Carries out the partition's removal now, if there is one, so that it can have a new log.
    void finish(TopicPartition partition) {
        if (removalOf(partition) == null) {
            return;
        }
        running.lock();
        Removal removal = begin(partition);
        try {
            if (removal != null) {
                removal.action().run();
            }
        } catch (RuntimeException e) {
            faults.handle("removing the log of " + partition, e);
        } finally {
            synchronized (this) {
                pending.remove(partition, removal);
                current = null;
            }
            running.unlock();
        }
    }

    private synchronized @Nullable Removal begin(TopicPartition partition) {
        current = pending.get(partition);
        return current;
    }

    void finishAll() {
        for (TopicPartition next = next(); next != null; next = next()) {
            finish(next);
        }
    }

    private synchronized @Nullable Removal removalOf(TopicPartition partition) {
        return pending.get(partition);
    }

    private synchronized @Nullable TopicPartition next() {
        for (Map.Entry<TopicPartition, Removal> it : pending.entrySet()) {
            if (it.getValue().due().isDone() && !isBlocked(it.getValue())) {
                return it.getKey();
            }
        }
        draining = false;
        drained.release();
        return null;
    }
}
