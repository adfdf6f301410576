package io.moldau.broker.component.tier;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.TieredStorageKeys;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.CommitTierRequest;
import io.moldau.metadata.record.MetadataRecords;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The work on the tier's store that belongs to no partition: its marker, its owner and the objects of deleted topics.
/// It uses no disk, so whichever [TierTask] begins a round does it. Thread-safe.
final class StoreUpkeep {

    private static final Logger LOG = LoggerFactory.getLogger(StoreUpkeep.class);

    private final NodeContext node;
    private final TierStore tiers;
    private final TierOwnership ownership;
    private final TrashedTiers trash;
    private final long intervalNanos;
    private @Nullable Uuid proposedStoreId;
    private long checkedNanos;
    private long trashCheckedNanos;

    /// The metadata change that shows this cluster to the one that shares its store.
    private @Nullable CompletableFuture<?> divergence;

    StoreUpkeep(NodeContext node, TierStore tiers, TierOwnership ownership) {
        this.node = node;
        this.tiers = tiers;
        this.ownership = ownership;
        this.trash = new TrashedTiers(tiers.objects(), node.hazards());
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(node.config().get(TieredStorageKeys.TASK_INTERVAL_MS));
        this.checkedNanos = node.time().nanoseconds() - intervalNanos;
        this.trashCheckedNanos = checkedNanos;
    }

    /// Whether this broker checks the objects of topics in the trash, and there are some. Ends their hazard otherwise.
    boolean watchesTrash(MetadataImage image) {
        boolean watches = TrashedTiers.existIn(image) && isPurger(image);
        if (!watches) {
            trash.clearHazard();
        }
        return watches;
    }

    /// @return false if the cluster has no store yet; this broker then proposes its own
    /// @throws StoreException unless this broker reaches the cluster's store
    synchronized boolean checkMarker() throws StoreException {
        MetadataImage image = node.image();
        Uuid storeId = image.tiers().storeId();
        if (storeId.equals(Uuid.ZERO)) {
            proposedStoreId =
                    proposedStoreId == null ? Uuid.random(node.platform().random()) : proposedStoreId;
            try {
                logFailure(tiers.found(proposedStoreId));
            } catch (StoreException e) {
                node.hazards()
                        .raise(
                                Hazard.TIER_STORE_UNUSABLE,
                                "",
                                "This broker cannot write the first object of the cluster's tiered storage to "
                                        + tiers.objects().location() + " (" + e.kind() + "), so it uploads nothing"
                                        + " and keeps its local segments. Run 'moldau store check'.");
                throw e;
            }
            return false;
        }
        try {
            tiers.checkMarker(storeId);
        } catch (StoreException e) {
            node.hazards()
                    .raise(
                            Hazard.TIER_STORE_UNUSABLE,
                            "",
                            "This broker cannot read the marker of the cluster's tiered storage in "
                                    + tiers.objects().location() + " (" + e.kind()
                                    + "), so it uploads nothing and keeps its local segments. "
                                    + TierMarker.remedy(image.tiers(), e.kind()));
            throw e;
        }
        node.hazards().clear(Hazard.TIER_STORE_UNUSABLE, "");
        return true;
    }

    /// Follows a successful [#checkMarker].
    ///
    /// @return whether more work follows soon
    synchronized boolean run() throws StoreException {
        MetadataImage image = node.image();
        Uuid storeId = image.tiers().storeId();
        if (storeId.equals(proposedStoreId)) {
            ownership.delay().end();
        }
        checkOwnership();
        if (proposedStoreId != null && !proposedStoreId.equals(storeId)) {
            tiers.objects().delete(List.of(TierNames.marker(proposedStoreId)));
        }
        proposedStoreId = null;
        boolean more = false;
        if (ownership.mayDelete() && isPurger(image)) {
            for (Uuid topicId : image.tiers().removed()) {
                more |= purge(storeId, topicId);
            }
        }
        if (watchesTrash(image) && node.time().nanoseconds() - trashCheckedNanos >= intervalNanos) {
            trashCheckedNanos = node.time().nanoseconds();
            trash.check(image);
        }
        return more;
    }

    /// Once in an interval: every commit in the cluster begins a round on every broker.
    private void checkOwnership() throws StoreException {
        long now = node.time().nanoseconds();
        if (now - checkedNanos >= intervalNanos) {
            try {
                ownership.check();
            } finally {
                checkedNanos = node.time().nanoseconds();
            }
            divergeFromCopy();
        }
    }

    /// A copy contains every position of an original whose metadata has not changed since. So one record is written
    /// that changes nothing else, and which every release can apply: the end of a purge of no topic.
    private void divergeFromCopy() {
        if (!ownership.isShared()) {
            divergence = null;
        } else if (divergence == null || divergence.isCompletedExceptionally()) {
            divergence = tiers.commit(CommitTierRequest.newBuilder().setPurgedTopic(MetadataRecords.id(Uuid.ZERO)));
            logFailure(divergence);
        }
    }

    private boolean isPurger(MetadataImage image) {
        return image.cluster().brokers().stream()
                        .filter(it -> !it.fenced())
                        .mapToInt(BrokerRegistration::id)
                        .min()
                        .orElse(-1)
                == node.nodeId();
    }

    /// Deletes one page of a deleted topic's objects.
    ///
    /// @return whether more follow
    private boolean purge(Uuid storeId, Uuid topicId) throws StoreException {
        String prefix = TierNames.topic(storeId, topicId);
        List<String> keys = tiers.objects().list(prefix, "", ObjectStore.MAX_KEYS).stream()
                .map(ObjectStore.Entry::key)
                .toList();
        if (keys.isEmpty()) {
            tiers.objects().abortUploads(prefix, _ -> true);
            logFailure(tiers.commit(CommitTierRequest.newBuilder().setPurgedTopic(MetadataRecords.id(topicId))));
        } else {
            tiers.objects().delete(keys);
        }
        return keys.size() == ObjectStore.MAX_KEYS;
    }

    private static void logFailure(CompletableFuture<?> commit) {
        var _ = commit.whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.info("A tier commit failed and will be retried: {}", failure.toString());
            }
        });
    }
}
