package io.moldau.broker.replica.fetch;

import io.moldau.broker.replica.Mailbox;
import io.moldau.common.time.Timer;
import io.moldau.common.time.TimerTask;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The one timer of a [ReplicaFetcher], set to the earliest time that was asked for. Owned by the fetcher's mailbox.
final class FetcherWakeUp {

    private final Timer timer;
    private final Runnable expired;
    private @Nullable TimerTask task;
    private long dueNanos;

    /// @param background enters the mailbox, where work may wait that is too long for the timer's thread
    /// @param action runs in the mailbox, and must ask again for any later time that it still needs
    FetcherWakeUp(Timer timer, Executor background, Mailbox mailbox, Runnable action) {
        this.timer = timer;
        this.expired = () -> background.execute(() -> mailbox.submit(() -> {
            task = null;
            action.run();
        }));
    }

    void noLaterThan(long nanos) {
        if (task != null && dueNanos - nanos <= 0) {
            return;
        }
        cancel();
        dueNanos = nanos;
        task = timer.schedule(nanos, expired);
    }

    void cancel() {
        if (task != null) {
            task.cancel();
            task = null;
        }
    }
}
