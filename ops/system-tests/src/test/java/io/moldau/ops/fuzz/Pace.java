package io.moldau.ops.fuzz;

import io.moldau.testing.Await;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Keeps a long run to a share of the time, by pausing in proportion to the work since the last pause.
final class Pace {

    private final double share;
    private long resumedNanos = System.nanoTime();

    /// @param share 1 for no pauses
    Pace(double share) {
        this.share = share;
    }

    void pause() throws InterruptedException {
        long workedNanos = System.nanoTime() - resumedNanos;
        // Requests of one story follow each other closely; their sessions would end otherwise.
        if (workedNanos > TimeUnit.MILLISECONDS.toNanos(200)) {
            Await.pass(
                    Duration.ofNanos(Math.min((long) (workedNanos * (1 / share - 1)), TimeUnit.SECONDS.toNanos(30))));
            resumedNanos = System.nanoTime();
        }
    }
}
