package io.moldau.broker.task;

/// A running [Task]. Thread-safe.
public interface Worker extends AutoCloseable {
    /// Ends the current pause, or the next one if a step is at work.
    void wake();

    /// Ends the task, and waits some seconds for a step in progress.
    @Override
    void close() throws InterruptedException;
}
