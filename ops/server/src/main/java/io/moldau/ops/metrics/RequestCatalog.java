package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;
import static io.moldau.ops.metrics.MetricDefinition.histogram;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of requests, quotas, connections and clients.
final class RequestCatalog {

    private static final String GROUP = "consumergroup";
    private static final String LISTENER = "listener";
    private static final String REQUEST = "request";
    private static final String USER = "user";
    private static final String CLIENT_ID = "client_id";

    // ---- requests

    static final MetricDefinition REQUESTS = counter(
            "kafka_network_requestmetrics_requests_total",
            "Completed requests, by API and version.",
            REQUEST,
            "version");
    static final MetricDefinition REQUEST_ERRORS = counter(
            "kafka_network_requestmetrics_errors_total",
            "Error codes in responses, by API and code; a response with ten failed partitions counts ten."
                    + " NONE is not counted.",
            REQUEST,
            "error");
    static final MetricDefinition REQUEST_SECONDS = histogram(
            "moldau_request_duration_seconds",
            "Time from the last byte of a request to its response. Phase `handle`: in the handler;"
                    + " `wait`: for a delayed response (a long poll, acks=all); `send`: in the connection's queue"
                    + " and being written; `total`: all three.",
            REQUEST,
            "phase");
    static final MetricDefinition REQUEST_BYTES =
            counter("moldau_request_bytes_total", "Size of requests, without their length field.", REQUEST);
    static final MetricDefinition RESPONSE_BYTES =
            counter("moldau_response_bytes_total", "Size of responses.", REQUEST);

    static final Area REQUEST_AREA =
            Area.of("Requests", REQUESTS, REQUEST_ERRORS, REQUEST_SECONDS, REQUEST_BYTES, RESPONSE_BYTES);

    // ---- quotas

    static final MetricDefinition PRODUCE_BYTE_RATE = gauge(
            "kafka_server_produce_byte_rate",
            "Produce bytes per second that count against a `producer_byte_rate`. In all quota metrics,"
                    + " `user` or `client_id` is empty if the quota does not depend on it.",
            USER,
            CLIENT_ID);
    static final MetricDefinition PRODUCE_THROTTLE_TIME = gauge(
            "kafka_server_produce_throttle_time", "Produce throttle time in ms; 0 within the quota.", USER, CLIENT_ID);
    static final MetricDefinition FETCH_BYTE_RATE = gauge(
            "kafka_server_fetch_byte_rate",
            "Bytes a second of Fetch responses that count against a `consumer_byte_rate`.",
            USER,
            CLIENT_ID);
    static final MetricDefinition FETCH_THROTTLE_TIME = gauge(
            "kafka_server_fetch_throttle_time", "Fetch throttle time in ms; 0 within the quota.", USER, CLIENT_ID);
    static final MetricDefinition REQUEST_TIME = gauge(
            "kafka_server_request_request_time",
            "Time of one thread spent on requests that count against a `request_percentage`, in percent.",
            USER,
            CLIENT_ID);
    static final MetricDefinition REQUEST_THROTTLE_TIME = gauge(
            "kafka_server_request_throttle_time", "Request throttle time in ms; 0 within the quota.", USER, CLIENT_ID);
    static final MetricDefinition QUOTA_LIMIT =
            gauge("moldau_client_quota_limit", "The quota, in bytes per second or percent.", "quota", USER, CLIENT_ID);
    static final MetricDefinition QUOTA_THROTTLED =
            counter("moldau_client_throttled_total", "Throttled responses.", "quota", USER, CLIENT_ID);
    static final MetricDefinition QUOTA_THROTTLED_SECONDS =
            counter("moldau_client_throttled_seconds_total", "Total throttle time.", "quota", USER, CLIENT_ID);
    static final MetricDefinition QUOTAS_EXCEEDED =
            gauge("moldau_client_quotas_exceeded", "Quotas that are exceeded now.");

    static final Area QUOTA_AREA = Area.of(
            "Quotas",
            QUOTAS_EXCEEDED,
            PRODUCE_BYTE_RATE,
            PRODUCE_THROTTLE_TIME,
            FETCH_BYTE_RATE,
            FETCH_THROTTLE_TIME,
            REQUEST_TIME,
            REQUEST_THROTTLE_TIME,
            QUOTA_LIMIT,
            QUOTA_THROTTLED,
            QUOTA_THROTTLED_SECONDS);

    // ---- connections and memory

