package io.moldau.broker.sasl;

import io.moldau.common.Errors;
import io.moldau.wire.protocol.ApiKey;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Where one connection stands between its first byte and the end of its session (KIP-43, KIP-152, KIP-368): which
/// requests it may send now, and what each step of a login leads to.
///
/// Pure: it knows no socket and no password, and time is passed in. Owned by the connection's event loop.
public final class LoginState {

    /// The name of everybody where nobody has to log in.
    public static final String ANONYMOUS = "User:ANONYMOUS";

    private static final long NEVER = Long.MAX_VALUE;

    /// Above this it might as well have no end.
    private static final long LONGEST_SESSION_MS = TimeUnit.DAYS.toMillis(36_500);

    /// A client that begins again and again would keep the mechanisms busy.
    private static final long BETWEEN_LOGINS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The steps; the first three are those of a stranger.
    public enum Phase {
        /// ApiVersions or SaslHandshake may come.
        BEGIN,
        /// ApiVersions was answered: SaslHandshake must come.
        HANDSHAKE,
        /// The mechanism is chosen: its messages must come.
        EXCHANGE,
        /// Logged in, or on a listener where nobody has to.
        OPEN,
        /// Refused. The connection is about to close.
        FAILED
    }

    /// What becomes of a request before anybody looks at its body.
    public enum Verdict {
        SERVE,
        /// It does not fit the phase. The connection closes without an answer.
        UNEXPECTED,
        /// The session has ended, and the client did not log in again.
        EXPIRED
    }

    private final boolean required;
    private Phase phase;
    private boolean framed = true;
    private boolean again;
    private @Nullable String mechanism;

    /// What a client that logs in again names in its place.
    private @Nullable String otherMechanism;

    private @Nullable SaslExchange exchange;
    private String certified = ANONYMOUS;
    private @Nullable Identity identity;
    private long expiresNanos = NEVER;
    private long lastBeginNanos;

    private LoginState(boolean required) {
        this.required = required;
        this.phase = required ? Phase.BEGIN : Phase.OPEN;
    }

    /// Of a connection to a listener that asks for a login, or to one that does not.
    public static LoginState of(boolean required) {
        return new LoginState(required);
    }

    public Phase phase() {
        return phase;
    }

    /// Whether the connection may do more than log in.
    public boolean isOpen() {
        return phase == Phase.OPEN;
    }

    public boolean isFailed() {
        return phase == Phase.FAILED;
    }

    /// Whether it has never been let in.
    public boolean isStranger() {
        return required && identity == null;
    }

    /// Whether this is a login in the place of an earlier one of the same connection.
    public boolean isAgain() {
        return again;
    }

    /// Whether the mechanism's messages come without a request around them, as after SaslHandshake version 0.
    public boolean takesBareMessages() {
        return phase == Phase.EXCHANGE && !framed;
    }

    /// The one chosen by the last handshake; null before it.
    public @Nullable String mechanism() {
        return mechanism;
    }

    /// Null as long as nobody logged in.
    public @Nullable Identity identity() {
        return identity;
    }

    /// Who is at the other end: as whom he logged in, else whom his certificate names, else [#ANONYMOUS].
    public String principal() {
        Identity known = identity;
        return known == null ? certified : known.principal();
    }

    /// The client has shown a certificate that speaks of this principal.
    public void certifiedAs(String principal) {
        certified = principal;
    }

    /// Judges a request by its API alone, so that nothing of a stranger's is decoded but what belongs to a login.
    ///
    /// @param api null for one of the nodes' own requests
    public Verdict judge(@Nullable ApiKey api, long nowNanos) {
        return switch (phase) {
            case OPEN ->
                expiresNanos != NEVER && nowNanos - expiresNanos > 0 && api != ApiKey.SASL_HANDSHAKE
                        ? Verdict.EXPIRED
                        : Verdict.SERVE;
            case BEGIN ->
                api == ApiKey.API_VERSIONS || api == ApiKey.SASL_HANDSHAKE ? Verdict.SERVE : Verdict.UNEXPECTED;
            case HANDSHAKE -> api == ApiKey.SASL_HANDSHAKE ? Verdict.SERVE : Verdict.UNEXPECTED;
            // What belongs to an earlier step is told that it is wrong.
            case EXCHANGE ->
                api == ApiKey.SASL_AUTHENTICATE || api == ApiKey.SASL_HANDSHAKE || api == ApiKey.API_VERSIONS
                        ? Verdict.SERVE
                        : Verdict.UNEXPECTED;
            case FAILED -> Verdict.UNEXPECTED;
        };
    }

