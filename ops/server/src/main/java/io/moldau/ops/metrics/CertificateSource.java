package io.moldau.ops.metrics;

import io.moldau.broker.tls.ListenerCertificates;
import java.util.List;
import java.util.function.Supplier;

/// Tells how long the certificates of listeners last, and whether newer ones are refused.
final class CertificateSource implements MetricSource {

    private final Supplier<List<ListenerCertificates.State>> certificates;

    CertificateSource(Supplier<List<ListenerCertificates.State>> certificates) {
        this.certificates = certificates;
    }

    @Override
    public void collect(Samples into) {
        for (ListenerCertificates.State state : certificates.get()) {
            if (state.certificate() != null) {
                into.add(SecurityCatalog.CERTIFICATE_EXPIRY, state.expiresMs() / 1e3, state.listener());
            }
            into.add(SecurityCatalog.CERTIFICATE_REFUSED, state.refusal() == null ? 0 : 1, state.listener());
            into.add(SecurityCatalog.CERTIFICATE_RENEWALS, state.renewals(), state.listener());
        }
    }
}
