package io.moldau.metadata.balance;

import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The `moldau.balance.*` settings. Those of the controller's own file apply where the cluster has none.
///
/// @param mode null if it is not set
/// @param maxBytesPerSecond the highest copy rate of one broker
/// @param minBytes a broker that is closer than this to the mean is even
/// @param minBytesPerSecond the same for throughput
/// @param settleMs how long the brokers must have been unchanged before moves for balance start
/// @param manualHoldMs how long a partition stays where a person placed it
/// @param intervalMs between two load reports of a broker
public record BalanceSettings(
        @Nullable BalanceMode mode,
        long maxBytesPerSecond,
        long minBytes,
        long minBytesPerSecond,
        long settleMs,
        long manualHoldMs,
        int intervalMs) {

    public static final String PREFIX = "moldau.balance.";
    public static final String MODE = PREFIX + "mode";
    public static final String MAX_BYTES_PER_SECOND = PREFIX + "max.bytes.per.second";
    public static final String MIN_BYTES = PREFIX + "min.difference.bytes";
    public static final String MIN_BYTES_PER_SECOND = PREFIX + "min.difference.bytes.per.second";
    public static final String SETTLE_MS = PREFIX + "settle.ms";
    public static final String MANUAL_HOLD_MS = PREFIX + "manual.hold.ms";
    public static final String INTERVAL_MS = PREFIX + "report.interval.ms";

    public static final BalanceSettings DEFAULTS =
            new BalanceSettings(null, 100L << 20, 16L << 20, 256L << 10, 60_000, 86_400_000, 5_000);

    /// With the cluster's dynamic settings, and with a mode.
    public BalanceSettings in(MetadataImage image) {
        Map<String, String> set = image.configs().overrides(ConfigResource.brokerDefault());
        BalanceMode unset = image.features().balancesByDefault() ? BalanceMode.ON : BalanceMode.ADVISE;
        return new BalanceSettings(
                Objects.requireNonNullElse(BalanceMode.parse(set.get(MODE)), Objects.requireNonNullElse(mode, unset)),
                number(set.get(MAX_BYTES_PER_SECOND), maxBytesPerSecond),
                number(set.get(MIN_BYTES), minBytes),
                number(set.get(MIN_BYTES_PER_SECOND), minBytesPerSecond),
                number(set.get(SETTLE_MS), settleMs),
                number(set.get(MANUAL_HOLD_MS), manualHoldMs),
                intervalMs);
    }

    public BalanceMode modeOrAdvise() {
        return Objects.requireNonNullElse(mode, BalanceMode.ADVISE);
    }

    /// How long a partition that was moved for balance is not moved for balance again: an hour by default.
    long cooldownMs() {
        return 60 * settleMs;
    }

    /// How long a move may copy nothing before it is cancelled: five minutes by default.
    long stuckMs() {
        return 60L * intervalMs;
    }

    /// Between two load reports while moves are running.
    public int busyIntervalMs() {
        return Math.max(1, intervalMs / 5);
    }

    /// How long a load report counts.
    long reportLifeMs() {
        return 4L * intervalMs;
    }

    /// Values are validated before they are stored; brokers, too, ignore one that they cannot read.
    private static long number(@Nullable String text, long otherwise) {
        try {
            return text == null ? otherwise : Long.parseLong(text.strip());
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }
}
