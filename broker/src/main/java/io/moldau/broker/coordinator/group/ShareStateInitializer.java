package io.moldau.broker.coordinator.group;

import io.moldau.broker.share.IfAbsentTag;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData.InitializeStateData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData.PartitionData;
import io.moldau.wire.message.InitializeShareGroupStateResponseData;
import io.moldau.wire.message.InitializeShareGroupStateResponseData.InitializeStateResult;
import io.moldau.wire.message.InitializeShareGroupStateResponseData.PartitionResult;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Initializes the state of share partitions with regard to state that exists. A power loss can keep a state and take
/// the group's record of it, and the group's epoch with it. [LostShareState] handles the reverse.
///
/// Thread-safe.
final class ShareStateInitializer {

    /// @param settled the results of the partitions that `request` leaves out
    record Plan(InitializeShareGroupStateRequestData request, InitializeShareGroupStateResponseData settled) {}

    private final ShareGroupState state;
    private final Executor executor;

    ShareStateInitializer(ShareGroupState state, Executor executor) {
        this.state = state;
        this.executor = executor;
    }

    /// @param replaces whether an operator resets the partitions; otherwise one that has state keeps it
    CompletableFuture<InitializeShareGroupStateResponseData> initialize(
            InitializeShareGroupStateRequestData wanted, boolean replaces) {
        var partitions = new TreeMap<Uuid, List<Integer>>();
        wanted.topics()
                .forEach(topic -> partitions.put(
                        topic.topicId(),
                        topic.partitions().stream()
                                .map(PartitionData::partition)
                                .toList()));
        return state.summary(ShareGroupLags.summaryRequest(wanted.groupId(), partitions))
                .thenComposeAsync(summary -> run(plan(wanted, summary, replaces)), executor);
    }

    private CompletableFuture<InitializeShareGroupStateResponseData> run(Plan plan) {
        if (plan.request().topics().isEmpty()) {
            return CompletableFuture.completedFuture(plan.settled());
        }
        return state.initialize(plan.request()).thenApply(response -> {
            plan.settled().results().addAll(response.results());
            return plan.settled();
        });
    }

    static Plan plan(
            InitializeShareGroupStateRequestData wanted,
            ReadShareGroupStateSummaryResponseData summary,
            boolean replaces) {
        var offered = new TreeMap<Uuid, Map<Integer, PartitionData>>();
        for (var topic : wanted.topics()) {
            var ofTopic = offered.computeIfAbsent(topic.topicId(), _ -> new TreeMap<>());
            topic.partitions().forEach(partition -> ofTopic.put(partition.partition(), partition));
        }
        var plan = new Plan(
                new InitializeShareGroupStateRequestData().setGroupId(wanted.groupId()),
                new InitializeShareGroupStateResponseData());
        for (var topic : summary.results()) {
            var asked = new InitializeStateData().setTopicId(topic.topicId());
            var settled = new InitializeStateResult().setTopicId(topic.topicId());
            for (var existing : topic.partitions()) {
                var partition = offered.getOrDefault(topic.topicId(), Map.of()).get(existing.partition());
                if (partition == null) {
                    continue;
                }
                if (existing.errorCode() != Errors.NONE.code() || (existing.stateEpoch() > 0 && !replaces)) {
                    settled.partitions()
                            .add(new PartitionResult()
                                    .setPartition(existing.partition())
                                    .setErrorCode(existing.errorCode())
                                    .setErrorMessage(existing.errorMessage()));
                } else {
                    int epoch = existing.stateEpoch() > partition.stateEpoch()
                            ? existing.stateEpoch() + 1
                            : partition.stateEpoch();
                    var fresh = new PartitionData()
                            .setPartition(partition.partition())
                            .setStateEpoch(epoch)
                            .setStartOffset(partition.startOffset());
                    asked.partitions().add(replaces ? fresh : IfAbsentTag.put(fresh));
                }
            }
            if (!asked.partitions().isEmpty()) {
                plan.request().topics().add(asked);
            }
            if (!settled.partitions().isEmpty()) {
                plan.settled().results().add(settled);
            }
        }
        return plan;
    }
}
