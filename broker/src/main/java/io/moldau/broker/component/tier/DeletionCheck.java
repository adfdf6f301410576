package io.moldau.broker.component.tier;

import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.broker.replica.RemoteLog.Lost;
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
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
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
    private static final long ABSENT = -1;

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
                PieceIndex index = tiers.readIndex(name);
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

    /// As [#verify], but only for the pieces that a listing shows as incomplete or marked, because a follower that
    /// catches up waits for it.
    ///
    /// @throws StoreException also if the manifest is missing, which shows no loss of records
    Optional<Lost> findLost(long from, long to) throws StoreException {
        List<Piece> pieces = TierObjects.piecesFrom(TierManifest.of(tiers.objects(), prefix, tier), from);
        var sizes = new HashMap<String, Long>();
        for (Piece piece : pieces) {
            Pieces.keys(piece.name()).forEach(key -> sizes.put(key, ABSENT));
            sizes.put(CorruptionMarker.key(piece.name()), ABSENT);
            if (piece.endOffset() >= to) {
                break;
            }
        }
        tiers.objects().forEach(prefix, it -> sizes.replace(it.key().substring(prefix.length()), it.size()));
        long start = from;
        Lost lost = null;
        for (Piece piece : pieces) {
            if (start >= to) {
                break;
            }
            boolean looksIntact = sizes.getOrDefault(Pieces.recordsKey(piece.name()), ABSENT) == piece.sizeInBytes()
                    && sizes.getOrDefault(Pieces.indexKey(piece.name()), ABSENT) > 0
                    && sizes.getOrDefault(CorruptionMarker.key(piece.name()), ABSENT) == ABSENT;
            if (!looksIntact && isLost(start, piece)) {
                lost = new Lost(lost == null ? start : lost.start(), piece.endOffset());
            }
            start = piece.endOffset();
        }
        return Optional.ofNullable(lost);
    }

    private boolean isLost(long from, Piece piece) throws StoreException {
        try {
            verify(from, piece.endOffset(), /* readsRecords= */ false, _ -> true);
            return false;
        } catch (StoreException e) {
            if (!TierLeader.isLoss(e)) {
                throw e;
            }
            // Throws if it was the manifest that is gone.
            TierManifest.of(tiers.objects(), prefix, tier);
            LOG.warn("The tier has lost local records partition={}: {}", log.topicPartition(), e.getMessage());
            return true;
        }
    }

    /// It begins at the suspect offset, because a replica repeats a failed check in each task interval.
    private void verifyChecksums(String name, PieceIndex index, long from, long suspect) throws StoreException {
        int first = index.chunkFor(from);
        var chunks =
                new ArrayList<>(index.chunks().subList(first, index.chunks().size()));
        Collections.rotate(chunks, first - index.chunkFor(Math.max(from, suspect)));
        long logEnd = log.logEndOffset();
        chunks.removeIf(it -> it.firstOffset() >= logEnd);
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

    /// A permanent failure is only logged, so that the caller reports the corruption.
    private boolean repair(String name, PieceIndex index, Chunk corrupt) throws StoreException {
        var merged = new MergedPiece(tiers.objects(), name, index, tier.startOffset(), log);
        if (merged.bytesOf(corrupt) == null || !tiers.repairTurns.begin(name)) {
            return false;
        }
        boolean isTransient = false;
        try {
            tiers.objects().put(Pieces.recordsKey(name), merged);
        } catch (StoreException e) {
            StoreException cause = merged.downloadFailure() instanceof StoreException download ? download : e;
            isTransient =
                    cause.kind() == StoreException.Kind.THROTTLED || cause.kind() == StoreException.Kind.UNAVAILABLE;
            if (isTransient) {
                throw cause;
            }
            LOG.warn("Cannot repair a corrupt piece partition={}: {}", log.topicPartition(), e.getMessage());
            return false;
        } finally {
            tiers.repairTurns.end(name, isTransient);
        }
        tiers.uploadedBytes.add(merged.size());
        LOG.warn("Repaired a corrupt piece from local records partition={} piece={}", log.topicPartition(), name);
        return true;
    }
}
