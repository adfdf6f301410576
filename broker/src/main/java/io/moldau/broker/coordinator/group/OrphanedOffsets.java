package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.OrphanRemoval;
import io.moldau.broker.coordinator.runtime.RecoverySkips;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Removes the offsets of deleted topics and lost partitions, and moves those of topics in the trash. Owned by its
/// [GroupShard]; pure.
final class OrphanedOffsets {
    private final CommittedOffsets offsets;
    private final Supplier<MetadataImage> image;
    private final RecoverySkips skips = new RecoverySkips();
    private final LostOffsets lost = new LostOffsets();

    /// Deleted topics whose offsets have no committed tombstones yet.
    private final Set<Uuid> deletedTopics = new HashSet<>();

    OrphanedOffsets(CommittedOffsets offsets, Supplier<MetadataImage> image) {
        this.offsets = offsets;
        this.image = image;
    }

    /// Whether the offset only waits for its tombstone, and must not be served.
    boolean isHidden(CommittedOffset offset) {
        return deletedTopics.contains(offset.topicId()) || lost.contains(offset);
    }

    /// Tombstones for the offsets of topics that are gone. Offsets in a topic that was created again under the same
    /// name stay; where an offset does not say which of the two it means, it goes.
    ///
    /// @param topics the ids by name
    void onTopicsDeleted(Map<String, Uuid> topics, CoordinatorResult.Builder out) {
        removeIf(
                (partition, offset) -> {
                    var deleted = topics.get(partition.topic());
                    return deleted != null
                            && (offset.topicId().equals(Uuid.ZERO)
                                    || offset.topicId().equals(deleted));
                },
                new TrashedOffsets(image.get(), topics),
                out);
    }

    /// Tombstones for the offsets of topics that went while nobody coordinated the groups here.
    ///
    /// @param currentId the id of a topic that exists, or null
    void removeOrphans(Function<String, @Nullable Uuid> currentId, CoordinatorResult.Builder out) {
        removeIf(
                (partition, offset) -> {
                    var id = currentId.apply(partition.topic());
                    return id == null
                            || (!offset.topicId().equals(Uuid.ZERO)
                                    && !offset.topicId().equals(id));
                },
                TrashedOffsets.of(image.get()),
                out);
    }

    /// Removes orphaned offsets, committed or pending in a transaction, and tries again until they are gone.
    /// Those of topics that are in the trash or were undeleted are moved instead.
    private void removeIf(
            BiPredicate<TopicPartition, CommittedOffset> isOrphan,
            TrashedOffsets trash,
            CoordinatorResult.Builder out) {
        boolean moving = false;
        var found = new HashSet<Uuid>();
        var postponed = new HashSet<Uuid>();
        for (var groupId : offsets.groupsWithOffsets()) {
            var orphans = new LinkedHashMap<TopicPartition, Uuid>();
            var valid = new HashSet<TopicPartition>();
            offsets.forEachOffset(groupId, (partition, offset) -> {
                boolean kept = TrashedOffsets.isHidden(partition) || trash.home(partition, offset) != null;
                if (!kept && isOrphan.test(partition, offset)) {
                    orphans.put(partition, offset.topicId());
                } else if (lost.check(partition, offset, trash.image())) {
                    // Without its topic's id, which would hide the offsets of the other partitions.
                    orphans.put(partition, Uuid.ZERO);
                } else {
                    valid.add(partition);
                }
            });
            orphans.forEach((partition, topicId) -> {
                found.add(topicId);
                if (valid.contains(partition)) {
                    // A tombstone would also remove the offset in the new topic. One of the two is pending, and the
                    // end of its transaction leaves only one.
                    postponed.add(topicId);
                } else {
                    out.write(GroupRecords.offsetTombstone(groupId, partition));
                }
            });
            moving |= move(groupId, trash, out);
        }
        if (!found.isEmpty() || moving) {
            deletedTopics.addAll(found);
            deletedTopics.remove(Uuid.ZERO);
            found.removeAll(postponed);
            out.then(new OrphanRemoval(
                    () -> deletedTopics.removeAll(found),
                    postponed.isEmpty() && !moving,
                    new GroupTimer.RemoveOrphans()));
        }
    }

    /// Notes the loaded offsets whose partitions did not exist at the election. They may have been added again
    /// since.
    void findLost(MetadataImage atElection) {
        for (var groupId : offsets.groupsWithOffsets()) {
            offsets.forEachOffset(groupId, (partition, offset) -> lost.check(partition, offset, atElection));
        }
    }

    /// Notes the offsets from before a recovery whose partitions were created after it.
    void onEpoch(int leaderEpoch) {
        MetadataImage now = image.get();
        if (skips.passesRecovery(leaderEpoch, now)) {
            for (var groupId : offsets.groupsWithOffsets()) {
                offsets.forEachOffset(groupId, (partition, offset) -> lost.checkEarlier(partition, offset, now));
            }
        }
    }

    /// @return whether to look again
    private boolean move(String groupId, TrashedOffsets trash, CoordinatorResult.Builder out) {
        var ofGroup = offsets.ofGroup(groupId);
        boolean again =
                ofGroup != null && trash.move(groupId, ofGroup.entries(), key -> offsets.isPending(groupId, key), out);
        for (var ofProducer : offsets.pendingOf(groupId).values()) {
            for (var entry : ofProducer.entries()) {
                again |= trash.isKeptAway(entry.getKey(), entry.getValue().offset());
            }
        }
        return again;
    }
}