    static final MetricDefinition CONNECTIONS =
            gauge("kafka_server_socket_server_metrics_connection_count", "Open connections.", LISTENER);
    static final MetricDefinition CONNECTIONS_OPENED =
            counter("kafka_server_socket_server_metrics_connection_creation_total", "Connections accepted.", LISTENER);
    static final MetricDefinition CONNECTIONS_CLOSED =
            counter("kafka_server_socket_server_metrics_connection_close_total", "Closed connections.", LISTENER);
    static final MetricDefinition SESSIONS_ENDED = counter(
            "kafka_server_socket_server_metrics_expired_connections_killed_count_total",
            "Connections closed because their SASL session expired without reauthentication, or their"
                    + " user or token was deleted.",
            LISTENER);
    static final MetricDefinition CONNECTIONS_DROPPED = counter(
            "moldau_connections_dropped_total",
            "Connections this node refused or closed, by cause: `too_many_connections`, `idle`, `bad_request` and so"
                    + " on.",
            LISTENER,
            "cause");
    static final MetricDefinition READING_PAUSED = gauge(
            "moldau_connections_reading_paused",
            "Muted connections: too many requests in flight, too many unsent bytes, no request memory, an exceeded"
                    + " quota, or a request for leaders, coordinators or offsets behind an unfinished one.",
            LISTENER);
    static final MetricDefinition READING_PAUSES =
            counter("moldau_connections_reading_pauses_total", "How often reading was paused.", LISTENER);
    static final MetricDefinition REQUEST_MEMORY =
            gauge("moldau_request_memory_bytes", "Bytes of clients' requests that are being received or appended.");
    static final MetricDefinition REQUEST_MEMORY_LIMIT =
            gauge("moldau_request_memory_limit_bytes", "Above this nothing is read (`queued.max.request.bytes`).");
    static final MetricDefinition MEMORY_SHARE_USED = gauge(
            "moldau_memory_share_used_bytes",
            "What is counted in each share of the memory budget ([limits.md](limits.md#memory)).",
            "share");
    static final MetricDefinition MEMORY_SHARE_LIMIT = gauge(
            "moldau_memory_share_limit_bytes",
            "The limit of each share. Those of state depend on what the others take.",
            "share");
    static final MetricDefinition MEMORY_SHARE_REFUSALS = counter(
            "moldau_memory_share_refusals_total",
            "Requests, or parts of them, that were refused because the share was used up.",
            "share");
    static final MetricDefinition MEMORY_SHARE_EVICTIONS = counter(
            "moldau_memory_share_evictions_total",
            "Producer states, sessions and connections that were evicted to free the share. Always 0 for transactions.",
            "share");
    static final MetricDefinition UNSENT =
            gauge("moldau_unsent_response_bytes", "Bytes of responses that peers have not read yet.");
    static final MetricDefinition NETTY_POOLED =
            gauge("moldau_netty_pooled_memory_bytes", "Direct memory that the buffer pool has taken.");
    static final MetricDefinition NETTY_DIRECT =
            gauge("moldau_netty_direct_memory_bytes", "Direct memory in use by Netty, the pool's included.");
    static final MetricDefinition FETCH_SESSIONS = gauge(
            "kafka_server_fetchsessioncache_numincrementalfetchsessions", "Fetch sessions of clients and followers.");
    static final MetricDefinition FETCH_SESSION_EVICTIONS =
            counter("kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total", "Evicted fetch sessions.");
    static final MetricDefinition PRODUCE_WAITS = gauge(
            "kafka_server_delayedoperationpurgatory_purgatorysize",
            "Requests that wait; `Produce` for in-sync replicas, in partitions; `Verification` for the transaction "
                    + "coordinator, in batches.",
            "delayedoperation");

    static final Area CONNECTION_AREA = Area.of(
            "Connections and memory",
            CONNECTIONS,
            CONNECTIONS_OPENED,
            CONNECTIONS_CLOSED,
            SESSIONS_ENDED,
            CONNECTIONS_DROPPED,
            READING_PAUSED,
            READING_PAUSES,
            REQUEST_MEMORY,
            REQUEST_MEMORY_LIMIT,
            MEMORY_SHARE_USED,
            MEMORY_SHARE_LIMIT,
            MEMORY_SHARE_REFUSALS,
            MEMORY_SHARE_EVICTIONS,
            UNSENT,
            NETTY_POOLED,
            NETTY_DIRECT,
            FETCH_SESSIONS,
            FETCH_SESSION_EVICTIONS,
            PRODUCE_WAITS);

    // ---- metrics of clients

    static final MetricDefinition CLIENT_INFO = gauge(
            "moldau_client_info",
            "Always 1, for each client that pushes metrics; the labels say what it is. `consumergroup` is empty for all"
                    + " but consumers, `transactional_id` for all but transactional producers.",
            ClientSeries.CLIENT_ID,
            ClientSeries.INSTANCE_ID,
            "client_software_name",
            "client_software_version",
            GROUP,
            "transactional_id",
            "client_rack");
    static final MetricDefinition CLIENTS_TOLD =
            gauge("moldau_client_metrics_clients", "Clients whose pushed metrics this node exports.");
    static final MetricDefinition CLIENT_SERIES =
            gauge("moldau_client_metrics_series", "Series of pushed client metrics.");
    static final MetricDefinition CLIENT_LEFT_OFF = counter(
            "moldau_client_metrics_left_off_total",
            "Pushed metrics that were dropped, counted at each push: `clients`, pushes of clients beyond"
                    + " `moldau.metrics.max.clients`; `series` beyond `moldau.metrics.max.client.series`, or beyond"
                    + " a tenth of it for one client; `length`, series of more than 1024 characters; `kind`,"
                    + " histograms and sums that are not cumulative.",
            "what");

    static final Area CLIENT_AREA =
            Area.of("Metrics of clients", CLIENT_INFO, CLIENTS_TOLD, CLIENT_SERIES, CLIENT_LEFT_OFF);

    private RequestCatalog() {}
}
