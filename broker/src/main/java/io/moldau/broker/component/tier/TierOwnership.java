package io.moldau.broker.component.tier;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.MetadataPosition.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Keeps a copy of the cluster from deleting the original's objects. Metadata can be copied, so it alone does not
/// authorize a deletion. Brokers write their metadata position to the store, as the name of an empty object, and delete
/// only while their metadata contains all of those. Owned by [TierTask].
final class TierOwnership {
    /// Another broker of this cluster can be ahead, but not for so long.
    private static final long LAG_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Unknown(MetadataPosition position, long sinceNanos) {
        boolean isForeign(MetadataImage image, long nowNanos) {
            boolean mayArrive = position.term() > image.provenance().epoch() || position.isOfSameActivationAs(image);
            return switch (position.relationOf(image)) {
                case CONTAINS -> false;
                case BEHIND -> !mayArrive || nowNanos - sinceNanos >= LAG_NANOS;
                case DIVERGED, FOREIGN -> true;
            };
        }
    }

    private final ObjectStore objects;
    private final Supplier<MetadataImage> image;
    private final Supplier<MetadataPosition> seen;
    private final Hazards hazards;
    private final Time time;

    /// By key, the positions that the metadata lacked at the last check. At most [ObjectStore#MAX_KEYS].
    private Map<String, Unknown> unknown = Map.of();

    private MetadataPosition announced = MetadataPosition.NONE;
    private boolean checked;

    /// @param seen the last batch that this node has acted on. An image's own position need not be a batch
    TierOwnership(
            ObjectStore objects,
            Supplier<MetadataImage> image,
            Supplier<MetadataPosition> seen,
            Hazards hazards,
            Time time) {
        this.objects = objects;
        this.image = image;
        this.seen = seen;
        this.hazards = hazards;
        this.time = time;
    }

    boolean mayDelete() {
        MetadataImage now = image.get();
        return checked
                && !now.isRecoveryUnfinished()
                && unknown.values().stream().allMatch(it -> it.position().relationOf(now) == Relation.CONTAINS);
    }

    /// Writes this node's position if it has changed. Also beside a copy, which has to notice the original.
    void announce() throws StoreException {
        MetadataPosition own = seen.get();
        if (!own.isNone() && !own.equals(announced)) {
            objects.put(TierNames.position(image.get().tiers().storeId(), own), new byte[0]);
            announced = own;
        }
    }

    /// Compares the store's positions with the metadata, announces this node's, and deletes those before it.
    void check() throws StoreException {
        checked = false;
        long now = time.nanoseconds();
        MetadataPosition own = seen.get();
        var found = new TreeMap<String, Unknown>();
        List<String> superseded = new ArrayList<>();
        objects.forEach(TierNames.positions(image.get().tiers().storeId()), entry -> {
            if (!(TierNames.positionOf(entry.key()) instanceof MetadataPosition position)) {
                return;
            }
            if (position.relationOf(image.get()) != Relation.CONTAINS) {
                if (found.size() < ObjectStore.MAX_KEYS) {
                    found.put(entry.key(), unknown.getOrDefault(entry.key(), new Unknown(position, now)));
                }
            } else if (position.offset() < own.offset() && superseded.size() < 10 * ObjectStore.MAX_KEYS) {
                superseded.add(entry.key());
            }
        });
        unknown = found;
        checked = true;
        report(now);
        announce();
        if (!superseded.isEmpty()) {
            objects.delete(superseded);
        }
    }

    private void report(long nowNanos) {
        String foreign = unknown.entrySet().stream()
                .filter(it -> it.getValue().isForeign(image.get(), nowNanos))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
        if (foreign == null) {
            hazards.clear(Hazard.TIER_STORE_SHARED, "");
            return;
        }
        hazards.raise(
                Hazard.TIER_STORE_SHARED,
                "",
                "A cluster with metadata that this broker lacks has used the tiered storage in " + objects.location()
                        + ": a copy of this cluster, its original, or this cluster before its metadata was restored."
                        + " This broker deletes no objects there. Stop the cluster that is not to continue, for good."
                        + " Then delete its object " + foreign + " from the store. The remaining cluster may then"
                        + " delete what only the other one has uploaded.");
    }
}
