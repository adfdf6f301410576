package io.moldau.metadata.quorum.ratis;

import io.moldau.common.time.Time;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.LogEntry;
import io.moldau.metadata.quorum.LogRange;
import io.moldau.metadata.quorum.QuorumDescription;
import io.moldau.metadata.quorum.QuorumState;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission;
import io.moldau.metadata.quorum.admission.LogPosition;
import io.moldau.metadata.quorum.admission.PeerAddress;
import io.moldau.metadata.quorum.admission.VoterSet;
import io.moldau.metadata.record.MetadataBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads what Ratis knows of the quorum and of this member's log. Any thread.
final class QuorumReads {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private final RaftMember member;
    private final RatisQuorumConfig config;
    private final AppliedMetadata applied;
    private final LogEntries logEntries;
    private final PeerAddresses addresses;
    private final VoterDiskProbe disk;
    private final Time time;

    /// What other controllers said, while this one is no voter.
    private volatile QuorumState observed = new QuorumState(-1, 0, false, List.of());

    private volatile @Nullable ParsedVoters parsed;

    /// Ratis' configurations are immutable.
    private record ParsedVoters(RaftConfiguration configuration, List<Voter> voters) {}

    QuorumReads(
            RaftMember member,
            RatisQuorumConfig config,
            AppliedMetadata applied,
            LogEntries logEntries,
            PeerAddresses addresses,
            VoterDiskProbe disk,
            Time time) {
        this.member = member;
        this.config = config;
        this.applied = applied;
        this.logEntries = logEntries;
        this.addresses = addresses;
        this.disk = disk;
        this.time = time;
    }

    QuorumState state() {
        RaftServer.Division own = member.division;
        if (own == null) {
            return observed;
        }
        DivisionInfo info = own.getInfo();
        boolean paused = member.paused;
        @Nullable RaftPeerId leader = paused ? null : info.getLeaderId();
        var voters = new ArrayList<Voter>();
        for (Voter voter : votersOf(own.getRaftConf())) {
            voters.add(whereItIs(voter));
        }
        return new QuorumState(
                leader == null ? -1 : Voter.nodeId(leader.toString()),
                (int) info.getCurrentTerm(),
                !paused && info.isAlive() && info.isLeader(),
                List.copyOf(voters));
    }

    private List<Voter> votersOf(RaftConfiguration configuration) {
        ParsedVoters last = parsed;
        if (last == null || !last.configuration().equals(configuration)) {
            last = new ParsedVoters(
                    configuration,
                    configuration.getCurrentPeers().stream()
                            .map(RatisQuorum::voter)
                            .toList());
            parsed = last;
        }
        return last.voters();
    }

    private Voter whereItIs(Voter voter) {
        PeerAddresses.Address address = addresses.find(voter.key());
        return address == null ? voter : new Voter(voter.nodeId(), voter.directoryId(), address.host(), address.port());
    }

    @Nullable
    LogRange readLog(long from, int maxBytes) throws IOException {
        RaftLog log = member.log();
        if (log == null) {
            return null;
        }
        long appliedIndex = applied.position().index();
        var entries = new ArrayList<LogEntry>();
        int size = 0;
        long index = from;
        for (; index <= appliedIndex && size < maxBytes; index++) {
            @Nullable LogEntryProto entry = logEntries.read(log, index);
            if (entry == null) {
                // Purged: at the first one the reader needs a snapshot, later it will find out next time.
                if (index == from) {
                    return null;
                }
                break;
            }
            if (entry.hasStateMachineLogEntry()) {
                var data = entry.getStateMachineLogEntry().getLogData();
                MetadataBatch batch = EntryFormat.decode(data);
                if (batch.getEpoch() == entry.getTerm()) {
                    entries.add(new LogEntry(index, (int) entry.getTerm(), batch, data.size()));
                    size += data.size();
                }
            }
        }
        return new LogRange(entries, index);
    }

    int termAt(long index) {
        RaftLog log = member.log();
        @Nullable TermIndex entry = log == null || index < 0 ? null : log.getTermIndex(index);
        return entry == null ? -1 : (int) entry.getTerm();
    }

    /// Whether this controller leads or knows who does.
    boolean hasLeader() {
        return hasLeader(state());
    }

    boolean hasLeader(QuorumState state) {
        return state.leading()
                || (state.leaderId() >= 0 && state.leaderId() != config.self().nodeId());
    }

