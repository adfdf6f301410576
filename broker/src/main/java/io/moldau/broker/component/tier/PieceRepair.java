package io.moldau.broker.component.tier;

import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.broker.replica.Partition;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.piece.SegmentPiece;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.DiskException;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Uploads a piece that the store has lost again, from the leader's segments. It gets the same name and the same
/// records, so it needs no commit. Every method blocks.
record PieceRepair(TierStore tiers, UploadQuota quota, Partition partition, TierLeader leader, TierPointer tier) {
    private static final Logger LOG = LoggerFactory.getLogger(PieceRepair.class);

    /// Each lists the store.
    private static final int MAX_ATTEMPTS = 3;

    /// Repairs the next incomplete piece that begins in the local segments, and whose records they have exactly. It
    /// continues after those that the last call could not repair, so that they do not block the others.
    ///
    /// @param corruptOffset in a piece that was found corrupt, which a listing does not show; -1 for none
    /// @return false if there is none among the first few
    boolean repairNext(long corruptOffset) throws StoreException, IOException {
        try (SegmentSet log = partition.log().pinSegments()) {
            if (log == null
                    || log.segments().getFirst().baseOffset() >= tier.endOffset()
                    || partition.tier().conflicts(tier)) {
                return false;
            }
            TierManifest manifest = TierManifest.of(tiers.objects(), tiers.prefix(partition), tier);
            List<Piece> pieces = manifest.pieces();
            int first = manifest.pieceFor(tier.startOffset());
            while (first < pieces.size()
                    && startOf(pieces, first) < log.segments().getFirst().baseOffset()) {
                first++;
            }
            int corrupt = corruptOffset < 0 ? pieces.size() : manifest.pieceFor(corruptOffset);
            if (corrupt >= first
                    && corrupt < pieces.size()
                    && pieces.get(corrupt).endOffset() <= log.lastStableOffset()
                    && storedIndex(pieces.get(corrupt)) == null
                    && upload(log, pieces, corrupt)) {
                return true;
            }
            var objects = new TierObjects(tiers.objects(), tiers.prefix(partition), tier);
            first = Math.max(first, manifest.pieceFor(leader.repairFromOffset));
            for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
                TierObjects.Needed missing = objects.firstMissing(
                        new TierManifest(pieces.subList(first, pieces.size()), List.of()), _ -> {});
                if (missing == null
                        || missing.name().equals(tier.manifest())
                        || missing.endOffset() > log.lastStableOffset()) {
                    leader.repairFromOffset = 0;
                    return false;
                }
                int number = manifest.pieceFor(missing.endOffset() - 1);
                if (upload(log, pieces, number)) {
                    return true;
                }
                first = number + 1;
                leader.repairFromOffset = missing.endOffset();
            }
            return false;
        }
    }

    private long startOf(List<Piece> pieces, int number) {
        return number == 0 ? tier.startOffset() : pieces.get(number - 1).endOffset();
    }

    private boolean upload(SegmentSet log, List<Piece> pieces, int number) throws StoreException, IOException {
        Piece lost = pieces.get(number);
        PieceIndex stored = storedIndex(lost);
        long from = stored == null ? startOf(pieces, number) : stored.baseOffset();
        if (stored == null && from < log.localLogStartOffset()) {
            // A rebuild of the transaction indexes leaves out the released segments.
            return false;
        }
        SegmentPiece piece;
        try {
            piece = SegmentPiece.ofRange(
                    log,
                    from,
                    lost.endOffset(),
                    lost.sizeInBytes(),
                    TierLeader.CHUNK_BYTES,
                    () -> number == 0 ? null : storedIndex(pieces.get(number - 1)));
        } catch (StoreException | DiskException e) {
            if (!TierLeader.startRepair(partition, log, from, e)) {
                throw e;
            }
            LOG.warn(
                    "A lost piece waits for the repair of a local segment partition={}: {}",
                    partition.topicPartition(),
                    e.getMessage());
            return false;
        }
        if (piece == null
                || piece.index().maxTimestamp() != lost.newestMs()
                || (stored != null && !stored.chunks().equals(piece.index().chunks()))
                || partition.log().hasChangedSince(log)) {
            return false;
        }
        quota.charge(lost.sizeInBytes());
        Pieces.put(tiers.objects(), key(lost), piece.records(), stored == null ? piece.index() : stored);
        tiers.uploadedBytes.add(lost.sizeInBytes());
        LOG.warn(
                "Uploaded a piece again that the store had lost partition={} piece={}",
                partition.topicPartition(),
                lost.name());
        return true;
    }

    /// Null if it is missing or corrupt.
    private @Nullable PieceIndex storedIndex(Piece piece) throws StoreException {
        try {
            return Pieces.index(tiers.objects(), key(piece));
        } catch (StoreException e) {
            if (!TierLeader.isLoss(e)) {
                throw e;
            }
            return null;
        }
    }

    private String key(Piece piece) {
        return tiers.prefix(partition) + piece.name();
    }
}
