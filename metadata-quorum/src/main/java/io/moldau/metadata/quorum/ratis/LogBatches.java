package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.ActivationIds;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataHistory.Activation;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.record.MetadataBatch;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// Identifies the batches of a Raft log, including purged ones, so that two logs can be compared. Thread-safe; may read
/// the disk.
final class LogBatches {

    interface Reader {
        /// Null if the log does not hold that entry.
        @Nullable
        LogEntryProto entry(long index) throws IOException;
    }

    /// @param entry null if the log does not hold that index; the batch is then there or earlier
    private record LastBatch(long index, @Nullable LogEntryProto entry) {}

    /// Epoch, controller and time of creation come first in a batch.
    private static final int FINGERPRINT_BYTES = 64;

    private final AppliedMetadata applied;
    private final Reader log;
    private final LongUnaryOperator terms;
    private final LongSupplier committedIndex;

    /// @param terms the term at an index, or -1 if the log does not hold that entry
    LogBatches(AppliedMetadata applied, Reader log, LongUnaryOperator terms, LongSupplier committedIndex) {
        this.applied = applied;
        this.log = log;
        this.terms = terms;
        this.committedIndex = committedIndex;
    }

    /// Of the last batch up to that index. The metadata's list of activations covers what was purged.
    BatchIdentity identityAt(long index) throws IOException {
        AppliedMetadata.Position position = applied.position();
        LastBatch last = findLastBatch(index);
        long at = last.index();
        LogEntryProto entry = last.entry();
        if (entry == null) {
            return at > position.index()
                    ? BatchIdentity.UNKNOWN
                    : new BatchIdentity(null, activationsAt(position.image(), at));
        }
        Uuid activation = activationOf(entry, position);
        return new BatchIdentity(fingerprint(entry), activation.equals(Uuid.ZERO) ? List.of() : List.of(activation));
    }

    private LastBatch findLastBatch(long highestIndex) throws IOException {
        long at = highestIndex;
        LogEntryProto entry = log.entry(at);
        while (entry != null && !entry.hasStateMachineLogEntry()) {
            entry = log.entry(--at);
        }
        return new LastBatch(at, entry);
    }

    /// Whether the first batch among a leader's entries is an activation that continues another log. Two logs whose
    /// last batches are purged can have the same identity, although one has elections where the other has batches.
    ///
    /// @param previousIndex before those entries; both logs have the same term there
    boolean contradictsActivationIn(List<LogEntryProto> entries, long previousIndex) throws IOException {
        for (LogEntryProto entry : entries) {
            if (entry.hasStateMachineLogEntry()) {
                boolean continuesTerm =
                        terms.applyAsLong(findLastBatch(previousIndex).index()) == entry.getTerm();
                return !continuesTerm
                        && ActivationIds.followsAnotherBatch(
                                activationIn(entry, Uuid.ZERO), timestampAt(previousIndex));
            }
        }
        return false;
    }

    /// Of the last batch up to that index; -1 if unknown.
    private long timestampAt(long index) throws IOException {
        AppliedMetadata.Position position = applied.position();
        LastBatch last = findLastBatch(index);
        if (last.entry() instanceof LogEntryProto entry) {
            MetadataBatch batch =
                    EntryFormat.decode(entry.getStateMachineLogEntry().getLogData());
            // A batch of another epoch is never applied.
            return batch.getEpoch() == entry.getTerm() ? batch.getCreatedMs() : -1;
        }
        MetadataImage image = position.image();
        return last.index() <= position.index() && image.offset() <= index
                ? image.provenance().timestampMs()
                : -1;
    }

    private static int fingerprint(LogEntryProto batch) {
        ByteString data = batch.getStateMachineLogEntry().getLogData();
        var crc = new CRC32C();
        crc.update(data.substring(0, Math.min(FINGERPRINT_BYTES, data.size())).toByteArray());
        return (int) crc.getValue() ^ data.size();
    }

    /// For an entry that is purged, and so may or may not have been a batch.
    private List<Uuid> activationsAt(MetadataImage image, long index) throws IOException {
        MetadataHistory history = image.history();
        Activation last = history.activationAt(index);
        if (last == null) {
            return List.of();
        }
        if (last.previousOffset() < 0) {
            return List.of(last.id());
        }
        // The entry may be the change of term that precedes this activation's first batch. The next batch shows that.
        Activation earlier = history.activationAt(last.previousOffset());
        for (long at = index + 1; at <= image.offset(); at++) {
            // A former voter can have fetched the image, while its log ends with entries that were never committed.
            LogEntryProto next = at <= committedIndex.getAsLong() ? log.entry(at) : null;
            if (next == null) {
                return earlier == null ? List.of() : List.of(earlier.id(), last.id());
            }
            if (next.hasStateMachineLogEntry()) {
                Activation writer = activationIn(next, Uuid.ZERO).equals(last.id()) ? earlier : last;
                return writer == null ? List.of() : List.of(writer.id());
            }
        }
        return List.of(last.id());
    }

    /// Zero if unknown. A term has one activation, in its first batch, so at most that batch is decoded.
    private Uuid activationOf(LogEntryProto batch, AppliedMetadata.Position position) throws IOException {
        MetadataHistory history = position.image().history();
        if (batch.getIndex() <= position.index()) {
            return history.activationAt(batch.getIndex()) instanceof Activation known ? known.id() : Uuid.ZERO;
        }
        long at = startOfTerm(batch, position.index() + 1);
        LogEntryProto first = log.entry(at);
        while (first != null && !first.hasStateMachineLogEntry()) {
            first = log.entry(++at);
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
            if (terms.applyAsLong(middle) < entry.getTerm()) {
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

    /// The last batch up to that index, or the last applied one if that is later. Reads the entries that are not
    /// applied, which after a start are all since the snapshot.
    LeaderHistory.Batch lastBatchUpTo(long lastIndex) throws IOException {
        AppliedMetadata.Position position = applied.position();
        LeaderHistory.Batch last = lastAppliedBatch(position.image());
        for (long index = position.index() + 1; index <= lastIndex; index++) {
            LogEntryProto entry = log.entry(index);
            if (entry != null && entry.hasStateMachineLogEntry()) {
                last = new LeaderHistory.Batch(
                        activationIn(entry, last.activationId()), index, index, timestampAt(index));
            }
        }
        return last;
    }

    /// An image from a snapshot has the snapshot's index, which may be that of a change of voters or of term.
    private LeaderHistory.Batch lastAppliedBatch(MetadataImage image) throws IOException {
        Uuid activation = image.history().lastActivationId();
        LastBatch last = findLastBatch(image.offset());
        long index = last.index();
        if (last.entry() != null) {
            return new LeaderHistory.Batch(
                    activation, index, index, image.provenance().timestampMs());
        }
        // Purged, or fetched before this controller had a log. The last activation wrote a batch in this range.
        var activations = image.history().activations();
        return new LeaderHistory.Batch(
                activation,
                activations.isEmpty() ? index : activations.getLast().previousOffset() + 1,
                index,
                image.provenance().timestampMs());
    }
}
