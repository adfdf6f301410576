package io.moldau.metadata.quorum.ratis;

import io.moldau.common.time.Time;
import java.io.IOException;
import java.util.Comparator;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives this node's leadership to the best follower. Thread-safe.
final class LeaderHandover {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private final RaftMember member;
    private final RatisQuorumConfig config;
    private final Time time;

    LeaderHandover(RaftMember member, RatisQuorumConfig config, Time time) {
        this.member = member;
        this.config = config;
        this.time = time;
    }

    void resign(long timeoutMs) {
        RaftServer current = member.server;
        RaftServer.Division own = member.division;
        if (current == null
                || own == null
                || !own.getInfo().isLeader()
                || own.getRaftConf().getCurrentPeers().size() < 2) {
            return;
        }
        RaftPeerId best = bestFollower(current);
        if (best == null) {
            return;
        }
        try {
            RaftClientReply reply = current.transferLeadership(new TransferLeadershipRequest(
                    member.clientId, member.selfId, member.groupId, member.callIds.incrementAndGet(), best, timeoutMs));
            if (!reply.isSuccess()) {
                LOG.info(
                        "leadership of the metadata quorum was not handed over: {}",
                        String.valueOf(reply.getException()));
            }
        } catch (IOException e) {
            LOG.info("leadership of the metadata quorum was not handed over: {}", e.getMessage());
        }
    }

    /// The follower that has most of the log, out of those that answer: waiting for one that is gone would only delay
    /// this node's own end.
    private @Nullable RaftPeerId bestFollower(RaftServer current) {
        if (!(current.getServerRpc() instanceof TransportRpc rpc)) {
            return null;
        }
        long heardSinceMs = time.milliseconds() - config.rpcTimeoutMaxMs();
        return rpc.progress().entrySet().stream()
                .filter(follower -> follower.getValue().lastAnswerMs() >= heardSinceMs)
                .max(Comparator.comparingLong(follower -> follower.getValue().matchIndex()))
                .map(follower -> RaftPeerId.valueOf(follower.getKey()))
                .orElse(null);
    }
}
