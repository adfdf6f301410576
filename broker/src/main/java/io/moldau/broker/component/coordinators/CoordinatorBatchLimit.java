package io.moldau.broker.component.coordinators;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.log.LogConfig;
import io.moldau.metadata.image.ConfigurationsImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.record.DecompressionLimits;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The largest batch that a coordinator may write to its topic: what the topic's current settings let the log
/// append, and what a shard can load again. Thread-safe.
final class CoordinatorBatchLimit implements IntSupplier {

    private record Resolved(ConfigurationsImage configs, int bytes) {}

    private final String topic;
    private final ConfigResolver resolver;
    private final Supplier<MetadataImage> image;
    private volatile @Nullable Resolved resolved;

    CoordinatorBatchLimit(String topic, ConfigResolver resolver, Supplier<MetadataImage> image) {
        this.topic = topic;
        this.resolver = resolver;
        this.image = image;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Images are immutable, and this runs for every write.
    public int getAsInt() {
        ConfigurationsImage configs = image.get().configs();
        Resolved known = resolved;
        if (known == null || known.configs() != configs) {
            LogConfig log = resolver.logConfig(topic, configs);
            int appendable = Math.min(log.maxMessageBytes(), log.segmentBytes());
            known = new Resolved(configs, Math.min(appendable, DecompressionLimits.DEFAULT.maxRecordBytes()));
            resolved = known;
        }
        return known.bytes();
    }
}
