package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.MetadataProvenance;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// Refuses Raft messages that would overwrite committed entries of this voter.
///
/// Raft assumes that no voter ever forgets. After disks were replaced or restored that does not hold, and a leader may
/// come with another history. Ratis would truncate the log for it, or take equal terms and indexes for equal entries.
///
/// One for each Ratis server. Thread-safe.
final class LogGuard {

    private static final String SUBJECT = "metadata quorum";

    private final OwnLog log;
    private final TruncatedEntries truncated;
    private final Hazards hazards;
    private final Path directory;
    /// The term of a leader whose log contradicts this one; not each of its messages shows that. Forgotten at an
    /// election, since voters with the right log can use that term too.
    private volatile long divergedTerm = -1;

    LogGuard(OwnLog log, Hazards hazards, Path directory) {
        this.log = log;
        this.truncated = new TruncatedEntries(directory);
        this.hazards = hazards;
        this.directory = directory;
    }

    void check(RequestVoteRequestProto request) throws IOException {
        divergedTerm = -1;
        if (isForeign(RaftStamp.incarnation(request))) {
            throw new IOException("the candidate's log is not of incarnation " + log.committedIncarnation());
        }
    }

    /// Also keeps a copy of what the leader may lack.
    void check(InstallSnapshotRequestProto request) throws IOException {
        checkIncarnation(request.getServerRequest(), RaftStamp.incarnation(request));
        if (request.getLeaderTerm() < log.currentTerm()) {
            return;
        }
        TermIndex snapshot = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
        TermIndex committed = log.committed();
        if (request.getLeaderTerm() == divergedTerm
                || contradicts(snapshot, RaftStamp.identity(request), List.of())
                || (snapshot.getIndex() > committed.getIndex() && snapshot.getTerm() < committed.getTerm())) {
            throw diverged(request.getServerRequest(), request.getLeaderTerm());
        }
        LeaderHistory history = RaftStamp.history(request);
        if (history == null) {
            return;
        }
        LeaderHistory.Batch lastCommitted = log.batches().lastBatchUpTo(committed.getIndex());
        if (history.lacks(lastCommitted)) {
            throw diverged(request.getServerRequest(), request.getLeaderTerm());
        }
        LeaderHistory.Batch last = log.batches().lastBatchUpTo(log.last().getIndex());
        MetadataProvenance leaders = RaftStamp.provenance(request);
        // What an observer has fetched beyond the snapshot is not replaced.
        if (lastCommitted.highestOffset() <= snapshot.getIndex() && history.mayLack(lastCommitted, leaders)) {
            keepAll(request.getLeaderTerm());
        } else if (history.lacks(last) || history.mayLack(last, leaders)) {
            keepUncommitted(request.getLeaderTerm());
        }
    }

    private void keepAll(long leaderTerm) throws IOException {
        try {
            truncated.keepAll(log, leaderTerm);
        } catch (IOException e) {
            // An interrupt means that the log is closing, after which nothing would clear the hazard.
            if (!Thread.currentThread().isInterrupted()) {
                hazards.raise(
                        Hazard.STALE_METADATA,
                        SUBJECT,
                        "The leader's snapshot may lack committed metadata. " + e.getMessage());
            }
            throw e;
        }
    }

    /// Keeps a copy before a removal by a leader that this voter has not followed: once it has fetched metadata as an
    /// observer, its own log is no longer compared with anything.
    ///
    /// @return what any metadata that continues this log contains; none if that is unknown
    MetadataPosition beforeRemoval() throws IOException {
        keepAll(log.currentTerm());
        // Nothing would clear it once the log is closed. The observer reports a conflict from then on.
        hazards.clear(Hazard.STALE_METADATA, SUBJECT);
        LeaderHistory.Batch last = log.batches().lastBatchUpTo(log.committed().getIndex());
        return last.activationId().equals(Uuid.ZERO)
                ? MetadataPosition.NONE
                : new MetadataPosition(log.committedIncarnation(), last.activationId(), 0, last.lowestOffset());
    }

    /// Copies the entries beyond the known commit aside, before a snapshot replaces them.
    void keepUncommitted(long leaderTerm) throws IOException {
        truncated.keep(log, log.committed().getIndex() + 1, leaderTerm);
    }

    /// Also keeps a copy of the entries that Ratis is about to truncate for this request.
    void check(AppendEntriesRequestProto request) throws IOException {
        checkIncarnation(request.getServerRequest(), RaftStamp.incarnation(request));
        if (request.getLeaderTerm() < log.currentTerm()) {
            // A deposed leader may differ in anything. Ratis responds with the newer term.
            return;
        }
        LogEntryProto conflict = firstConflict(request);
        if (request.getLeaderTerm() == divergedTerm
                || (request.hasPreviousLog()
                        && contradicts(
                                TermIndex.valueOf(request.getPreviousLog()),
                                RaftStamp.identity(request),
                                request.getEntriesList()))
                || reusesTerm(request)
                || (conflict != null && conflict.getIndex() <= log.committed().getIndex())) {
            throw diverged(request.getServerRequest(), request.getLeaderTerm());
        }
        if (conflict != null) {
            truncated.keep(log, conflict.getIndex(), request.getLeaderTerm());
        }
        if (request.hasPreviousLog()
                && log.termAt(request.getPreviousLog().getIndex())
                        == request.getPreviousLog().getTerm()) {
            agreed();
        }
    }

