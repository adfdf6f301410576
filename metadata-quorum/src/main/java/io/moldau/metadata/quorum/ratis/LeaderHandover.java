package io.moldau.metadata.quorum.ratis;

import io.moldau.common.time.Time;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives this node's leadership to a follower. Thread-safe.
///
/// Ratis' transfer stops writes until another voter leads or the time is over. By itself it would ask one follower
/// once, though that one may be recovering, starting or gone. So this asks all in turn until one starts an election.
final class LeaderHandover {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private static final long RETRY_MS = 25;
    private static final long CATCH_UP_MS = 100;

    private final RaftMember member;
    private final Time time;

    LeaderHandover(RaftMember member, Time time) {
        this.member = member;
        this.time = time;
    }

    synchronized void resign(long timeoutMs) {
        RaftServer.Division own = member.division;
        if (own == null
                || !own.getInfo().isLeader()
                || !(own.getRaftServer().getServerRpc() instanceof TransportRpc rpc)) {
            return;
        }
        List<RaftPeerId> followers = followers(own, rpc);
        if (followers.isEmpty()) {
            return;
        }
        try {
            // The first follower may have just failed, and then never catches up.
            var caughtUp = rpc.nextElectionRequest().completeOnTimeout(null, CATCH_UP_MS, TimeUnit.MILLISECONDS);
            CompletableFuture<RaftClientReply> transfer = own.getRaftServer()
                    .transferLeadershipAsync(new TransferLeadershipRequest(
                            member.clientId,
                            member.selfId,
                            member.groupId,
                            member.callIds.incrementAndGet(),
                            followers.getFirst(),
                            timeoutMs))
                    .orTimeout(timeoutMs, TimeUnit.MILLISECONDS);
            CompletableFuture.anyOf(caughtUp, transfer).get();
            for (int attempt = 0; !transfer.isDone(); attempt++) {
                // A follower that hangs must leave time for another.
                if (offer(own, rpc, followers.get(attempt % followers.size()), timeoutMs / 2)) {
                    break;
                }
                transfer.copy()
                        .completeOnTimeout(null, RETRY_MS, TimeUnit.MILLISECONDS)
                        .get();
            }
            RaftClientReply reply = transfer.get();
            if (own.getInfo().isLeader()) {
                logFailure(reply.getException());
            }
        } catch (IOException | ExecutionException e) {
            logFailure(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// A follower refuses while it lacks the last entry, so it is safe to ask early.
    private boolean offer(RaftServer.Division own, TransportRpc rpc, RaftPeerId follower, long timeoutMs) {
        if (!own.getInfo().isLeader()) {
            return false;
        }
        var header = RaftRpcRequestProto.newBuilder()
                .setRequestorId(member.selfId.toByteString())
                .setReplyId(follower.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(member.groupId))
                .build();
        try {
            return rpc.startElection(header, timeoutMs);
        } catch (IOException e) {
            LOG.debug("voter {} does not take over the leadership", follower, e);
            return false;
        }
    }

    /// The voters that respond, longest log first. Waiting for one that is gone would only delay this node's shutdown.
    private List<RaftPeerId> followers(RaftServer.Division own, TransportRpc rpc) {
        long heardSinceMs = time.milliseconds() - own.properties().maxRpcTimeoutMs();
        return rpc.progress().entrySet().stream()
                .filter(follower -> follower.getValue().lastAnswerMs() >= heardSinceMs)
                .sorted(Comparator.comparingLong(
                        follower -> -follower.getValue().matchIndex()))
                .map(follower -> RaftPeerId.valueOf(follower.getKey()))
                .filter(follower -> own.getRaftConf().getPeer(follower) != null)
                .toList();
    }

    private static void logFailure(@Nullable Exception cause) {
        LOG.info("leadership of the metadata quorum was not handed over: {}", String.valueOf(cause));
    }
}
