package io.moldau.sim;

import org.jspecify.annotations.Nullable;

/// Something that must never happen happened in a simulation.
final class SimulationFailure extends AssertionError {

    private static final long serialVersionUID = 1L;

    private final Class<?> checker;

    SimulationFailure(Class<?> checker, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.checker = checker;
    }

    /// The class whose check failed, or that of the exception that a step threw.
    Class<?> checker() {
        return checker;
    }
}
