package io.moldau.broker.component.tier;

import io.moldau.common.ApiException;
import io.moldau.log.LogSlice;
import io.moldau.log.PartitionLog;
import io.moldau.log.ReadOutcome;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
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
    private final PartitionLog log;
    private ByteBuffer loaded = ByteBuffer.allocate(0);
    private long loadedPosition;

    MergedPiece(ObjectStore objects, String name, PieceIndex index, PartitionLog log) {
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
        ByteBuffer bytes = localCopy(chunk);
        if (bytes == null) {
            bytes = ByteBuffer.allocate(chunk.size());
            try {
                Pieces.read(objects, name, chunk, bytes);
            } catch (StoreException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        loaded = bytes.clear();
        loadedPosition = chunk.position();
    }

    /// Null unless the log has exactly the chunk's bytes.
    @Nullable
    ByteBuffer localCopy(Chunk chunk) {
        ByteBuffer bytes = ByteBuffer.allocate(chunk.size());
        try {
            long offset = chunk.firstOffset();
            while (bytes.hasRemaining() && offset >= 0) {
                offset = readSegment(offset, bytes);
            }
        } catch (ApiException | IOException e) {
            LOG.debug("A chunk cannot be read locally partition={}", log.topicPartition(), e);
            return null;
        }
        var crc = new CRC32C();
        crc.update(bytes.flip());
        return bytes.limit() == chunk.size() && (int) crc.getValue() == chunk.crc() ? bytes : null;
    }

    /// @return the offset after the batches that it has read; -1 if there were none
    private long readSegment(long offset, ByteBuffer target) throws IOException {
        if (!(log.readVerified(offset, target.remaining()) instanceof ReadOutcome.Slice(LogSlice slice))) {
            return -1;
        }
        int start = target.position();
        try {
            slice.read(target);
        } finally {
            slice.release();
        }
        long next = -1;
        var batches = new RecordBatches(target.slice(start, target.position() - start));
        while (batches.tryNext() == RecordBatches.Step.BATCH) {
            next = batches.batch().nextOffset();
        }
        return next;
    }
}
