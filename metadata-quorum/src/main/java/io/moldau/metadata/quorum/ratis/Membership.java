package io.moldau.metadata.quorum.ratis;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.QuorumDescription;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission;
import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.metadata.quorum.transport.RaftTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes who the voters are, on the leader.
///
/// One change at a time, and one voter in each: Ratis brings the new one up to date first and counts it only then.
/// (It can also make a listener of it before; such a voter never runs in Ratis 3.3, so that is not done.) A removal
/// names the voters it was thought of for, so that it does not come on top of a change that somebody else made.
final class Membership {

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    private static final long PREPARE_TIMEOUT_MS = 20_000;

    private static final long NOTICE_TIMEOUT_MS = 1000;

    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long CATCH_UP_POLL_MS = 20;

    private final RaftMember member;
    private final boolean fixed;
    private final QuorumReads reads;
    private final VoterDiskProbe disk;
    private final Admission admission;
    private final RaftTransport transport;
    private final Time time;
    private final Executor executor;
    private final Runnable handOver;

    /// @param fixed whether this controller runs with `controller.quorum.voters`
    /// @param executor where Ratis may be waited for
    /// @param handOver gives leadership to another voter
    Membership(
            RaftMember member,
            boolean fixed,
            QuorumReads reads,
            VoterDiskProbe disk,
            Admission admission,
            RaftTransport transport,
            Time time,
            Executor executor,
            Runnable handOver) {
        this.time = time;
        this.member = member;
        this.fixed = fixed;
        this.reads = reads;
        this.disk = disk;
        this.admission = admission;
        this.transport = transport;
        this.executor = executor;
        this.handOver = handOver;
    }

    CompletableFuture<Void> add(Voter voter, long timeoutMs) {
        return change(timeoutMs, (leader, voters, askedMs) -> {
            for (Voter existing : voters) {
                if (existing.nodeId() == voter.nodeId()) {
                    throw new ApiException(
                            Errors.DUPLICATE_VOTER,
                            "Node " + voter.nodeId() + " votes already: the voters are " + keys(voters)
                                    + ". Remove it before adding it again.");
                }
            }
            if (voter.directoryId().equals(Uuid.ZERO) || voter.host().isEmpty()) {
                throw new ApiException(
                        Errors.INVALID_REQUEST, "A voter needs a directory id and a controller listener.");
            }
            String refusal = "Adding voter " + voter.nodeId() + " would leave the quorum without a majority";
            return awaitMajority(voters, refusal, askedMs, time.nanoseconds() + CATCH_UP_NANOS)
                    .thenCompose(_ -> prepared(voter))
                    .thenComposeAsync(
                            ready -> configured(
                                    leader,
                                    SetConfigurationRequest.Arguments.newBuilder()
                                            .setServersInNewConf(List.of(RatisQuorum.peer(voter)))
                                            .setMode(SetConfigurationRequest.Mode.ADD)
                                            .build()),
                            executor);
        });
    }

    CompletableFuture<Void> remove(int nodeId, Uuid directoryId, long timeoutMs) {
        return change(timeoutMs, (leader, voters, askedMs) -> {
            Voter leaving = voters.stream()
                    .filter(voter ->
                            voter.nodeId() == nodeId && voter.directoryId().equals(directoryId))
                    .findFirst()
                    .orElseThrow(() -> new ApiException(
                            Errors.VOTER_NOT_FOUND,
                            "Voter " + nodeId + " with directory id " + directoryId + " is not among the voters "
                                    + keys(voters) + "."));
            if (voters.size() == 1) {
                throw new ApiException(Errors.INVALID_REQUEST, "The only voter cannot be removed.");
            }
            List<Voter> remaining =
                    voters.stream().filter(voter -> !voter.equals(leaving)).toList();
            String refusal = "Without voter " + nodeId + " the quorum would lose its majority";
            String uncommitted =
                    "A majority of the present voters must store the removal of voter " + nodeId + ", and cannot";
            long deadlineNanos = time.nanoseconds() + CATCH_UP_NANOS;
            return awaitMajority(remaining, refusal, askedMs, deadlineNanos)
                    // Ratis commits a change by the majorities of both the old and the new voters.
                    .thenCompose(_ -> awaitMajority(voters, uncommitted, askedMs, deadlineNanos))
                    .thenCompose(_ -> removed(leader, leaving, voters));
        });
    }

