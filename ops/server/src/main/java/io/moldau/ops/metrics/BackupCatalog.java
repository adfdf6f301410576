package io.moldau.ops.metrics;

import static io.moldau.ops.metrics.MetricDefinition.gauge;

/// The metrics of backups. Every broker with `moldau.backup.url` reports those of the cluster.
final class BackupCatalog {
    static final Metrics.Area AREA = Metrics.Area.of(
            "Backups",
            gauge("moldau_backup_source", "1, with the id under which this cluster writes its backups.", "source"),
            gauge("moldau_backup_last_cut_age_seconds", "Age of the newest restorable cut; absent before the first."),
            gauge("moldau_backup_excluded_topics", "Topics that backups leave out, by `moldau.backup.exclude`."),
            gauge("moldau_backup_interval_seconds", "The configured time between backups; 0 if they are on demand."),
            gauge(
                    "moldau_backup_failing",
                    "1 from a failed attempt or an incomplete cut until a complete cut is stored."),
            gauge(
                    "moldau_backup_missed_offsets",
                    "Offsets that were deleted without a copy since the cut before the newest."),
            gauge("moldau_backup_stale_partitions", "Partitions that could not be copied up to the newest cut."),
            gauge(
                    "moldau_backup_restore_unfinished",
                    "1 from the start of a restore until `backup restore --finish`."));

    private BackupCatalog() {}
}
