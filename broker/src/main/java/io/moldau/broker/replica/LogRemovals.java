package io.moldau.broker.replica;

import io.moldau.common.FaultHandler;
import io.moldau.common.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Renames the folders of logs that leave this node or its trash, on a thread for each log directory. Each rename
/// takes fsyncs, and the metadata loader must not hang with them: leader changes on other disks are behind it.
///
/// A crash before a removal leaves a log that [StrayLogs] finds. Thread-safe; bounded by the number of logs.
final class LogRemovals {
    /// On a healthy disk the logs of a deleted topic are gone when its deletion is acknowledged.
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// A hung fsync is detected only after a minute.
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final CompletableFuture<?> AT_ONCE = CompletableFuture.completedFuture(null);

    private static final class Removal {
        final List<TopicPartition> names;
        final Lane lane;
        final Runnable action;
        boolean started;

        Removal(List<TopicPartition> names, Lane lane, Runnable action) {
            this.names = names;
            this.lane = lane;
            this.action = action;
        }
    }

    /// The removals of one directory.
    private static final class Lane {
        final Executor thread;
        final SequencedSet<Removal> due = new LinkedHashSet<>();

        /// Held while a removal runs, since a stopping node runs the last ones on its own thread.
        final ReentrantLock running = new ReentrantLock();

        boolean draining;
        volatile boolean stalled;

        /// The running removal has outlasted a wait, so that further waits need not run out too.
        boolean overdue;

        Lane(Executor thread) {
            this.thread = thread;
        }

        boolean hangs() {
            return stalled || overdue;
        }
    }

    private final FaultHandler faults;
    private final Map<Path, Lane> byDirectory = new HashMap<>();
    /// For logs that are in no single directory, so that one of two which hangs does not hold up the other.
    private final Lane withoutDirectory;
    private final List<Lane> lanes = new ArrayList<>();

    // Guards the lanes' state too. A removal stays in the map until it is done.
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition progress = lock.newCondition();
    private final Map<TopicPartition, List<Removal>> pending = new HashMap<>();

    LogRemovals(Collection<Path> directories, Supplier<Executor> newThread, FaultHandler faults) {
        this.faults = faults;
        directories.forEach(it -> byDirectory.put(it, new Lane(newThread.get())));
        withoutDirectory = new Lane(newThread.get());
        directories.forEach(it -> lanes.add(byDirectory.get(it)));
        lanes.add(withoutDirectory);
    }

    /// Earlier removals of these names become due, and precede it.
    ///
    /// @param names that no new log may take before it is done
    /// @param directory of the log; null if there is none, or if it is moving to another
    /// @param due until it completes, only [#finish] or a later removal starts it
    void add(List<TopicPartition> names, @Nullable Path directory, CompletableFuture<?> due, Runnable action) {
        var removal = new Removal(names, laneOf(names.getFirst(), directory), action);
        change(() -> {
            for (TopicPartition name : names) {
                List<Removal> ofName = pending.computeIfAbsent(name, _ -> new ArrayList<>(1));
                ofName.forEach(LogRemovals::append);
                ofName.add(removal);
            }
        });
        var _ = due.whenComplete((_, _) -> change(() -> append(removal)));
    }

    /// A log that is being renamed is not found under either name.
    private Lane laneOf(TopicPartition name, @Nullable Path directory) {
        List<Removal> earlier = removalsOf(name);
        return earlier.isEmpty() ? byDirectory.getOrDefault(directory, withoutDirectory) : earlier.getLast().lane;
    }

    private static void append(Removal removal) {
        if (!removal.started) {
            removal.lane.due.add(removal);
        }
    }

    /// Removals in these directories wait, in their order.
    void setStalled(Set<Path> directories) {
        change(() -> byDirectory.forEach((directory, lane) -> lane.stalled = directories.contains(directory)));
    }

    /// Runs the removals of that name before others, and waits for them, so that it can have a new log.
    ///
    /// @return false if they may be waiting for a disk that hangs, and are not done
    boolean finish(TopicPartition name) {
        if (removalsOf(name).isEmpty()) {
            return true;
        }
        change(() ->
                removalsOf(name).reversed().stream().filter(it -> !it.started).forEach(it -> it.lane.due.addFirst(it)));
        lock.lock();
        try {
            for (Removal removal : removalsOf(name)) {
                Lane lane = removal.lane;
                if (!await(
                        OVERDUE_NANOS, () -> lane.hangs() || !removalsOf(name).contains(removal))) {
                    lane.overdue = true;
                }
            }
            return removalsOf(name).isEmpty();
        } finally {
            lock.unlock();
        }
    }

    private List<Removal> removalsOf(TopicPartition name) {
        lock.lock();
        try {
            return List.copyOf(pending.getOrDefault(name, List.of()));
        } finally {
            lock.unlock();
        }
    }

    /// The names that removals are waiting for or working on.
    Set<TopicPartition> names() {
        lock.lock();
        try {
            return Set.copyOf(pending.keySet());
        } finally {
            lock.unlock();
        }
    }

    /// Waits a moment for all removals that are due.
    void awaitBriefly() {
        var _ = await(PATIENCE_NANOS, () -> lanes.stream().noneMatch(it -> it.draining && !it.hangs()));
    }

    private boolean await(long nanos, BooleanSupplier done) {
        lock.lock();
        try {
            for (long left = nanos; left > 0 && !done.getAsBoolean(); ) {
                left = progress.awaitNanos(left);
            }
            return done.getAsBoolean();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }

    /// Runs those that are due on this thread, except in stalled directories.
    void finishAll() {
        lanes.stream().filter(it -> !it.stalled).forEach(this::drain);
    }

    /// Changes the state, and then starts the lanes that have work.
    private void change(Runnable change) {
        List<Lane> started;
        lock.lock();
        try {
            change.run();
            started = lanes.stream()
                    .filter(it -> !it.draining && !it.stalled && !it.due.isEmpty())
                    .toList();
            started.forEach(it -> it.draining = true);
            progress.signalAll();
        } finally {
            lock.unlock();
        }
        for (Lane lane : started) {
            try {
                lane.thread.execute(() -> drain(lane));
            } catch (RejectedExecutionException _) {
                // The node is stopping.
                drain(lane);
            }
        }
    }

    private void drain(Lane lane) {
        lane.running.lock();
        try {
            for (Removal next = next(lane); next != null; next = next(lane)) {
                run(next);
            }
        } finally {
            lane.running.unlock();
        }
    }

    private @Nullable Removal next(Lane lane) {
        lock.lock();
        try {
            lane.overdue = false;
            if (lane.stalled || lane.due.isEmpty()) {
                lane.draining = false;
                progress.signalAll();
                return null;
            }
            Removal next = lane.due.removeFirst();
            next.started = true;
            return next;
        } finally {
            lock.unlock();
        }
    }

    private void run(Removal removal) {
        try {
            removal.action.run();
        } catch (RuntimeException e) {
            faults.handle("removing the log of " + removal.names.getFirst(), e);
        } finally {
            change(() -> removal.names.forEach(name -> pending.computeIfPresent(name, (_, all) -> {
                all.remove(removal);
                return all.isEmpty() ? null : all;
            })));
        }
    }
}
