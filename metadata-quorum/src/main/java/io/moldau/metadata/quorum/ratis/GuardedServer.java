package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission;
import io.moldau.metadata.quorum.admission.CatchUp;
import io.moldau.metadata.quorum.admission.LogPosition;
import io.moldau.metadata.quorum.transport.RaftMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// A started Ratis server behind the checks that Ratis lacks: every message between it and other voters passes here.
///
/// Thread-safe. Its methods may wait for the disk, so no network thread calls them.
final class GuardedServer {

    private final RaftServer.Division division;
    private final RaftServer server;
    private final JoiningVoter joining;
    private final OwnLog log;
    private final LogGuard guard;
    private final Admission admission;
    private final RaftNames names;
    private final VoteSealing votes;
    private final VoterDiskProbe disk;
    private final BooleanSupplier changingVoters;
    private final LogWrites writes = new LogWrites();
    private final CatchUp catchUp = new CatchUp();
    private volatile MetadataPosition committedAtShutdown = MetadataPosition.NONE;

    /// @param changingVoters whether this leader is adding or removing a voter
    GuardedServer(
            RaftServer.Division division,
            OwnLog log,
            LogGuard guard,
            Admission admission,
            RaftNames names,
            VoteSealing votes,
            VoterDiskProbe disk,
            BooleanSupplier changingVoters) {
        this.division = division;
        this.server = division.getRaftServer();
        this.joining = new JoiningVoter(division);
        this.log = log;
        this.guard = guard;
        this.admission = admission;
        this.names = names;
        this.votes = votes;
        this.disk = disk;
        this.changingVoters = changingVoters;
    }

    OwnLog log() {
        return log;
    }

    LogGuard guard() {
        return guard;
    }

    /// See [CatchUp].
    boolean hasCaughtUp() {
        LogPosition applied = position(log.lastApplied());
        RaftConfiguration voters = division.getRaftConf();
        return catchUp.isReached(
                applied,
                division.getInfo().isLeader(),
                log.currentTerm(),
                voters.getPeer(server.getId()) != null
                        && voters.getPreviousPeers().isEmpty()
                        && applied.index() >= voters.getLogEntryIndex());
    }

    /// A leader does not list this voter, so Ratis is about to close the log, which cannot be read afterwards.
    void beforeShutdown() throws IOException {
        committedAtShutdown = guard.beforeRemoval();
    }

    /// None before [#beforeShutdown].
    MetadataPosition committedAtShutdown() {
        return committedAtShutdown;
    }

    // ---- What this voter sends.

    /// @throws IOException if this voter may not stand for election
    RequestVoteRequestProto stamped(RequestVoteRequestProto request) throws IOException {
        checkMayStand();
        return request.toBuilder()
                .setUnknownFields(RaftStamp.of(log.incarnation()))
                .build();
    }

    AppendEntriesRequestProto stamped(AppendEntriesRequestProto request) throws IOException {
        BatchIdentity previous = request.hasPreviousLog()
                ? log.batches().identityAt(request.getPreviousLog().getIndex())
                : BatchIdentity.UNKNOWN;
        var stamp = RaftStamp.withIdentity(log.incarnation(), previous);
        boolean requestsProbe = request.getEntriesCount() == 0 && changingVoters.getAsBoolean();
        return request.toBuilder()
                .setUnknownFields(requestsProbe ? RaftStamp.withProbeRequest(stamp) : stamp)
                .build();
    }

    InstallSnapshotRequestProto stamped(InstallSnapshotRequestProto request) throws IOException {
        InstallSnapshotRequestProto.SnapshotChunkProto chunk = request.getSnapshotChunk();
        AppliedMetadata.Position applied = log.position();
        // Ratis takes no later chunk of a transfer whose first one was refused.
        return request.toBuilder()
                .setUnknownFields(
                        chunk.getRequestIndex() == 0
                                ? RaftStamp.withHistory(
                                        log.incarnation(),
                                        log.batches()
                                                .identityAt(chunk.getTermIndex().getIndex()),
                                        new LeaderHistory(
                                                applied.image().history().activations(), applied.index()),
                                        applied.image().provenance())
                                : RaftStamp.of(log.incarnation()))
                .build();
    }

    // ---- What others send.

