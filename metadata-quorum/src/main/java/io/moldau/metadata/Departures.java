package io.moldau.metadata;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.metadata.quorum.Voter;
import io.moldau.wire.message.DescribeQuorumRequestData;
import io.moldau.wire.message.DescribeQuorumResponseData;
import io.moldau.wire.message.DescribeQuorumResponseData.ReplicaState;
import io.moldau.wire.message.RemoveRaftVoterRequestData;
import io.moldau.wire.message.RemoveRaftVoterResponseData;
import io.moldau.wire.message.UnregisterControllerRequestData;
import io.moldau.wire.protocol.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes controllers out of a dynamic quorum without an operator: this one when it stops as a [surplus
/// voter][SurplusVoters], and, while this one leads, surplus voters that have gone silent.
///
/// The checks run on the node's timer, one at a time; [#leave] and [#unregister] block the thread that stops the node.
final class Departures implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Departures.class);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REMOVAL_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long UNREGISTRATION_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final int nodeId;
    private final Uuid directoryId;
    private final SurplusVoters rules;
    private final MetadataQuorum quorum;
    private final NodeToController active;
    private final Timer timer;
    private final Time time;
    private volatile boolean closed;

    Departures(
            int nodeId,
            Uuid directoryId,
            SurplusVoters rules,
            MetadataQuorum quorum,
            NodeToController active,
            Timer timer,
            Time time) {
        this.nodeId = nodeId;
        this.directoryId = directoryId;
        this.rules = rules;
        this.quorum = quorum;
        this.active = active;
        this.timer = timer;
        this.time = time;
    }

    void start() {
        if (rules.minimum() > 0 && !closed) {
            timer.schedule(time.nanoseconds() + CHECK_NANOS, this::check);
        }
    }

    private void check() {
        long since = closed ? -1 : quorum.leadingSinceMs();
        var dead = since < 0
                ? null
                : rules.dead(quorum.describe().voters(), since, time.milliseconds())
                        .orElse(null);
        if (dead == null) {
            start();
            return;
        }
        LOG.warn("Removing a surplus voter that does not respond voter={}", dead.nodeId());
        var _ = remove(dead.nodeId(), dead.directoryId(), time.nanoseconds() + REMOVAL_NANOS)
                .thenCompose(_ -> unregistered(dead.nodeId()))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        LOG.warn("Removing voter {} is not complete: {}", dead.nodeId(), failure.getMessage());
                    }
                    start();
                });
    }

    /// Removes this controller from the voters if it is a surplus one.
    ///
    /// @param joined see [QuorumObserver#leaving]
    /// @return whether it has left
    boolean leave(CompletableFuture<Boolean> joined) {
        if (rules.minimum() == 0) {
            return false;
        }
        long deadlineNanos = time.nanoseconds() + REMOVAL_NANOS;
        boolean surplus = rules.isSurplus(
                nodeId, quorum.state().voters().stream().map(Voter::nodeId).toList());
        // The log of one that has just joined may not name it yet, so the leader's list counts.
        CompletableFuture<Boolean> left = joined.thenCompose(newVoter -> surplus || newVoter
                ? voters(surplus ? deadlineNanos : time.nanoseconds() + UNREGISTRATION_NANOS)
                        .thenCompose(voters -> leave(voters, deadlineNanos))
                : CompletableFuture.completedFuture(false));
        return await(left, REMOVAL_NANOS, "This controller stops without leaving the quorum") && left.join();
    }

    private CompletableFuture<Boolean> leave(List<ReplicaState> voters, long deadlineNanos) {
        if (!rules.isSurplus(
                nodeId, voters.stream().map(ReplicaState::replicaId).toList())) {
            return CompletableFuture.completedFuture(false);
        }
        ReplicaState self = voters.stream()
                .filter(voter -> voter.replicaId() == nodeId)
                .findFirst()
                .orElseThrow();
        if (!self.replicaDirectoryId().equals(directoryId)
                && !self.replicaDirectoryId().equals(Uuid.ZERO)) {
            // That voter is another process, or this node's earlier disk.
            return CompletableFuture.completedFuture(false);
        }
        LOG.info("Leaving the metadata quorum, which has more voters than moldau.quorum.min.voters");
        return remove(nodeId, self.replicaDirectoryId(), deadlineNanos).thenApply(_ -> true);
    }

    private CompletableFuture<List<ReplicaState>> voters(long deadlineNanos) {
        var topic = new DescribeQuorumRequestData.TopicData()
                .setTopicName("__cluster_metadata")
                .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0)));
        return forward(new DescribeQuorumRequestData().setTopics(List.of(topic)), deadlineNanos)
                .thenApply(response -> ((DescribeQuorumResponseData) response)
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .currentVoters());
    }

    /// A registration that stayed would block the next upgrade, which waits for every registered controller.
    void unregister() {
        await(
                unregistered(nodeId),
                UNREGISTRATION_NANOS,
                "This controller stays registered; run 'moldau quorum remove " + nodeId + "' if it is gone for good");
    }

    private CompletableFuture<Void> remove(int voter, Uuid directoryId, long deadlineNanos) {
        var request = new RemoveRaftVoterRequestData()
                .setClusterId(null)
                .setVoterId(voter)
                .setVoterDirectoryId(directoryId);
        return forward(request, deadlineNanos).thenCompose(message -> {
            var response = (RemoveRaftVoterResponseData) message;
            Errors error = Errors.forCode(response.errorCode());
            if (error == Errors.NONE || error == Errors.VOTER_NOT_FOUND) {
                return CompletableFuture.completedFuture(null);
            }
            if (error != Errors.REQUEST_TIMED_OUT || time.nanoseconds() - deadlineNanos >= 0) {
                throw new ApiException(error, String.valueOf(response.errorMessage()));
            }
            // Another voter is leaving at the same time.
            var pause = new CompletableFuture<Void>();
            timer.schedule(time.nanoseconds() + RETRY_NANOS, () -> pause.complete(null));
            return pause.thenCompose(_ -> remove(voter, directoryId, deadlineNanos));
        });
    }

    private CompletableFuture<Message> unregistered(int controller) {
        return forward(
                new UnregisterControllerRequestData().setControllerId(controller),
                time.nanoseconds() + UNREGISTRATION_NANOS);
    }

    private CompletableFuture<Message> forward(Message request, long deadlineNanos) {
        return active.forward(
                ControllerContext.internal(deadlineNanos).withApiVersion(request.highestSupportedVersion()), request);
    }

    private static boolean await(CompletableFuture<?> done, long timeoutNanos, String otherwise) {
        try {
            done.get(timeoutNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("{}: {}", otherwise, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    @Override
    public void close() {
        closed = true;
    }
}
