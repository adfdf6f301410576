package io.moldau.broker.component.tier;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.image.TrashedTopic;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reports topics in the trash whose objects the store lacks, since they have no leader that would. Only a restart
/// changes the store, so each partition is checked until it has passed once. Guarded by [StoreUpkeep].
final class TrashedTiers {
    private static final String SUBJECT = "trash";

    /// Uploads wait for the checks.
    private static final int MAX_CHECKS_IN_A_ROUND = 100;

    private record Id(Uuid topicId, int partition) {}

    private final ObjectStore objects;
    private final Hazards hazards;
    private final Set<Id> passed = new HashSet<>();

    TrashedTiers(ObjectStore objects, Hazards hazards) {
        this.objects = objects;
        this.hazards = hazards;
    }

    /// Whether a topic in the trash has records in the store.
    static boolean existIn(MetadataImage image) {
        return image.trash().topics().stream()
                .flatMap(topic -> image.tiers().pointers(topic.id()).values().stream())
                .anyMatch(TierPointer::hasRecords);
    }

    /// Any thread.
    void clearHazard() {
        hazards.clear(Hazard.TIER_STALLED, SUBJECT);
    }

    /// Stops at the first partition that fails, so a store without the objects gets one request.
    void check(MetadataImage image) throws StoreException {
        passed.removeIf(id -> !image.trash().contains(id.topicId()));
        int checks = 0;
        for (TrashedTopic topic : image.trash().oldestFirst()) {
            for (var pointer : image.tiers().pointers(topic.id()).entrySet()) {
                var id = new Id(topic.id(), pointer.getKey());
                if (!pointer.getValue().hasRecords() || passed.contains(id)) {
                    continue;
                }
                if (++checks > MAX_CHECKS_IN_A_ROUND) {
                    return;
                }
                String prefix = TierNames.partition(image.tiers().storeId(), topic.id(), id.partition());
                if (firstMissing(prefix, pointer.getValue()) instanceof String name) {
                    hazards.raise(
                            Hazard.TIER_STALLED,
                            SUBJECT,
                            "Topic " + topic.name() + " is in the trash, and an undelete would not bring back its"
                                    + " tiered records: object '" + prefix + name + "' is missing or corrupt in "
                                    + objects.location() + ". If moldau.store.url has changed, copy all objects under "
                                    + TierNames.hex(image.tiers().storeId()) + "/ from the old store, and do not empty"
                                    + " it before. Otherwise restore that object, or purge the topic.");
                    return;
                }
                passed.add(id);
            }
        }
        clearHazard();
    }

    private @Nullable String firstMissing(String prefix, TierPointer tier) throws StoreException {
        try {
            var missing = new TierObjects(objects, prefix, tier)
                    .firstMissing(TierManifest.of(objects, prefix, tier), _ -> {});
            return missing == null ? null : missing.name();
        } catch (StoreException e) {
            if (!TierLeader.isLoss(e)) {
                throw e;
            }
            return tier.manifest();
        }
    }
}
