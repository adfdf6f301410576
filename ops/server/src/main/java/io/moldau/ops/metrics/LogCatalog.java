package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.counter;
import static io.moldau.ops.metrics.MetricDefinition.gauge;
import static io.moldau.ops.metrics.MetricDefinition.histogram;

import io.moldau.ops.metrics.Metrics.Area;

/// The metrics of traffic, logs and compaction.
final class LogCatalog {

    private static final String TOPIC = "topic";
    private static final String PARTITION = "partition";

    // ---- traffic

    static final MetricDefinition MESSAGES_IN = counter(
            "kafka_server_brokertopicmetrics_messagesin_total",
            "Records produced to partitions this node leads. In all topic metrics, `(others)` sums the"
                    + " topics beyond `moldau.metrics.max.topics`.",
            TOPIC);
    static final MetricDefinition BYTES_IN = counter(
            "kafka_server_brokertopicmetrics_bytesin_total", "Bytes of record batches produced, as sent.", TOPIC);
    static final MetricDefinition BYTES_OUT = counter(
            "kafka_server_brokertopicmetrics_bytesout_total", "Bytes of record batches sent to consumers.", TOPIC);
    static final MetricDefinition PRODUCE_REQUESTS = counter(
            "kafka_server_brokertopicmetrics_totalproducerequests_total",
            "Produce requests, successful or failed, counted for each partition.",
            TOPIC);
    static final MetricDefinition FETCH_REQUESTS = counter(
            "kafka_server_brokertopicmetrics_totalfetchrequests_total",
            "Consumer fetches that returned records or an error, counted for each partition.",
            TOPIC);
    static final MetricDefinition FAILED_PRODUCE = counter(
            "kafka_server_brokertopicmetrics_failedproducerequests_total",
            "Failed produce requests, counted for each partition.",
            TOPIC);
    static final MetricDefinition FAILED_FETCH = counter(
            "kafka_server_brokertopicmetrics_failedfetchrequests_total",
            "Failed fetch requests, counted for each partition.",
            TOPIC);
    static final MetricDefinition REPLICATION_IN = counter(
            "kafka_server_brokertopicmetrics_replicationbytesin_total", "Bytes this node's followers appended.", TOPIC);
    static final MetricDefinition REPLICATION_OUT =
            counter("kafka_server_brokertopicmetrics_replicationbytesout_total", "Bytes sent to followers.", TOPIC);

    static final Area TRAFFIC_AREA = Area.of(
            "Traffic by topic",
            MESSAGES_IN,
            BYTES_IN,
            BYTES_OUT,
            PRODUCE_REQUESTS,
            FETCH_REQUESTS,
            FAILED_PRODUCE,
            FAILED_FETCH,
            REPLICATION_IN,
            REPLICATION_OUT);

    // ---- logs

