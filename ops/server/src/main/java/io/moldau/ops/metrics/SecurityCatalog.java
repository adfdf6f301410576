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
            "Denied requests, or parts of them, by resource type (topic, group, cluster,"
                    + " transactional_id, user, delegation_token) and operation. The logger `moldau.audit` names the"
                    + " principal.",
            "resource",
            "operation");
    static final MetricDefinition AUDIT_LOST = counter(
            "moldau_audit_lost_total", "Audit events dropped because the audit log or its topic could not keep up.");

    static final Area ACCESS_AREA = Area.of("Access", ACCESS_DENIED, AUDIT_LOST);

    // ---- certificates

    static final MetricDefinition CERTIFICATE_EXPIRY = gauge(
            "moldau_tls_certificate_expiry_time_seconds",
            "Unix time at which the first certificate of the listener's chain expires.",
            LISTENER);
    static final MetricDefinition CERTIFICATE_REFUSED = gauge(
            "moldau_tls_certificate_refused",
            "1 while a new certificate cannot be used and the previous one is still in use.",
            LISTENER);
    static final MetricDefinition CERTIFICATE_RENEWALS = counter(
            "moldau_tls_certificate_renewals_total", "Reloads of keys or certificates without a restart.", LISTENER);

    static final Area CERTIFICATE_AREA =
            Area.of("Certificates", CERTIFICATE_EXPIRY, CERTIFICATE_REFUSED, CERTIFICATE_RENEWALS);

    // ---- logins

    static final MetricDefinition LOGINS = counter(
            "kafka_server_socket_server_metrics_successful_authentication_total",
            "Successful SASL authentications.",
            LISTENER,
            MECHANISM);
    static final MetricDefinition FAILED_LOGINS = counter(
            "kafka_server_socket_server_metrics_failed_authentication_total",
            "Failed authentications. Mechanism `none`: the listener has no SASL; `unknown`: the mechanism"
                    + " is not enabled; `Basic`: at the admin listener.",
            LISTENER,
            MECHANISM);
    static final MetricDefinition LOGINS_AGAIN = counter(
            "kafka_server_socket_server_metrics_successful_reauthentication_total",
            "Successful reauthentications (`connections.max.reauth.ms`).",
            LISTENER,
            MECHANISM);
    static final MetricDefinition FAILED_LOGINS_AGAIN = counter(
            "kafka_server_socket_server_metrics_failed_reauthentication_total",
            "Failed reauthentications.",
            LISTENER,
            MECHANISM);
    static final MetricDefinition GUESSES_SLOWED = counter(
            "moldau_logins_slowed_total",
            "Authentications throttled after wrong passwords for the same user or from the same address.",
            LISTENER,
            MECHANISM);

    static final Area LOGIN_AREA =
            Area.of("Logins", LOGINS, FAILED_LOGINS, LOGINS_AGAIN, FAILED_LOGINS_AGAIN, GUESSES_SLOWED);

    private SecurityCatalog() {}
}
