package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of access, certificates and authentication.
final class SecurityCatalog {

    private static final String LISTENER = "listener";
    private static final String MECHANISM = "mechanism";

    // ---- access

    static final MetricDefinition ACCESS_DENIED = counter(
            "moldau_access_denied_total",
            "Requests, or parts of them, that the sender has no right to, by what they were about (topic, group,"
                    + " cluster, transactional_id, user, delegation_token) and what was to be done. The logger"
                    + " `moldau.audit` says who it was.",
            "resource",
            "operation");
    static final MetricDefinition AUDIT_LOST = counter(
            "moldau_audit_lost_total",
            "Events that are missing in the audit trail, or in its topic, because more came than it could write.");

    static final Area ACCESS_AREA = Area.of("Access", ACCESS_DENIED, AUDIT_LOST);

    // ---- certificates

    static final MetricDefinition CERTIFICATE_EXPIRY = gauge(
            "moldau_tls_certificate_expiry_time_seconds",
            "When the listener's certificate ends, or the first of those that lead to its authority, in seconds since "
                    + "1970.",
            LISTENER);
    static final MetricDefinition CERTIFICATE_REFUSED = gauge(
            "moldau_tls_certificate_refused",
            "1 while the files or settings name a certificate that cannot be used, and the one from before still is.",
            LISTENER);
    static final MetricDefinition CERTIFICATE_RENEWALS = counter(
            "moldau_tls_certificate_renewals_total",
            "How often new connections were given other keys or certificates, without a restart.",
            LISTENER);

    static final Area CERTIFICATE_AREA =
            Area.of("Certificates", CERTIFICATE_EXPIRY, CERTIFICATE_REFUSED, CERTIFICATE_RENEWALS);

    // ---- logins

    static final MetricDefinition LOGINS = counter(
            "kafka_server_socket_server_metrics_successful_authentication_total",
            "Logins by SASL.",
            LISTENER,
            MECHANISM);
    static final MetricDefinition FAILED_LOGINS = counter(
            "kafka_server_socket_server_metrics_failed_authentication_total",
            "Logins that were refused. Mechanism `none`: the listener takes no SASL; `unknown`: the mechanism is not"
                    + " enabled; `Basic`: at the admin listener.",
            LISTENER,
            MECHANISM);
    static final MetricDefinition LOGINS_AGAIN = counter(
            "kafka_server_socket_server_metrics_successful_reauthentication_total",
            "Logins on connections that had one before (`connections.max.reauth.ms`).",
            LISTENER,
            MECHANISM);
    static final MetricDefinition FAILED_LOGINS_AGAIN = counter(
            "kafka_server_socket_server_metrics_failed_reauthentication_total",
            "Such that were refused.",
            LISTENER,
            MECHANISM);
    static final MetricDefinition GUESSES_SLOWED = counter(
            "moldau_logins_slowed_total",
            "How often a login waited because of wrong passwords before it, for the same user or from the same"
                    + " address: somebody guesses.",
            LISTENER,
            MECHANISM);

    static final Area LOGIN_AREA =
            Area.of("Logins", LOGINS, FAILED_LOGINS, LOGINS_AGAIN, FAILED_LOGINS_AGAIN, GUESSES_SLOWED);

    private SecurityCatalog() {}
}
