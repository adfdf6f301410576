package io.moldau.metadata.quorum.ratis;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This member as [LeaderWatch] sees it.
final class WatchedMember implements LeaderWatch.Quorum {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private final RaftMember member;

    WatchedMember(RaftMember member) {
        this.member = member;
    }

    @Override
    public LeaderWatch.@Nullable Leader leader() {
        RaftServer.Division own = member.division;
        if (own == null || member.closing || !own.getInfo().isFollower()) {
            return null;
        }
        long term = own.getInfo().getCurrentTerm();
        @Nullable RaftPeerId leader = own.getInfo().getLeaderId();
        return leader == null || leader.equals(member.selfId) ? null : new LeaderWatch.Leader(leader.toString(), term);
    }

    @Override
    public long leadsIn() {
        RaftServer.Division own = member.division;
        return own != null && !member.closing && own.getInfo().isLeader()
                ? own.getInfo().getCurrentTerm()
                : -1;
    }

    @Override
    public PeerNote note(LeaderWatch.Leader leader) {
        RaftLog log = member.log();
        @Nullable TermIndex last = log == null ? null : log.getLastEntryTermIndex();
        return new PeerNote(
                leader.term(),
                leader.key(),
                self(),
                last == null ? 0 : last.getTerm(),
                last == null ? -1 : last.getIndex());
    }

    @Override
    public Collection<String> voters() {
        RaftServer.Division own = member.division;
        return own == null
                ? List.of()
                : own.getRaftConf().getCurrentPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .toList();
    }

    @Override
    public String self() {
        return member.selfId.toString();
    }

    /// Ratis lets the leader name its successor; here the successor does it in the name of the leader that is gone.
    @Override
    public void stand(LeaderWatch.Leader leader) {
        GuardedServer current = member.serving;
        RaftLog log = member.log();
        @Nullable TermIndex last = log == null ? null : log.getLastEntryTermIndex();
        if (current == null || last == null) {
            return;
        }
        try {
            boolean standing = current.startElection(StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(RaftRpcRequestProto.newBuilder()
                                    .setRequestorId(ByteString.copyFromUtf8(leader.key()))
                                    .setReplyId(ByteString.copyFromUtf8(self()))
                                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(member.groupId))
                                    .setCallId(member.callIds.incrementAndGet()))
                            .setLeaderLastEntry(TermIndexProto.newBuilder()
                                    .setTerm(last.getTerm())
                                    .setIndex(last.getIndex()))
                            .build())
                    .getServerReply()
                    .getSuccess();
            LOG.info("standing for election as the process of leader {} is gone: {}", leader, standing);
        } catch (IOException e) {
            LOG.info("this node cannot stand for election: {}", e.getMessage());
        }
    }
}
