package io.moldau.log.piece;

import static io.moldau.log.store.StoreContract.kindOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.piece.PieceIndex.Aborted;
import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PiecesTest {

    private final SimulatedStore store = new SimulatedStore("memory", new Random(1), () -> 0, Runnable::run);

    /// One batch for each size, at offsets 100, 102 and so on.
    private static byte[] batches(int... valueSizes) {
        ByteBuffer all = ByteBuffer.allocate(1 << 20);
        for (int i = 0; i < valueSizes.length; i++) {
            ByteBuffer batch = new BatchBuilder()
                    .append(1000 + i, new byte[1], new byte[valueSizes[i]])
                    .build();
            RecordBatch.at(batch).setBaseOffset(100 + 2L * i);
            all.put(batch);
        }
        return Arrays.copyOf(all.array(), all.position());
    }

    @Test
    void aPieceComesBackAsItWasWritten() throws StoreException {
        byte[] records = batches(100, 100, 300_000, 100);
        List<Chunk> chunks = Pieces.scan(ObjectContent.of(records), 99, 110, 1000);
        var index = new PieceIndex(99, 110, chunks, List.of(new Aborted(7, 90, 104)), ByteBuffer.wrap(new byte[3]));
        Pieces.put(store, "p", ObjectContent.of(records), index);

        assertThat(Pieces.index(store, "p")).isEqualTo(index);
        assertThat(chunks).extracting(Chunk::firstOffset).containsExactly(100L, 104L, 106L);
        assertThat(chunks).extracting(Chunk::maxTimestamp).containsExactly(1001L, 1002L, 1003L);
        assertThat(List.of(99L, 102L, 103L, 107L).stream().map(index::chunkFor)).containsExactly(0, 0, 1, 3);
        ByteBuffer read = ByteBuffer.allocate(records.length);
        for (Chunk chunk : chunks) {
            Pieces.read(store, "p", chunk, read);
        }
        assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(records));

        records[records.length - 1] ^= 1;
        store.put(Pieces.recordsKey("p"), records);
        assertThatThrownBy(() -> Pieces.read(store, "p", chunks.getLast(), read.clear()))
                .hasMessageContainingAll("p.log", "offsets 106 to 106");
    }

    @Test
    void corruptRecordsAreNotUploaded() {
        byte[] records = batches(10, 10);
        for (int i = 0; i < records.length; i++) {
            int inBatch = i % (records.length / 2);
            // No checksum covers the leader epoch.
            if (inBatch < RecordBatch.PARTITION_LEADER_EPOCH_OFFSET || inBatch >= RecordBatch.MAGIC_OFFSET) {
                byte[] flipped = records.clone();
                flipped[i] ^= 0x40;
                assertThat(kindOf(() -> Pieces.scan(ObjectContent.of(flipped), 100, 103, 1000)))
                        .isEqualTo(Kind.SOURCE);
            }
        }
        assertThat(kindOf(
                        () -> Pieces.scan(ObjectContent.of(Arrays.copyOf(records, records.length - 1)), 100, 103, 99)))
                .isEqualTo(Kind.SOURCE);
    }
}