    CompletableFuture<ByteBuffer> handle(RaftMessage kind, ByteBuffer request) throws IOException {
        return switch (kind) {
            case APPEND, HEARTBEAT ->
                append(RaftBytes.parse(AppendEntriesRequestProto.parser(), request))
                        .thenApply(reply -> RaftBytes.answer(withProbeAge(reply)));
            case SNAPSHOT ->
                snapshot(RaftBytes.parse(InstallSnapshotRequestProto.parser(), request))
                        .thenApply(RaftBytes::answer);
            case VOTE ->
                CompletableFuture.completedFuture(
                        RaftBytes.answer(vote(RaftBytes.parse(RequestVoteRequestProto.parser(), request))));
            case START_ELECTION ->
                CompletableFuture.completedFuture(RaftBytes.answer(
                        startElection(RaftBytes.parse(StartLeaderElectionRequestProto.parser(), request))));
            case WATCH, LEADER_GONE, PREPARE_TO_JOIN, STATUS, REMOVED ->
                throw new IOException(kind + " is not handled here");
        };
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        checkAddressee(request.getServerRequest(), RaftStamp.incarnation(request));
        checkLeader(request.getLeaderTerm(), RaftStamp.incarnation(request));
        if (RaftStamp.requestsProbe(request)) {
            disk.request();
        }
        if (request.getEntriesCount() > 0) {
            return writes.write(request.getEntries(0).getIndex(), () -> checkedAppend(request));
        }
        if (request.hasPreviousLog()) {
            writes.awaitDurable(request.getPreviousLog().getIndex());
            return checkedAppend(request);
        }
        // Ratis would commit entry 0 without having compared it with the leader's.
        guard.check(request);
        return server.appendEntriesAsync(request.toBuilder().setLeaderCommit(-1).build());
    }

    private AppendEntriesReplyProto withProbeAge(AppendEntriesReplyProto reply) {
        return reply.toBuilder()
                .setUnknownFields(RaftStamp.ofProbeAge(disk.ageMs()))
                .build();
    }

    private CompletableFuture<AppendEntriesReplyProto> checkedAppend(AppendEntriesRequestProto request)
            throws IOException {
        guard.check(request);
        long committed = commitOfLeader(request);
        admission.heardFromLeader(request.getLeaderTerm(), committed);
        catchUp.heardFromLeader(request.getLeaderTerm(), committed);
        return server.appendEntriesAsync(request).thenCompose(this::ifDurable);
    }

    /// Ratis limits `leaderCommit` to the end of the request, however far the follower is behind.
    private static long commitOfLeader(AppendEntriesRequestProto request) {
        return request.getCommitInfosList().stream()
                .filter(info -> info.getServer()
                        .getId()
                        .equals(request.getServerRequest().getRequestorId()))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .reduce(request.getLeaderCommit(), Math::max);
    }

    /// After a write has failed its entries are still in memory, where Ratis finds them for the leader's repeat.
    private CompletableFuture<AppendEntriesReplyProto> ifDurable(AppendEntriesReplyProto reply) {
        return reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
                        && reply.getMatchIndex() > log.flushed()
                ? CompletableFuture.failedFuture(new IOException("entry " + reply.getMatchIndex() + " is not fsynced"))
                : CompletableFuture.completedFuture(reply);
    }

    /// Takes its turn among the writes, as Ratis drops those that are queued when it installs a snapshot.
    private CompletableFuture<InstallSnapshotReplyProto> snapshot(InstallSnapshotRequestProto request)
            throws IOException {
        checkAddressee(request.getServerRequest(), RaftStamp.incarnation(request));
        checkLeader(request.getLeaderTerm(), RaftStamp.incarnation(request));
        return writes.write(request.getSnapshotChunk().getTermIndex().getIndex(), () -> {
            guard.check(request);
            if (request.getSnapshotChunk().getDone()) {
                truncateConflictWith(request);
            }
            InstallSnapshotReplyProto reply = server.installSnapshot(request);
            if (request.getSnapshotChunk().getDone()) {
                names.syncSnapshots();
            }
            return CompletableFuture.completedFuture(reply);
        });
    }

