package io.moldau.broker.config;

import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigValues;
import io.moldau.log.LogConfig;
import io.moldau.log.retention.RetentionPolicy;
import io.moldau.metadata.image.ConfigurationsImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and checks the settings of tiered storage. Pure.
public final class TieredTopics {
    /// A local retention that follows the whole log's.
    private static final long AS_TOTAL = -2;

    private TieredTopics() {}

    public static TierSettings settings(ConfigResolver resolver, MetadataImage image, String topic, LogConfig log) {
        ConfigurationsImage configs = image.configs();
        TopicImage known = image.topics().topic(topic);
        Map<Integer, TierPointer> pointers =
                known == null ? Map.of() : image.tiers().pointers(known.id());
        boolean enabled = resolver.ofTopic(TopicConfigKeys.REMOTE_STORAGE_ENABLE, topic, configs);
        if (!enabled && pointers.isEmpty()) {
            return TierSettings.OFF;
        }
        long ms = resolver.ofTopic(TopicConfigKeys.LOCAL_RETENTION_MS, topic, configs);
        long bytes = resolver.ofTopic(TopicConfigKeys.LOCAL_RETENTION_BYTES, topic, configs);
        // A broker's default can make a topic compacted after it was tiered. What the tier has then stays readable.
        boolean copying = !log.compact() && !resolver.ofTopic(TopicConfigKeys.REMOTE_LOG_COPY_DISABLE, topic, configs);
        return new TierSettings(
                enabled,
                copying,
                !enabled && resolver.ofTopic(TopicConfigKeys.REMOTE_LOG_DELETE_ON_DISABLE, topic, configs),
                new RetentionPolicy(log.retentionMs(), log.retentionBytes(), log.delete(), log.timestampAfterMaxMs()),
                new RetentionPolicy(
                        ms == AS_TOTAL ? log.retentionMs() : ms,
                        bytes == AS_TOTAL ? log.retentionBytes() : bytes,
                        true,
                        log.timestampAfterMaxMs()),
                pointers);
    }

    static void checkNode(ConfigValues values) {
        if (!values.get(TieredStorageKeys.SYSTEM_ENABLE)) {
            return;
        }
        for (String key : List.of("remote.log.storage.manager.class.name", "remote.log.metadata.manager.class.name")) {
            if (!values.texts().getOrDefault(key, "").isBlank()) {
                throw new ConfigException(
                        key
                                + " names a plug-in, which Moldau does not load. Leave it out and set moldau.store.url. Data in a plug-in's format cannot be read.");
            }
        }
        if (values.get(StoreKeys.URL).isEmpty()) {
            throw new ConfigException(
                    "remote.log.storage.system.enable=true needs an object store. Set moldau.store.url to file:/DIRECTORY or s3://BUCKET/PREFIX.");
        }
    }

    /// @param overrides each valid alone
    /// @param defaults of topic keys on this node
    static @Nullable ApiError check(
            String topic, Map<String, String> overrides, NodeConfig node, Function<String, @Nullable String> defaults) {
        Function<String, String> value = key -> Objects.requireNonNullElse(
                        overrides.containsKey(key) ? overrides.get(key) : defaults.apply(key), "")
                .strip();
        if (!Boolean.parseBoolean(value.apply("remote.storage.enable"))) {
            return null;
        }
        if (!node.get(TieredStorageKeys.SYSTEM_ENABLE)) {
            return invalid(
                    "remote.storage.enable needs remote.log.storage.system.enable=true and moldau.store.url on all brokers and controllers.");
        }
        if (value.apply("cleanup.policy").contains("compact") || TopicConfigKeys.INTERNAL_TOPICS.contains(topic)) {
            return invalid(
                    "Compacted and internal topics cannot be tiered. Set cleanup.policy=delete, or leave out remote.storage.enable.");
        }
        for (String total : List.of("retention.ms", "retention.bytes")) {
            long local = Long.parseLong(value.apply("local." + total));
            if (local == AS_TOTAL) {
                continue;
            }
            String whole = overrides.get(total);
            long limit = whole == null ? -1 : Long.parseLong(whole.strip());
            if (limit >= 0 && (local < 0 || local > limit)) {
                return invalid("local." + total + " (" + local + ") exceeds " + total + " (" + limit
                        + "): lower the first or raise the second.");
            }
            if (Boolean.parseBoolean(value.apply("remote.log.copy.disable")) && local != limit) {
                return invalid("With remote.log.copy.disable=true new records stay local. Set local." + total
                        + " to -2, or to the topic's " + total + ".");
            }
        }
        return null;
    }

    private static ApiError invalid(String message) {
        return new ApiError(Errors.INVALID_CONFIG, message);
    }
}
