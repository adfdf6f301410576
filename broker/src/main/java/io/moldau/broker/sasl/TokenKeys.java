package io.moldau.broker.sasl;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.moldau.common.time.Durations;
import io.moldau.common.time.Time;
import java.io.IOException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The public keys of an identity provider (RFC 7517), fetched anew when they are old, and when a token names one
/// that is not among them. Any thread.
public final class TokenKeys {

    private static final Logger LOG = LoggerFactory.getLogger(TokenKeys.class);

    private static final long AFTER_SUCCESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Logins wait for a fetch during its first seconds only, so that a provider that hangs occupies one thread.
    private static final long JOIN_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// Other members, such as a certificate chain, could only make a usable key fail to parse.
    private static final Set<String> PUBLIC_MEMBERS = Set.of("kty", "n", "e", "crv", "x", "y");

    /// Where the keys are. May wait for a disk or a network.
    @FunctionalInterface
    public interface Source {
        String read() throws IOException;
    }

    /// @param id null where the provider gives none
    record Key(@Nullable String id, JWSVerifier verifier) {}

    private final Source source;
    private final long refreshNanos;
    private final long retryNanos;
    private final long retryMaxNanos;
    private final Time time;
    private final ReentrantLock fetching = new ReentrantLock();
    private volatile List<Key> keys = List.of();
    private volatile long nextNanos;

    /// Guarded by the monitor.
    private long joinUntilNanos;

    /// Guarded by `fetching`: before that nobody's unknown key makes this node ask again.
    private long notBeforeNanos;

    private long pauseNanos;

    /// Fetches nothing yet: see [#fetch].
    public TokenKeys(Source source, long refreshMs, long retryMs, long retryMaxMs, Time time) {
        this.source = source;
        this.refreshNanos = Durations.nanos(refreshMs);
        this.retryNanos = Durations.nanos(retryMs);
        this.retryMaxNanos = Durations.nanos(retryMaxMs);
        this.time = time;
        this.nextNanos = time.nanoseconds();
        this.notBeforeNanos = nextNanos;
        this.joinUntilNanos = nextNanos;
        this.pauseNanos = retryNanos;
    }

    /// Those a token may be signed with: the one it names, or all if it names none.
    List<Key> named(@Nullable String id) {
        List<Key> now = keys;
        return id == null
                ? now
                : now.stream()
                        .filter(key -> key.id() == null || id.equals(key.id()))
                        .toList();
    }

    /// Whether it is time to fetch them, as they are old or were not there at the last try.
    boolean isOld() {
        return time.nanoseconds() - nextNanos >= 0;
    }

    /// Fetches the keys, unless somebody does already or did a moment ago. Waits for the source.
    ///
    /// @param join whether to wait for a fetch that is under way, as a token with an unknown key must
    void refresh(boolean join) {
        if (!beginFetch(join)) {
            return;
        }
        try {
            long now = time.nanoseconds();
            if (now - notBeforeNanos < 0) {
                return;
            }
            notBeforeNanos = now + AFTER_SUCCESS_NANOS;
            fetch();
            pauseNanos = retryNanos;
        } catch (IOException e) {
            nextNanos = time.nanoseconds() + pauseNanos;
            notBeforeNanos = nextNanos;
            pauseNanos = Math.min(2 * pauseNanos, retryMaxNanos);
            LOG.warn("the keys of sasl.oauthbearer.jwks.endpoint.url cannot be fetched reason=\"{}\"", e.toString());
        } finally {
            fetching.unlock();
        }
    }

    private boolean beginFetch(boolean join) {
        long waitNanos;
        // Together, so that nobody finds the lock taken and the time of an earlier fetch.
        synchronized (this) {
            if (fetching.tryLock()) {
                joinUntilNanos = time.nanoseconds() + JOIN_NANOS;
                return true;
            }
            waitNanos = joinUntilNanos - time.nanoseconds();
        }
        try {
            if (join && fetching.tryLock(waitNanos, TimeUnit.NANOSECONDS)) {
                fetching.unlock();
            }
        } catch (InterruptedException e) {
            // The node is stopping.
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /// Fetches the keys now.
    ///
    /// @throws IOException if they cannot be read, or if an empty list would replace keys: that is far more often a
    ///     provider's fault than the withdrawal of all keys
    public void fetch() throws IOException {
        List<Object> listed;
        try {
            Map<String, Object> set = JSONObjectUtils.parse(source.read());
            listed = set == null ? null : JSONObjectUtils.getJSONArray(set, "keys");
        } catch (ParseException e) {
            throw new IOException("it holds no keys: " + e.getMessage(), e);
        }
        if (listed == null || (listed.isEmpty() && !keys.isEmpty())) {
            throw new IOException("it holds no keys");
        }
        keys = usable(listed);
        nextNanos = time.nanoseconds() + refreshNanos;
    }

    /// Skips what cannot verify a token here (RFC 7517, section 5); `JWKSet` would refuse the whole set.
    private static List<Key> usable(List<Object> listed) {
        List<Key> usable = new ArrayList<>();
        for (Object one : listed) {
            if (!(one instanceof Map<?, ?> members) || "enc".equals(members.get("use"))) {
                continue;
            }
            String id = members.get("kid") instanceof String given ? given : null;
            try {
                JWSVerifier verifier = verifier(members);
                if (verifier != null) {
                    usable.add(new Key(id, verifier));
                }
            } catch (ParseException | JOSEException | RuntimeException e) {
                LOG.info("a key of the identity provider is skipped kid={} reason=\"{}\"", id, e.getMessage());
            }
        }
        return List.copyOf(usable);
    }

    private static @Nullable JWSVerifier verifier(Map<?, ?> members) throws ParseException, JOSEException {
        Map<String, Object> key = new HashMap<>();
        for (String name : PUBLIC_MEMBERS) {
            if (members.get(name) instanceof String value) {
                key.put(name, value);
            }
        }
        return switch (String.valueOf(key.get("kty"))) {
            case "RSA" -> new RSASSAVerifier(RSAKey.parse(key));
            // The JDK parses keys of secp256k1 and cannot verify with them.
            case "EC" -> "secp256k1".equals(key.get("crv")) ? null : new ECDSAVerifier(ECKey.parse(key));
            default -> null;
        };
    }
}
