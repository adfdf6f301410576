package io.moldau.broker.component.share;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.peer.BrokerLinks;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.share.QueueFigures;
import io.moldau.broker.share.SharePartitions;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.controller.op.QueueCalls;
import io.moldau.metadata.message.QueueStatusRequest;
import io.moldau.metadata.message.QueueStatusRequest.Target;
import io.moldau.metadata.message.QueueStatusResponse;
import io.moldau.metadata.message.QueueStatusResponse.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Collects the figures of share groups from the leaders of their partitions. Any thread but an event loop.
public record QueueInspector(PartitionRegistry partitions, SharePartitions shares, BrokerLinks links) {
    /// Longer than a leader waits for a group's state, and shorter than a command waits for a node.
    private static final long TIMEOUT_MS = 6_000;

    /// A result for each target, in order. It does not fail: errors are in the results.
    ///
    /// @param forward false reports an error for the partitions that this node does not lead
    public CompletableFuture<List<Result>> inspect(List<Target> targets, boolean forward) {
        Map<Target, CompletableFuture<Result>> results = new LinkedHashMap<>();
        Map<Integer, List<Target>> remote = new TreeMap<>();
        for (Target target : targets.stream().distinct().toList()) {
            var partition = new TopicPartition(target.getTopic(), target.getPartition());
            var registration = partitions.registration(partition);
            if (!forward) {
                standBy(target);
            }
            if (!forward || registration == null || registration.leader() == partitions.localId()) {
                results.put(target, local(target.getGroupId(), partition));
            } else if (registration.leader() < 0) {
                results.put(
                        target,
                        CompletableFuture.completedFuture(
                                error(Errors.LEADER_NOT_AVAILABLE, "the partition has no leader")));
            } else {
                remote.computeIfAbsent(registration.leader(), _ -> new ArrayList<>())
                        .add(target);
            }
        }
        remote.forEach((leader, led) -> {
            for (QueueStatusRequest request : QueueCalls.requests(led, true)) {
                CompletableFuture<List<Result>> response = send(leader, request);
                for (int i = 0; i < request.getTargetsCount(); i++) {
                    int index = i;
                    results.put(request.getTargets(i), response.thenApply(all -> all.get(index)));
                }
            }
        });
        List<CompletableFuture<Result>> ordered =
                targets.stream().map(results::get).toList();
        return CompletableFuture.allOf(ordered.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> ordered.stream().map(CompletableFuture::join).toList());
    }

    /// Has the follower that would be elected next keep the delayed records of each target. That is what a follower
    /// does on a forwarded request, to which it responds with an error.
    public void renewStandbys(List<Target> targets) {
        Map<Integer, List<Target>> bySuccessor = new TreeMap<>();
        for (Target target : targets) {
            var registration = partitions.registration(new TopicPartition(target.getTopic(), target.getPartition()));
            if (registration != null && shares.hasDelays(target.getGroupId(), target.getTopic())) {
                registration.replicas().stream()
                        .filter(id -> id != registration.leader()
                                && registration.isr().contains(id))
                        .findFirst()
                        .ifPresent(id -> bySuccessor
                                .computeIfAbsent(id, _ -> new ArrayList<>())
                                .add(target));
            }
        }
        bySuccessor.forEach((successor, followed) -> {
            if (successor == partitions.localId()) {
                followed.forEach(this::standBy);
                return;
            }
            for (QueueStatusRequest request : QueueCalls.requests(followed, true)) {
                var _ = send(successor, request);
            }
        });
    }

    private void standBy(Target target) {
        if (partitions.get(new TopicPartition(target.getTopic(), target.getPartition()))
                instanceof HostedPartition.Online(Partition partition)) {
            shares.standBy(target.getGroupId(), partition);
        }
    }

    private CompletableFuture<Result> local(String groupId, TopicPartition partition) {
        try {
            return shares.inspect(groupId, partitions.online(partition))
                    .thenApply(QueueInspector::result)
                    .exceptionally(QueueInspector::error);
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(error(e));
        }
    }

    private CompletableFuture<List<Result>> send(int leader, QueueStatusRequest request) {
        int count = request.getTargetsCount();
        ByteBuffer body = ByteBuffer.wrap(request.toByteArray());
        return links.call(leader, QueueCalls.STATUS.key(), MoldauVersion.LEVEL_4, body, TIMEOUT_MS)
                .thenApply(response -> parse(leader, response, count))
                .exceptionally(failure -> Collections.nCopies(count, error(failure)));
    }

    private static List<Result> parse(int leader, ByteBuffer response, int count) {
        String problem;
        try {
            List<Result> results = QueueStatusResponse.parseFrom(response).getResultsList();
            if (results.size() == count) {
                return results;
            }
            problem = results.size() + " results for " + count + " partitions";
        } catch (InvalidProtocolBufferException e) {
            problem = e.getMessage();
        }
        throw new ApiException(
                Errors.UNKNOWN_SERVER_ERROR, "broker " + leader + " sent a malformed response: " + problem);
    }

    private static Result result(QueueFigures figures) {
        return Result.newBuilder()
                .setReady(figures.ready())
                .setDelayed(figures.delayed())
                .setInFlight(figures.inFlight())
                .setRetrying(figures.retrying())
                .setBlocked(figures.blocked())
                .setDead(figures.dead())
                .setExpired(figures.expired())
                .setOldestAgeMs(figures.oldestAgeMs())
                .setComplete(figures.complete())
                .build();
    }

    private static Result error(Throwable failure) {
        Throwable cause = Failures.cause(failure);
        return cause instanceof ApiException api
                ? error(api.error(), String.valueOf(api.getMessage()))
                : error(Errors.UNKNOWN_SERVER_ERROR, cause.toString());
    }

    static Result error(Errors error, String message) {
        return Result.newBuilder()
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .build();
    }
}
