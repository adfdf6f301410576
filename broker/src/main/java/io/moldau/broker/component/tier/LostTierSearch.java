package io.moldau.broker.component.tier;

import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.common.Uuid;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Looks for [LostTier]s, and only reads. Owned by one round of a [LostTierTask]; every method blocks.
final class LostTierSearch {

    /// At the top of the store. Each costs a request.
    private static final int MAX_NAMES = 1000;

    private static final Comparator<String> BY_AGE =
            Comparator.comparingInt(TierNames::leaderEpochOf).thenComparingLong(TierNames::generationOf);

    private final ObjectStore objects;
    private final Set<Uuid> storeIds = new LinkedHashSet<>();

    /// By prefix, so that a topic that was never tiered costs one request for each store id, whatever its partitions.
    private final Map<String, Boolean> topicsWithObjects = new HashMap<>();

    private LostTierSearch(ObjectStore objects) {
        this.objects = objects;
    }

    /// Metadata from before the cluster's first tiered topic lacks the store id too, and may have got another since. So
    /// the search covers every id in the store.
    ///
    /// @param storeId in the metadata, zero if it has none
    /// @throws StoreException also if the store is not the cluster's, whose listings would prove nothing
    static LostTierSearch begin(ObjectStore objects, Uuid storeId) throws StoreException {
        var search = new LostTierSearch(objects);
        if (!storeId.equals(Uuid.ZERO)) {
            new TierMarker(storeId).check(objects);
            search.storeIds.add(storeId);
        }
        String after = "";
        for (int i = 0; i < MAX_NAMES; i++) {
            List<ObjectStore.Entry> next = objects.list("", after, 1);
            if (next.isEmpty()) {
                break;
            }
            String key = next.getFirst().key();
            int slash = key.indexOf('/');
            if (slash > 0 && TierMarker.parse(key.substring(0, slash)) instanceof TierMarker marker) {
                search.storeIds.add(marker.storeId());
            }
            // A tilde sorts after every character of a key.
            after = slash > 0 ? key.substring(0, slash + 1) + "~" : key;
        }
        return search;
    }

    /// Whether finding nothing is final. A store without any id may be an unmounted one.
    boolean isConclusive() {
        return !storeIds.isEmpty();
    }

    /// @param isLost by the name of a manifest
    @Nullable
    LostTier find(Uuid topicId, int partition, Predicate<String> isLost) throws StoreException {
        for (Uuid storeId : storeIds) {
            if (hasTopic(TierNames.topic(storeId, topicId))
                    && findIn(TierNames.partition(storeId, topicId, partition), isLost) instanceof LostTier lost) {
                return lost;
            }
        }
        return null;
    }

    /// Costs one request, whatever the tier's size.
    boolean stillHas(LostTier lost) throws StoreException {
        String key = lost.prefix() + lost.manifest();
        return objects.list(key, "", 1).stream().anyMatch(it -> it.key().equals(key));
    }

    private boolean hasTopic(String prefix) throws StoreException {
        Boolean has = topicsWithObjects.get(prefix);
        if (has == null) {
            has = !objects.list(prefix, "", 1).isEmpty();
            topicsWithObjects.put(prefix, has);
        }
        return has;
    }

    private @Nullable LostTier findIn(String prefix, Predicate<String> isLost) throws StoreException {
        var names = new HashSet<String>();
        objects.forEach(prefix, entry -> names.add(entry.key().substring(prefix.length())));
        String newest = names.stream()
                .filter(name -> TierNames.isManifestAfter(name, 0) && isLost.test(name))
                .max(BY_AGE)
                .orElse(null);
        if (newest == null) {
            return null;
        }
        try {
            var pieces =
                    new ArrayList<>(TierManifest.read(objects, prefix + newest).pieces());
            pieces.removeIf(piece -> !names.contains(Pieces.recordsKey(piece.name())));
            return pieces.isEmpty() ? null : new LostTier(prefix, newest, offsetsOf(prefix, pieces));
        } catch (StoreException e) {
            return switch (e.kind()) {
                // The records may be intact.
                case NOT_FOUND, CORRUPT, NEWER_FORMAT -> new LostTier(prefix, newest, null);
                case SOURCE, DENIED, THROTTLED, UNAVAILABLE, MISCONFIGURED -> throw e;
            };
        }
    }

    private LostTier.Offsets offsetsOf(String prefix, List<Piece> pieces) throws StoreException {
        return new LostTier.Offsets(
                Pieces.index(objects, prefix + pieces.getFirst().name()).baseOffset(),
                pieces.getLast().endOffset());
    }
}
