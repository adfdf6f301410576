package io.moldau.docker;

import io.moldau.testing.Await;
import java.time.Duration;
import java.util.concurrent.Callable;

/// Waits for what a cluster of real processes comes to.
final class Conditions {

    private Conditions() {}

    /// Asks again and again; an exception is the answer "not yet", and told if it stays so.
    static void await(String what, Duration atMost, Callable<Boolean> condition) {
        Await.until(what, atMost, condition::call, () -> "");
    }
}
