package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.quorum.QuorumListener;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/// This node in its Raft group: its ids, and the parts of Ratis that run while it is a voter.
///
/// Written by [RatisQuorum], its [VoterRole] and its [RatisLifecycle] alone. Any thread may read; a part can go at
/// any time, so it is read once and then used.
final class RaftMember {

    final RaftGroupId groupId;

    /// Changes only while no log is open: a former fixed voter is added again under its directory's id.
    volatile RaftPeerId selfId;

    /// This leader is adding or removing a voter. Written by [Membership].
    final AtomicBoolean changingVoters = new AtomicBoolean();

    final ClientId clientId = ClientId.randomId();
    final AtomicLong callIds = new AtomicLong();

    volatile @Nullable RaftServer server;
    /// The server once it has started: a message that comes before would find it half open, and can spoil its start.
    volatile @Nullable GuardedServer serving;

    volatile RaftServer.@Nullable Division division;
    volatile @Nullable RatisStateMachine stateMachine;
    /// Null before the start.
    volatile @Nullable QuorumListener listener;
    /// The quorum's start has returned, so the maintenance thread may open and close the log.
    volatile boolean started;

    volatile boolean closing;
    /// Ratis is stopped until the disk has space ([FullDiskPause]). The division stays, for its voters and term.
    volatile boolean paused;
    /// The pause began before Ratis ran, so there is no division that would show this node to be a voter.
    volatile boolean pausedUnopened;

    RaftMember(RaftGroupId groupId, RaftPeerId selfId) {
        this.groupId = groupId;
        this.selfId = selfId;
    }

    /// The log, or null as long as there is none to look at: Ratis opens it while the division starts, and until then
    /// whoever looks is answered by an exception.
    @Nullable
    RaftLog log() {
        RaftServer.Division own = division;
        return own == null || serving == null ? null : own.getRaftLog();
    }

    boolean isVoter() {
        RaftServer.Division own = division;
        return own != null && own.getRaftConf().getPeer(selfId) != null;
    }
}
