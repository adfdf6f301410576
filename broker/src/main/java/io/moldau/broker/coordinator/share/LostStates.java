package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.RecoverySkips;
import io.moldau.metadata.image.MetadataImage;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The loaded states of partitions that a recovery of the quorum has taken back. Once such a partition is added
/// again, their start offsets would skip its records. Owned by a [ShareStateShard]; bounded by its load.
final class LostStates {
    private final Supplier<MetadataImage> image;
    private final RecoverySkips skips = new RecoverySkips();

    /// By identity, because a tombstone that fails brings the state back, and a later one may be equal.
    private final Set<ShareState> found = Collections.newSetFromMap(new IdentityHashMap<>());

    LostStates(Supplier<MetadataImage> image) {
        this.image = image;
    }

    /// @param loaded what was stored in earlier epochs
    void onEpoch(int leaderEpoch, Supplier<Iterable<Map.Entry<SharePartitionKey, ShareState>>> loaded) {
        MetadataImage now = image.get();
        if (skips.passesRecovery(leaderEpoch, now)) {
            add(loaded.get(), key -> RecoverySkips.isAddedSince(now, key.topicId(), key.partition()));
        }
    }

    void add(Iterable<Map.Entry<SharePartitionKey, ShareState>> states, Predicate<SharePartitionKey> isLost) {
        for (var entry : states) {
            if (isLost.test(entry.getKey())) {
                found.add(entry.getValue());
            }
        }
    }

    boolean contains(ShareState state) {
        return !found.isEmpty() && found.contains(state);
    }
}
