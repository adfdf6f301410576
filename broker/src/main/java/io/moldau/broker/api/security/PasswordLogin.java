package io.moldau.broker.api.security;

import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.sasl.Identity;
import io.moldau.broker.sasl.PasswordLogins;
import io.moldau.broker.sasl.PeerExchange;
import io.moldau.broker.sasl.PeerExchange.PeerLoginException;
import io.moldau.broker.sasl.SaslExchange;
import io.moldau.broker.sasl.SaslExchange.Challenge;
import io.moldau.broker.sasl.SaslExchange.Judgement;
import io.moldau.broker.sasl.SaslExchange.Refusal;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.broker.sasl.SaslExchange.Success;
import io.moldau.broker.sasl.SaslExchange.Work;
import io.moldau.broker.sasl.SaslMechanism;
import io.moldau.metadata.security.ScramHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Judges a user and his password as the listeners' mechanisms do, for those who come by another way than SASL and say
/// both at once: it takes the part of the client, too. Guesses are counted together with those at the listeners.
///
/// Thread-safe. Takes some milliseconds, so it is not for an event loop; a password that was right is known again
/// for as long as no user has changed.
public final class PasswordLogin {

    /// How it is called in HTTP, for metrics and the log.
    private static final String BASIC = "Basic";

    private static final int REMEMBERED = 1_000;
    private static final int KEY_BYTES = 32;

    /// What a password comes to.
    public sealed interface Outcome {

        record Accepted(String principal) implements Outcome {}

        record Refused() implements Outcome {}

        /// Others guess too fast; this one was not looked at.
        record TooManyGuesses() implements Outcome {}
    }

    private record Proven(String principal, Object users) {}

    private static final class Recent extends LinkedHashMap<String, Proven> {
        private static final long serialVersionUID = 1;

        Recent() {
            super(16, 0.75f, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Proven> eldest) {
            return size() > REMEMBERED;
        }
    }

    private final String listener;
    private final List<SaslMechanism> mechanisms;
    private final SaslServices sasl;
    private final Supplier<?> users;
    private final byte[] key = new byte[KEY_BYTES];
    private final Map<String, Proven> proven = Collections.synchronizedMap(new Recent());

    /// @param listener where they come, for metrics and the log
    /// @param mechanisms PLAIN and SCRAM; whoever one of them knows is let in
    /// @param users another object whenever a user came, went or has another password
    public PasswordLogin(String listener, List<SaslMechanism> mechanisms, SaslServices sasl, Supplier<?> users) {
        this.listener = listener;
        this.mechanisms = List.copyOf(mechanisms);
        this.sasl = sasl;
        this.users = users;
        sasl.random().nextBytes(key);
    }

    /// @param address the sender's, as text without port
    public Outcome check(String user, String password, String address) {
        Object now = users.get();
        String known = Base64.getEncoder()
                .encodeToString(ScramHash.SHA_256.hmac(key, (user + "\0" + password).getBytes(StandardCharsets.UTF_8)));
        Proven before = proven.get(known);
        if (before != null && before.users() == now) {
            return new Outcome.Accepted(before.principal());
        }
        long nanos = sasl.time().nanoseconds();
        if (sasl.guesses().waitNanos(user, address, nanos) > 0) {
            sasl.metrics().guessSlowed(listener, BASIC);
            return new Outcome.TooManyGuesses();
        }
        List<String> reasons = new ArrayList<>();
        if (password.isEmpty()) {
            // Nobody's; SCRAM could not even count with it.
            reasons.add("no password");
        }
        for (SaslMechanism mechanism : password.isEmpty() ? List.<SaslMechanism>of() : mechanisms) {
            switch (exchange(mechanism, user, password)) {
                case Success(Identity who, byte[] _) -> {
                    sasl.guesses().right(user, address, nanos);
                    sasl.metrics().loggedIn(listener, BASIC, false);
                    proven.put(known, new Proven(who.principal(), now));
                    return new Outcome.Accepted(who.principal());
                }
                case Refusal refusal -> reasons.add(mechanism.name() + ": " + refusal.reason());
                case Step other -> throw new IllegalStateException(mechanism.name() + " ended with " + other);
            }
        }
        sasl.guesses().wrong(user, address, nanos);
        sasl.metrics().refused(listener, BASIC, false);
        sasl.refusals().tell(listener, address, BASIC, user, String.join("; ", reasons), nanos);
        return new Outcome.Refused();
    }

    /// Both sides of a login.
    private Step exchange(SaslMechanism mechanism, String user, String password) {
        PeerExchange client = new PasswordLogins(
                        new PeerCredentials.Password(mechanism.name(), user, password), sasl.random())
                .begin("");
        SaslExchange server = mechanism.begin();
        byte[] said = {};
        try {
            while (true) {
                Step step = settled(server.next(client.next(said)));
                if (!(step instanceof Challenge(byte[] challenge))) {
                    return step;
                }
                said = challenge;
            }
        } catch (PeerLoginException e) {
            return new Refusal(null, String.valueOf(e.getMessage()));
        }
    }

    private static Step settled(Step step) {
        return switch (step) {
            case Work work -> settled(work.task().get());
            case Judgement judgement -> settled(judgement.verdict().get());
            default -> step;
        };
    }
}
