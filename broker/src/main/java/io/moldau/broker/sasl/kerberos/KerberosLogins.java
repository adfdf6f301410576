package io.moldau.broker.sasl.kerberos;

import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.sasl.PeerExchange;
import io.moldau.broker.sasl.PeerMechanism;
import io.moldau.common.time.Time;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/// This node's logins at others by SASL/GSSAPI. The other node has to prove that it has its key, too. Thread-safe.
public final class KerberosLogins implements PeerMechanism {

    private static final byte[] NOTHING = {};

    private final PeerCredentials.Kerberos credentials;
    private final KdcWait kdc;
    private final Tickets tickets;

    /// @param overrides the settings that this broker was given while it runs
    /// @param random must bear being used by several threads
    public KerberosLogins(
            PeerCredentials.Kerberos credentials,
            Supplier<Map<String, String>> overrides,
            Time time,
            RandomGenerator random) {
        this(credentials, overrides, time, random, KdcWait.LONGEST);
    }

    /// @param longest how long a login waits for the KDC: once for this node's ticket, and once for the service's
    KerberosLogins(
            PeerCredentials.Kerberos credentials,
            Supplier<Map<String, String>> overrides,
            Time time,
            RandomGenerator random,
            Duration longest) {
        this.credentials = credentials;
        this.kdc = new KdcWait(longest);
        this.tickets = new Tickets(this::ticket, () -> credentials.renewal().with(overrides.get()), time, random);
    }

    private Subject ticket() throws LoginException {
        try {
            return kdc.ask(() -> KeyTabs.withTicket(credentials.login()));
        } catch (ExecutionException e) {
            throw new IllegalStateException("the login module failed", e.getCause());
        }
    }

    @Override
    public String name() {
        return credentials.mechanism();
    }

    @Override
    public String user() {
        return credentials.user();
    }

    @Override
    public PeerExchange begin(String host) {
        return new Exchange(host);
    }

    private final class Exchange implements PeerExchange {
        private final String host;
        private @Nullable SaslClient client;

        Exchange(String host) {
            this.host = host;
        }

        @Override
        public byte[] next(byte[] challenge) throws PeerLoginException {
            try {
                Subject self = tickets.current();
                SaslClient known = client;
                SaslClient begun = known == null ? Subject.callAs(self, this::create) : known;
                client = begun;
                return kdc.ask(() -> Subject.callAs(
                        self, () -> Objects.requireNonNullElse(begun.evaluateChallenge(challenge), NOTHING)));
            } catch (LoginException e) {
                throw new PeerLoginException(String.valueOf(e.getMessage()));
            } catch (CompletionException | ExecutionException e) {
                Throwable wrapped = e.getCause() == null ? e : e.getCause();
                Throwable cause = wrapped instanceof CompletionException && wrapped.getCause() != null
                        ? wrapped.getCause()
                        : wrapped;
                throw new PeerLoginException("cannot authenticate to the Kerberos service " + credentials.service()
                        + "/" + host + ": " + KerberosMechanism.reason(cause));
            }
        }

        private SaslClient create() throws SaslException {
            return Objects.requireNonNull(
                    Sasl.createSaslClient(
                            new String[] {KerberosMechanism.NAME},
                            null,
                            credentials.service(),
                            host,
                            Map.of(Sasl.SERVER_AUTH, "true"),
                            null),
                    "this JVM has no SASL mechanism GSSAPI");
        }

        @Override
        public boolean isLast() {
            return client != null && client.isComplete();
        }

        @Override
        public void finish(byte[] answer) {}
    }
}
