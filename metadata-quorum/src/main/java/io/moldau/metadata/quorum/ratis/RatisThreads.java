package io.moldau.metadata.quorum.ratis;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and closes Ratis' server on threads of their own.
final class RatisThreads {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private static final String LOG_WRITER = "SegmentedRaftLogWorker";

    private final int nodeId;
    private final ThreadGroup threads;

    RatisThreads(int nodeId) {
        this.nodeId = nodeId;
        this.threads = new ThreadGroup("metadata-quorum-" + nodeId);
    }

    ThreadGroup group() {
        return threads;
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
                        current.close();
                    } catch (IOException e) {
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
