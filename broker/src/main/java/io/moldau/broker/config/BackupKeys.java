package io.moldau.broker.config;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import java.util.List;

/// The keys of backups, besides those of their store.
public final class BackupKeys {
    public static final ConfigKey<Long> INTERVAL_MS = ConfigKey.of(
                    "moldau.backup.interval.ms", ConfigType.longAtLeast(0))
            .defaultTo(0L)
            .describedAs(
                    "Time from the end of one backup to the start of the next. 0: only on `moldau backup create`.");

    static final List<KnownKey> ALL = List.of(KnownKey.used(INTERVAL_MS).clusterWide());

    private BackupKeys() {}
}
