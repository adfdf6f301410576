package io.moldau.broker.sasl;

import io.moldau.common.time.Durations;
import io.moldau.common.time.Time;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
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

    /// Where the keys are. May wait for a disk or a network.
    @FunctionalInterface
    public interface Source {
        String read() throws IOException;
    }

    /// @param id null where the provider gives none
    record Key(@Nullable String id, PublicKey key) {}

    private final Source source;
    private final long refreshNanos;
    private final long retryNanos;
    private final long retryMaxNanos;
    private final Time time;
    private final ReentrantLock fetching = new ReentrantLock();
    private volatile List<Key> keys = List.of();
    private volatile long nextNanos;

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
    void refresh() {
        if (!fetching.tryLock()) {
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

    /// Fetches the keys now.
    ///
    /// @throws IOException if they cannot be read, or are none
    public void fetch() throws IOException {
        String text = source.read();
        try {
            keys = parse(text);
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            throw new IOException("it holds no keys: " + e.getMessage(), e);
        }
        nextNanos = time.nanoseconds() + refreshNanos;
    }

    /// Keys of kinds that sign no tokens here are left out.
    static List<Key> parse(String text) throws GeneralSecurityException {
        List<Key> keys = new ArrayList<>();
        if (!(JsonText.object(text).get("keys") instanceof List<?> all)) {
            throw new IllegalArgumentException("no member 'keys'");
        }
        for (Object one : all) {
            if (one instanceof Map<?, ?> key && !"enc".equals(key.get("use"))) {
                String id = key.get("kid") instanceof String given ? given : null;
                if ("RSA".equals(key.get("kty"))) {
                    keys.add(new Key(
                            id,
                            KeyFactory.getInstance("RSA")
                                    .generatePublic(new RSAPublicKeySpec(number(key, "n"), number(key, "e")))));
                } else if ("EC".equals(key.get("kty"))) {
                    keys.add(new Key(id, ellipticCurve(key)));
                }
            }
        }
        return List.copyOf(keys);
    }

    private static PublicKey ellipticCurve(Map<?, ?> key) throws GeneralSecurityException {
        String curve = switch (String.valueOf(key.get("crv"))) {
            case "P-256" -> "secp256r1";
            case "P-384" -> "secp384r1";
            case "P-521" -> "secp521r1";
            default -> throw new IllegalArgumentException("unknown curve " + key.get("crv"));
        };
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(curve));
        return KeyFactory.getInstance("EC")
                .generatePublic(new ECPublicKeySpec(
                        new ECPoint(number(key, "x"), number(key, "y")),
                        parameters.getParameterSpec(ECParameterSpec.class)));
    }

    private static BigInteger number(Map<?, ?> key, String member) {
        if (!(key.get(member) instanceof String text)) {
            throw new IllegalArgumentException("a key without '" + member + "'");
        }
        return new BigInteger(1, Base64.getUrlDecoder().decode(text));
    }
}
