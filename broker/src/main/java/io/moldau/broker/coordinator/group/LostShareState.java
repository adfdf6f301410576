package io.moldau.broker.coordinator.group;

import io.moldau.broker.share.IfAbsentTag;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData.InitializeStateData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData.PartitionData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData.PartitionResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces state that a share group counts as initialized although it is gone. The two facts are in different logs,
/// so a power loss can keep only one. No record of such a partition could be delivered again.
///
/// Thread-safe.
final class LostShareState {

    private static final Logger LOG = LoggerFactory.getLogger(LostShareState.class);

    /// Below the epoch of a group that has had a member, so any state that was initialized meanwhile fences it.
    private static final int STATE_EPOCH = 1;

    private final ShareGroupState state;
    private final Executor executor;

    LostShareState(ShareGroupState state, Executor executor) {
        this.state = state;
        this.executor = executor;
    }

    /// Initializes those of the partitions again that have no state. The next check repeats what fails.
    void check(String groupId, Map<Uuid, Set<Integer>> initialized) {
        executor.execute(() -> state.summary(ShareGroupLags.summaryRequest(groupId, initialized))
                .thenAcceptAsync(summary -> initialize(replacement(groupId, summary)), executor));
    }

    private void initialize(InitializeShareGroupStateRequestData request) {
        for (var topic : request.topics()) {
            LOG.warn(
                    "A share group has lost its state and restarts at the log start group={} topicId={} partitions={}",
                    request.groupId(),
                    topic.topicId(),
                    topic.partitions().stream().map(PartitionData::partition).toList());
        }
        if (!request.topics().isEmpty()) {
            var _ = state.initialize(request);
        }
    }

    /// The group's position is unknown, so only the log start skips no record.
    static InitializeShareGroupStateRequestData replacement(
            String groupId, ReadShareGroupStateSummaryResponseData summary) {
        var request = new InitializeShareGroupStateRequestData().setGroupId(groupId);
        for (var topic : summary.results()) {
            List<PartitionData> lost = topic.partitions().stream()
                    .filter(LostShareState::isMissing)
                    .map(it -> new PartitionData()
                            .setPartition(it.partition())
                            .setStateEpoch(STATE_EPOCH)
                            .setStartOffset(0))
                    .map(IfAbsentTag::put)
                    .toList();
            if (!lost.isEmpty()) {
                request.topics()
                        .add(new InitializeStateData()
                                .setTopicId(topic.topicId())
                                .setPartitions(lost));
            }
        }
        return request;
    }

    /// A state that exists has an epoch of at least 1.
    private static boolean isMissing(PartitionResult summary) {
        return summary.errorCode() == Errors.NONE.code() && summary.stateEpoch() == 0 && summary.startOffset() < 0;
    }
}
