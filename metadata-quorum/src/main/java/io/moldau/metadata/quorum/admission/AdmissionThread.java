package io.moldau.metadata.quorum.admission;

import io.moldau.common.FaultHandler;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the tasks of an [Admission] one at a time, under its monitor. Thread-safe.
final class AdmissionThread implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AdmissionThread.class);

    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    interface Task {
        void run() throws IOException;
    }

    private final Object monitor;
    private final FaultHandler faults;
    private final ScheduledThreadPoolExecutor loop;

    AdmissionThread(int nodeId, Object monitor, FaultHandler faults) {
        this.monitor = monitor;
        this.faults = faults;
        this.loop = new ScheduledThreadPoolExecutor(
                1,
                Thread.ofPlatform()
                        .name("metadata-quorum-" + nodeId + "-admission")
                        .daemon(true)
                        .factory());
        loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /// The task is dropped if the controller stops first.
    void later(long delayMs, Task task) {
        try {
            var _ = loop.schedule(() -> run(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the controller is stopping", e);
        }
    }

    private void run(Task task) {
        synchronized (monitor) {
            try {
                if (!isClosed()) {
                    task.run();
                }
            } catch (IOException | RuntimeException e) {
                faults.handle("deciding whether this controller may vote", e);
            }
        }
    }

    boolean isClosed() {
        return loop.isShutdown();
    }

    @Override
    public void close() {
        loop.shutdown();
        try {
            if (!loop.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the admission of this controller did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
