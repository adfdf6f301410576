package io.moldau.broker.component.tier;

import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.log.PartitionLog;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that the store has a log's uploaded records before the log gives them up, and repairs corrupt chunks from
/// that log. Every method blocks.
///
/// @param prefix of the partition
record DeletionCheck(TierStore tiers, PartitionLog log, String prefix, TierPointer tier) {
    private static final Logger LOG = LoggerFactory.getLogger(DeletionCheck.class);

    /// Reads the manifest, and the index and last byte of each piece with records from `from` to `to`. Of a piece
    /// with a [CorruptionMarker] it downloads the records from `from` on, and verifies their checksums.
    ///
    /// @param readsRecords whether it does that for every piece
    /// @param verified receives the end of each piece that the store has, in order; false ends the check
    void verify(long from, long to, boolean readsRecords, LongPredicate verified) throws StoreException {
        ObjectStore objects = tiers.objects();
        long end = tier.endOffset();
        boolean isPiece = false;
        try {
            for (Piece piece : TierObjects.piecesFrom(TierManifest.of(objects, prefix, tier), from)) {
                end = piece.endOffset();
                isPiece = true;
                String name = prefix + piece.name();
                PieceIndex index = Pieces.index(objects, name);
                OptionalLong suspect = new CorruptionMarker(objects, name).read();
                if (readsRecords || suspect.isPresent()) {
                    verifyChecksums(name, index, from, suspect.orElse(-1));
                } else if (piece.sizeInBytes() > 0) {
                    objects.get(Pieces.recordsKey(name), piece.sizeInBytes() - 1, ByteBuffer.allocate(1));
                }
                if (!verified.test(end) || end >= to) {
                    return;
                }
            }
        } catch (StoreException e) {
            if (!TierLeader.isLoss(e)) {
                throw e;
            }
            String remedy = new TierObjects(objects, prefix, tier).remedy(end, isPiece);
            throw new StoreException(e.kind(), e.getMessage() + remedy, e);
        }
    }

    /// It begins at the suspect offset, because a replica repeats a failed check in each task interval.
    private void verifyChecksums(String name, PieceIndex index, long from, long suspect) throws StoreException {
        int first = index.chunkFor(from);
        var chunks =
                new ArrayList<>(index.chunks().subList(first, index.chunks().size()));
        Collections.rotate(chunks, first - index.chunkFor(Math.max(from, suspect)));
        for (Chunk chunk : chunks) {
            try {
                Pieces.read(tiers.objects(), name, chunk, ByteBuffer.allocate(chunk.size()));
            } catch (StoreException e) {
                if (e.kind() != StoreException.Kind.CORRUPT) {
                    throw e;
                }
                if (chunk.firstOffset() != suspect) {
                    new CorruptionMarker(tiers.objects(), name).write(chunk.firstOffset());
                }
                if (!repair(name, index, chunk)) {
                    throw e;
                }
                Pieces.read(tiers.objects(), name, chunk, ByteBuffer.allocate(chunk.size()));
            }
        }
    }

    /// A failure is only logged, so that the caller reports the corruption.
    private boolean repair(String name, PieceIndex index, Chunk corrupt) {
        var merged = new MergedPiece(tiers.objects(), name, index, log);
        if (merged.localCopy(corrupt) == null || !tiers.corruptReads.takeRepairTurn(name)) {
            return false;
        }
        try {
            tiers.objects().put(Pieces.recordsKey(name), merged);
        } catch (StoreException e) {
            LOG.warn("Cannot repair a corrupt piece partition={}: {}", log.topicPartition(), e.getMessage());
            return false;
        }
        tiers.uploadedBytes.add(merged.size());
        LOG.warn("Repaired a corrupt piece from local records partition={} piece={}", log.topicPartition(), name);
        return true;
    }
}
