package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;
import static io.moldau.ops.metrics.MetricDefinition.summary;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of the node and its process.
final class NodeCatalog {

    private static final String LISTENER = "listener";

    // ---- the node

    static final MetricDefinition NODE_INFO = gauge(
            "moldau_node_info",
            "Always 1; the labels say what this node is.",
            "version",
            "node_id",
            "cluster_id",
            "roles");
    static final MetricDefinition NODE_READY = gauge("moldau_node_ready", "1 while `/ready` returns 200.");
    static final MetricDefinition HAZARDS = gauge(
            "moldau_hazards",
            "Conditions that put data at risk or need an operator, by kind ([safety.md](safety.md#hazards)). `/ready` has the cause and the remedy of each.",
            "kind");
    static final MetricDefinition BROKER_STATE = gauge(
            "kafka_server_kafkaserver_brokerstate",
            "Broker state as in Kafka: 1 starting, 2 recovering logs, 3 running, 6 shutting down.");
    static final MetricDefinition SCRAPE_SECONDS =
            gauge("moldau_scrape_seconds", "Collection time of the previous scrape, without sending it.");
    static final MetricDefinition LEFT_OFF = gauge(
            "moldau_metrics_left_off",
            "How many partitions, topics, groups, group_partitions, share_partitions or quotas have no metrics of their"
                    + " own, since the limits `moldau.metrics.max.*` are reached.",
            "what");

    static final MetricDefinition NODE_TIME =
            gauge("moldau_node_time_seconds", "The node's Unix time at the scrape, for detecting clock skew.");
    static final MetricDefinition LISTENER_REACHED = gauge(
            "moldau_advertised_listener_reached",
            "1 if the node reached itself at its advertised listener, 0 if clients will fail there."
                    + " Checked once after the start; the node log has the cause.",
            LISTENER);

    static final Area NODE_AREA = Area.of(
            "The node",
            NODE_INFO,
            NODE_READY,
            HAZARDS,
            BROKER_STATE,
            NODE_TIME,
            LISTENER_REACHED,
            SCRAPE_SECONDS,
            LEFT_OFF);

    // ---- the process, under the names that Prometheus' client libraries use

    static final MetricDefinition OPEN_FILES = gauge("process_open_fds", "Open file descriptors.");
    static final MetricDefinition MAX_FILES =
            gauge("process_max_fds", "File descriptors the process may have (`ulimit -n`).");
    static final MetricDefinition DESCRIPTORS_USED = gauge(
            "moldau_file_descriptors_used",
            "File descriptors in the budget, by use: `segments`, `clients`, and `nodes` beyond the clients' share.",
            "use");
    static final MetricDefinition DESCRIPTORS_LIMIT = gauge(
            "moldau_file_descriptors_limit",
            "Limit of file descriptors for each use. Segments get what client connections leave.",
            "use");
    static final MetricDefinition DESCRIPTORS_REFUSED = counter(
            "moldau_file_descriptors_refused_total",
            "Connections (`clients`), and reads and writes (`segments`), that were refused for lack of descriptors.",
            "use");
    static final MetricDefinition IDLE_FILES_CLOSED =
            counter("moldau_log_files_closed_total", "Idle segment and index files closed to free their descriptors.");
    static final MetricDefinition IDLE_FILES_REOPENED =
            counter("moldau_log_files_reopened_total", "Closed segment and index files that were reopened.");
    static final MetricDefinition CPU_SECONDS = counter("process_cpu_seconds_total", "Processor time of the process.");
    static final MetricDefinition RESIDENT =
            gauge("process_resident_memory_bytes", "Resident memory of the process, on Linux.");
    static final MetricDefinition DISK_READ =
            gauge("kafka_server_kafkaserver_linux_disk_read_bytes", "Bytes the process had read from disks.");
    static final MetricDefinition DISK_WRITTEN =
            gauge("kafka_server_kafkaserver_linux_disk_write_bytes", "Bytes the process had written to disks.");
    static final MetricDefinition ALLOCATED = counter(
            "moldau_allocated_bytes_total", "Heap bytes allocated by all threads, including those that have ended.");
    static final MetricDefinition THREADS = gauge("jvm_threads_current", "Threads.");
    static final MetricDefinition COLLECTIONS =
            summary("jvm_gc_collection_seconds", "Garbage collections since the start, by collector.", "gc");

    static final Area PROCESS_AREA = Area.of(
            "The process, under Prometheus' standard names",
            OPEN_FILES,
            MAX_FILES,
            DESCRIPTORS_USED,
            DESCRIPTORS_LIMIT,
            DESCRIPTORS_REFUSED,
            IDLE_FILES_CLOSED,
            IDLE_FILES_REOPENED,
            CPU_SECONDS,
            RESIDENT,
            DISK_READ,
            DISK_WRITTEN,
            ALLOCATED,
            THREADS,
            COLLECTIONS);

    private NodeCatalog() {}
}
