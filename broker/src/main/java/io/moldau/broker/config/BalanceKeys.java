package io.moldau.broker.config;

import static io.moldau.common.config.ConfigKey.Importance.LOW;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;
import io.moldau.metadata.balance.BalanceSettings;
import java.util.List;

/// The keys of the balancer. The active controller reads them.
public final class BalanceKeys {

    private static final BalanceSettings DEFAULTS = BalanceSettings.DEFAULTS;

    public static final ConfigKey<String> MODE = ConfigKey.of(
                    BalanceSettings.MODE, ConfigType.oneOf("off", "advise", "leaders", "on"))
            .describedAs("What the balancer does: `off`, nothing; `advise`, it plans and changes nothing; `leaders`,"
                    + " it moves leaders; `on`, it also moves replicas. Drains go on in every mode. Unset, it is"
                    + " `on` in a cluster that was founded at level 2 or later, and `advise` in an upgraded or"
                    + " adopted one.");

    public static final ConfigKey<Long> MAX_BYTES_PER_SECOND = ConfigKey.of(
                    BalanceSettings.MAX_BYTES_PER_SECOND, ConfigType.longAtLeast(1024))
            .defaultTo(DEFAULTS.maxBytesPerSecond())
            .describedAs("Highest rate at which one broker copies replicas for the balancer or a drain, in addition"
                    + " to what is written to them. The rate falls to a sixteenth of this while produce latency is"
                    + " raised.");

    public static final ConfigKey<Long> MIN_BYTES = ConfigKey.of(BalanceSettings.MIN_BYTES, ConfigType.longAtLeast(0))
            .defaultTo(DEFAULTS.minBytes())
            .importance(LOW)
            .describedAs("A broker whose bytes are closer than this to the mean counts as even.");

    public static final ConfigKey<Long> MIN_BYTES_PER_SECOND = ConfigKey.of(
                    BalanceSettings.MIN_BYTES_PER_SECOND, ConfigType.longAtLeast(0))
            .defaultTo(DEFAULTS.minBytesPerSecond())
            .importance(LOW)
            .describedAs("A broker whose traffic is closer than this to the mean counts as even.");

    public static final ConfigKey<Integer> SETTLE_MS = ConfigKey.of(BalanceSettings.SETTLE_MS, ConfigType.intAtLeast(0))
            .defaultTo((int) DEFAULTS.settleMs())
            .importance(LOW)
            .describedAs("How long the balancer waits after a change of the brokers or the active controller, and"
                    + " after its last move. A partition that it has moved stays for 60 times as long.");

    public static final ConfigKey<Long> MANUAL_HOLD_MS = ConfigKey.of(
                    BalanceSettings.MANUAL_HOLD_MS, ConfigType.longAtLeast(0))
            .defaultTo(DEFAULTS.manualHoldMs())
            .importance(LOW)
            .describedAs("How long the balancer leaves a partition alone whose replicas a person assigned. A drain"
                    + " does not wait for this.");

    public static final ConfigKey<Integer> INTERVAL_MS = ConfigKey.of(
                    BalanceSettings.INTERVAL_MS, ConfigType.intAtLeast(100))
            .defaultTo(DEFAULTS.intervalMs())
            .importance(LOW)
            .describedAs("Time between two load reports of a broker, and between two probes of its disks. A move"
                    + " without progress for 60 times as long is cancelled. Use one value on all nodes.");

    /// Every key of this area, in the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(MODE).clusterWide(),
            KnownKey.used(MAX_BYTES_PER_SECOND).clusterWide(),
            KnownKey.used(MIN_BYTES).clusterWide(),
            KnownKey.used(MIN_BYTES_PER_SECOND).clusterWide(),
            KnownKey.used(SETTLE_MS).clusterWide(),
            KnownKey.used(MANUAL_HOLD_MS).clusterWide(),
            KnownKey.used(INTERVAL_MS));

    private BalanceKeys() {}
}
