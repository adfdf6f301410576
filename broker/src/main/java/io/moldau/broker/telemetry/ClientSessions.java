package io.moldau.broker.telemetry;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.ConfigurationsImage;
import io.moldau.wire.record.Compression;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What each client was asked to push, and when it last came: what decides whether its next request is too early
/// (KIP-714). Any thread; nobody holds the monitor for longer than it takes to match one client.
///
/// Bounded: of more than [#MOST] clients the longest silent ones are forgotten, and begin anew when they come back.
public final class ClientSessions {

    /// Kafka's bound for one broker.
    static final int MOST = 16_384;

    private static final long SHORTEST_MEMORY_MS = 60_000;

    /// What becomes of a push, before anybody looks into it.
    public enum Verdict {
        ACCEPTED,
        /// The client said before that it ends.
        ENDED,
        TOO_EARLY,
        UNKNOWN_SUBSCRIPTION,
        UNKNOWN_COMPRESSION
    }

    /// What a client says of its push.
    ///
    /// @param compression its id; may be none that exists
    /// @param last whether the client is about to end
    public record Push(int subscriptionId, int compression, boolean last) {}

    /// @param tooEarly whether the client should have waited until its next push is due
    public record Asked(Wanted wanted, boolean tooEarly) {}

    /// @param wanted what may be in it
    public record Pushed(Wanted wanted, Verdict verdict) {}

    private static final class Session {
        private final Wanted wanted;
        private final Subscriptions by;
        private long lastAskedNanos;
        private long lastPushedNanos;

        /// Since the last push.
        private boolean hasAsked;

        private boolean mayAskAtOnce;
        private boolean ended;

        /// As if the client had come one interval ago.
        Session(ClientInstance client, Subscriptions by, long nowNanos) {
            this.wanted = by.from(client);
            this.by = by;
            this.lastPushedNanos = nowNanos - intervalNanos();
            this.lastAskedNanos = lastPushedNanos;
        }

        private long intervalNanos() {
            return TimeUnit.MILLISECONDS.toNanos(wanted.intervalMs());
        }

        /// Since the client last came.
        private long silentNanos(long nowNanos) {
            return Math.min(nowNanos - lastAskedNanos, nowNanos - lastPushedNanos);
        }

        boolean isForgotten(long nowNanos) {
            return silentNanos(nowNanos)
                    > Math.max(TimeUnit.MILLISECONDS.toNanos(SHORTEST_MEMORY_MS), 3 * intervalNanos());
        }
    }

    private final Map<Uuid, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);
    private @Nullable ConfigurationsImage seen;
    private Subscriptions subscriptions = Subscriptions.NONE;

    /// The client asks what to push. It may do so once in an interval, and at once when its last push was for
    /// another subscription than it has now, or compressed in a way nobody knows here.
    public synchronized Asked asks(ClientInstance client, ConfigurationsImage configs, long nowNanos) {
        Session session = session(client, configs, nowNanos);
        if (!session.mayAskAtOnce && session.silentNanos(nowNanos) < session.intervalNanos()) {
            return new Asked(session.wanted, true);
        }
        session.mayAskAtOnce = false;
        session.lastAskedNanos = nowNanos;
        session.hasAsked = true;
        return new Asked(session.wanted, false);
    }

    /// The client pushes. The first time after it asked it may come at any moment, since clients spread their
    /// pushes; then once in an interval, and once more when it ends.
    public synchronized Pushed pushes(ClientInstance client, Push push, ConfigurationsImage configs, long nowNanos) {
        Session session = session(client, configs, nowNanos);
        return new Pushed(session.wanted, verdict(session, push, nowNanos));
    }

    private static Verdict verdict(Session session, Push push, long nowNanos) {
        if (session.ended) {
            return Verdict.ENDED;
        }
        boolean due = session.hasAsked || nowNanos - session.lastPushedNanos >= session.intervalNanos();
        if (!due && !push.last()) {
            return Verdict.TOO_EARLY;
        }
        session.lastPushedNanos = nowNanos;
        session.hasAsked = false;
        if (push.subscriptionId() != session.wanted.subscriptionId()) {
            session.mayAskAtOnce = true;
            return Verdict.UNKNOWN_SUBSCRIPTION;
        }
        if (push.compression() < 0 || push.compression() >= Compression.values().length) {
            session.mayAskAtOnce = true;
            return Verdict.UNKNOWN_COMPRESSION;
        }
        session.ended = push.last();
        return Verdict.ACCEPTED;
    }

    private Session session(ClientInstance client, ConfigurationsImage configs, long nowNanos) {
        if (seen != configs) {
            subscriptions = subscriptions.renewedBy(configs);
            seen = configs;
        }
        var eldest = sessions.values().iterator();
        while (eldest.hasNext() && eldest.next().isForgotten(nowNanos)) {
            eldest.remove();
        }
        Session session = sessions.get(client.id());
        if (session == null || session.by != subscriptions) {
            session = new Session(client, subscriptions, nowNanos);
            sessions.put(client.id(), session);
        }
        if (sessions.size() > MOST) {
            sessions.remove(sessions.keySet().iterator().next());
        }
        return session;
    }

    synchronized int size() {
        return sessions.size();
    }
}