    static final MetricDefinition LOG_SIZE =
            gauge("kafka_log_log_size", "Bytes of a replica's segments on this node.", TOPIC, PARTITION);
    static final MetricDefinition LOG_START =
            gauge("kafka_log_log_logstartoffset", "Log start offset of a replica on this node.", TOPIC, PARTITION);
    static final MetricDefinition LOG_END =
            gauge("kafka_log_log_logendoffset", "Log end offset of a replica on this node.", TOPIC, PARTITION);
    static final MetricDefinition LOG_SEGMENTS =
            gauge("kafka_log_log_numlogsegments", "Segments of a replica on this node.", TOPIC, PARTITION);
    static final MetricDefinition LOG_BYTES = gauge("moldau_log_bytes", "Bytes of all replicas on this node.");
    static final MetricDefinition LOG_APPENDED =
            counter("moldau_log_appended_bytes_total", "Bytes appended to logs, by producers and by replication.");
    static final MetricDefinition FLUSH_SECONDS =
            histogram("moldau_log_flush_duration_seconds", "Latency of fsync of a log.");
    static final MetricDefinition SEGMENTS_ROLLED = counter("moldau_log_segments_rolled_total", "Segment rolls.");
    static final MetricDefinition SEGMENTS_DELETED =
            counter("moldau_log_segments_deleted_total", "Segments removed by retention or by deletion of records.");
    static final MetricDefinition LOG_DELETED =
            counter("moldau_log_deleted_bytes_total", "Bytes of the segments that were removed.");
    static final MetricDefinition RECOVERIES =
            counter("moldau_log_recoveries_total", "Logs recovered after an unclean shutdown.");
    static final MetricDefinition RECOVERED_BYTES =
            counter("moldau_log_recovered_bytes_total", "Bytes read by log recovery.");
    static final MetricDefinition RECOVERY_LOGS_LEFT =
            gauge("moldau_log_recovery_logs_left", "Logs that still need recovery.");
    static final MetricDefinition RECOVERY_BYTES_LEFT =
            gauge("moldau_log_recovery_bytes_left", "Estimated bytes that log recovery still has to read.");
    static final MetricDefinition HELD_BY_FUTURE = gauge(
            "moldau_log_retention_held_by_future",
            "Logs whose retention is blocked by records with future timestamps.");
    static final MetricDefinition DOOMED_BYTES = gauge(
            "moldau_log_doomed_bytes",
            "Bytes of expired segments whose files were not yet deleted at the last retention check.");
    static final MetricDefinition CUT_BYTES =
            counter("moldau_log_cut_bytes_total", "Bytes of torn batches truncated by log recovery.");
    static final MetricDefinition EXPIRING_COPIES = gauge(
            "moldau_log_expiring_copies",
            "Folders with a truncated tail or a replaced corrupt log, each kept for a week.");
    static final MetricDefinition INDEX_REBUILDS =
            counter("moldau_log_index_rebuilds_total", "Missing or corrupt indexes that were rebuilt.");
    static final MetricDefinition DAMAGES_FOUND =
            counter("moldau_log_damages_found_total", "Corrupt log ranges found by readers or by the scrub.");
    static final MetricDefinition DAMAGES =
            gauge("moldau_log_damages", "Corrupt log ranges awaiting repair. Fetches of them fail.");
    static final MetricDefinition DAMAGES_HOPELESS = gauge(
            "moldau_log_damages_without_copy",
            "Corrupt log ranges that no in-sync replica could supply at the last attempt.");
    static final MetricDefinition SEGMENTS_MENDED =
            counter("moldau_log_segments_mended_total", "Corrupt segments repaired from another replica.");
    static final MetricDefinition SCRUBBED =
            counter("moldau_log_scrubbed_bytes_total", "Bytes of logs that the scrub has verified.");
    static final MetricDefinition IDLE_SESSION_VERIFIED = counter(
            "moldau_log_idle_session_verified_bytes_total",
            "Bytes that were read again and found intact because their consumer stopped fetching for 10 s.");
    static final MetricDefinition LOCK_CONTENDED =
            counter("moldau_log_append_lock_contended_total", "Lock contention on a log; should be rare.");
    static final MetricDefinition OFFLINE_DIRECTORIES =
            gauge("kafka_log_logmanager_offlinelogdirectorycount", "Offline log directories.");
    static final MetricDefinition DIRECTORY_USABLE =
            gauge("moldau_log_directory_usable_bytes", "Free disk space of a log directory.", "directory");
    static final MetricDefinition DIRECTORY_TOTAL =
            gauge("moldau_log_directory_total_bytes", "Disk size of a log directory.", "directory");
    static final MetricDefinition DIRECTORY_SPACE = gauge(
            "moldau_log_directory_space_level",
            "Disk space level of a log or metadata directory: 0 enough, 1 low (topics over their budget"
                    + " are rejected), 2 full (all produce requests are rejected).",
            "directory");
    static final MetricDefinition DIRECTORY_RESERVE = gauge(
            "moldau_log_directory_space_reserved",
            "1 while a log directory has its reserved disk space, 0 after it was released.",
            "directory");
    static final MetricDefinition DIRECTORY_RAN_OUT = counter(
            "moldau_log_directory_ran_out_total",
            "Writes to a log directory that failed because the disk was full.",
            "directory");

    static final MetricDefinition CORDONED_DIRECTORIES = gauge(
            "kafka_log_logmanager_cordonedlogdirectorycount", "Cordoned log directories, which get no new replicas.");
    static final MetricDefinition MOVES =
            gauge("moldau_log_moves", "Replicas that are moving between log directories.");
    static final MetricDefinition MOVES_LAG = gauge(
            "moldau_log_moves_offset_lag",
            "Total lag, in offsets, of the replicas that are moving between log directories.");
    static final MetricDefinition MOVED_BYTES =
            counter("moldau_log_moves_bytes_total", "Bytes copied between log directories.");
    static final MetricDefinition MOVES_COMPLETED =
            counter("moldau_log_moves_completed_total", "Completed moves between log directories.");
    static final MetricDefinition MOVES_FAILED = counter(
            "moldau_log_moves_failed_total",
            "Failed moves between log directories: a disk failed, or the log is corrupt. See the node" + " log.");