    private CompletableFuture<Void> removed(RaftServer leader, Voter leaving, Collection<Voter> voters) {
        if (leaving.key().equals(member.selfId.toString())) {
            handOver.run();
            throw new ApiException(
                    Errors.NOT_CONTROLLER, "This controller hands leadership over before it is removed; retry.");
        }
        List<RaftPeer> current = peers(voters);
        List<RaftPeer> next = current.stream()
                .filter(peer -> !peer.getId().toString().equals(leaving.key()))
                .toList();
        return configured(
                        leader,
                        SetConfigurationRequest.Arguments.newBuilder()
                                .setServersInCurrentConf(current)
                                .setServersInNewConf(next)
                                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                                .build())
                .thenRun(() -> notifyRemoved(leaving));
    }

    /// Ratis' own peers, which have the addresses that it stored.
    private List<RaftPeer> peers(Collection<Voter> voters) {
        RaftServer.Division division = member.division;
        if (division == null) {
            throw new ApiException(Errors.NOT_CONTROLLER);
        }
        return division.getRaftConf().getCurrentPeers().stream()
                .filter(peer -> keys(voters).contains(peer.getId().toString()))
                .toList();
    }

    /// Ratis would append the change, which these voters could neither commit nor take back. Each also has to store
    /// the new list of voters, and one with a full disk pauses at that.
    ///
    /// @param askedMs earlier heartbeats and probes prove nothing, since a voter or its disk may have just failed
    private CompletableFuture<Void> awaitMajority(
            Collection<Voter> needed, String refusal, long askedMs, long deadlineNanos) {
        QuorumDescription description = reads.describe(0);
        if (description == null || !reads.state().leading()) {
            throw new ApiException(Errors.NOT_CONTROLLER);
        }
        Set<Integer> caughtUp = description.caughtUpSince(askedMs);
        List<Integer> behind = needed.stream()
                .map(Voter::nodeId)
                .filter(id -> !caughtUp.contains(id))
                .sorted()
                .toList();
        if (needed.size() - behind.size() > needed.size() / 2) {
            return CompletableFuture.completedFuture(null);
        }
        if (time.nanoseconds() - deadlineNanos >= 0) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    refusal + ", because the voters " + behind + " do not respond, do not store the log, or have a"
                            + " full or hanging metadata disk. Start or repair them first. One can also be removed, if the healthy voters are a majority.");
        }
        requestEvidence();
        return CompletableFuture.completedFuture(null)
                .thenComposeAsync(
                        _ -> awaitMajority(needed, refusal, askedMs, deadlineNanos),
                        CompletableFuture.delayedExecutor(CATCH_UP_POLL_MS, TimeUnit.MILLISECONDS, executor));
    }

    /// A heartbeat starts a follower's probe, and a later one gets its result.
    private void requestEvidence() {
        disk.request();
        if (member.server instanceof RaftServer leader && leader.getServerRpc() instanceof TransportRpc rpc) {
            rpc.sendHeartbeats();
        }
    }

    /// Ratis stops sending to a removed voter before the entry that removes it.
    private void notifyRemoved(Voter voter) {
        ByteBuffer note = new PeerNote(0, member.selfId.toString(), voter.key(), 0, -1).encode();
        var _ = transport
                .send(voter.host(), voter.port(), RaftMessage.REMOVED, note, NOTICE_TIMEOUT_MS)
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        LOG.debug("voter {} learns of its removal when it returns", voter.key(), failure);
                    }
                });
    }

    private interface Plan {
        CompletableFuture<Void> start(RaftServer leader, Collection<Voter> voters, long askedMs);
    }

    private CompletableFuture<Void> change(long timeoutMs, Plan plan) {
        RaftServer server = member.server;
        if (server == null || !reads.state().leading()) {
            return CompletableFuture.failedFuture(new ApiException(Errors.NOT_CONTROLLER));
        }
        if (fixed) {
            return CompletableFuture.failedFuture(stillFixed(List.of(Voter.nodeId(member.selfId.toString()))));
        }
        if (!member.changingVoters.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(busy());
        }
        List<Voter> voters = reads.state().voters();
        List<Voter> others = voters.stream()
                .filter(voter -> !voter.key().equals(member.selfId.toString()))
                .toList();
        long askedMs = time.milliseconds();
        return admission
                .statuses(others)
                .thenComposeAsync(
                        statuses -> {
                            requireDynamic(voters, statuses);
                            return plan.start(server, voters, askedMs);
                        },
                        executor)
                .whenComplete((_, _) -> member.changingVoters.set(false))
                // A copy, so that the timeout does not keep the flag from being cleared.
                .copy()
                .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(asApiException(failure)));
    }

    /// @throws ApiException if one of them runs with `controller.quorum.voters`: it would refuse its next start
    private static void requireDynamic(List<Voter> voters, List<ControllerStatus> statuses) {
        List<Integer> withSetting = statuses.stream()
                .filter(status -> keys(voters).contains(status.getKey()))
                .filter(status -> status.getFixedVotersCount() > 0)
                .map(status -> status.getController().getControllerId())
                .sorted()
                .toList();
        if (!withSetting.isEmpty()) {
            throw stillFixed(withSetting);
        }
    }

    private static ApiException stillFixed(List<Integer> controllers) {
        return new ApiException(
                Errors.UNSUPPORTED_VERSION,
                "The voters are fixed by controller.quorum.voters on the controllers " + controllers + ". "
                        + StoredVoters.CONVERSION);
    }

    private static ApiException busy() {
        return new ApiException(Errors.REQUEST_TIMED_OUT, "Another change of the voters is in progress; retry later.");
    }

    private static List<String> keys(Collection<Voter> voters) {
        return voters.stream().map(Voter::key).toList();
    }

    /// The new voter opens a log that waits for a leader, and for nobody's vote.
    private CompletableFuture<Void> prepared(Voter voter) {
        ByteBuffer note = new PeerNote(0, member.selfId.toString(), voter.key(), 0, -1).encode();
        return transport
                .send(voter.host(), voter.port(), RaftMessage.PREPARE_TO_JOIN, note, PREPARE_TIMEOUT_MS)
                .handle((answer, failure) -> {
                    if (failure != null) {
                        throw new ApiException(
                                Errors.REQUEST_TIMED_OUT,
                                "The new voter " + voter.key() + " does not respond at " + voter.host() + ":"
                                        + voter.port() + ".");
                    }
                    if (!answer.hasRemaining() || answer.get() != 1) {
                        throw new ApiException(
                                Errors.INVALID_VOTER_KEY,
                                "The controller at " + voter.host() + ":" + voter.port() + " is not " + voter.key()
                                        + " of this cluster, or cannot open its log."
                                        + " In that case it has logged the cause and the remedy.");
                    }
                    return null;
                });
    }

    private CompletableFuture<Void> configured(RaftServer leader, SetConfigurationRequest.Arguments arguments) {
        try {
            return leader.setConfigurationAsync(new SetConfigurationRequest(
                            member.clientId,
                            member.selfId,
                            member.groupId,
                            member.callIds.incrementAndGet(),
                            arguments))
                    .thenAccept(reply -> {
                        if (!reply.isSuccess()) {
                            throw new CompletionException(reply.getException());
                        }
                    });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static ApiException asApiException(Throwable thrown) {
        Throwable cause = thrown;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return switch (cause) {
            case ApiException api -> api;
            case RejectedExecutionException e -> new ApiException(Errors.NOT_CONTROLLER);
            case NotLeaderException e -> new ApiException(Errors.NOT_CONTROLLER);
            case LeaderSteppingDownException e -> new ApiException(Errors.NOT_CONTROLLER);
            case LeaderNotReadyException e -> new ApiException(Errors.NOT_CONTROLLER);
            case ReconfigurationInProgressException e -> busy();
            case ReconfigurationTimeoutException e ->
                new ApiException(Errors.REQUEST_TIMED_OUT, "The new voter did not catch up in time.");
            case TimeoutException e ->
                new ApiException(Errors.REQUEST_TIMED_OUT, "The change of the voters was not committed in time.");
            case SetConfigurationException e ->
                new ApiException(
                        Errors.INVALID_REQUEST,
                        "The voters changed meanwhile, or the change is not possible: " + e.getMessage());
            default -> {
                LOG.warn("changing the voters failed", cause);
                yield new ApiException(
                        Errors.UNKNOWN_SERVER_ERROR, "Changing the voters failed: " + cause.getMessage());
            }
        };
    }
}
