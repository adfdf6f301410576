package io.moldau.broker.net;

import io.moldau.broker.delayed.Deadlines;
import io.moldau.broker.delayed.Deadlines.Deadline;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds a connection that holds memory of one kind without progress, while others need it. Looks once a second, as
/// long as any is held. Owned by the connection's event loop.
final class MemoryWatch {
    static final long STALL_SECONDS = 10;

    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// One kind of memory that a connection holds.
    interface Holding {
        boolean isHeld();

        /// Changes whenever the connection gets on.
        long progress();

        /// Whether others need the memory now.
        boolean isNeeded();

        /// It is needed: gives back what costs nobody anything.
        default void yieldSome() {}

        /// It is needed, and the connection has made no progress for [#STALL_SECONDS].
        void stalled();
    }

    private final Deadlines deadlines;
    private final Holding holding;
    private @Nullable Deadline next;
    private long progress;
    private long progressNanos;

    MemoryWatch(Deadlines deadlines, Holding holding) {
        this.deadlines = deadlines;
        this.holding = holding;
    }

    /// Begins to look if memory is held.
    void start() {
        if (next == null && holding.isHeld()) {
            progress = holding.progress();
            progressNanos = deadlines.nowNanos();
            next = deadlines.after(LOOK_NANOS, this::look);
        }
    }

    private void look() {
        if (!holding.isHeld()) {
            next = null;
            return;
        }
        next = deadlines.after(LOOK_NANOS, this::look);
        long now = holding.progress();
        if (now != progress) {
            progress = now;
            progressNanos = deadlines.nowNanos();
        }
        if (!holding.isNeeded()) {
            return;
        }
        if (deadlines.nowNanos() - progressNanos >= TimeUnit.SECONDS.toNanos(STALL_SECONDS)) {
            holding.stalled();
        } else {
            holding.yieldSome();
        }
    }

    void stop() {
        if (next != null) {
            next.cancel();
            next = null;
        }
    }
}