    /// ApiVersions was answered with a list. One answered with an error may be followed by another.
    public void versionsTold() {
        if (phase == Phase.BEGIN) {
            phase = Phase.HANDSHAKE;
        }
    }

    /// A client names its mechanism.
    ///
    /// @param enabled whether the listener has it
    /// @return `NONE`; `UNSUPPORTED_SASL_MECHANISM`, and the connection has failed; or `ILLEGAL_SASL_STATE`
    public Errors handshake(String name, short version, boolean enabled, long nowNanos) {
        if (!required || (isOpen() && !mayBeginAgain(nowNanos))) {
            return Errors.ILLEGAL_SASL_STATE;
        }
        if (phase == Phase.EXCHANGE) {
            phase = Phase.FAILED;
            return Errors.ILLEGAL_SASL_STATE;
        }
        if (!enabled) {
            phase = Phase.FAILED;
            return Errors.UNSUPPORTED_SASL_MECHANISM;
        }
        again = isOpen();
        lastBeginNanos = nowNanos;
        framed = framed && version >= 1;
        if (again && !name.equals(mechanism)) {
            // As in Kafka the handshake succeeds, and the first message is refused.
            otherMechanism = name;
        } else {
            mechanism = name;
        }
        phase = Phase.EXCHANGE;
        return Errors.NONE;
    }

    /// As in Kafka, only a session that ends is renewed.
    private boolean mayBeginAgain(long nowNanos) {
        return expiresNanos != NEVER && (!again || nowNanos - lastBeginNanos >= BETWEEN_LOGINS_NANOS);
    }

    /// The exchange waits for the client's next message.
    public void waitsWith(SaslExchange begun) {
        exchange = begun;
    }

    /// Takes the exchange for one message; null while it is busy with another.
    public @Nullable SaslExchange takeExchange() {
        SaslExchange begun = exchange;
        exchange = null;
        return begun;
    }

    /// Why the exchange that has begun cannot end well; null if it can.
    public @Nullable String reasonAgainstExchange() {
        return otherMechanism == null
                ? null
                : "This connection authenticated with " + mechanism + " and cannot re-authenticate with "
                        + otherMechanism + ". Open a new one.";
    }

    /// The mechanism is satisfied.
    ///
    /// @param maxSessionMs `connections.max.reauth.ms`; 0 is no limit
    /// @return why it counts for nothing after all, and the connection has failed; null if the connection is open
    public @Nullable String succeeded(Identity who, long maxSessionMs, long nowMs, long nowNanos) {
        Identity before = identity;
        if (before != null && !before.principal().equals(who.principal())) {
            phase = Phase.FAILED;
            return "This connection belongs to " + before.principal() + ". Open a new one for " + who.principal() + ".";
        }
        identity = who;
        long session = sessionMs(who, maxSessionMs, nowMs);
        expiresNanos =
                session < 0 || session > LONGEST_SESSION_MS ? NEVER : nowNanos + TimeUnit.MILLISECONDS.toNanos(session);
        phase = Phase.OPEN;
        return null;
    }

    /// How long the session may last from now on, -1 for ever.
    private static long sessionMs(Identity who, long maxSessionMs, long nowMs) {
        Long expires = who.expiresMs();
        if (expires == null) {
            return maxSessionMs > 0 ? maxSessionMs : -1;
        }
        long left = Math.max(0, expires - nowMs);
        return maxSessionMs > 0 ? Math.min(left, maxSessionMs) : left;
    }

    /// What the client is told about the end of its session; 0 if there is none.
    public long sessionLifetimeMs(long maxSessionMs, long nowMs) {
        return Math.max(0, sessionMs(Objects.requireNonNull(identity), maxSessionMs, nowMs));
    }

    public void failed() {
        phase = Phase.FAILED;
    }
}
