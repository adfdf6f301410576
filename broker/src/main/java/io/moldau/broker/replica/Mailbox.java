package io.moldau.broker.replica;

import io.moldau.common.FaultHandler;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the tasks of one owner, mostly a partition, one at a time and in the order they were brought, without a thread
/// of its own.
///
/// A thread that finds nobody inside goes in and runs its task at once; one that finds somebody leaves its task and
/// goes on, and whoever is inside runs it before leaving. So nobody ever parks for a partition. A thread inside
/// must not enter a second mailbox, wait, or force a file to disk on an event loop.
///
/// With [DirectoryWriters], a thread that comes to a [Write] passes the mailbox on to them, and so does one that comes
/// to any task while their disk hangs.
public final class Mailbox {

    /// A task that appends to the log, or changes its role or settings.
    interface Write extends Runnable {
        /// The disk hangs. Called repeatedly and from any thread: before, while or just after the task runs.
        default void onBlocked() {}
    }

    /// A writer thread runs so many tasks before the other partitions of its directory get their turn.
    private static final int WRITER_TURN = 32;

    private final AtomicBoolean inside = new AtomicBoolean();
    private final AtomicBoolean hasChange = new AtomicBoolean();
    private final Queue<Runnable> left = new ConcurrentLinkedQueue<>();
    private final FaultHandler faults;
    private final @Nullable Supplier<DirectoryWriters> writers;

    public Mailbox(FaultHandler faults) {
        this(faults, null);
    }

    /// @param writers those of the log's current directory; null if any thread may write
    Mailbox(FaultHandler faults, @Nullable Supplier<DirectoryWriters> writers) {
        this.faults = faults;
        this.writers = writers;
    }

    /// Goes in if nobody is inside; tasks that were left earlier have then been run. Must be paired with [#exit].
    boolean tryEnter() {
        return !isBlocked() && enter();
    }

    private boolean enter() {
        return inside.compareAndSet(false, true) && runLeft(false);
    }

    /// [#tryEnter] for a caller that would otherwise [submit][#write] a write.
    boolean tryEnterToWrite() {
        return writers == null && tryEnter();
    }

    /// Runs what others have left meanwhile and goes out.
    void exit() {
        exit(false);
    }

    private void exit(boolean isWriter) {
        while (runLeft(isWriter)) {
            inside.set(false);
            // Something may have been left between the last look and going out, by a thread that found us inside.
            if (left.isEmpty() || !inside.compareAndSet(false, true)) {
                return;
            }
        }
    }

    /// Runs the task here and now, or leaves it to the thread that is inside.
    public void submit(Runnable task) {
        if (isBlocked() || !trySubmit(task)) {
            leave(task);
        }
    }

    /// As [#submit], but with writers the task runs on one of them.
    void write(Write task) {
        if (writers != null || !trySubmit(task)) {
            leave(task);
        }
    }

    /// As [#write], for the metadata loader, which can wait for it with [DirectoryChanges]. The mailbox stays free
    /// until then, so that a request does not wait for the changes of other partitions.
    void change(Write task) {
        if (writers == null || isBlocked()) {
            write(task);
            return;
        }
        left.add(task);
        if (hasChange.compareAndSet(false, true)) {
            writers.get().changes.execute(() -> {
                hasChange.set(false);
                if (inside.compareAndSet(false, true)) {
                    exit(true);
                }
            });
        }
    }

    /// Passes a [#change] on to the writers, in case it waits behind one that hangs. Any thread.
    void resumeChange() {
        if (hasChange.get() && inside.compareAndSet(false, true)) {
            exit();
        }
    }

    private void leave(Runnable task) {
        left.add(task);
        if (inside.compareAndSet(false, true)) {
            exit();
        }
    }

    /// Runs the task here and now if nobody is inside; false, and nothing done, if somebody is. It does so
    /// while the disk hangs too, or the directory's own threads would retry without a pause.
    boolean trySubmit(Runnable task) {
        if (!enter()) {
            return false;
        }
        run(task);
        exit();
        return true;
    }

    /// Whether the disk of the owner's log hangs. Any thread.
    boolean isBlocked() {
        return writers != null && writers.get().isBlocked();
    }

    /// Calls [Write#onBlocked] of the writes that have not ended. Any thread.
    void notifyBlocked() {
        for (Runnable task : left) {
            if (task instanceof Write write) {
                run(write::onBlocked);
            }
        }
    }

    /// @return false if the writers have taken over, so that the caller is no longer inside
    private boolean runLeft(boolean isWriter) {
        Runnable task;
        for (int count = 0; (task = left.peek()) != null; count++) {
            if (writers != null && (isWriter ? count == WRITER_TURN : task instanceof Write || isBlocked())) {
                writers.get().execute(() -> exit(true));
                return false;
            }
            run(task);
            // Only now, so that notifyBlocked finds the one that hangs.
            left.poll();
        }
        return true;
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            faults.handle("a task of a partition", e);
        }
    }
}
