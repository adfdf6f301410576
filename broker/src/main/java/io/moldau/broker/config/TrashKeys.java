package io.moldau.broker.config;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import io.moldau.metadata.controller.op.TrashPolicy;
import java.util.List;

/// The keys of deleted topics.
public final class TrashKeys {
    public static final ConfigKey<Long> TRASH_MS = ConfigKey.of(TrashPolicy.KEY, ConfigType.longAtLeast(0))
            .defaultTo(3_600_000L)
            .describedAs("How long a deleted topic can be undeleted. 0: topics are deleted at once, and the trash is"
                    + " purged. Applies from level 3 of `moldau.version`.");

    static final List<KnownKey> ALL = List.of(KnownKey.used(TRASH_MS).clusterWide());

    private TrashKeys() {}
}
