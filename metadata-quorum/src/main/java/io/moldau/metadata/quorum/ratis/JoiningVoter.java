package io.moldau.metadata.quorum.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Votes for a controller whose log does not yet show that it was added to the voters.
///
/// Ratis keeps such a server in the state STARTING, where it refuses vote requests, until a leader addresses it as a
/// voter. The others can commit the addition without it. If the leader fails then, they may need its vote to elect the
/// next one. Thread-safe.
final class JoiningVoter {

    private final RaftServer.Division division;

    JoiningVoter(RaftServer.Division division) {
        this.division = division;
    }

    boolean isJoining() {
        return division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING;
    }

    /// Ratis decides and stores every binding vote. It is started no earlier than necessary, because a running server
    /// that is not among the voters in its log closes at its first election timeout.
    ///
    /// @param upToDate whether the candidate's log is at least as recent as this one
    RequestVoteReplyProto vote(RequestVoteRequestProto request, boolean upToDate) throws IOException {
        long term = division.getInfo().getCurrentTerm();
        boolean listed = division.getRaftConf().getPeer(division.getId()) != null;
        RaftRpcRequestProto header = request.getServerRequest();
        if (listed || (upToDate && !request.getPreVote() && request.getCandidateTerm() > term)) {
            start(header);
            return division.getRaftServer().requestVote(request);
        }
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(header.getReplyId())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setCallId(header.getCallId())
                        .setSuccess(upToDate && request.getPreVote()))
                .setTerm(term)
                .build();
    }

    /// Only a heartbeat starts Ratis. This one changes neither term, log nor commit index. If no leader is known, the
    /// candidate counts as leader until the vote or the election timeout.
    private void start(RaftRpcRequestProto header) throws IOException {
        DivisionInfo info = division.getInfo();
        long term = info.getCurrentTerm();
        @Nullable RaftPeerId leader = info.getLeaderId();
        division.getRaftServer()
                .appendEntries(AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(header.toBuilder()
                                .setRequestorId(leader == null ? header.getRequestorId() : leader.toByteString()))
                        .setLeaderTerm(term)
                        .setLeaderCommit(-1)
                        .build());
    }
}
