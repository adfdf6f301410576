package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.ApiException;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.TimestampAndOffset;
import io.moldau.log.scrub.SoundRecords;
import io.moldau.log.segment.SegmentedLog;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.Record;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/// The batches that a log must have. It also stands for the replica that a repair fetches from.
final class ExpectedBatches implements SoundRecords {

    private final TreeMap<Long, RecordBatch> byLastOffset = new TreeMap<>();

    void add(ByteBuffer bytes) {
        var batch = RecordBatch.at(copy(bytes));
        byLastOffset.put(batch.lastOffset(), batch);
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    void truncateTo(long end) {
        byLastOffset.tailMap(end).clear();
    }

    /// Where the last batch ends that lies wholly below the offset.
    long endBelow(long offset) {
        return byLastOffset.lowerKey(offset) instanceof Long last ? last + 1 : 0;
    }

    long baseOfBatchAt(long offset) {
        return byLastOffset.ceilingEntry(offset).getValue().baseOffset();
    }

    /// Accepts a new segment if it has only records that were there, at their offsets.
    void compacted(long from, long to, ByteBuffer segment, long logStartOffset) {
        var before = new TreeMap<>(byLastOffset.subMap(from, to));
        byLastOffset.subMap(from, to).clear();
        for (RecordBatch batch : RecordBatches.toList(segment)) {
            if (batch.lastOffset() >= logStartOffset) {
                assertThat(batch.isCrcValid()).as("compacted checksum").isTrue();
                RecordBatch original = before.get(batch.lastOffset());
                assertThat(original).as("compacted offset").isNotNull();
                // Compaction copies a flipped epoch, which a scrub can still find.
                batch.setPartitionLeaderEpoch(original.partitionLeaderEpoch());
                assertThat(records(batch)).as("compacted records").isSubsetOf(records(original));
            }
            add(batch.slice());
        }
    }

    private static List<Record> records(RecordBatch batch) {
        return batch.records(DecompressionLimits.DEFAULT);
    }

    @Override
    public ByteBuffer fetch(SegmentedLog log, long offset, long upTo) {
        var entry = byLastOffset.ceilingEntry(offset);
        return entry == null || entry.getKey() >= upTo
                ? ByteBuffer.allocate(0)
                : copy(entry.getValue().slice());
    }

    /// @param corrupt whether a request may fail. None may have a wrong result
    void compareWith(PartitionLog log, boolean corrupt) {
        long start = log.logStartOffset();
        var live = List.copyOf(byLastOffset.tailMap(start).values());
        long offset = start;
        int failed = 0;
        for (RecordBatch batch : live) {
            long from = offset;
            failed += fails(corrupt, () -> compareRead(log, from, batch)) ? 1 : 0;
            offset = batch.nextOffset();
        }
        // Of two batches that overlap, either may be the corrupt one, and may belong into the gap after them.
        assertThat(failed).as("failed reads").isLessThanOrEqualTo(3);
        for (RecordBatch batch : live) {
            assertThat(log.leaderEpochs().epochForOffset(batch.lastOffset()))
                    .as("epoch of offset %d", batch.lastOffset())
                    .isEqualTo(batch.partitionLeaderEpoch());
        }
        var records = live.stream()
                .flatMap(batch -> records(batch).stream())
                .filter(record -> record.offset() >= start)
                .toList();
        for (Record record : records) {
            fails(corrupt, () -> compareLookup(log, record.timestamp(), records));
        }
    }

    private static void compareRead(PartitionLog log, long offset, RecordBatch batch) {
        var read = RecordBatches.toList(LogFixture.bytes(log, offset, batch.nextOffset()));
        assertThat(read.getFirst().slice().mismatch(batch.slice()))
                .as("first wrong byte of batch %d", batch.baseOffset())
                .isNegative();
    }

    private static void compareLookup(PartitionLog log, long timestamp, List<Record> records) {
        Record first = records.stream()
                .filter(record -> record.timestamp() >= timestamp)
                .findFirst()
                .orElseThrow();
        assertThat(
                        log.offsetForTimestamp(timestamp, Long.MAX_VALUE) instanceof TimestampAndOffset found
                                ? found.offset()
                                : -1)
                .as("offset for a time")
                .isEqualTo(first.offset());
    }

    private static boolean fails(boolean corrupt, Runnable request) {
        try {
            request.run();
            return false;
        } catch (ApiException e) {
            if (!corrupt) {
                throw e;
            }
            return true;
        }
    }
}
