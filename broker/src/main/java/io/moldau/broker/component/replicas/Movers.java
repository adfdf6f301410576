package io.moldau.broker.component.replicas;

import io.moldau.broker.replica.ReplicaMoves;
import io.moldau.broker.task.BackgroundTasks;
import io.moldau.broker.task.Task;
import io.moldau.broker.task.Worker;
import io.moldau.common.time.Time;
import io.moldau.log.FutureLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The tasks that copy replicas from one log directory to another (`num.replica.alter.log.dirs.threads`). Each takes
/// the move that has waited longest for a piece of work, so many moves go on side by side. They begin with the first
/// move. Thread-safe.
final class Movers implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 20;

    private final ReplicaMoves moves;
    private final int most;
    private final Time time;
    private final BackgroundTasks tasks;

    // All below: guarded by this.
    private final List<Worker> workers = new ArrayList<>();

    /// When each move may go on; a new one is not in it.
    private final IdentityHashMap<FutureLog, Long> due = new IdentityHashMap<>();

    private final Set<FutureLog> taken = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean ended;

    /// The move that is due first, and how long that takes.
    private record Next(@Nullable FutureLog move, long waitNanos) {}

    Movers(ReplicaMoves moves, int most, Time time, BackgroundTasks tasks) {
        this.moves = moves;
        this.most = most;
        this.time = time;
        this.tasks = tasks;
    }

    /// There may be a new move.
    synchronized void wake() {
        int wanted = Math.min(most, moves.underWay().size());
        while (!ended && workers.size() < wanted) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
            workers.add(tasks.start(
                    "replica-mover-" + workers.size(), "moving replicas between log directories", _ -> step(buffer)));
        }
        workers.forEach(Worker::wake);
    }

    private long step(ByteBuffer buffer) {
        Next next = take();
        FutureLog move = next.move();
        if (move == null) {
            return next.waitNanos();
        }
        long wait = ReplicaMoves.ENDED;
        try {
            wait = moves.work(move, buffer);
        } finally {
            giveBack(move, wait);
        }
        return 0;
    }

    /// Without a move if none is due yet.
    private synchronized Next take() {
        long now = time.nanoseconds();
        long left = Task.UNTIL_WOKEN;
        FutureLog next = null;
        due.keySet().retainAll(moves.underWay());
        for (FutureLog move : moves.underWay()) {
            long wait = taken.contains(move) ? Task.UNTIL_WOKEN : due.getOrDefault(move, now) - now;
            if (wait < left) {
                left = wait;
                next = move;
            }
        }
        if (next == null || left > 0) {
            return new Next(null, left);
        }
        taken.add(next);
        return new Next(next, 0);
    }

    private synchronized void giveBack(FutureLog move, long wait) {
        taken.remove(move);
        if (wait == ReplicaMoves.ENDED) {
            due.remove(move);
        } else {
            due.put(move, time.nanoseconds() + wait);
        }
    }

    /// Ends the tasks. The next start goes on with the moves.
    @Override
    public void close() throws InterruptedException {
        List<Worker> left;
        synchronized (this) {
            ended = true;
            left = List.copyOf(workers);
        }
        for (Worker worker : left) {
            worker.close();
        }
    }
}
