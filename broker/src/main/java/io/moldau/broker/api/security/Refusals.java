package io.moldau.broker.api.security;

import io.moldau.broker.request.RequestContext;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the node's log who was refused and why, without secrets, and no more than [#LINES_PER_SECOND] times a second:
/// whoever guesses cannot fill the disk. Thread-safe.
public final class Refusals {

    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    private static final int LINES_PER_SECOND = 5;

    private final AtomicLong second = new AtomicLong(Long.MIN_VALUE);
    private final AtomicLong lines = new AtomicLong();
    private final AtomicLong leftOut = new AtomicLong();

    void tell(RequestContext context, String mechanism, @Nullable String user, String reason) {
        tell(
                context.listenerName(),
                context.clientAddress(),
                mechanism,
                user,
                reason,
                context.deadlines().nowNanos());
    }

    void tell(String listener, String address, String mechanism, @Nullable String user, String reason, long nowNanos) {
        long now = TimeUnit.NANOSECONDS.toSeconds(nowNanos);
        if (second.getAndSet(now) != now) {
            lines.set(0);
        }
        if (lines.incrementAndGet() > LINES_PER_SECOND) {
            leftOut.incrementAndGet();
            return;
        }
        LOG.info(
                "Authentication failed listener={} peer={} mechanism={} user={} reason=\"{}\"" + " suppressed={}",
                listener,
                address,
                printable(mechanism),
                user == null ? "?" : printable(user),
                printable(reason),
                leftOut.getAndSet(0));
    }

    /// What a stranger sent must not look like lines of ours.
    private static String printable(String text) {
        String shown = text.length() > 200 ? text.substring(0, 200) + "..." : text;
        return shown.replaceAll("[^ -~]|\"", "?");
    }
}
