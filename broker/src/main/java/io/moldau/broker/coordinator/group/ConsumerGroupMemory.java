package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// What is remembered of consumer and share groups besides their records, and lost with the shard: nothing in it
/// matters for longer than until the members' next heartbeats.
final class ConsumerGroupMemory {

    private static final long NEVER = -1L;

    private static final class OfGroup {
        private int checkedInEpoch = Integer.MAX_VALUE;
        private boolean resolving;
        private final Set<String> rejoining = new HashSet<>(0);
        private long foundingSinceMs = NEVER;
        private long stateCheckedMs = NEVER;
        private int stateCheckedPartitions;
    }

    private final Map<String, OfGroup> groups = new HashMap<>();
    private long newTopicsOffset;

    private OfGroup of(String groupId) {
        return groups.computeIfAbsent(groupId, id -> new OfGroup());
    }

    void forget(String groupId) {
        groups.remove(groupId);
    }

    /// Forgets groups that there are none of: those that were refused, too.
    void retain(Predicate<String> exists) {
        groups.keySet().removeIf(groupId -> !exists.test(groupId));
    }

    int size() {
        return groups.size();
    }

    /// Whether the group's hash may be another than that of its topics now. An epoch that was taken back counts as
    /// never reached.
    ///
    /// @param epoch of the group now
    boolean mayBeStale(String groupId, int epoch) {
        var it = groups.get(groupId);
        return it == null || it.checkedInEpoch > epoch;
    }

    void checked(String groupId, int epoch) {
        of(groupId).checkedInEpoch = epoch;
    }

    void topicsChanged(String groupId) {
        var it = groups.get(groupId);
        if (it != null) {
            it.checkedInEpoch = Integer.MAX_VALUE;
        }
    }

    /// The offset of the last metadata that brought new topics.
    long newTopicsOffset() {
        return newTopicsOffset;
    }

    void newTopicsAt(long metadataOffset) {
        newTopicsOffset = metadataOffset;
    }

    boolean isResolving(String groupId) {
        var it = groups.get(groupId);
        return it != null && it.resolving;
    }

    void resolving(String groupId, boolean value) {
        of(groupId).resolving = value;
    }

    /// Since when the share coordinators have been asked to found state that is not there yet, -1 if they have not.
    long foundingSinceMs(String groupId) {
        var it = groups.get(groupId);
        return it == null ? NEVER : it.foundingSinceMs;
    }

    void foundingSince(String groupId, long nowMs) {
        of(groupId).foundingSinceMs = nowMs;
    }

    /// Whether the share coordinators are to be asked now if they still have the group's state: at the first call,
    /// and then once in an interval.
    ///
    /// @param partitions of the group's topics. A change is checked at once: a lost one may have been added again
    boolean takeStateCheck(String groupId, int partitions, long nowMs, long intervalMs) {
        var it = of(groupId);
        boolean due = it.stateCheckedMs == NEVER
                || it.stateCheckedPartitions != partitions
                || Math.abs(nowMs - it.stateCheckedMs) >= intervalMs;
        if (due) {
            it.stateCheckedPartitions = partitions;
            it.stateCheckedMs = nowMs;
        }
        return due;
    }

    /// The member of the classic protocol has been told to join again, and has its rebalance time-out for it.
    void askToRejoin(String groupId, String memberId, int rebalanceTimeoutMs, CoordinatorResult.Builder out) {
        if (of(groupId).rejoining.add(memberId)) {
            out.schedule(new GroupTimer.RejoinTimeout(groupId, memberId), rebalanceTimeoutMs);
        }
    }

    void hasRejoined(String groupId, String memberId, CoordinatorResult.Builder out) {
        var it = groups.get(groupId);
        if (it != null && it.rejoining.remove(memberId)) {
            out.cancel(new GroupTimer.RejoinTimeout(groupId, memberId));
        }
    }

    /// Nothing of the member is waited for any more. Its session runs on, and finds nobody when it ends: the log may
    /// still refuse that the member goes, and then nobody else would notice that it is silent.
    void cancelTimers(String groupId, String memberId, CoordinatorResult.Builder out) {
        out.cancel(new GroupTimer.Revocation(groupId, memberId));
        out.cancel(new GroupTimer.FetchAssignmentTimeout(groupId, memberId));
        hasRejoined(groupId, memberId, out);
    }
}
