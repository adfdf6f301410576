package io.moldau.log.scrub;

import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentedLog;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// A corrupt range may include intact records: those after a corrupt header, or under a read error that ends.
public final class LostBatch {

    private LostBatch() {}

    /// Whether the range is exactly one batch, whose checksum is wrong. Reads all of it.
    public static boolean isProven(SegmentedLog log, Damage range) throws IOException {
        try (var view = log.pinSegments()) {
            for (int i = 0; view != null && i < view.segments().size(); i++) {
                if (view.segments().get(i).baseOffset() == range.segment()) {
                    return isProven(view.segments().get(i), range);
                }
            }
            return false;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static boolean isProven(LogSegment segment, Damage range) throws IOException {
        var header = segment.headers(ByteBuffer.allocate(RecordBatch.HEADER_SIZE));
        if (!header.moveTo(range.fromPosition(), range.toPosition())
                || header.nextPosition() != range.toPosition()
                || header.lastOffset() + 1 != range.toOffset()) {
            return false;
        }
        var batch = FilePayload.header(segment.file()::read, range.fromPosition());
        return batch.crc()
                != batch.computeCrc(new FilePayload(segment.file()::read, range.fromPosition(), header.sizeInBytes()));
    }
}
