package io.moldau.broker.component.backup;

import io.moldau.common.memory.MemoryShare;
import io.moldau.log.store.ObjectContent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The batches of the next upload. They are kept in blocks, so that growing copies nothing and a large batch needs no
/// large array. Owned by the steps of its run.
final class PendingPiece implements ObjectContent {
    private static final int BLOCK_BYTES = 32 << 10;

    private final MemoryShare memory;
    private final List<byte[]> blocks = new ArrayList<>();
    private long size;

    PendingPiece(MemoryShare memory) {
        this.memory = memory;
    }

    /// Never refuses: a batch cannot be divided, and the caller uploads once the piece is full.
    void add(ByteBuffer batch) {
        while (batch.hasRemaining()) {
            int at = (int) (size % BLOCK_BYTES);
            if (at == 0) {
                memory.reserve(BLOCK_BYTES);
                blocks.add(new byte[BLOCK_BYTES]);
            }
            int length = Math.min(batch.remaining(), BLOCK_BYTES - at);
            batch.get(blocks.getLast(), at, length);
            size += length;
        }
    }

    void clear() {
        memory.release((long) blocks.size() * BLOCK_BYTES);
        blocks.clear();
        size = 0;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public void read(long position, ByteBuffer target) {
        for (long next = position; target.hasRemaining(); ) {
            int at = (int) (next % BLOCK_BYTES);
            int length = Math.min(target.remaining(), BLOCK_BYTES - at);
            target.put(blocks.get((int) (next / BLOCK_BYTES)), at, length);
            next += length;
        }
    }
}
