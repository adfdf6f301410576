package io.moldau.broker;

import java.util.function.BooleanSupplier;

/// Waits for what a node does on its own threads.
final class Polling {

    private Polling() {}

    /// Asks until the condition holds. The test's time-out ends the wait if it never does.
    static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(20);
        }
    }
}
