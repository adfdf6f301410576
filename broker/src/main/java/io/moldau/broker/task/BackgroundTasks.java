package io.moldau.broker.task;

import io.moldau.log.dir.RecoveryRunner;
import io.moldau.metadata.event.EventLoop;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/// Where the parts of a node get their threads: real ones from [NodeThreads], or the simulator's. Called while the
/// node starts, but for [#start], which any thread may call.
public interface BackgroundTasks {
    /// The shared threads that may wait for the disk.
    Executor background();

    /// Doubles the threads of [#background], all of which may be waiting for a disk that hangs. Any thread.
    default void setSpareThreads(boolean wanted) {}

    /// As [#background], for work that its submitter blocks on. The simulator cannot block, and runs it at once.
    Executor awaited();

    /// As [#background], for one kind of slow work that must not occupy those threads. Ends with the node.
    Executor pool(String name, int threads);

    /// As [#awaited], but a thread of its own, which ends with the node.
    default Executor awaitedThread(String name) {
        return pool(name, 1);
    }

    /// So many threads for each log directory, for fsyncs. They end with the node.
    Function<Path, Executor> flushers(int threads);

    /// One thread with timers of its own, which ends with the node.
    EventLoop eventLoop(String name);

    /// One thread, which the caller has to end ([Closings#addExecutor]).
    ScheduledExecutorService scheduler(String name);

    /// For the logs that need recovery after a crash.
    RecoveryRunner recovery();

    /// Repeats short work on the node's one maintenance thread until the node ends.
    ///
    /// @param what names the work if it throws, which is a fault of the node
    void every(long intervalMs, String what, Runnable work);

    /// As [#every], on a thread of its own, for work that may wait for a disk that hangs.
    default void everyOnOwnThread(String name, long intervalMs, String what, Runnable work) {
        every(intervalMs, what, work);
    }

    /// Runs long work on a thread of its own, until the caller closes the worker.
    ///
    /// @param name of the thread
    /// @param what names the work if it throws, which is a fault of the node
    Worker start(String name, String what, Task task);

    /// Lets other threads have the caller's processor, if they are waiting for one.
    default void yieldProcessor() {
        Thread.yield();
    }
}
