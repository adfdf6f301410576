package io.moldau.log.scrub;

import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentedLog;
import io.moldau.log.storage.DiskException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A corrupt range may include intact records: those after a corrupt header, or under a read error that ends.
public final class LostBatch {

    private LostBatch() {}

    /// Whether all of the range can be read, and no batch in it has a valid checksum.
    public static boolean isProven(SegmentedLog log, Damage range) throws IOException {
        try (var view = log.pinSegments()) {
            for (int i = 0; view != null && i < view.segments().size(); i++) {
                LogSegment segment = view.segments().get(i);
                if (segment.baseOffset() == range.segment()) {
                    return isEndConfirmed(segment, range, view.sizeOf(i)) && !mayHoldIntactBatch(segment, range);
                }
            }
            return false;
        } catch (DiskException e) {
            e.throwUnlessReadError();
            return false;
        }
    }

    /// A raised base offset in the next batch would extend the range over intact records.
    private static boolean isEndConfirmed(LogSegment segment, Damage range, int size) throws IOException {
        var header = segment.headers(ByteBuffer.allocate(RecordBatch.HEADER_SIZE));
        if (range.toPosition() == size
                || (header.moveTo(range.fromPosition(), size) && header.lastOffset() + 1 == range.toOffset())) {
            return true;
        }
        if (!header.moveTo(range.toPosition(), size)) {
            return false;
        }
        long lastOffset = header.lastOffset();
        return header.nextPosition() == size
                || (header.moveTo(header.nextPosition(), size) && header.baseOffset() > lastOffset);
    }

    /// Tries every byte, since no length in the range can be trusted.
    private static boolean mayHoldIntactBatch(LogSegment segment, Damage range) throws IOException {
        FilePayload.Source file = segment.file()::read;
        int size = range.toPosition() - range.fromPosition();
        var header = segment.headers(ByteBuffer.allocate(FilePayload.BUFFER_BYTES));
        // Values that look like headers must not make the search quadratic.
        long budget = 2L * size;
        for (int at = range.fromPosition(); at < range.toPosition(); at++) {
            if (header.moveTo(at, range.toPosition())
                    && (at == range.fromPosition() || range.holds(header.baseOffset()))) {
                budget -= header.sizeInBytes();
                if (budget < 0 || FilePayload.isCrcValid(file, at, header.sizeInBytes())) {
                    return true;
                }
            }
        }
        // Only its length or magic byte may be wrong.
        return size >= RecordBatch.HEADER_SIZE && FilePayload.isCrcValid(file, range.fromPosition(), size);
    }
}
