package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataHistory.Activation;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// What this voter's open log says about its history. Thread-safe; may read the disk.
final class OwnLog {

    /// Epoch, controller and time of creation come first in a batch.
    private static final int FINGERPRINT_BYTES = 64;

    private final RaftServer.Division division;
    private final AppliedMetadata applied;
    private final LogEntries entries;
    private final TermIndex markedAtStart;

    /// @param mark the commit mark at the start: Ratis itself knows of no commit until it hears from a leader
    OwnLog(RaftServer.Division division, AppliedMetadata applied, LogEntries entries, CommitMark.@Nullable Mark mark) {
        this.division = division;
        this.applied = applied;
        this.entries = entries;
        this.markedAtStart = mark == null ? TermIndex.INITIAL_VALUE : TermIndex.valueOf(mark.term(), mark.index());
    }

    long currentTerm() {
        return division.getInfo().getCurrentTerm();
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

    LogEntries entries() {
        return entries;
    }

    /// Of the last batch up to that index. The metadata's list of activations covers what was purged.
    BatchIdentity identityAt(long index) throws IOException {
        AppliedMetadata.Position position = applied.position();
        long at = index;
        LogEntryProto entry = entry(at);
        while (entry != null && !entry.hasStateMachineLogEntry()) {
            entry = entry(--at);
        }
        if (entry == null) {
            return at > position.index()
                    ? BatchIdentity.UNKNOWN
                    : new BatchIdentity(null, activationsAt(position.image(), at));
        }
        Uuid activation = activationOf(entry, position);
        return new BatchIdentity(fingerprint(entry), activation.equals(Uuid.ZERO) ? List.of() : List.of(activation));
    }

    private static int fingerprint(LogEntryProto batch) {
        ByteString data = batch.getStateMachineLogEntry().getLogData();
        var crc = new CRC32C();
        crc.update(data.substring(0, Math.min(FINGERPRINT_BYTES, data.size())).toByteArray());
        return (int) crc.getValue() ^ data.size();
    }

    /// For an entry that is purged, and so may or may not have been a batch.
    private static List<Uuid> activationsAt(MetadataImage image, long index) {
        MetadataHistory history = image.history();
        Activation last = history.activationAt(index);
        if (last == null) {
            return List.of();
        }
        if (index >= image.offset() || last.previousOffset() < 0) {
            return List.of(last.id());
        }
        // The entry may be the change of term that precedes this activation's first batch.
        Activation earlier = history.activationAt(last.previousOffset());
        return earlier == null ? List.of() : List.of(earlier.id(), last.id());
    }

    /// Zero if unknown. A term has one activation, in its first batch, so at most that batch is decoded.
    private Uuid activationOf(LogEntryProto batch, AppliedMetadata.Position position) throws IOException {
        MetadataHistory history = position.image().history();
        if (batch.getIndex() <= position.index()) {
            return history.activationAt(batch.getIndex()) instanceof Activation known ? known.id() : Uuid.ZERO;
        }
        long at = startOfTerm(batch, position.index() + 1);
        LogEntryProto first = entry(at);
        while (first != null && !first.hasStateMachineLogEntry()) {
            first = entry(++at);
        }
        return first == null
                ? Uuid.ZERO
                : activationIn(first, position.term() == batch.getTerm() ? history.lastActivationId() : Uuid.ZERO);
    }

    /// A binary search: after a start, all entries since the snapshot are not applied, and each heartbeat asks.
    private long startOfTerm(LogEntryProto entry, long lowestIndex) {
        long low = lowestIndex;
        long high = entry.getIndex();
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (termAt(middle) < entry.getTerm()) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static Uuid activationIn(LogEntryProto batch, Uuid otherwise) {
        Uuid activation = otherwise;
        for (MetadataRecord record :
                EntryFormat.decode(batch.getStateMachineLogEntry().getLogData()).getRecordsList()) {
            if (record.getNoOp().getActivationsCount() > 0) {
                activation = MetadataRecords.uuid(
                        record.getNoOp().getActivationsList().getLast().getId());
            }
        }
        return activation;
    }

    /// Whether this log continues that incarnation after a recovery.
    boolean supersedes(Uuid incarnation) {
        return applied.image().history().recovery().supersedes(incarnation);
    }

    LeaderHistory history() {
        AppliedMetadata.Position position = applied.position();
        return new LeaderHistory(position.image().history().activations(), position.index());
    }

    /// The last batch up to that index, or the last applied one if that is later. Reads the entries that are not
    /// applied, which after a start are all since the snapshot.
    LeaderHistory.Batch lastBatchUpTo(long lastIndex) throws IOException {
        AppliedMetadata.Position position = applied.position();
        LeaderHistory.Batch last = lastAppliedBatch(position.image());
        for (long index = position.index() + 1; index <= lastIndex; index++) {
            LogEntryProto entry = entry(index);
            if (entry != null && entry.hasStateMachineLogEntry()) {
                last = new LeaderHistory.Batch(activationIn(entry, last.activationId()), index, index);
            }
        }
        return last;
    }

    /// An image from a snapshot has the snapshot's index, which may be that of a change of voters or of term.
    private LeaderHistory.Batch lastAppliedBatch(MetadataImage image) throws IOException {
        Uuid activation = image.history().lastActivationId();
        long index = image.offset();
        for (LogEntryProto entry = entry(index); entry != null; entry = entry(index)) {
            if (entry.hasStateMachineLogEntry()) {
                return new LeaderHistory.Batch(activation, index, index);
            }
            index--;
        }
        // Purged, or fetched before this controller had a log. The last activation wrote a batch in this range.
        var activations = image.history().activations();
        return new LeaderHistory.Batch(
                activation,
                activations.isEmpty() ? index : activations.getLast().previousOffset() + 1,
                index);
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
