package io.moldau.broker.backup;

import io.moldau.log.piece.PieceIndex;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedRange;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares two chains of one partition at the last offset of the older one. Every method blocks.
///
/// @param prefix of the partition
record ChainComparison(BackupStore store, String prefix) {

    /// Compaction changes only the last two fields, and the time only with the count.
    private record Header(
            long baseOffset, long lastOffset, int leaderEpoch, long producerId, int records, long maxTimestamp) {

        boolean contradicts(Header other) {
            return baseOffset != other.baseOffset
                    || lastOffset != other.lastOffset
                    || leaderEpoch != other.leaderEpoch
                    || producerId != other.producerId
                    || (records == other.records && maxTimestamp != other.maxTimestamp);
        }
    }

    /// Whether `newer` has another batch there. No records are downloaded if it continues `older`.
    boolean contradicts(SavedChain older, SavedChain newer) throws StoreException {
        long offset = older.getEndOffset() - 1;
        try {
            SavedRange own = pieceAt(older, offset);
            SavedRange other = pieceAt(newer, offset);
            return own != null
                    && other != null
                    && !own.equals(other)
                    && headerAt(own, offset) instanceof Header last
                    && headerAt(other, offset) instanceof Header replacement
                    && last.contradicts(replacement);
        } catch (StoreException e) {
            // A prune is the way to remove corrupt pieces after a full backup.
            if (e.kind() == Kind.CORRUPT || e.kind() == Kind.NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    private @Nullable SavedRange pieceAt(SavedChain chain, long offset) throws StoreException {
        if (offset < chain.getStartOffset()) {
            return null;
        }
        List<SavedRange> pieces = store.pieces(prefix, chain, offset, _ -> true);
        return pieces.isEmpty() ? null : pieces.getFirst();
    }

    /// Null if compaction has removed or emptied the batch.
    private @Nullable Header headerAt(SavedRange piece, long offset) throws StoreException {
        for (PieceIndex.Chunk chunk : store.chunks(prefix, piece)) {
            if (chunk.firstOffset() > offset || chunk.endOffset() <= offset) {
                continue;
            }
            for (RecordBatch it : RecordBatches.toList(store.batches(prefix, piece, chunk))) {
                if (it.baseOffset() <= offset && offset <= it.lastOffset() && it.recordCount() > 0) {
                    return new Header(
                            it.baseOffset(),
                            it.lastOffset(),
                            it.partitionLeaderEpoch(),
                            it.producerId(),
                            it.recordCount(),
                            it.maxTimestamp());
                }
            }
        }
        return null;
    }
}