    /// Ratis keeps a segment that reaches beyond the snapshot. Its entries that were never committed would then pass
    /// for committed ones. Earlier entries may be committed, so they stay until the snapshot is installed.
    private void truncateConflictWith(InstallSnapshotRequestProto request) throws IOException {
        TermIndexProto last = request.getSnapshotChunk().getTermIndex();
        long ownTerm = log.termAt(last.getIndex());
        if (ownTerm < 0
                || ownTerm == last.getTerm()
                || last.getIndex() <= log.committed().getIndex()) {
            return;
        }
        if (request.getLeaderTerm() > log.currentTerm()) {
            // This voter may still lead an earlier term. The next heartbeat ends that.
            throw new IOException("this voter does not follow term " + request.getLeaderTerm() + " yet");
        }
        if (request.getLeaderTerm() == log.currentTerm()) {
            guard.keepUncommitted(request.getLeaderTerm());
            log.truncate(last.getIndex());
        }
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        checkAddressee(request.getServerRequest(), RaftStamp.incarnation(request));
        guard.check(request);
        admission.leadershipInDoubt();
        LogPosition candidate = position(request.getCandidateLastEntry());
        if (!admission.mayVoteFor(candidate)) {
            throw new IOException("this voter is recovering, or knows of committed entries that the candidate lacks");
        }
        RequestVoteReplyProto reply = joining.isJoining()
                ? joining.vote(recognized(request), candidate.reaches(position(log.last())))
                : server.requestVote(recognized(request));
        votes.answering(request, reply);
        // A candidate ignores the vote of an empty log (RATIS-1995). That would also hit a founder that has no entry
        // yet and a voter that an operator resumed; the admission has already decided whose vote counts.
        return reply.toBuilder().clearLastEntry().build();
    }

    /// Ratis refuses a candidate that is not among the voters in its log. A voter that was down while others
    /// were added would then block every election that needs its vote. For such a candidate with a longer log,
    /// Ratis is asked in the name of a voter that it knows, and compares terms and logs. [VoteMark] has the real
    /// candidate, and refuses any other in that term.
    private RequestVoteRequestProto recognized(RequestVoteRequestProto request) {
        RaftRpcRequestProto header = request.getServerRequest();
        String candidate = header.getRequestorId().toStringUtf8();
        RaftPeerId substitute = log.substituteFor(candidate);
        if (Voter.isFixed(candidate)
                || substitute == null
                || position(log.last()).reaches(position(request.getCandidateLastEntry()))) {
            return request;
        }
        return request.toBuilder()
                .setServerRequest(header.toBuilder().setRequestorId(substitute.toByteString()))
                .build();
    }

    StartLeaderElectionReplyProto startElection(StartLeaderElectionRequestProto request) throws IOException {
        checkAddressee(request.getServerRequest(), null);
        checkMayStand();
        return server.startLeaderElection(request);
    }

    private void checkMayStand() throws IOException {
        admission.leadershipInDoubt();
        if (!admission.mayStand(position(log.last()))) {
            throw new IOException("this voter is recovering, or lacks committed entries");
        }
    }

    private void checkLeader(long term, @Nullable Uuid incarnation) throws IOException {
        if (!admission.mayFollow(term, incarnation)) {
            throw new IOException("this voter lost its log, and has not heard from enough others to trust a leader");
        }
    }

    /// Ratis does not check this. After addresses have changed, one voter would be counted as two.
    private void checkAddressee(RaftRpcRequestProto header, @Nullable Uuid incarnation) throws IOException {
        String addressee = header.getReplyId().toStringUtf8();
        boolean ownKey = addressee.equals(server.getId().toString());
        if (!isOwnGroup(header) || isForeign(incarnation)) {
            admission.addressedByAnotherCluster(addressee, ownKey);
        }
        if (!ownKey) {
            throw new IOException("this is controller " + server.getId() + ", not " + addressee);
        }
    }

    /// With `moldau.cluster.id` set, a cluster that is founded again has the same Raft group.
    private boolean isForeign(@Nullable Uuid theirs) throws IOException {
        if (theirs == null || theirs.equals(Uuid.ZERO) || log.supersedes(theirs)) {
            return false;
        }
        Uuid own = log.committedIncarnation();
        return !own.equals(Uuid.ZERO) && !own.equals(theirs);
    }

    private boolean isOwnGroup(RaftRpcRequestProto header) {
        for (RaftGroupId group : server.getGroupIds()) {
            if (!group.toByteString().equals(header.getRaftGroupId().getId())) {
                return false;
            }
        }
        return true;
    }

    /// Ratis sends term 0 and index 0 for an empty log.
    private static LogPosition position(TermIndexProto entry) {
        return entry.getTerm() == 0 ? LogPosition.EMPTY : new LogPosition(entry.getTerm(), entry.getIndex());
    }

    static LogPosition position(TermIndex entry) {
        return position(entry.toProto());
    }
}
