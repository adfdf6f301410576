package io.moldau.testing;

import java.time.Duration;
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

    /// Waits up to a minute for the condition to become false. An exception of the condition fails the test at once.
    public static void whileTrue(Condition condition) {
        if (!within(DEFAULT_LIMIT, () -> !condition.holds())) {
            throw new AssertionError("The condition still holds after " + DEFAULT_LIMIT.toSeconds() + " s.");
        }
    }

    /// Whether the condition became true in time. An exception of the condition fails the test at once.
    public static boolean within(Duration atMost, Condition condition) {
        long deadline = System.nanoTime() + atMost.toNanos();
        try {
            // Most of these waits end within milliseconds; those that do not must not keep a core busy.
            for (long pause = 1; !condition.holds(); pause = Math.min(2 * pause, SHORT_PAUSE.toMillis())) {
                if (System.nanoTime() - deadline > 0) {
                    return false;
                }
                Thread.sleep(pause);
            }
            return true;
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (Exception e) {
            throw new AssertionError("The awaited condition failed.", e);
        }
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
                throw interrupted(e);
            } catch (Exception e) {
                last = e;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError(
                        "Waited " + atMost.toSeconds() + " s in vain for " + what + ".\n" + details.get(), last);
            }
            pass(pause);
        }
    }

    /// How long to wait for what is promised within `goal`. Long forms hold a node to the promise; short ones share
    /// their processors with other tests, and only see that it happens.
    public static Duration patienceFor(Duration goal) {
        return Boolean.getBoolean("moldau.long") ? goal : goal.multipliedBy(6);
    }

    /// Lets time pass, where time itself is the fault: how long a node hangs or a link is cut.
    public static void pass(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /// JUnit's timeout interrupts the test's thread.
    private static IllegalStateException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("Interrupted while waiting.", cause);
    }
}
