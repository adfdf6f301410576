package io.moldau.broker.tls;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keys and certificates of one listener, as they were read. Immutable.
///
/// @param key null where the node shows no certificate
/// @param chain the node's own certificate and those that lead to its authority; empty without a key
/// @param trusted the authorities others must come from; null for those the JVM trusts
/// @param files what was read
public record TlsMaterial(
        @Nullable PrivateKey key,
        List<X509Certificate> chain,
        @Nullable List<X509Certificate> trusted,
        List<Path> files) {

    public TlsMaterial {
        chain = List.copyOf(chain);
        trusted = trusted == null ? null : List.copyOf(trusted);
        files = List.copyOf(files);
    }

    /// The node's own certificate.
    public @Nullable X509Certificate certificate() {
        return chain.isEmpty() ? null : chain.getFirst();
    }

    /// Whether connections would be the same with the other.
    boolean sameAs(TlsMaterial other) {
        return chain.equals(other.chain) && Objects.equals(key, other.key) && Objects.equals(trusted, other.trusted);
    }
}
