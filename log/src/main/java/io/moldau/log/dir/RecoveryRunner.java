package io.moldau.log.dir;

import java.util.function.BooleanSupplier;

/// Runs the work of a [LogRecovery]. Thread-safe.
public interface RecoveryRunner {
    /// Calls `step` again and again until it returns false, concurrently with what was started before.
    void start(BooleanSupplier step);

    /// Waits until no step is in progress on another thread.
    void await() throws InterruptedException;

    /// With a thread for each start, which ends with its work.
    static RecoveryRunner onThreads() {
        return new RecoveryThreads();
    }
}
