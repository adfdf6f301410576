package io.moldau.broker.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Whether a running node may show another certificate. Function.
///
/// A certificate of another name would lock out clients that check names, and change who this node is to others; so
/// that has to be allowed (`ssl.allow.dn.changes`, `ssl.allow.san.changes`).
final class CertificateChange {

    private CertificateChange() {}

    /// @return null if nothing speaks against it
    static @Nullable String reasonAgainst(
            @Nullable X509Certificate old, @Nullable X509Certificate next, boolean otherName, boolean fewerNames) {
        if (old == null) {
            return null;
        }
        if (next == null) {
            return "no certificate is configured any more. Set one, or restart the node.";
        }
        if (!otherName && !old.getSubjectX500Principal().equals(next.getSubjectX500Principal())) {
            return "the new certificate is of " + next.getSubjectX500Principal().getName() + ", the old one of "
                    + old.getSubjectX500Principal().getName()
                    + ". If that is meant, set ssl.allow.dn.changes=true, or restart the node.";
        }
        Set<String> missing = new HashSet<>(names(old));
        missing.removeAll(names(next));
        if (!fewerNames && !missing.isEmpty()) {
            return "the new certificate lacks the alternative names " + String.join(", ", missing)
                    + ". If that is meant, set ssl.allow.san.changes=true, or restart the node.";
        }
        return null;
    }

    /// The alternative names, without their kind.
    static List<String> names(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .map(name -> String.valueOf(name.get(1)))
                            .sorted()
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of(); // a certificate whose names cannot be read has none for clients either
        }
    }
}
