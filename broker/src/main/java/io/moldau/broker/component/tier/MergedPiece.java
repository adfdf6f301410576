package io.moldau.broker.component.tier;

import io.moldau.common.ApiException;
import io.moldau.log.PartitionLog;
import io.moldau.log.piece.LocalChunks;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.piece.Pieces;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The records of a piece, from a local log where that has them and otherwise from the store. Each chunk must have
/// the checksum of the piece's index, so any replica may upload the result, and concurrent uploads are equal. For one
/// thread; every method blocks.
final class MergedPiece implements ObjectContent {
    private static final Logger LOG = LoggerFactory.getLogger(MergedPiece.class);

    private final ObjectStore objects;
    private final String name;
    private final PieceIndex index;
    private final long startOffset;
    private final PartitionLog log;
    private ByteBuffer loaded = ByteBuffer.allocate(0);
    private long loadedPosition;
    private @Nullable StoreException downloadFailure;

    /// @param startOffset of the tier. The chunks below it are deleted, and may stay corrupt
    MergedPiece(ObjectStore objects, String name, PieceIndex index, long startOffset, PartitionLog log) {
        this.startOffset = startOffset;
        this.objects = objects;
        this.name = name;
        this.index = index;
        this.log = log;
    }

    @Override
    public long size() {
        return index.size();
    }

    @Override
    public void read(long position, ByteBuffer target) throws IOException {
        for (long next = position; target.hasRemaining(); ) {
            if (next < loadedPosition || next >= loadedPosition + loaded.limit()) {
                load(next);
            }
            int from = (int) (next - loadedPosition);
            int count = Math.min(target.remaining(), loaded.limit() - from);
            target.put(loaded.slice(from, count));
            next += count;
        }
    }

    private void load(long position) throws IOException {
        Chunk chunk = index.chunks().stream()
                .filter(it -> position < it.position() + it.size())
                .findFirst()
                .orElseThrow(() -> new IOException("byte " + position + " is beyond the piece"));
        ByteBuffer bytes;
        try {
            bytes = bytesOf(chunk);
        } catch (StoreException e) {
            downloadFailure = e;
            throw new IOException(e.getMessage(), e);
        }
        if (bytes == null) {
            throw new IOException("the chunk from offset " + chunk.firstOffset() + " is corrupt too, and not local");
        }
        loaded = bytes.clear();
        loadedPosition = chunk.position();
    }

    /// What has failed a [#read], which a store reports only as a fault of its source.
    @Nullable
    StoreException downloadFailure() {
        return downloadFailure;
    }

    /// Null if neither copy of the chunk is intact, nor both together.
    @Nullable
    ByteBuffer bytesOf(Chunk chunk) throws StoreException {
        ByteBuffer local = localPart(chunk);
        if (LocalChunks.isIntact(chunk, local)) {
            return local;
        }
        ByteBuffer stored = ByteBuffer.allocate(chunk.size());
        objects.get(Pieces.recordsKey(name), chunk.position(), stored);
        return LocalChunks.isIntact(chunk, stored.flip()) || chunk.endOffset() <= startOffset
                ? stored
                : LocalChunks.merge(chunk, stored, local);
    }

    private ByteBuffer localPart(Chunk chunk) {
        try (SegmentSet segments = log.pinSegments()) {
            if (segments != null) {
                return LocalChunks.read(segments, chunk);
            }
        } catch (ApiException | IOException e) {
            LOG.debug("A chunk cannot be read locally partition={}", log.topicPartition(), e);
        }
        return ByteBuffer.allocate(0);
    }
}