    static final Area LOG_AREA = Area.of(
            "Logs",
            LOG_SIZE,
            LOG_START,
            LOG_END,
            LOG_SEGMENTS,
            LOG_BYTES,
            LOG_APPENDED,
            FLUSH_SECONDS,
            SEGMENTS_ROLLED,
            SEGMENTS_DELETED,
            LOG_DELETED,
            HELD_BY_FUTURE,
            DOOMED_BYTES,
            RECOVERY_LOGS_LEFT,
            RECOVERY_BYTES_LEFT,
            RECOVERIES,
            RECOVERED_BYTES,
            CUT_BYTES,
            EXPIRING_COPIES,
            INDEX_REBUILDS,
            DAMAGES_FOUND,
            DAMAGES,
            DAMAGES_HOPELESS,
            SEGMENTS_MENDED,
            SCRUBBED,
            IDLE_SESSION_VERIFIED,
            LOCK_CONTENDED,
            OFFLINE_DIRECTORIES,
            DIRECTORY_USABLE,
            DIRECTORY_TOTAL,
            DIRECTORY_SPACE,
            DIRECTORY_RESERVE,
            DIRECTORY_RAN_OUT,
            CORDONED_DIRECTORIES,
            MOVES,
            MOVES_LAG,
            MOVED_BYTES,
            MOVES_COMPLETED,
            MOVES_FAILED);

    // ---- compaction

    static final MetricDefinition MAX_DIRTY_PERCENT = gauge(
            "kafka_log_logcleanermanager_max_dirty_percent", "Highest dirty ratio of a compacted log, in percent.");
    static final MetricDefinition UNCLEANABLE = gauge(
            "kafka_log_logcleanermanager_uncleanable_partitions_count",
            "Logs that cannot be compacted. Each is retried; the node log has the cause.",
            "directory");
    static final MetricDefinition UNCLEANABLE_BYTES = gauge(
            "kafka_log_logcleanermanager_uncleanable_bytes", "Bytes of logs that cannot be compacted.", "directory");
    static final MetricDefinition DEFERRED_TOMBSTONES = gauge(
            "moldau_log_cleaner_deferred_tombstones",
            "Tombstones and transaction markers that were kept after `delete.retention.ms`, because another replica"
                    + " has not compacted that far. It keeps growing while a replica is offline or does not compact.");
    static final MetricDefinition RECOPY_PERCENT = gauge(
            "kafka_log_logcleaner_cleaner_recopy_percent",
            "Size of the last compaction's output in percent of its input.");
    static final MetricDefinition MAX_CLEAN_TIME =
            gauge("kafka_log_logcleaner_max_clean_time_secs", "How long the last compaction took.");
    static final MetricDefinition KEYS_UTILIZATION = gauge(
            "kafka_log_logcleaner_max_buffer_utilization_percent",
            "Utilization of the dedupe buffer in the last compaction, in percent.");
    static final MetricDefinition CLEANER_LOOKED = gauge(
            "moldau_log_cleaner_last_run_time_seconds", "Unix time of the log cleaner's last run; 0 before the first.");
    static final MetricDefinition CLEANINGS = counter("moldau_log_cleanings_total", "Compactions of a log.");
    static final MetricDefinition CLEANING_FAILURES =
            counter("moldau_log_cleaning_failures_total", "Compactions that failed.");
    static final MetricDefinition CLEANER_READ =
            counter("moldau_log_cleaner_read_bytes_total", "Bytes that compactions read.");
    static final MetricDefinition CLEANER_WRITTEN =
            counter("moldau_log_cleaner_written_bytes_total", "Bytes that compactions wrote.");

    static final Area COMPACTION_AREA = Area.of(
            "Compaction",
            MAX_DIRTY_PERCENT,
            UNCLEANABLE,
            UNCLEANABLE_BYTES,
            DEFERRED_TOMBSTONES,
            RECOPY_PERCENT,
            MAX_CLEAN_TIME,
            KEYS_UTILIZATION,
            CLEANER_LOOKED,
            CLEANINGS,
            CLEANING_FAILURES,
            CLEANER_READ,
            CLEANER_WRITTEN);

    private LogCatalog() {}
}
