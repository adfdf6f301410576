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
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Keeps a copy of the cluster from deleting the original's objects. Metadata can be copied, so it alone does not
/// authorize a deletion. Brokers write their metadata position to the store, as the name of an empty object, and delete
/// only while their metadata contains all of those, and the [RestartDelay] has ended. Thread-safe.
final class TierOwnership {
    /// Another broker of this cluster can be a term ahead, but not for so long while the controllers are reachable.
    private static final long LAG_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Positions pile up while the store refuses deletions, and every check lists them all.
    private static final long UNDELETABLE_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

    private record Unknown(MetadataPosition position, long sinceNanos) {
        boolean isForeign(MetadataImage image, long nowNanos) {
            // A copy has an activation of its own, so only a broker of this cluster is ahead in the same one.
            boolean mayArrive = position.isOfSameActivationAs(image)
                    || (position.term() > image.provenance().epoch() && nowNanos - sinceNanos < LAG_NANOS);
            return switch (relation(position, image)) {
                case CONTAINS -> false;
                case BEHIND -> !mayArrive;
                case DIVERGED, FOREIGN -> true;
            };
        }
    }

    private final ObjectStore objects;
    private final Supplier<MetadataImage> image;
    private final Supplier<MetadataPosition> seen;
    private final Predicate<MetadataImage> isOfThisRun;
    private final RestartDelay delay;
    private final Hazards hazards;
    private final Time time;

    /// By key, the positions that the metadata lacked at the last check. At most [ObjectStore#MAX_KEYS].
    private Map<String, Unknown> unknown = Map.of();

    private MetadataPosition announced = MetadataPosition.NONE;
    private long announcedNanos;
    private boolean deletionFailed;
    private boolean checked;

    /// @param seen the last batch that this node has acted on. An image's own position need not be a batch
    /// @param isOfThisRun whether an image has this process's registration. An earlier one may be the original's
    TierOwnership(
            ObjectStore objects,
            Supplier<MetadataImage> image,
            Supplier<MetadataPosition> seen,
            Predicate<MetadataImage> isOfThisRun,
            RestartDelay delay,
            Hazards hazards,
            Time time) {
        this.objects = objects;
        this.image = image;
        this.seen = seen;
        this.isOfThisRun = isOfThisRun;
        this.delay = delay;
        this.hazards = hazards;
        this.time = time;
    }

    /// Recovered metadata stands for all that its predecessors held. But a rehearsed recovery has the same predecessor
    /// as a real one, and that predecessor still runs, so only an operator can hand the store over.
    private static Relation relation(MetadataPosition position, MetadataImage image) {
        return position.incarnation().equals(image.cluster().incarnation())
                ? position.relationOf(image)
                : Relation.FOREIGN;
    }

    RestartDelay delay() {
        return delay;
    }

    synchronized boolean mayDelete() {
        MetadataImage now = image.get();
        return checked
                && delay.remainingNanos() == 0
                && !now.isRecoveryUnfinished()
                && unknown.values().stream().allMatch(it -> relation(it.position(), now) == Relation.CONTAINS);
    }

    /// Writes this node's position if it has changed. Also beside a copy, which has to notice the original.
    synchronized void announce() throws StoreException {
        MetadataPosition own = seen.get();
        boolean waits = deletionFailed
                && own.activationId().equals(announced.activationId())
                && time.nanoseconds() - announcedNanos < UNDELETABLE_INTERVAL_NANOS;
        if (!own.isNone() && !own.equals(announced) && !waits) {
            putEmpty(TierNames.position(image.get().tiers().storeId(), own));
            announced = own;
            announcedNanos = time.nanoseconds();
            delay.begin();
        }
    }

    private void putEmpty(String key) throws StoreException {
        try {
            objects.put(key, new byte[0]);
        } catch (StoreException e) {
            // Other brokers write the same key, and a store may refuse to replace an object.
            if (objects.list(key, "", 1).stream().noneMatch(it -> it.key().equals(key))) {
                throw e;
            }
        }
    }

    /// Compares the store's positions with the metadata, announces this node's, and deletes those before it.
    synchronized void check() throws StoreException {
        checked = false;
        long now = time.nanoseconds();
        MetadataPosition own = seen.get();
        var found = new TreeMap<String, Unknown>();
        List<String> superseded = new ArrayList<>();
        var newest = new LongAccumulator(Math::max, -1);
        List<String> owners = new ArrayList<>();
        String ownerPrefix = TierNames.owners(image.get().tiers().storeId());
        objects.forEach(TierNames.positions(image.get().tiers().storeId()), entry -> {
            if (entry.key().startsWith(ownerPrefix) && owners.size() < ObjectStore.MAX_KEYS) {
                owners.add(entry.key());
            }
            if (!(TierNames.positionOf(entry.key()) instanceof MetadataPosition position)) {
                return;
            }
            if (relation(position, image.get()) != Relation.CONTAINS) {
                if (found.size() < ObjectStore.MAX_KEYS) {
                    found.put(entry.key(), unknown.getOrDefault(entry.key(), new Unknown(position, now)));
                }
                return;
            }
            newest.accumulate(position.offset());
            if (position.offset() < own.offset() && superseded.size() < 10 * ObjectStore.MAX_KEYS) {
                superseded.add(entry.key());
            }
        });
        unknown = found;
        checked = true;
        report();
        if (newest.get() < announced.offset()) {
            // A copy has superseded it, or an operator has followed the hazard.
            announced = MetadataPosition.NONE;
        }
        announce();
        superseded.addAll(shareOwnership(owners));
        // Never the last one, which a later copy has to find.
        superseded.remove(TierNames.position(image.get().tiers().storeId(), announced));
        if (!superseded.isEmpty()) {
            deletionFailed = true;
            objects.delete(superseded);
        }
        deletionFailed = false;
    }

    /// A broker that may delete names the controller's activation in the store. No copy has that activation, since its
    /// quorum elects a leader of its own, so brokers that do need no delay.
    ///
    /// @return the keys of earlier activations, if they can be deleted
    private List<String> shareOwnership(List<String> owners) throws StoreException {
        MetadataImage now = image.get();
        if (!isOfThisRun.test(now)) {
            return List.of();
        }
        String own = TierNames.owners(now.tiers().storeId())
                + TierNames.hex(now.history().lastActivationId());
        if (owners.contains(own)) {
            delay.end();
        }
        if (!mayDelete()) {
            return List.of();
        }
        if (!owners.remove(own)) {
            putEmpty(own);
        }
        return owners;
    }

    /// Whether the last check has found a position of another cluster.
    synchronized boolean isShared() {
        long now = time.nanoseconds();
        return unknown.values().stream().anyMatch(it -> it.isForeign(image.get(), now));
    }

    private void report() {
        if (!isShared()) {
            hazards.clear(Hazard.TIER_STORE_SHARED, "");
            return;
        }
        hazards.raise(
                Hazard.TIER_STORE_SHARED,
                "",
                "A cluster with metadata that this broker lacks has used the tiered storage in " + objects.location()
                        + ": a copy of this cluster, its original, or this cluster before its metadata was restored"
                        + " or its quorum was recovered."
                        + " This broker deletes no objects there. If it cannot reach its controllers, fix only that."
                        + " Otherwise stop the cluster that is not to continue, for good."
                        + " Then delete all objects "
                        + TierNames.positions(image.get().tiers().storeId())
                        + "* from the store. The remaining cluster may then delete what only the other one has uploaded.");
    }
}
