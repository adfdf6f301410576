package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Index files that were copied away from their segment, as a download would leave them.
class SegmentIndexesTest {

    private static final Path LOCAL = Path.of("/local");
    private static final Path COPY = Path.of("/copy");
    private static final long BASE = 1000;
    private static final int BATCHES = 2000;

    private final SimulatedStorage storage = new SimulatedStorage(new MockTime(), new Random(1));
    private final int[] positions = new int[BATCHES];
    private int size;

    /// Batch `i` has offset `BASE + i` and timestamp `10 * i`; every third one is indexed.
    @BeforeEach
    void copyTheIndexesAndDeleteTheSegment() throws IOException {
        storage.createDirectories(LOCAL);
        storage.createDirectories(COPY);
        var segment = LogSegment.create(storage, LOCAL, BASE, 0);
        for (int i = 0; i < BATCHES; i++) {
            var builder = new BatchBuilder().baseOffset(BASE + i);
            builder.append(10L * i, null, new byte[10]);
            var bytes = builder.build();
            var batch = RecordBatch.at(bytes.duplicate());
            positions[i] = size;
            segment.write(bytes);
            segment.index(batch, size, 2 * batch.sizeInBytes());
            size += batch.sizeInBytes();
            segment.publish(size);
        }
        segment.addAborted(new CompletedTransaction(7, BASE + 5, BASE + 9, true), BASE + 10);
        segment.becomeInactive();
        for (String kind : SegmentFiles.INDEXES) {
            storage.replace(
                    SegmentFiles.path(COPY, BASE, kind), storage.readAll(SegmentFiles.path(LOCAL, BASE, kind)), true);
        }
        segment.deleteFiles();
    }

    @Test
    void offsetsTimesAndAbortsAreFoundWithoutRecords() throws IOException {
        var before = storage.files(COPY);
        try (var indexes = SegmentIndexes.open(storage, COPY, BASE, size)) {
            assertThat(indexes.positionAtOrBefore(BASE - 1)).isZero();
            assertThat(indexes.timeEntryAtOrBefore(29)).isNull();
            for (int i = 3; i < BATCHES - 1; i++) {
                int indexed = i - i % 3;
                assertThat(indexes.positionAtOrBefore(BASE + i)).isEqualTo(positions[indexed]);
                assertThat(indexes.timeEntryAtOrBefore(10L * i + 5))
                        .isEqualTo(new SegmentIndexes.TimeEntry(10L * indexed, BASE + indexed));
            }
            assertThat(indexes.firstEntryBehind(positions[4]))
                    .isEqualTo(new LogSegment.IndexEntry(positions[6], BASE + 6));
            assertThat(indexes.transactions().entries())
                    .containsExactly(new TransactionIndex.Entry(7, BASE + 5, BASE + 9, BASE + 10));
        }
        assertThat(storage.files(COPY)).containsExactlyInAnyOrderEntriesOf(before);
    }

    @Test
    void anIndexThatIsMissingOrLeadsBeyondTheRecordsIsRefused() throws IOException {
        assertThatThrownBy(() -> SegmentIndexes.open(storage, COPY, BASE, size / 2))
                .isInstanceOf(CorruptLogException.class);

        storage.delete(SegmentFiles.path(COPY, BASE, SegmentFiles.TIME_INDEX));
        assertThatThrownBy(() -> SegmentIndexes.open(storage, COPY, BASE, size))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining(SegmentFiles.TIME_INDEX);
    }
}
