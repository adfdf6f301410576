package io.moldau.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How every test waits for other threads and processes: it polls a condition until a deadline.
public final class Await {

    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final Duration SHORT_PAUSE = Duration.ofMillis(10);
    private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(60);

    private Await() {}

    /// Waits up to a minute for something that is cheap to check.
    public static void until(String what, Condition condition) {
        until(what, DEFAULT_LIMIT, condition);
    }

    public static void until(String what, Duration atMost, Condition condition) {
        until(what, atMost, SHORT_PAUSE, condition, () -> "");
    }

    /// @param details told when the time is over
    public static void until(String what, Duration atMost, Condition condition, Supplier<String> details) {
        until(what, atMost, PAUSE, condition, details);
    }

    /// @param pause between two looks
    public static void until(
            String what, Duration atMost, Duration pause, Condition condition, Supplier<String> details) {
        long deadline = System.nanoTime() + atMost.toNanos();
        @Nullable Exception last = null;
        while (true) {
            try {
                if (condition.holds()) {
                    return;
                }
                last = null;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            } catch (Exception e) {
                last = e;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError(
                        "Waited " + atMost.toSeconds() + " s in vain for " + what + ".\n" + details.get(), last);
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    /// How long to wait for what is promised within `goal`. Long forms hold a node to the promise; short ones share
    /// their processors with other tests, and only see that it happens.
    public static Duration patienceFor(Duration goal) {
        return Boolean.getBoolean("moldau.long") ? goal : goal.multipliedBy(6);
    }

    /// Lets time pass, where time itself is the fault: how long a node hangs or a link is cut.
    public static void pass(Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = deadline - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
