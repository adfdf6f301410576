package io.moldau.broker.sasl.kerberos;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.SaslLogins.Kind;
import io.moldau.broker.sasl.Identity;
import io.moldau.broker.sasl.SaslExchange;
import io.moldau.broker.sasl.SaslExchange.Challenge;
import io.moldau.broker.sasl.SaslExchange.Interruption;
import io.moldau.broker.sasl.SaslExchange.Judgement;
import io.moldau.broker.sasl.SaslExchange.Refusal;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.broker.sasl.SaslExchange.Success;
import io.moldau.broker.sasl.SaslExchange.Work;
import io.moldau.broker.sasl.SaslMechanism;
import io.moldau.broker.sasl.kerberos.LocalNames.NoLocalNameException;
import io.moldau.common.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// SASL/GSSAPI: a ticket of the KDC says who the client is, and a rule makes a user's name of that.
///
/// No KDC is asked. The JDK may read the key tab, though, and remembers used tickets, so no step runs on an event loop.
public final class KerberosMechanism implements SaslMechanism {

    public static final String NAME = "GSSAPI";

    private static final Logger LOG = LoggerFactory.getLogger(KerberosMechanism.class);

    private static final byte[] NOTHING = {};

    /// Kerberos' errors 33 and 34: a ticket that is not valid yet, and one that was used at the same moment. The Java
    /// client makes the latter by itself when it connects twice at once.
    private static final Pattern PASSING = Pattern.compile("\\((?:33|34)\\)");

    private final Subject keys;
    private final String service;
    private final LocalNames names;

    /// Reads the key tab.
    ///
    /// @throws ConfigException with what is wrong with it, or with a rule
    public KerberosMechanism(Kind.Kerberos settings) {
        this.keys = KeyTabs.accepting(settings.login());
        this.service = KeyTabs.service(keys);
        this.names = LocalNames.parse(settings.rulesSetting(), settings.rules(), KeyTabs.defaultRealm());
    }

    /// What would keep a node from starting, without starting one.
    public static List<String> findings(NodeConfig config) {
        List<String> findings = new ArrayList<>();
        config.logins().listeners().values().stream()
                .flatMap(listener -> listener.mechanisms().values().stream())
                .forEach(mechanism -> {
                    if (mechanism.kind() instanceof Kind.Kerberos settings) {
                        try {
                            var _ = new KerberosMechanism(settings);
                        } catch (ConfigException e) {
                            findings.add(String.valueOf(e.getMessage()));
                        }
                    }
                });
        return findings;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public SaslExchange begin() {
        return new Exchange();
    }

    private final class Exchange implements SaslExchange {
        private @Nullable SaslServer server;

        /// The first message.
        private byte[] ticket = NOTHING;

        @Override
        public Step next(byte[] message) {
            if (server == null) {
                ticket = message;
            }
            var work = new Work(() -> evaluate(message));
            // Whoever sends wrong tickets waits before the next one is opened, as who guesses passwords does.
            return server == null ? new Judgement(null, () -> work) : work;
        }

        private Step evaluate(byte[] message) {
            try {
                SaslServer begun = server == null ? create() : server;
                server = begun;
                byte[] answer = Objects.requireNonNullElse(begun.evaluateResponse(message), NOTHING);
                if (!begun.isComplete()) {
                    return new Challenge(answer);
                }
                String principal = begun.getAuthorizationID();
                begun.dispose();
                return new Success(
                        new Identity("User:" + names.nameOf(principal), new Identity.Basis.Settled(), endOfSession()),
                        answer);
            } catch (SaslException e) {
                String reason = reason(e);
                return PASSING.matcher(reason).find() ? new Interruption(reason) : refused(reason);
            } catch (NoLocalNameException e) {
                return refused(String.valueOf(e.getMessage()));
            }
        }

        /// Null if the ticket bounds no session.
        private @Nullable Long endOfSession() {
            try {
                Long end = TicketEnd.of(ticket, KeyTabs.keys(keys));
                return end == null ? null : end + TicketEnd.CLOCK_SKEW_MS;
            } catch (IllegalArgumentException e) {
                LOG.warn("A Kerberos session will not expire with its ticket reason=\"{}\"", e.getMessage());
                return null;
            }
        }

        private SaslServer create() throws SaslException {
            try {
                // Without a host the JDK looks none up, and takes tickets for the principal of the key tab.
                return Subject.callAs(
                        keys,
                        () -> Objects.requireNonNull(
                                Sasl.createSaslServer(NAME, service, null, Map.of(), KerberosMechanism::authorize),
                                "this JVM has no SASL mechanism GSSAPI"));
            } catch (CompletionException e) {
                if (e.getCause() instanceof SaslException cause) {
                    throw cause;
                }
                throw e;
            }
        }
    }

    /// A refusal that counts against the address.
    private static Step refused(String reason) {
        return new Judgement(null, () -> new Refusal(null, reason));
    }

    /// The innermost words are Kerberos' own.
    static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause == failure ? String.valueOf(cause.getMessage()) : failure.getMessage() + ": " + cause.getMessage();
    }

    /// As in Kafka, a client is who its ticket says, whomever else it would like to be.
    private static void authorize(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof AuthorizeCallback asked) {
                asked.setAuthorized(true);
                asked.setAuthorizedID(asked.getAuthenticationID());
            }
        }
    }
}