    /// On the admission's thread.
    Admission.MemberState memberState() throws IOException {
        GuardedServer current = member.serving;
        try {
            return memberState(current == null ? null : current.log());
        } catch (IllegalArgumentException | IllegalStateException e) {
            LOG.debug("the metadata log is being closed", e);
            return memberState(null);
        }
    }

    private Admission.MemberState memberState(@Nullable OwnLog log) throws IOException {
        QuorumState state = state();
        return new Admission.MemberState(
                member.selfId.toString(),
                log == null ? applied.image().cluster().incarnation() : log.incarnation(),
                log == null ? 0 : log.currentTerm(),
                log == null ? LogPosition.EMPTY : GuardedServer.position(log.last()),
                log == null ? LogPosition.EMPTY : GuardedServer.position(log.committed()),
                log == null ? LogPosition.EMPTY : GuardedServer.position(log.lastApplied()),
                !applied.image().isEmpty(),
                hasLeader(state),
                state.leading(),
                state.voters().size(),
                state.voters().stream()
                        .filter(voter -> voter.nodeId() != config.self().nodeId()
                                && !voter.host().isEmpty())
                        .map(voter -> new PeerAddress(voter.host(), voter.port()))
                        .toList(),
                voterSet());
    }

    private VoterSet voterSet() {
        RaftServer.Division own = member.division;
        if (own == null || member.serving == null) {
            return VoterSet.UNKNOWN;
        }
        boolean changing = member.changingVoters.get();
        RaftConfiguration voters = own.getRaftConf();
        return new VoterSet(
                voters.getCurrentPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .toList(),
                !changing
                        && own.getInfo().isLeader()
                        && voters.getPreviousPeers().isEmpty()
                        && own.getInfo().getLastAppliedIndex() >= voters.getLogEntryIndex());
    }

    /// Null while no log is open.
    ///
    /// @param probeValidMs a voter counts as caught up for at most so long after its last passed [VoterDiskProbe]
    @Nullable
    QuorumDescription describe(long probeValidMs) {
        RaftServer.Division own = member.division;
        RaftServer current = member.server;
        RaftLog log = member.log();
        if (own == null || current == null || log == null) {
            return null;
        }
        Map<String, TransportRpc.Progress> progress =
                current.getServerRpc() instanceof TransportRpc rpc ? rpc.progress() : Map.of();
        long now = time.milliseconds();
        var voters = new ArrayList<QuorumDescription.Replica>();
        // Until a change is committed, a majority of the previous voters is needed too: a new one adds no safety yet.
        RaftConfiguration conf = own.getRaftConf();
        for (RaftPeer peer : conf.getPreviousPeers().isEmpty() ? conf.getCurrentPeers() : conf.getPreviousPeers()) {
            Voter voter = RatisQuorum.voter(peer);
            TransportRpc.Progress known = peer.getId().equals(member.selfId)
                    ? ownProgress(log, now)
                    : progress.getOrDefault(voter.key(), TransportRpc.Progress.UNKNOWN);
            voters.add(replica(voter, known, probeValidMs));
        }
        QuorumState state = state();
        return new QuorumDescription(state.leaderId(), state.epoch(), log.getLastCommittedIndex() + 1, voters);
    }

    private TransportRpc.Progress ownProgress(RaftLog log, long nowMs) {
        long probedMs = probesDisk() ? VoterDiskProbe.passedMs(disk.ageMs(), nowMs) : nowMs;
        return new TransportRpc.Progress(log.getNextIndex() - 1, nowMs, nowMs, probedMs);
    }

    private static QuorumDescription.Replica replica(Voter voter, TransportRpc.Progress known, long probeValidMs) {
        return new QuorumDescription.Replica(
                voter.nodeId(),
                voter.directoryId(),
                known.lastAnswerMs() < 0 ? -1 : known.matchIndex() + 1,
                known.lastAnswerMs(),
                known.probedMs() < 0 ? -1 : Math.min(known.lastCaughtUpMs(), known.probedMs() + probeValidMs));
    }

    /// No decision depends on the disk of a sole voter until another one joins, so an idle single node writes nothing.
    boolean probesDisk() {
        RaftServer.Division own = member.division;
        return own != null
                && member.serving != null
                && (member.changingVoters.get()
                        || own.getRaftConf().getCurrentPeers().size() != 1);
    }

    long leadingSinceMs() {
        RaftServer.Division own = member.division;
        return own == null || !own.getInfo().isLeader()
                ? -1
                : time.milliseconds() - own.getInfo().getRoleInfoProto().getRoleElapsedTimeMs();
    }

    void observed(int leaderId, int epoch) {
        observed = new QuorumState(leaderId, epoch, false, List.of());
    }
}
