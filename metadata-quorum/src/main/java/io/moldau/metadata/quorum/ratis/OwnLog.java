package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// What this voter's open log says about its history. Thread-safe; may read the disk.
final class OwnLog {

    private final RaftServer.Division division;
    private final AppliedMetadata applied;
    private final LogEntries entries;
    private final LogBatches batches;
    private final TermIndex markedAtStart;

    /// @param mark the commit mark at the start: Ratis itself knows of no commit until it hears from a leader
    OwnLog(RaftServer.Division division, AppliedMetadata applied, LogEntries entries, CommitMark.@Nullable Mark mark) {
        this.division = division;
        this.applied = applied;
        this.entries = entries;
        this.markedAtStart = mark == null ? TermIndex.INITIAL_VALUE : TermIndex.valueOf(mark.term(), mark.index());
        this.batches = new LogBatches(
                applied, this::entry, this::termAt, () -> committed().getIndex());
    }

    long currentTerm() {
        return division.getInfo().getCurrentTerm();
    }

    boolean hasLeader(String key) {
        return division.getInfo().getLeaderId() instanceof RaftPeerId leader
                && leader.toString().equals(key);
    }

    /// For a key that is not among this follower's voters, one that is: its own if possible. Otherwise null.
    @Nullable
    RaftPeerId substituteFor(String key) {
        RaftConfiguration voters = division.getRaftConf();
        if (division.getInfo().isLeader() || voters.getPeer(RaftPeerId.valueOf(key)) != null) {
            return null;
        }
        List<RaftPeerId> known =
                voters.getCurrentPeers().stream().map(RaftPeer::getId).toList();
        return known.contains(division.getId())
                ? division.getId()
                : known.stream().findFirst().orElse(null);
    }

    /// The last entry that Ratis has applied since the start.
    TermIndex lastApplied() {
        @Nullable TermIndex last = division.getStateMachine().getLastAppliedTermIndex();
        return last == null ? TermIndex.INITIAL_VALUE : last;
    }

    /// The index of the last entry that is fsynced.
    long flushed() {
        return division.getRaftLog().getFlushIndex();
    }

    /// The last entry that is known to be committed.
    TermIndex committed() {
        TermIndex last = lastApplied();
        return last.getIndex() >= markedAtStart.getIndex() ? last : markedAtStart;
    }

    /// The last entry, which may be in a snapshot.
    TermIndex last() {
        @Nullable TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        TermIndex committed = committed();
        return last == null || last.getIndex() < committed.getIndex() ? committed : last;
    }

    /// -1 if the log does not hold that entry.
    long termAt(long index) {
        @Nullable TermIndex entry = index < 0 ? null : division.getRaftLog().getTermIndex(index);
        return entry == null ? -1 : entry.getTerm();
    }

    /// The entry, or null if the log does not hold it.
    @Nullable
    LogEntryProto entry(long index) throws IOException {
        return entries.read(division.getRaftLog(), index);
    }

    /// Removes this entry and all later ones, durably. Only a follower may, and not beside an append.
    void truncate(long index) throws IOException {
        IOUtils.getFromFuture(division.getRaftLog().truncate(index), () -> "truncating the metadata log at " + index);
    }

    AppliedMetadata.Position position() {
        return applied.position();
    }

    LogEntries entries() {
        return entries;
    }

    LogBatches batches() {
        return batches;
    }

    /// Whether this log continues that incarnation after a recovery.
    boolean supersedes(Uuid incarnation) {
        return applied.image().history().recovery().supersedes(incarnation);
    }

    /// The incarnation in this log, committed or not; zero if there is none.
    Uuid incarnation() throws IOException {
        return incarnationUpTo(Long.MAX_VALUE);
    }

    /// The incarnation that this voter can never leave; zero if there is none.
    Uuid committedIncarnation() throws IOException {
        return incarnationUpTo(committed().getIndex());
    }

    private Uuid incarnationUpTo(long lastIndex) throws IOException {
        Uuid known = applied.image().cluster().incarnation();
        if (!known.equals(Uuid.ZERO)) {
            return known;
        }
        // Without a snapshot the log is whole, and its first batch founded the cluster.
        LogEntryProto entry;
        for (long index = 0; index <= lastIndex && (entry = entry(index)) != null; index++) {
            if (entry.hasStateMachineLogEntry()) {
                return EntryFormat.decode(entry.getStateMachineLogEntry().getLogData()).getRecordsList().stream()
                        .filter(MetadataRecord::hasCluster)
                        .map(record -> MetadataRecords.uuid(record.getCluster().getIncarnation()))
                        .findFirst()
                        .orElse(Uuid.ZERO);
            }
        }
        return Uuid.ZERO;
    }
}
