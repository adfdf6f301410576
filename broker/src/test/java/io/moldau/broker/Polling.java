package io.moldau.broker;

import io.moldau.testing.Await;
import java.util.function.BooleanSupplier;

/// Waits for what a node does on its own threads.
final class Polling {

    private Polling() {}

    /// Asks until the condition holds. The test's time-out ends the wait if it never does.
    static void await(BooleanSupplier condition) throws InterruptedException {
        Await.whileTrue(() -> !condition.getAsBoolean());
    }
}
