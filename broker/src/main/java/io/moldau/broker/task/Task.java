package io.moldau.broker.task;

/// Long background work, done in steps. A node gives it a thread of low priority; the simulator calls the same steps
/// from its scheduler. One step runs at a time.
@FunctionalInterface
public interface Task {
    /// From [#step]: there is no further step.
    long DONE = -1;

    /// From [#step]: the next one follows [Worker#wake].
    long UNTIL_WOKEN = Long.MAX_VALUE;

    /// Does one piece of work. It may wait for the disk; any other wait goes through `pace` or the result.
    ///
    /// @return the nanoseconds until the next step, [#UNTIL_WOKEN] or [#DONE]
    long step(Pace pace);

    /// Limits the rate of work inside a step.
    interface Pace {
        /// Waits that long, or until the worker is woken.
        ///
        /// @return false if the step must abandon its work and return
        boolean pause(long nanos);
    }
}
