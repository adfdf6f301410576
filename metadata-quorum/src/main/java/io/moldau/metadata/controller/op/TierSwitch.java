package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The rules for changing a topic's `remote.storage.enable`.
final class TierSwitch {
    private static final String ENABLE = "remote.storage.enable";
    private static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";

    private TierSwitch() {}

    /// Refuses tiering for a topic while some node may be unable to read it.
    static void checkLevel(MetadataImage image, Map<String, String> overrides) {
        if (isOn(overrides, ENABLE) && !image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_3)) {
            throw new ApiException(
                    Errors.INVALID_CONFIG,
                    "remote.storage.enable needs level 3 of moldau.version. Upgrade all nodes, then run 'moldau upgrade finalize'.");
        }
    }

    /// The records that must be committed together with the new settings.
    ///
    /// @param wanted all overrides that the resource is to have
    /// @throws ApiException if the change is refused
    static List<MetadataRecord> plan(MetadataImage image, ConfigResource resource, Map<String, String> wanted) {
        checkLevel(image, wanted);
        boolean wasOn = isOn(image.configs().overrides(resource), ENABLE);
        if (resource.type() != ConfigResource.Type.TOPIC || wasOn == isOn(wanted, ENABLE)) {
            return List.of();
        }
        if (!wasOn) {
            return switchOn(image, Objects.requireNonNull(image.topics().topic(resource.name())));
        }
        // KIP-950
        if (!isOn(wanted, DELETE_ON_DISABLE)) {
            throw new ApiException(
                    Errors.INVALID_CONFIG,
                    "Switching remote.storage.enable off deletes the records in the store. Set remote.log.delete.on.disable=true with it, or keep them readable with remote.log.copy.disable=true.");
        }
        return List.of();
    }

    /// For an elected replica that would use the pointer's offsets again.
    static TierPointer resetWhileOff(MetadataImage image, Uuid topicId, TierPointer tier) {
        String topic = Objects.requireNonNull(image.topics().topic(topicId)).name();
        if (isOn(image.configs().overrides(ConfigResource.topic(topic)), ENABLE)) {
            throw new ApiException(Errors.INVALID_UPDATE_VERSION, "Tiering of " + topic + " is switched on again.");
        }
        return reset(tier);
    }

    /// An unclean leader has not had the pointer reset if it had no store or ran an earlier release, and all replicas
    /// would delete its records below the log start. Elections of a recovery count as unclean, and a rebuild of the
    /// tier needs that start.
    private static List<MetadataRecord> switchOn(MetadataImage image, TopicImage topic) {
        var records = new ArrayList<MetadataRecord>();
        image.tiers().pointers(topic.id()).forEach((index, tier) -> {
            if (!image.isRecoveryUnfinished()
                    && !hasPieces(tier)
                    && tier.startOffset() > 0
                    && topic.partition(index) instanceof PartitionRegistration partition
                    && partition.uncleanEpoch() > Math.max(0, tier.endEpoch())) {
                records.add(MetadataRecord.newBuilder()
                        .setPartitionTier(reset(tier).toRecord(topic.id(), index))
                        .build());
            }
        });
        return records;
    }

    /// Pieces are left to the sweep, and the new generation rejects a commit that would keep their log start. A
    /// manifest without pieces stays, because it lists objects to delete.
    private static TierPointer reset(TierPointer tier) {
        return hasPieces(tier)
                ? new TierPointer(tier.generation() + 1, 0, 0, -1, 0, "")
                : new TierPointer(tier.generation(), 0, 0, -1, 0, tier.manifest());
    }

    private static boolean hasPieces(TierPointer tier) {
        return tier.hasRecords() || tier.bytes() > 0;
    }

    private static boolean isOn(Map<String, String> overrides, String key) {
        return Boolean.parseBoolean(overrides.getOrDefault(key, "").strip());
    }
}
