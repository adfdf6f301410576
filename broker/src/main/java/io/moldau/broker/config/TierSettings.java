package io.moldau.broker.config;

import io.moldau.log.retention.RetentionPolicy;
import io.moldau.metadata.image.TierPointer;
import java.util.Map;

/// How a topic is tiered, and what its partitions have in the store.
///
/// @param enabled `remote.storage.enable`
/// @param copying not `remote.log.copy.disable`
/// @param deleting tiering is off, and `remote.log.delete.on.disable` gives up what is in the store
/// @param total the retention of the whole log
/// @param local the retention of uploaded segments on this broker
public record TierSettings(
        boolean enabled,
        boolean copying,
        boolean deleting,
        RetentionPolicy total,
        RetentionPolicy local,
        Map<Integer, TierPointer> pointers) {
    static final RetentionPolicy FOREVER = new RetentionPolicy(-1, -1, false, 0);
    public static final TierSettings OFF = new TierSettings(false, false, false, FOREVER, FOREVER, Map.of());

    /// [TierPointer#NONE] unless the topic is tiered.
    public TierPointer pointer(int partition) {
        return enabled ? pointers.getOrDefault(partition, TierPointer.NONE) : TierPointer.NONE;
    }

    public TierSettings keepingEverything() {
        return new TierSettings(enabled, copying, false, FOREVER, FOREVER, pointers);
    }

    /// The store keeps everything, and local retention applies to what it has.
    public TierSettings keepingUploads() {
        return new TierSettings(enabled, copying, false, FOREVER, local, pointers);
    }

    /// Whether uploads let a replica hold less than the whole log.
    public boolean limitsLocalLog() {
        return enabled && copying && (local.retentionMs() >= 0 || local.retentionBytes() >= 0);
    }
}
