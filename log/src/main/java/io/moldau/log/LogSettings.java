package io.moldau.log;

import io.moldau.log.append.AppendRules;
import io.moldau.log.segment.RollPolicy;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.TimestampType;
import java.util.random.RandomGenerator;

/// A log's configuration as it is now, and what follows from it for appends and for rolls.
///
/// Changed under the log's lock; any thread may ask for the configuration and the rules, the rest under the lock.
final class LogSettings {

    private final RandomGenerator random;
    private volatile LogConfig config;
    private volatile AppendRules rules;
    private volatile boolean flushesDeferred;
    private RollPolicy rollPolicy;

    /// @param random for the jitter of segment rolls
    LogSettings(LogConfig config, RandomGenerator random) {
        this.random = random;
        this.config = config;
        this.rules = rulesOf(config);
        this.rollPolicy = rollPolicyOf(config, random);
    }

    LogConfig config() {
        return config;
    }

    /// What a batch must be like.
    AppendRules rules() {
        return rules;
    }

    /// After how many records an append itself flushes the log.
    long flushMessagesInAppend() {
        return flushesDeferred ? Long.MAX_VALUE : config.flushMessages();
    }

    void deferFlushes() {
        flushesDeferred = true;
    }

    /// When a segment is full.
    RollPolicy rollPolicy() {
        return rollPolicy;
    }

    void update(LogConfig newConfig) {
        config = newConfig;
        rules = rulesOf(newConfig);
        rollPolicy = rollPolicyOf(newConfig, random);
    }

    /// Gives the next segment another jitter, so that logs that once rolled together part.
    void renewJitter() {
        rollPolicy = rollPolicyOf(config, random);
    }

    private static AppendRules rulesOf(LogConfig config) {
        return new AppendRules(
                config.maxMessageBytes(),
                config.compact(),
                config.timestampType() == TimestampType.LOG_APPEND_TIME,
                config.timestampBeforeMaxMs(),
                config.timestampAfterMaxMs(),
                config.fullValidation(),
                limitsOf(config),
                config.queueHeaders(),
                config.delete() ? config.retentionMs() : -1);
    }

    /// A batch may expand to what the topic would accept uncompressed.
    private static DecompressionLimits limitsOf(LogConfig config) {
        var defaults = DecompressionLimits.DEFAULT;
        return config.maxMessageBytes() <= defaults.maxBatchBytes()
                ? defaults
                : new DecompressionLimits(
                        defaults.maxRecordBytes(), config.maxMessageBytes(), defaults.maxZstdWindowLog());
    }

    private static RollPolicy rollPolicyOf(LogConfig config, RandomGenerator random) {
        // What must be compacted after some time must have left the active segment by then.
        long maxAgeMs =
                config.compact() ? Math.min(config.segmentMs(), config.maxCompactionLagMs()) : config.segmentMs();
        long jitter = Math.min(config.segmentJitterMs(), maxAgeMs);
        long taken = jitter <= 0 ? 0 : random.nextLong(jitter);
        return new RollPolicy(config.segmentBytes(), maxAgeMs - taken, config.segmentIndexBytes());
    }
}
