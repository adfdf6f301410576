package io.moldau.broker.task;

import io.moldau.common.FaultHandler;
import io.moldau.common.time.Time;
import io.moldau.log.dir.RecoveryRunner;
import io.moldau.metadata.event.EventLoop;
import io.moldau.metadata.event.ThreadEventLoop;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The real threads of a node.
public final class NodeThreads implements BackgroundTasks {
    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);

    private final Closings closings;
    private final Time time;
    private final FaultHandler faults;
    private final int backgroundThreads;
    private final ThreadPoolExecutor background;
    private @Nullable ScheduledExecutorService maintenance;

    /// @param closings ends the threads
    /// @param backgroundThreads the most there are for [#background]
    public NodeThreads(Closings closings, int backgroundThreads, Time time, FaultHandler faults) {
        this.closings = closings;
        this.time = time;
        this.faults = faults;
        this.backgroundThreads = backgroundThreads;
        this.background = pool("background", backgroundThreads);
    }

    @Override
    public Executor background() {
        return background;
    }

    @Override
    public void setSpareThreads(boolean wanted) {
        // With an unbounded queue only the core size counts, and it must not exceed the maximum.
        background.setMaximumPoolSize(2 * backgroundThreads);
        background.setCorePoolSize(wanted ? 2 * backgroundThreads : backgroundThreads);
    }

    @Override
    public Executor awaited() {
        return background;
    }

    /// The threads end when there is nothing to do; what waits for them is bounded by the requests that may be in
    /// progress.
    @Override
    public ThreadPoolExecutor pool(String name, int threads) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), thread(name));
        executor.allowCoreThreadTimeOut(true);
        closings.addExecutor(name + " threads", executor);
        return executor;
    }

    @Override
    public Function<Path, Executor> flushers(int threads) {
        return closings.opened("flush threads", new FlushThreads(threads));
    }

    @Override
    public EventLoop eventLoop(String name) {
        return closings.opened(name, new ThreadEventLoop(name, time, faults));
    }

    @Override
    public ScheduledExecutorService scheduler(String name) {
        return new ScheduledThreadPoolExecutor(1, thread(name));
    }

    @Override
    public RecoveryRunner recovery() {
        return RecoveryRunner.onThreads();
    }

    @Override
    public void every(long intervalMs, String what, Runnable work) {
        if (maintenance == null) {
            maintenance = periodicThread("maintenance");
        }
        every(maintenance, intervalMs, what, work);
    }

    @Override
    public void everyOnOwnThread(String name, long intervalMs, String what, Runnable work) {
        every(periodicThread(name), intervalMs, what, work);
    }

    private ScheduledExecutorService periodicThread(String name) {
        var thread = new ScheduledThreadPoolExecutor(1, thread(name));
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        closings.addExecutor(name, thread);
        return thread;
    }

    private void every(ScheduledExecutorService thread, long intervalMs, String what, Runnable work) {
        repeat(thread, TimeUnit.MILLISECONDS.toNanos(intervalMs), () -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                faults.handle(what, e);
            }
        });
    }

    private void repeat(ScheduledExecutorService thread, long intervalNanos, Runnable work) {
        Runnable round = () -> {
            work.run();
            repeat(thread, intervalNanos, work);
        };
        try {
            var _ = thread.schedule(round, delayNanos(time.nanoseconds(), intervalNanos), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("Maintenance ends, since the node is stopping", e);
        }
    }

    /// Work is due at multiples of its interval, so that several kinds share one wake-up. It pauses for at least
    /// half an interval.
    static long delayNanos(long nowNanos, long intervalNanos) {
        long delay = intervalNanos - Math.floorMod(nowNanos, intervalNanos);
        return delay < intervalNanos / 2 ? delay + intervalNanos : delay;
    }

    @Override
    public Worker start(String name, String what, Task task) {
        return WorkerThread.start("moldau-" + name, what, task, faults);
    }

    /// A KDC or an identity provider that does not answer lets a login wait for long, and nothing else may wait for
    /// that. There are no more of these threads than connections to other nodes that are being made.
    public Executor logins() {
        ExecutorService threads = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("moldau-login-", 0).factory());
        closings.add("logins at other nodes", threads::shutdownNow);
        return threads;
    }

    private static ThreadFactory thread(String name) {
        return Thread.ofPlatform().name("moldau-" + name + "-", 0).daemon(true).factory();
    }
}
