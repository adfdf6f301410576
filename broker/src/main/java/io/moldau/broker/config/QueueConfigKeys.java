package io.moldau.broker.config;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigType;

/// The settings of topics and share groups that make a work queue. The controller refuses them below level 4.
public final class QueueConfigKeys {

    /// Ten years, whose nanoseconds fit a long many times.
    private static final long MAX_MS = 315_360_000_000L;

    private static final ConfigType<Long> MILLISECONDS = ConfigType.longAtLeast(0)
            .checked(it -> it > MAX_MS ? "it must be at most " + MAX_MS : "", "0 to " + MAX_MS);

    /// Of a topic.
    public static final ConfigKey<Boolean> HEADERS = ConfigKey.of("moldau.queue.headers", ConfigType.bool())
            .defaultTo(false)
            .describedAs(
                    "Whether record headers delay and expire records for share groups, and are validated at produce. Needs level 4 of `moldau.version`.");

    public static final ConfigKey<Long> BACKOFF_MS = ConfigKey.of("moldau.share.retry.backoff.ms", MILLISECONDS)
            .defaultTo(0L)
            .describedAs("How long a record waits before its second delivery; 0 for no back-off.");

    public static final ConfigKey<Long> BACKOFF_MAX_MS = ConfigKey.of("moldau.share.retry.backoff.max.ms", MILLISECONDS)
            .defaultTo(300_000L)
            .describedAs("Maximum to which the back-off grows.");

    public static final ConfigKey<Double> BACKOFF_MULTIPLIER = ConfigKey.of(
                    "moldau.share.retry.backoff.multiplier", ConfigType.doubleBetween(1, 100))
            .defaultTo(2.0)
            .describedAs("Factor by which the back-off grows with each delivery.");

    public static final ConfigKey<Double> BACKOFF_JITTER = ConfigKey.of(
                    "moldau.share.retry.backoff.jitter", ConfigType.doubleBetween(0, 1))
            .defaultTo(0.2)
            .describedAs("Fraction by which each back-off is randomly shorter or longer.");

    public static final ConfigKey<Long> TTL_MS = ConfigKey.of("moldau.share.ttl.ms", MILLISECONDS)
            .defaultTo(0L)
            .describedAs(
                    "How long after its timestamp, or its due time if that is later, a record expires; 0 for never.");

    public static final ConfigKey<Boolean> DEAD_LETTER_EXPIRED = ConfigKey.of(
                    "moldau.share.expired.deadletter.enable", ConfigType.bool())
            .defaultTo(false)
            .describedAs("Whether expired records are written to the group's dead-letter topic.");

    public static final ConfigKey<String> ORDER = ConfigKey.of("moldau.share.order", ConfigType.oneOf("none", "key"))
            .defaultTo("none")
            .describedAs("`key` delivers a record only when the earlier ones with its key are finished.");

    public static final ConfigKey<String> FILTER = ConfigKey.of(
                    "moldau.share.filter",
                    ConfigType.string().checked(HeaderFilter::reasonAgainst, "conditions, separated by semicolons"))
            .defaultTo("")
            .describedAs(
                    "Conditions on headers, such as `type=order; path=/shop/*`. The group skips other records for good.");

    private QueueConfigKeys() {}
}
