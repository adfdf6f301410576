package io.moldau.metadata.quorum.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and closes Ratis' server on threads of their own.
final class RatisThreads {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private static final String LOG_WRITER = "SegmentedRaftLogWorker";
    private static final String CACHE_EVICTION = "-cacheEviction";
    private static final Pattern ELECTION = Pattern.compile(".*-LeaderElection\\d+");
    private static final Duration EVICTION_TIMEOUT = Duration.ofSeconds(10);

    private final int nodeId;
    private final ThreadGroup threads;

    RatisThreads(int nodeId) {
        this.nodeId = nodeId;
        this.threads = new ThreadGroup("metadata-quorum-" + nodeId);
    }

    ThreadGroup group() {
        return threads;
    }

    static boolean isElectionRunning(ThreadGroup server) {
        var running = new Thread[2 * server.activeCount() + 16];
        return Arrays.stream(running, 0, server.enumerate(running))
                .anyMatch(thread -> ELECTION.matcher(thread.getName()).matches());
    }

    interface Start {
        void run() throws IOException;
    }

    /// Threads inherit the group of the thread that creates them: so all of Ratis' can be told from other threads.
    void inOwnThreadGroup(Start start) throws IOException {
        var task = new FutureTask<@Nullable Void>(() -> {
            start.run();
            return null;
        });
        new Thread(threads, task, "metadata-quorum-start-" + nodeId).start();
        try {
            task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException io) {
                throw io;
            }
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the metadata quorum started", e);
        }
    }

    /// Closes the server, and spares it the second in which Ratis' log writer sleeps on its empty queue before it
    /// looks whether it should end. Interrupting is safe only then: a thread that is writing would lose its file.
    void closeServer(RaftServer current) {
        var closer = new Thread(
                () -> {
                    try {
                        stopCacheEviction();
                        current.close();
                    } catch (IOException | InterruptedException e) {
                        LOG.warn("closing the metadata quorum failed", e);
                    }
                },
                "metadata-quorum-close-" + nodeId);
        closer.start();
        boolean interrupted = false;
        while (closer.isAlive()) {
            try {
                closer.join(10);
                interruptIdleLogWriter();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Ratis' close joins this thread while it holds the log's lock. If an eviction waits for that lock, they deadlock.
    private void stopCacheEviction() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (isOurs(thread) && thread.getName().contains(CACHE_EVICTION)) {
                thread.interrupt();
                if (!thread.join(EVICTION_TIMEOUT)) {
                    LOG.warn("the cache eviction of the metadata log did not stop within {}", EVICTION_TIMEOUT);
                }
            }
        }
    }

    private void interruptIdleLogWriter() {
        Thread idle = null;
        boolean awaited = false;
        for (Map.Entry<Thread, StackTraceElement[]> entry :
                Thread.getAllStackTraces().entrySet()) {
            Thread thread = entry.getKey();
            if (!isOurs(thread)) {
                continue;
            }
            if (thread.getName().contains(LOG_WRITER)) {
                idle = thread.getState() == Thread.State.TIMED_WAITING ? thread : null;
            }
            for (StackTraceElement frame : entry.getValue()) {
                awaited |= frame.getClassName().endsWith(LOG_WRITER)
                        && frame.getMethodName().equals("close");
            }
        }
        if (awaited && idle != null) {
            idle.interrupt();
        }
    }

    private boolean isOurs(Thread thread) {
        ThreadGroup group = thread.getThreadGroup();
        return group != null && threads.parentOf(group);
    }
}
