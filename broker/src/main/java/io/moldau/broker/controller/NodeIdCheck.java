package io.moldau.broker.controller;

import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.wire.message.DescribeQuorumRequestData;
import io.moldau.wire.message.DescribeQuorumResponseData;
import io.moldau.wire.message.DescribeQuorumResponseData.PartitionData;
import io.moldau.wire.message.DescribeQuorumResponseData.ReplicaState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out whether a running node has the id that a new one is about to write into its directories. Every node, of
/// either role, votes at the quorum's leader or fetches from it.
///
/// The id of a node that has stopped is free: that is how a disk is replaced.
public final class NodeIdCheck {

    private static final Logger LOG = LoggerFactory.getLogger(NodeIdCheck.class);

    /// Longer than a running node is ever silent at the leader.
    private static final long SILENT_MS = 2500;

    /// A fetch of a node that has just ended is held for up to a second more.
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private NodeIdCheck() {}

    /// Completes with cause and remedy if the id is taken. Without an active controller it completes empty; the
    /// controller then refuses the second broker or voter later.
    public static CompletableFuture<Optional<String>> run(int nodeId, NodeToController active, Time time, Timer timer) {
        return describe(active, time)
                .thenCompose(first -> {
                    if (refusal(nodeId, first).isEmpty()) {
                        return CompletableFuture.completedFuture(first);
                    }
                    var pause = new CompletableFuture<Void>();
                    timer.schedule(time.nanoseconds() + PAUSE_NANOS, () -> pause.complete(null));
                    return pause.thenCompose(_ -> describe(active, time));
                })
                .thenApply(quorum -> refusal(nodeId, quorum))
                .exceptionally(failure -> {
                    LOG.warn("Whether node.id={} is free is unknown: {}", nodeId, failure.getMessage());
                    return Optional.empty();
                });
    }

    private static CompletableFuture<PartitionData> describe(NodeToController active, Time time) {
        var request = new DescribeQuorumRequestData()
                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                        .setTopicName("__cluster_metadata")
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0)))));
        var context = ControllerContext.internal(time.nanoseconds() + TIMEOUT_NANOS)
                .withApiVersion(request.highestSupportedVersion());
        return active.forward(context, request)
                .thenApply(response -> ((DescribeQuorumResponseData) response)
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst());
    }

    private static Optional<String> refusal(int nodeId, PartitionData quorum) {
        List<ReplicaState> members = Stream.concat(quorum.currentVoters().stream(), quorum.observers().stream())
                .toList();
        // The leader reports its own clock as its last fetch.
        long nowMs = members.stream()
                .mapToLong(ReplicaState::lastFetchTimestamp)
                .max()
                .orElse(0);
        if (members.stream()
                .noneMatch(member -> member.replicaId() == nodeId && nowMs - member.lastFetchTimestamp() < SILENT_MS)) {
            return Optional.empty();
        }
        List<Integer> ids = members.stream()
                .map(ReplicaState::replicaId)
                .distinct()
                .sorted()
                .toList();
        return Optional.of("A running node of this cluster has id " + nodeId + "; the ids in use are " + ids
                + ". Give this node another one, such as --id " + (ids.getLast() + 1L)
                + ". To replace that node's disk, stop it first.");
    }
}
