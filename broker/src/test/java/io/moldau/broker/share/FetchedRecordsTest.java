package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class FetchedRecordsTest {

    private static ByteBuffer batch(long offset) {
        var batch = new BatchBuilder().append(1, null, new byte[50]).build();
        RecordBatch.at(batch).setBaseOffset(offset);
        return batch;
    }

    private static ByteBuffer twoBatches(int bytesOfTheSecond) {
        ByteBuffer first = batch(5);
        ByteBuffer second = batch(6);
        return ByteBuffer.allocate(first.remaining() + bytesOfTheSecond)
                .put(first)
                .put(second.slice(second.position(), bytesOfTheSecond))
                .flip();
    }

    @Test
    void aReadThatEndsInsideABatchGivesTheBatchesBefore() {
        int size = batch(5).remaining();
        for (int more = 0; more < size; more++) {
            var fetched = FetchedRecords.of(HeapRecords.of(twoBatches(more)), List.of());
            assertThat(fetched.between(5, 6).sizeInBytes())
                    .as("%s bytes of the next", more)
                    .isEqualTo(size);
        }
        assertThat(FetchedRecords.of(HeapRecords.of(twoBatches(size)), List.of())
                        .between(5, 6)
                        .sizeInBytes())
                .isEqualTo(2 * size);
    }

    @Test
    void whatIsNoBatchIsRefused() {
        ByteBuffer damaged = twoBatches(batch(6).remaining());
        damaged.put(batch(5).remaining() + RecordBatch.MAGIC_OFFSET, (byte) 1);
        assertThatThrownBy(() -> FetchedRecords.of(HeapRecords.of(damaged), List.of()))
                .isInstanceOf(MalformedMessageException.class);
    }
}
