package io.moldau.broker.sasl.kerberos;

import io.moldau.broker.config.SaslLogins.TicketRenewal;
import io.moldau.common.time.Time;
import java.util.Date;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.LoginException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's own ticket: got when a login needs one, and got anew in time before it ends. Thread-safe; one thread
/// at a time waits for the KDC, as long as the source lets it.
final class Tickets {

    private static final Logger LOG = LoggerFactory.getLogger(Tickets.class);

    /// Where a ticket comes from.
    interface Source {
        Subject logIn() throws LoginException;
    }

    private record Held(Subject subject, long renewAtMs, long endMs) {}

    private record Failure(String message, long atNanos) {}

    private final Source source;
    private final Supplier<TicketRenewal> renewal;
    private final Time time;
    private final RandomGenerator random;
    private final ReentrantLock asking = new ReentrantLock();

    private volatile @Nullable Held held;

    // Under the lock.
    private long lastAskedMs;
    private @Nullable Failure failure;

    /// @param random for the moment of renewal; must bear being used by several threads
    Tickets(Source source, Supplier<TicketRenewal> renewal, Time time, RandomGenerator random) {
        this.source = source;
        this.renewal = renewal;
        this.time = time;
        this.random = random;
    }

    /// Somebody with a ticket that is good now. May wait for the KDC.
    Subject current() throws LoginException {
        long askedNanos = time.nanoseconds();
        Held known = held;
        if (known != null && time.milliseconds() < known.endMs) {
            // As long as the old ticket is good, nobody waits for the next one but who gets it.
            if (time.milliseconds() < known.renewAtMs || !asking.tryLock()) {
                return known.subject;
            }
        } else {
            asking.lock();
        }
        try {
            return renewed(askedNanos);
        } finally {
            asking.unlock();
        }
    }

    private Subject renewed(long askedNanos) throws LoginException {
        long now = time.milliseconds();
        Held known = held;
        boolean good = known != null && now < known.endMs;
        if (known != null
                && good
                && (now < known.renewAtMs || now - lastAskedMs < renewal.get().minTimeBeforeReloginMs())) {
            return known.subject;
        }
        Failure last = failure;
        if (last != null && last.atNanos - askedNanos > 0) {
            throw new LoginException(last.message); // the KDC was asked while this thread waited
        }
        lastAskedMs = now;
        try {
            Held next = held(source.logIn());
            held = next;
            failure = null;
            return next.subject;
        } catch (LoginException e) {
            String reason = "no ticket for this node: " + e.getMessage();
            if (last == null || !last.message.equals(reason)) {
                LOG.warn("The KDC issued no ticket to this node oldTicketValid={} reason=\"{}\"", good, e.getMessage());
            }
            failure = new Failure(reason, time.nanoseconds());
            if (known != null && good) {
                return known.subject;
            }
            throw new LoginException(reason);
        }
    }

    private Held held(Subject subject) {
        long now = time.milliseconds();
        long end = subject.getPrivateCredentials(KerberosTicket.class).stream()
                .map(KerberosTicket::getEndTime)
                .mapToLong(Date::getTime)
                .min()
                .orElse(now);
        double share = renewal.get().windowFactor() + renewal.get().jitter() * random.nextDouble();
        return new Held(subject, now + (long) ((end - now) * Math.clamp(share, 0, 1)), end);
    }
}
