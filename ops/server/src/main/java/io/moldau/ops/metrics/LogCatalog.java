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
            "Records produced to replicas this node leads. The topic `(others)` is all that are over "
                    + "`moldau.metrics.max.topics`; it holds for this whole table.",
            TOPIC);
    static final MetricDefinition BYTES_IN = counter(
            "kafka_server_brokertopicmetrics_bytesin_total", "Bytes of record batches produced, as sent.", TOPIC);
    static final MetricDefinition BYTES_OUT = counter(
            "kafka_server_brokertopicmetrics_bytesout_total", "Bytes of record batches sent to consumers.", TOPIC);
    static final MetricDefinition PRODUCE_REQUESTS = counter(
            "kafka_server_brokertopicmetrics_totalproducerequests_total",
            "Appends of producers, done or refused, by partition of a request.",
            TOPIC);
    static final MetricDefinition FETCH_REQUESTS = counter(
            "kafka_server_brokertopicmetrics_totalfetchrequests_total",
            "Consumers' fetches that were answered with records or an error, by partition of a request.",
            TOPIC);
    static final MetricDefinition FAILED_PRODUCE = counter(
            "kafka_server_brokertopicmetrics_failedproducerequests_total",
            "Appends that were refused, by partition of a request.",
            TOPIC);
    static final MetricDefinition FAILED_FETCH = counter(
            "kafka_server_brokertopicmetrics_failedfetchrequests_total",
            "Fetches answered with an error, by partition of a request.",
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
            gauge("kafka_log_log_logstartoffset", "The first offset of a replica on this node.", TOPIC, PARTITION);
    static final MetricDefinition LOG_END =
            gauge("kafka_log_log_logendoffset", "The next offset of a replica on this node.", TOPIC, PARTITION);
    static final MetricDefinition LOG_SEGMENTS =
            gauge("kafka_log_log_numlogsegments", "Segments of a replica on this node.", TOPIC, PARTITION);
    static final MetricDefinition LOG_BYTES = gauge("moldau_log_bytes", "Bytes of all replicas on this node.");
    static final MetricDefinition LOG_APPENDED =
            counter("moldau_log_appended_bytes_total", "Bytes appended to logs, by producers and by replication.");
    static final MetricDefinition FLUSH_SECONDS =
            histogram("moldau_log_flush_duration_seconds", "How long it took to force a log's files to the disk.");
    static final MetricDefinition SEGMENTS_ROLLED =
            counter("moldau_log_segments_rolled_total", "Segments that were begun.");
    static final MetricDefinition SEGMENTS_DELETED =
            counter("moldau_log_segments_deleted_total", "Segments removed by retention or by deletion of records.");
    static final MetricDefinition LOG_DELETED =
            counter("moldau_log_deleted_bytes_total", "Bytes of the segments that were removed.");
    static final MetricDefinition RECOVERIES =
            counter("moldau_log_recoveries_total", "Logs that were checked since they may have been torn.");
    static final MetricDefinition RECOVERED_BYTES =
            counter("moldau_log_recovered_bytes_total", "Bytes read by those checks.");
    static final MetricDefinition RECOVERY_LOGS_LEFT =
            gauge("moldau_log_recovery_logs_left", "Logs that must be checked after a crash before they can be used.");
    static final MetricDefinition RECOVERY_BYTES_LEFT =
            gauge("moldau_log_recovery_bytes_left", "About how many bytes of them have to be read.");
    static final MetricDefinition HELD_BY_FUTURE = gauge(
            "moldau_log_retention_held_by_future",
            "Logs of which records with a time ahead of the clock keep old segments, as retention saw them last.");
    static final MetricDefinition DOOMED_BYTES = gauge(
            "moldau_log_doomed_bytes",
            "Bytes that retention let go of and whose files were still there when it looked last.");
    static final MetricDefinition CUT_BYTES =
            counter("moldau_log_cut_bytes_total", "Bytes cut off by them: torn batches.");
    static final MetricDefinition INDEX_REBUILDS =
            counter("moldau_log_index_rebuilds_total", "Indexes that were missing or wrong and were made again.");
    static final MetricDefinition DAMAGES_FOUND = counter(
            "moldau_log_damages_found_total", "Damaged places found in files of records, by readers or by the scrub.");
    static final MetricDefinition DAMAGES =
            gauge("moldau_log_damages", "Damaged places that are not mended yet; readers do not get what is there.");
    static final MetricDefinition DAMAGES_HOPELESS = gauge(
            "moldau_log_damages_without_copy",
            "Those of them of which no other replica in sync could give the records when it was asked last.");
    static final MetricDefinition SEGMENTS_MENDED = counter(
            "moldau_log_segments_mended_total", "Damaged segments that were written anew from another replica.");
    static final MetricDefinition SCRUBBED =
            counter("moldau_log_scrubbed_bytes_total", "Bytes of logs that were read to the end and checked.");
    static final MetricDefinition LOCK_CONTENDED = counter(
            "moldau_log_append_lock_contended_total",
            "How often two threads met at one log; should hardly ever happen.");
    static final MetricDefinition OFFLINE_DIRECTORIES =
            gauge("kafka_log_logmanager_offlinelogdirectorycount", "Data directories whose disk failed.");
    static final MetricDefinition DIRECTORY_USABLE =
            gauge("moldau_log_directory_usable_bytes", "Free space where a data directory is.", "directory");
    static final MetricDefinition DIRECTORY_TOTAL =
            gauge("moldau_log_directory_total_bytes", "Size of the disk where a data directory is.", "directory");
    static final MetricDefinition DIRECTORY_SPACE = gauge(
            "moldau_log_directory_space_level",
            "Room in a data directory, or where the metadata log is: 0 enough, 1 short (topics over their budget are "
                    + "refused), 2 full (records of clients are refused).",
            "directory");
    static final MetricDefinition DIRECTORY_RESERVE = gauge(
            "moldau_log_directory_space_reserved",
            "Whether the room kept ahead in a data directory is there; 0 if it was given up.",
            "directory");
    static final MetricDefinition DIRECTORY_RAN_OUT = counter(
            "moldau_log_directory_ran_out_total",
            "How often a write to a data directory was told that the disk is full.",
            "directory");

    static final MetricDefinition CORDONED_DIRECTORIES =
            gauge("kafka_log_logmanager_cordonedlogdirectorycount", "Data directories that get no new replicas.");
    static final MetricDefinition MOVES =
            gauge("moldau_log_moves", "Replicas that move from one data directory to another.");
    static final MetricDefinition MOVES_LAG =
            gauge("moldau_log_moves_offset_lag", "How many offsets the copies of these are behind, together.");
    static final MetricDefinition MOVED_BYTES =
            counter("moldau_log_moves_bytes_total", "Bytes gone over for such moves.");
    static final MetricDefinition MOVES_COMPLETED =
            counter("moldau_log_moves_completed_total", "Such moves that came to their end.");
    static final MetricDefinition MOVES_FAILED = counter(
            "moldau_log_moves_failed_total",
            "Such moves that were given up: a disk failed, or the log is damaged; the node's log says which.");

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
            INDEX_REBUILDS,
            DAMAGES_FOUND,
            DAMAGES,
            DAMAGES_HOPELESS,
            SEGMENTS_MENDED,
            SCRUBBED,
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
            "kafka_log_logcleanermanager_max_dirty_percent",
            "The largest share, in percent, of a compacted log that could be cleaned and is not yet.");
    static final MetricDefinition UNCLEANABLE = gauge(
            "kafka_log_logcleanermanager_uncleanable_partitions_count",
            "Logs that cannot be compacted; each is tried again, and the node's log says why.",
            "directory");
    static final MetricDefinition UNCLEANABLE_BYTES =
            gauge("kafka_log_logcleanermanager_uncleanable_bytes", "Bytes of these logs.", "directory");
    static final MetricDefinition RECOPY_PERCENT = gauge(
            "kafka_log_logcleaner_cleaner_recopy_percent",
            "What the last compaction left of the segments it wrote anew, in percent.");
    static final MetricDefinition MAX_CLEAN_TIME =
            gauge("kafka_log_logcleaner_max_clean_time_secs", "How long the last compaction took.");
    static final MetricDefinition KEYS_UTILIZATION = gauge(
            "kafka_log_logcleaner_max_buffer_utilization_percent",
            "How much of the memory for keys the last compaction needed, in percent.");
    static final MetricDefinition CLEANER_LOOKED = gauge(
            "moldau_log_cleaner_last_run_time_seconds",
            "When the cleaner looked for a log to compact last, in seconds since 1970; 0 before.");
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