    /// Whether this voter has applied an entry of that leader's term, and refuses none.
    boolean isFollowing(String leaderKey) {
        return divergedTerm < 0 && log.hasLeader(leaderKey) && log.lastApplied().getTerm() == log.currentTerm();
    }

    /// This log is the leader's, or agrees with it.
    void agreed() {
        divergedTerm = -1;
        hazards.clear(Hazard.FOREIGN_METADATA, SUBJECT);
        hazards.clear(Hazard.STALE_METADATA, SUBJECT);
    }

    private @Nullable LogEntryProto firstConflict(AppendEntriesRequestProto request) {
        for (LogEntryProto entry : request.getEntriesList()) {
            long term = log.termAt(entry.getIndex());
            if (term >= 0 && term != entry.getTerm()) {
                return entry;
            }
        }
        return null;
    }

    /// Ratis skips an entry whose term and index it has, whatever is in it, and appends those that follow.
    private boolean reusesTerm(AppendEntriesRequestProto request) throws IOException {
        for (LogEntryProto entry : request.getEntriesList()) {
            if (log.termAt(entry.getIndex()) == entry.getTerm()
                    && log.entry(entry.getIndex()) instanceof LogEntryProto own
                    && !batchData(own).equals(batchData(entry))) {
                return true;
            }
        }
        return false;
    }

    /// Empty for a change of term or of voters.
    private static ByteString batchData(LogEntryProto entry) {
        return entry.getStateMachineLogEntry().getLogData();
    }

    /// @param theirs of the leader's log up to that entry
    /// @param following the leader's entries after it
    private boolean contradicts(TermIndex entry, BatchIdentity theirs, List<LogEntryProto> following)
            throws IOException {
        long index = entry.getIndex();
        boolean mustAgree = index <= log.committed().getIndex() || log.termAt(index) == entry.getTerm();
        return contradictsCommitted(entry.getTerm(), index)
                || (mustAgree && log.batches().identityAt(index).contradicts(theirs))
                || (mustAgree && log.batches().contradictsActivationIn(following, index));
    }

    private boolean contradictsCommitted(long term, long index) {
        TermIndex committed = log.committed();
        long own = index == committed.getIndex() ? committed.getTerm() : log.termAt(index);
        // Terms only rise within a log, so a purged entry had at most the term of the last committed one.
        return index <= committed.getIndex() && (own >= 0 ? own != term : term > committed.getTerm());
    }

    /// @param theirs null if the sender's release does not say
    private boolean isForeign(@Nullable Uuid theirs) throws IOException {
        Uuid ours = log.committedIncarnation();
        return theirs != null && !ours.equals(Uuid.ZERO) && !ours.equals(theirs);
    }

    private void checkIncarnation(RaftRpcRequestProto header, @Nullable Uuid theirs) throws IOException {
        if (!isForeign(theirs)) {
            return;
        }
        String cause = "Controller " + header.getRequestorId().toStringUtf8()
                + " leads another incarnation of the cluster (" + theirs + ") than the one in " + directory + " ("
                + log.committedIncarnation() + ").";
        // Without any it is a leader that was deposed while the cluster was founded, or one that soon has another.
        // One that a recovery has replaced is about to be fenced, and raises a hazard of its own.
        if (theirs != null && !theirs.equals(Uuid.ZERO) && !log.supersedes(theirs)) {
            hazards.raise(Hazard.FOREIGN_METADATA, SUBJECT, cause + remedy());
        }
        throw new IOException(cause);
    }

    private IOException diverged(RaftRpcRequestProto header, long leaderTerm) {
        divergedTerm = leaderTerm;
        String cause = "Controller " + header.getRequestorId().toStringUtf8()
                + " leads without metadata changes that are committed in " + directory
                + ": controllers were restored from older copies.";
        hazards.raise(Hazard.STALE_METADATA, SUBJECT, cause + remedy());
        return new IOException(cause);
    }

    private String remedy() {
        return " This controller keeps its log and follows no leader. Do not delete " + directory
                + ": it may be the only copy. Start the other controllers with their latest directories. If those"
                + " are lost and the cluster has controller.quorum.voters, continue with this log: stop the others,"
                + " move their metadata directories aside, start them, and run 'moldau quorum resume' on as many"
                + " of them as a majority needs (one, with three voters)."
                + " Without that setting only their metadata can continue: leave them running, move this directory"
                + " aside, and add this controller as a new voter. A node that has followed the abandoned history"
                + " refuses the other: see 'moldau metadata accept --help'.";
    }
}
