package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.RecoverySkips;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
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

    /// What stands in for a state that was stored before its partition was added again: nothing is consumed yet,
    /// and the leaders of the lost partition are fenced. Any other state is returned as it is.
    ShareState ofCurrentPartition(SharePartitionKey key, ShareState state) {
        int epoch = firstEpoch(key);
        if (epoch == 0 || state.highestLeaderEpoch() >= epoch) {
            return state;
        }
        return new ShareState(
                state.snapshotEpoch(),
                state.stateEpoch(),
                epoch,
                epoch,
                0,
                0,
                List.of(),
                state.createdMs(),
                state.writtenMs(),
                0);
    }

    /// The leader epoch with which a new state begins, so that it is not taken for a lost partition's.
    int firstEpoch(SharePartitionKey key) {
        return image.get().liveOrTrashed(key.topicId(), key.partition()) instanceof PartitionRegistration partition
                ? partition.history().firstEpoch()
                : 0;
    }

    boolean contains(ShareState state) {
        return !found.isEmpty() && found.contains(state);
    }
}
