package io.moldau.broker.component.tier;

import io.moldau.broker.replica.Partition;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The [TierLeader]s of a broker. A log can move to another directory, and so to another [TierTask], within a leader
/// epoch. It keeps its leader, which only the task that has claimed the partition uses. Thread-safe.
final class TierLeaders {

    private final Hazards hazards;
    private final Map<Partition, TierLeader> leaders = new ConcurrentHashMap<>();
    private final Map<Partition, FailedSteps> replicaFailures = new ConcurrentHashMap<>();
    private final Set<Partition> claimed = ConcurrentHashMap.newKeySet();

    TierLeaders(Hazards hazards) {
        this.hazards = hazards;
    }

    /// @return false if another task has it
    boolean claim(Partition partition) {
        return claimed.add(partition);
    }

    void release(Partition partition) {
        claimed.remove(partition);
    }

    @Nullable
    TierLeader get(Partition partition) {
        return leaders.get(partition);
    }

    void put(Partition partition, TierLeader leader) {
        leaders.put(partition, leader);
    }

    /// Of the work that a replica does without leading.
    FailedSteps failuresOf(Partition partition) {
        return replicaFailures.computeIfAbsent(partition, _ -> new FailedSteps());
    }

    /// Forgets the leaderships that have ended, and reports the partitions that keep failing.
    synchronized void refresh(List<Partition> tiered, Predicate<Partition> uploads, TierStore tiers) {
        tiers.corruptReads.expire();
        leaders.keySet().removeIf(it -> it.isRetired() || !uploads.test(it));
        replicaFailures
                .keySet()
                .removeIf(it -> it.isRetired() || !it.settings().tier().enabled());
        List<String> stalled = new ArrayList<>();
        for (Partition partition : tiered) {
            TierLeader leader = leaders.get(partition);
            FailedSteps replica = failuresOf(partition);
            if (replica.isStalled() && partition.tier().isElectionDeferred()) {
                stalled.add(partition.topicPartition() + " is offline: " + replica.lastCause());
            } else if (partition.tier().isElectionBlocked()) {
                stalled.add(partition.topicPartition() + " is offline, because its replica must start at the tier's"
                        + " end and cannot read it. Restore the object that the log names, or elect another replica.");
            } else if (leader != null && leader.failedSteps.isStalled()) {
                stalled.add(partition.topicPartition() + ": " + leader.failedSteps.lastCause());
            } else if (replica.isStalled()) {
                stalled.add(partition.topicPartition() + " keeps its local segments: " + replica.lastCause());
            } else if (leader != null && leader.missingObject instanceof String missing) {
                stalled.add(partition.topicPartition() + " has unreadable records: " + missing);
            } else if (tiers.corruptReads.causeIn(() -> tiers.prefix(partition)) instanceof String cause) {
                stalled.add(partition.topicPartition() + " blocks a consumer or a new replica: " + cause
                        + " Restore that object. If a follower still has those records, make it the leader, which"
                        + " serves them. A leader that has a whole piece uploads its .index object again once you"
                        + " move that out of the store."
                        + " As a last resort, move consumers past its records, or give them up with DeleteRecords.");
            }
        }
        if (stalled.isEmpty()) {
            hazards.clear(Hazard.TIER_STALLED, "");
            return;
        }
        hazards.raise(
                Hazard.TIER_STALLED,
                "",
                "Tiered storage keeps failing for " + stalled.size() + " of this broker's partitions."
                        + " The broker retries, and its log has the cause for each partition. "
                        + Collections.min(stalled));
    }
}
