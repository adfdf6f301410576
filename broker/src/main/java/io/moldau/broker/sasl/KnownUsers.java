package io.moldau.broker.sasl;

import io.moldau.broker.sasl.ScramServer.Known;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.DelegationTokensImage.Token;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.ScramImage;
import io.moldau.metadata.security.ScramCredential;
import io.moldau.metadata.security.ScramHash;
import io.moldau.metadata.security.TokenHmac;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The users and delegation tokens of the metadata, as SCRAM needs them. Any thread.
///
/// For a name that nobody has it makes up a salt: always the same one for that name, on every node of the cluster, and
/// of the form that most real ones have, so that a stranger cannot tell whom there is.
public final class KnownUsers {

    private static final int CACHED_TOKENS = 1000;

    /// So many credentials are looked at to see what real ones look like.
    private static final int LOOKED_AT = 1000;

    private static final String DIGITS = "0123456789abcdefghijklmnopqrstuvwxyz";

    /// What most credentials look like.
    ///
    /// @param readable whether their salts are digits and small letters, as Kafka's tools make them
    private record Shape(int iterations, int saltBytes, boolean readable) {

        static final Shape OF_KAFKA = new Shape(ScramHash.MIN_ITERATIONS, 25, true);

        static Shape of(ScramImage.Credential credential) {
            byte[] salt = credential.salt().toByteArray();
            boolean readable = true;
            for (byte one : salt) {
                readable &= DIGITS.indexOf(one) >= 0;
            }
            return new Shape(credential.iterations(), salt.length, readable);
        }
    }

    private record Shapes(@Nullable ScramImage of, Map<Integer, Shape> byMechanism) {}

    private record TokenKey(String id, ScramHash hash) {}

    private final Supplier<MetadataImage> image;
    private final @Nullable String tokenSecret;
    private final Time time;
    private final Map<TokenKey, ScramCredential> tokens = Collections.synchronizedMap(new Recent());
    private volatile Shapes shapes = new Shapes(null, Map.of());

    /// @param tokenSecret `delegation.token.secret.key`; null where there are no tokens
    public KnownUsers(Supplier<MetadataImage> image, @Nullable String tokenSecret, Time time) {
        this.image = image;
        this.tokenSecret = tokenSecret;
        this.time = time;
    }

    /// Those that were asked for last.
    private static final class Recent extends LinkedHashMap<TokenKey, ScramCredential> {
        private static final long serialVersionUID = 1;

        Recent() {
            super(16, 0.75f, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<TokenKey, ScramCredential> eldest) {
            return size() > CACHED_TOKENS;
        }
    }

    ScramServer.Credentials by(ScramHash hash) {
        return new ScramServer.Credentials() {
            @Override
            public Known user(String name) {
                return KnownUsers.this.user(hash, name);
            }

            @Override
            public Supplier<Known> token(String id) {
                return () -> KnownUsers.this.token(hash, id);
            }
        };
    }

    private Known user(ScramHash hash, String name) {
        MetadataImage now = image.get();
        // Made up for those who exist, too: the answer takes the same time for everybody.
        ScramCredential nobodys = madeUp(hash, name, now);
        ScramImage.Credential found = now.security().scram().credential(name, hash.code());
        if (found == null) {
            return new Known(nobodys, null);
        }
        return new Known(
                new ScramCredential(
                        found.salt().toByteArray(),
                        found.storedKey().toByteArray(),
                        found.serverKey().toByteArray(),
                        found.iterations()),
                new Identity("User:" + name, new Identity.Basis.ScramUser(name, hash.code()), null));
    }

    private Known token(ScramHash hash, String id) {
        MetadataImage now = image.get();
        Token found = now.security().delegationTokens().tokens().get(id);
        String secret = tokenSecret;
        if (found == null || secret == null || found.expirationTimestampMs() <= time.milliseconds()) {
            return new Known(madeUp(hash, id, now), null);
        }
        TokenKey key = new TokenKey(id, hash);
        ScramCredential credential = tokens.get(key);
        if (credential == null) {
            String password = Base64.getEncoder().encodeToString(TokenHmac.of(secret, id));
            credential = ScramCredential.of(
                    hash,
                    password.getBytes(StandardCharsets.UTF_8),
                    salt(hash, id, now, Shape.OF_KAFKA),
                    ScramHash.MIN_ITERATIONS);
            tokens.put(key, credential);
        }
        return new Known(
                credential,
                new Identity(found.owner(), new Identity.Basis.DelegationToken(id), found.expirationTimestampMs()));
    }

    private ScramCredential madeUp(ScramHash hash, String name, MetadataImage now) {
        Shape shape = shape(now.security().scram(), hash);
        byte[] salt = salt(hash, name, now, shape);
        byte[] key = hash.hash(salt);
        return new ScramCredential(salt, key, key, shape.iterations());
    }

    /// Follows from the name and from what only members of the cluster know.
    private static byte[] salt(ScramHash hash, String name, MetadataImage now, Shape shape) {
        Uuid secret = now.cluster().incarnation();
        byte[] key = ByteBuffer.allocate(2 * Long.BYTES + 1)
                .putLong(secret.mostSignificantBits())
                .putLong(secret.leastSignificantBits())
                .put((byte) hash.code())
                .array();
        byte[] salt = new byte[shape.saltBytes()];
        byte[] block = name.getBytes(StandardCharsets.UTF_8);
        for (int at = 0; at < salt.length; at += block.length) {
            block = ScramHash.SHA_512.hmac(key, block);
            System.arraycopy(block, 0, salt, at, Math.min(block.length, salt.length - at));
        }
        if (shape.readable()) {
            for (int i = 0; i < salt.length; i++) {
                salt[i] = (byte) DIGITS.charAt((salt[i] & 0xff) % DIGITS.length());
            }
        }
        return salt;
    }

    private Shape shape(ScramImage scram, ScramHash hash) {
        Shapes known = shapes;
        if (known.of() != scram) {
            known = new Shapes(
                    scram,
                    Arrays.stream(ScramHash.values())
                            .collect(Collectors.toMap(ScramHash::code, one -> mostFrequent(scram, one))));
            shapes = known;
        }
        return known.byMechanism().getOrDefault(hash.code(), Shape.OF_KAFKA);
    }

    private static Shape mostFrequent(ScramImage scram, ScramHash hash) {
        return scram.credentials().entrySet().stream()
                .filter(entry -> entry.getKey().mechanism() == hash.code())
                .limit(LOOKED_AT)
                .map(entry -> Shape.of(entry.getValue()))
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.<Shape, Long>comparingByValue()
                        .thenComparing(entry -> entry.getKey().iterations(), Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .orElse(Shape.OF_KAFKA);
    }
}
