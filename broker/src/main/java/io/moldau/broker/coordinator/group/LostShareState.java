package io.moldau.broker.coordinator.group;

import io.moldau.broker.share.ShareGroupState;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds partitions that a share group counts as initialized although their state is gone. The two facts are in
/// different logs, so a power loss can keep only one. No record of such a partition could be delivered again.
///
/// Thread-safe.
final class LostShareState {

    private static final Logger LOG = LoggerFactory.getLogger(LostShareState.class);

    private final GroupCoordinator groups;
    private final ShareGroupState state;
    private final Executor executor;

    LostShareState(GroupCoordinator groups, ShareGroupState state, Executor executor) {
        this.groups = groups;
        this.state = state;
        this.executor = executor;
    }

    /// Has the group initialize those of the partitions again that have no state.
    void check(String groupId, Map<Uuid, Set<Integer>> initialized) {
        executor.execute(() -> state.summary(ShareGroupLags.summaryRequest(groupId, initialized))
                .thenAcceptAsync(summary -> report(groupId, missing(summary)), executor));
    }

    private void report(String groupId, Map<Uuid, Set<Integer>> lost) {
        if (!lost.isEmpty()) {
            LOG.warn(
                    "A share group has lost its state and starts by share.auto.offset.reset group={} partitions={}",
                    groupId,
                    lost);
            groups.submit(
                    groupId,
                    shard -> shard.shares().onStateLost(groupId, lost),
                    error -> LOG.debug("The next check repeats it group={} error={}", groupId, error));
        }
    }

    /// A state that exists has the epoch of its group, which is at least 1.
    static Map<Uuid, Set<Integer>> missing(ReadShareGroupStateSummaryResponseData summary) {
        var missing = new TreeMap<Uuid, Set<Integer>>();
        for (var topic : summary.results()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() == Errors.NONE.code()
                        && partition.stateEpoch() == 0
                        && partition.startOffset() < 0) {
                    missing.computeIfAbsent(topic.topicId(), _ -> new TreeSet<>())
                            .add(partition.partition());
                }
            }
        }
        return missing;
    }
}
