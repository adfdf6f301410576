package io.moldau.log.piece;

import io.moldau.log.piece.PieceIndex.Aborted;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.recovery.ProducerRecovery;
import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.StoreException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Local batches, ready for upload. Valid while its [SegmentSet] is open.
public record SegmentPiece(ObjectContent records, PieceIndex index) {
    /// Downloads the index of the piece before this one, null if there is none.
    public interface Previous {
        @Nullable
        PieceIndex index() throws StoreException;
    }

    /// Reads and verifies the segment at `index` from the batch that holds `offset` on. The segment must end at or
    /// below the last stable offset, so that all its transactions are decided.
    ///
    /// @param beforeRead runs before each block of records is read, now and during the upload
    public static SegmentPiece of(
            SegmentSet log, int index, long offset, int chunkBytes, Previous previous, Runnable beforeRead)
            throws IOException, StoreException {
        LogSegment segment = log.segments().get(index);
        int size = log.sizeOf(index);
        int start = SegmentCheck.find(segment, offset, size, log.endOf(index)).position();
        var records = new ObjectContent() {
            @Override
            public long size() {
                return size - start;
            }

            @Override
            public void read(long position, ByteBuffer target) throws IOException {
                beforeRead.run();
                int wanted = target.remaining();
                if (segment.file().read(target, start + position) < wanted) {
                    throw new EOFException("'" + segment.path() + "' was truncated during its upload");
                }
            }
        };
        var chunks = Pieces.scan(
                records, segment.baseOffset(), log.endOf(index), chunkBytes, new SegmentHeaders(log, index, offset));
        // Kafka leaves gaps at the end of a segment. Replicas need not agree on the leader epoch of an offset there.
        long end = chunks.isEmpty() ? log.endOf(index) : chunks.getLast().endOffset();
        byte[] producers = log.producerSnapshotBefore(index + 1);
        var snapshot =
                ByteBuffer.wrap(isIntact(producers) ? producers : rebuiltProducers(log, index, size, offset, previous));
        return new SegmentPiece(
                records, new PieceIndex(offset, end, chunks, aborted(log, index, offset, end), snapshot));
    }

    /// Reads and verifies the offsets of an earlier piece, whose uploader may have had other segment boundaries. They
    /// must end at or below the last stable offset.
    ///
    /// @return null if their batches do not have `sizeInBytes`
    public static @Nullable SegmentPiece ofRange(
            SegmentSet log, long offset, long end, int sizeInBytes, int chunkBytes, Previous previous)
            throws IOException, StoreException {
        SegmentRange records = SegmentRange.of(log, offset, end);
        if (records.parts().isEmpty() || records.size() != sizeInBytes) {
            return null;
        }
        SegmentRange.Part first = records.parts().getFirst();
        SegmentRange.Part last = records.parts().getLast();
        var chunks = Pieces.scan(records, first.segment().baseOffset(), end, chunkBytes, records.headers(log, offset));
        Previous before = records.parts().size() == 1 ? previous : () -> null;
        var snapshot = ByteBuffer.wrap(rebuiltProducers(log, last.index(), last.end(), offset, before));
        return new SegmentPiece(
                records, new PieceIndex(offset, end, chunks, aborted(log, first.index(), offset, end), snapshot));
    }

    private static boolean isIntact(byte @Nullable [] snapshot) {
        return snapshot != null && ProducerSnapshot.isIntact(snapshot);
    }

    /// A crash can lose a snapshot. A new replica needs one for sequences and for transactions that span the tier's
    /// end.
    private static byte[] rebuiltProducers(SegmentSet log, int index, int end, long offset, Previous previous)
            throws IOException, StoreException {
        byte[] local = log.producerSnapshotBefore(index);
        PieceIndex before = isIntact(local) ? null : previous.index();
        if (before == null || before.endOffset() != offset) {
            return ProducerRecovery.snapshotAfter(
                    log,
                    index,
                    end,
                    local == null ? new byte[0] : local,
                    log.segments().get(index).baseOffset());
        }
        byte[] uploaded = new byte[before.producerSnapshot().remaining()];
        before.producerSnapshot().duplicate().get(uploaded);
        return ProducerRecovery.snapshotAfter(log, index, end, uploaded, offset);
    }

    private static List<Aborted> aborted(SegmentSet log, int first, long offset, long end) throws IOException {
        var found = new ArrayList<Aborted>();
        for (LogSegment segment : log.segments().subList(first, log.segments().size())) {
            var entries = segment.transactionIndex().cursor(offset);
            for (var entry = entries.next(); entry != null; entry = entries.next()) {
                if (entry.firstOffset() < end) {
                    found.add(new Aborted(entry.producerId(), entry.firstOffset(), entry.lastOffset()));
                }
                // Whatever ended later began at or after this entry's last stable offset.
                if (entry.laterBeginFrom() >= end) {
                    return found;
                }
            }
        }
        return found;
    }
}
