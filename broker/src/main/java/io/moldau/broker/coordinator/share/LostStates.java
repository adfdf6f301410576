package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.RecoverySkips;
import io.moldau.metadata.image.MetadataImage;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Finds the loaded states of partitions that a recovery of the quorum has taken back, and that were added again. Their
/// start offsets would skip the new records. Owned by a [ShareStateShard].
final class LostStates {
    private final Supplier<MetadataImage> image;
    private final RecoverySkips skips = new RecoverySkips();
    private final Set<SharePartitionKey> found = new HashSet<>();

    LostStates(Supplier<MetadataImage> image) {
        this.image = image;
    }

    /// @param loaded what was stored in earlier epochs
    void onEpoch(int leaderEpoch, Supplier<Iterable<Map.Entry<SharePartitionKey, ShareState>>> loaded) {
        MetadataImage now = image.get();
        if (skips.passesRecovery(leaderEpoch, now)) {
            for (var entry : loaded.get()) {
                SharePartitionKey key = entry.getKey();
                if (RecoverySkips.isCreatedSince(now.liveOrTrashed(key.topicId(), key.partition()))) {
                    found.add(key);
                }
            }
        }
    }

    /// A snapshot or a tombstone has replaced the state.
    void replaced(SharePartitionKey key) {
        found.remove(key);
    }

    boolean contains(SharePartitionKey key) {
        return found.contains(key);
    }
}
