package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.ShardMemory;
import io.moldau.broker.coordinator.runtime.Timeline;
import io.moldau.broker.coordinator.runtime.TimelineMap;
import io.moldau.common.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The committed offsets of the groups of one shard. Owned by its [GroupShard]; pure.
///
/// Offsets committed in a transaction wait beside the others until the transaction ends (KIP-98); whoever asks for
/// stable offsets is told to come back meanwhile (KIP-447).
final class CommittedOffsets {

    private static final long NO_PRODUCER = -1L;
    /// Beyond the offset itself; a transaction with one offset also has tables of its own.
    private static final int PENDING_BYTES = 400;

    /// An offset committed in a transaction that is open.
    ///
    /// @param order among the commits of the shard's log
    /// @param current whether nothing has been committed for the partition since
    record Pending(CommittedOffset offset, long order, boolean current) {}

    private final Timeline timeline;
    private final TimelineMap.Watcher<TopicPartition, CommittedOffset> weighOffsets;
    private final TimelineMap.Watcher<TopicPartition, Pending> weighPending;
    private final Map<String, TimelineMap<TopicPartition, CommittedOffset>> offsets = new HashMap<>();

    /// Of each group, by the producers whose transactions are open.
    private final Map<String, Map<Long, TimelineMap<TopicPartition, Pending>>> pending = new HashMap<>();

    /// The groups a producer may have something pending in.
    private final Map<Long, Set<String>> groupsOfProducers = new HashMap<>();

    private long commits;

    CommittedOffsets(Timeline timeline, ShardMemory memory) {
        this.timeline = timeline;
        this.weighOffsets = TimelineMap.weighing(memory, GroupWeights::ofOffset);
        this.weighPending = TimelineMap.weighing(
                memory, (partition, it) -> PENDING_BYTES + GroupWeights.ofOffset(partition, it.offset()));
    }

    // ---- replay ----

    /// @param offset null for a tombstone
    void replay(long producerId, String groupId, TopicPartition partition, @Nullable CommittedOffset offset) {
        if (offset == null) {
            remove(groupId, partition);
        } else if (producerId == NO_PRODUCER) {
            put(groupId, partition, offset, ++commits);
        } else {
            groupsOfProducers.computeIfAbsent(producerId, id -> new HashSet<>()).add(groupId);
            pending.computeIfAbsent(groupId, id -> new HashMap<>())
                    .computeIfAbsent(producerId, id -> new TimelineMap<>(timeline, weighPending))
                    .put(partition, new Pending(offset, ++commits, true));
        }
    }

    void replayEndTransaction(long producerId, boolean committed) {
        var groupIds = groupsOfProducers.get(producerId);
        if (groupIds == null) {
            return;
        }
        for (var groupId : List.copyOf(groupIds)) {
            var ofProducer = pendingOf(groupId).get(producerId);
            if (ofProducer == null) {
                continue;
            }
            for (var entry : ofProducer.entries()) {
                ofProducer.remove(entry.getKey());
                var it = entry.getValue();
                if (committed && it.current()) {
                    put(groupId, entry.getKey(), it.offset(), it.order());
                }
            }
        }
        forgetUnused(producerId);
    }

    /// What is pending is final as soon as nobody can take the change back.
    private void forgetUnused(long producerId) {
        var groupIds = groupsOfProducers.get(producerId);
        if (groupIds == null) {
            return;
        }
        groupIds.removeIf(groupId -> {
            var ofGroup = pendingOf(groupId);
            var ofProducer = ofGroup.get(producerId);
            if (ofProducer != null && !ofProducer.isUnused()) {
                return false;
            }
            if (ofProducer != null) {
                ofGroup.remove(producerId);
            }
            if (ofGroup.isEmpty()) {
                pending.remove(groupId);
            }
            return true;
        });
        if (groupIds.isEmpty()) {
            groupsOfProducers.remove(producerId);
        }
    }

    /// The last commit of a partition in the log is the one that counts, whenever its transaction ends.
    private void put(String groupId, TopicPartition partition, CommittedOffset offset, long order) {
        offsets.computeIfAbsent(groupId, id -> new TimelineMap<>(timeline, weighOffsets))
                .put(partition, offset);
        for (var ofProducer : pendingOf(groupId).values()) {
            var it = ofProducer.get(partition);
            if (it != null && it.current() && it.order() < order) {
                ofProducer.put(partition, new Pending(it.offset(), it.order(), false));
            }
        }
    }

    Map<Long, TimelineMap<TopicPartition, Pending>> pendingOf(String groupId) {
        return pending.getOrDefault(groupId, Map.of());
    }

    private void remove(String groupId, TopicPartition partition) {
        var ofGroup = offsets.get(groupId);
        if (ofGroup != null) {
            ofGroup.remove(partition);
            if (ofGroup.isUnused()) {
                offsets.remove(groupId);
            }
        }
        // A deleted offset must not come back when the transaction that was committing it ends.
        for (var ofProducer : pendingOf(groupId).values()) {
            ofProducer.remove(partition);
        }
    }

    // ---- lookups ----

    @Nullable
    CommittedOffset get(String groupId, TopicPartition partition) {
        var ofGroup = offsets.get(groupId);
        return ofGroup == null ? null : ofGroup.get(partition);
    }

    /// Null if the group has none. Only a replay may change it.
    @Nullable
    TimelineMap<TopicPartition, CommittedOffset> ofGroup(String groupId) {
        return offsets.get(groupId);
    }

    Set<String> groupsWithOffsets() {
        var groupIds = new LinkedHashSet<>(offsets.keySet());
        groupIds.addAll(pending.keySet());
        return groupIds;
    }

    void forEachOffset(String groupId, BiConsumer<TopicPartition, CommittedOffset> action) {
        var ofGroup = offsets.get(groupId);
        if (ofGroup != null) {
            ofGroup.forEach(action);
        }
        for (var ofProducer : pendingOf(groupId).values()) {
            ofProducer.forEach((partition, it) -> action.accept(partition, it.offset()));
        }
    }

    /// Every latest offset of the group.
    Map<TopicPartition, CommittedOffset> of(String groupId) {
        var all = new HashMap<TopicPartition, CommittedOffset>();
        var ofGroup = offsets.get(groupId);
        if (ofGroup != null) {
            ofGroup.forEach(all::put);
        }
        return all;
    }

    /// How many offsets the shard holds.
    int size() {
        int sum = 0;
        for (var ofGroup : offsets.values()) {
            sum += ofGroup.size();
        }
        return sum;
    }

    /// Forgets the maps that have emptied out.
    void compact() {
        offsets.values().removeIf(TimelineMap::isUnused);
        for (long producerId : List.copyOf(groupsOfProducers.keySet())) {
            forgetUnused(producerId);
        }
    }

    boolean isKnown(String groupId, TopicPartition partition) {
        return get(groupId, partition) != null || isPending(groupId, partition);
    }

    boolean isPending(String groupId, TopicPartition partition) {
        for (var ofProducer : pendingOf(groupId).values()) {
            if (ofProducer.containsKey(partition)) {
                return true;
            }
        }
        return false;
    }

    boolean isAnythingPending(String groupId) {
        for (var ofProducer : pendingOf(groupId).values()) {
            if (ofProducer.size() > 0) {
                return true;
            }
        }
        return false;
    }

    /// How many producers have a transaction open here, or had one a moment ago.
    int openTransactions() {
        return groupsOfProducers.size();
    }
}
