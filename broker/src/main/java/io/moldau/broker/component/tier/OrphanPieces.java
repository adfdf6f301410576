package io.moldau.broker.component.tier;

import io.moldau.broker.replica.Partition;
import io.moldau.common.ApiException;
import io.moldau.log.LogSlice;
import io.moldau.log.ReadOutcome;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which of the pieces that no manifest will list may be deleted. Their names cannot distinguish a failed
/// commit from one that restored metadata lacks, and the latter may be the only copy of acknowledged records. So a
/// piece stays unless the log has its last batch, or starts after it. Owned by its [TierLeader]; every method blocks.
final class OrphanPieces {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanPieces.class);

    /// The epoch alone is no evidence, because restored metadata repeats epochs.
    private record Batch(long baseOffset, long nextOffset, int leaderEpoch, long crc) {
        static Batch of(RecordBatch it) {
            return new Batch(it.baseOffset(), it.nextOffset(), it.partitionLeaderEpoch(), it.crc());
        }
    }

    /// @param differs whether the log has been found to have another batch there
    private record Orphan(Batch last, boolean differs) {}

    private final ObjectStore objects;
    private final Partition partition;

    /// By name, those that the last sweep has kept, so that no sweep downloads them again.
    private final Map<String, Orphan> known = new HashMap<>();

    private int reported;

    OrphanPieces(ObjectStore objects, Partition partition) {
        this.objects = objects;
        this.partition = partition;
    }

    /// @param keys of objects that no commit can name
    /// @param startOffset the committed log start
    /// @return those that may be deleted
    List<String> deletable(List<String> keys, String prefix, TierManifest manifest, long startOffset)
            throws StoreException {
        Set<String> rest = new HashSet<>(keys);
        var kept = new ArrayList<String>();
        String suffix = Pieces.indexKey("");
        for (String key : keys) {
            if (!key.endsWith(suffix)) {
                continue;
            }
            String name = key.substring(0, key.length() - suffix.length());
            // With only one of its objects, the upload or the deletion of a piece was interrupted.
            if (rest.contains(Pieces.recordsKey(name)) && !isRedundant(name, prefix, manifest, startOffset)) {
                kept.add(name);
                Pieces.keys(name).forEach(rest::remove);
            }
        }
        known.keySet().retainAll(Set.copyOf(kept));
        if (kept.size() > reported) {
            LOG.warn(
                    "The store has batches that this log lacks: older metadata was restored, or replicas compacted"
                            + " differently before the topic was tiered. They stay until the log start passes their"
                            + " offsets partition={} pieces={} first={}",
                    partition.topicPartition(),
                    kept.size(),
                    Pieces.recordsKey(kept.getFirst()));
        }
        reported = kept.size();
        return keys.stream().filter(rest::contains).toList();
    }

    private boolean isRedundant(String name, String prefix, TierManifest manifest, long startOffset)
            throws StoreException {
        try {
            Orphan orphan = known.get(name);
            if (orphan == null) {
                PieceIndex index = Pieces.index(objects, name);
                Batch last = index.endOffset() <= startOffset || index.chunks().isEmpty()
                        ? null
                        : batchIn(name, index, index.chunks().getLast().endOffset() - 1);
                if (last == null) {
                    return true;
                }
                orphan = new Orphan(last, false);
                known.put(name, orphan);
            }
            if (orphan.last().nextOffset() <= startOffset) {
                return true;
            }
            Batch own = orphan.differs() ? null : batchOfLog(orphan.last().nextOffset() - 1, prefix, manifest);
            if (own != null && !own.equals(orphan.last())) {
                known.put(name, new Orphan(orphan.last(), true));
            }
            return orphan.last().equals(own);
        } catch (StoreException e) {
            return switch (e.kind()) {
                // One unreadable object must not stop the partition's other deletions.
                case NOT_FOUND, CORRUPT, NEWER_FORMAT -> false;
                case SOURCE, DENIED, THROTTLED, UNAVAILABLE, MISCONFIGURED -> throw e;
            };
        }
    }

    /// Null if the log does not reach the offset, or cannot be read there.
    private @Nullable Batch batchOfLog(long offset, String prefix, TierManifest manifest) throws StoreException {
        int piece = manifest.pieceFor(offset);
        if (piece < manifest.pieces().size()) {
            String name = prefix + manifest.pieces().get(piece).name();
            return batchIn(name, Pieces.index(objects, name), offset);
        }
        try {
            if (!(partition.log().readVerified(offset, 1) instanceof ReadOutcome.Slice(LogSlice slice))) {
                return null;
            }
            try {
                return slice.sizeInBytes() == 0 ? null : Batch.of(slice.headerAt(0));
            } finally {
                slice.release();
            }
        } catch (ApiException | IOException e) {
            LOG.debug("Cannot compare a piece with the log partition={}", partition.topicPartition(), e);
            return null;
        }
    }

    /// The first batch of a piece that ends after the offset.
    private @Nullable Batch batchIn(String name, PieceIndex index, long offset) throws StoreException {
        int number = index.chunkFor(offset);
        if (number == index.chunks().size()) {
            return null;
        }
        PieceIndex.Chunk chunk = index.chunks().get(number);
        ByteBuffer bytes = ByteBuffer.allocate(chunk.size());
        Pieces.read(objects, name, chunk, bytes);
        var batches = new RecordBatches(bytes.flip());
        while (batches.next()) {
            if (batches.batch().nextOffset() > offset) {
                return Batch.of(batches.batch());
            }
        }
        return null;
    }
}
