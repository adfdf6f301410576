package io.moldau.log.piece;

import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.store.ObjectContent;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The batches between two offsets, which can span segments. Valid while its [SegmentSet] is open.
record SegmentRange(List<Part> parts) implements ObjectContent {
    /// @param index of the segment in its set
    /// @param end the position after the last byte
    record Part(LogSegment segment, int index, int start, int end) {}

    /// From the batch that holds `offset` to the last one before `endOffset`.
    static SegmentRange of(SegmentSet log, long offset, long endOffset) throws IOException {
        var parts = new ArrayList<Part>();
        for (int i = 0; i < log.segments().size(); i++) {
            LogSegment segment = log.segments().get(i);
            if (log.endOf(i) > offset && segment.baseOffset() < endOffset) {
                int end = endOffset >= log.endOf(i) ? log.sizeOf(i) : positionOf(log, i, endOffset);
                parts.add(new Part(segment, i, positionOf(log, i, offset), end));
            }
        }
        return new SegmentRange(parts);
    }

    private static int positionOf(SegmentSet log, int index, long offset) throws IOException {
        return SegmentCheck.find(log.segments().get(index), offset, log.sizeOf(index), log.endOf(index))
                .position();
    }

    @Override
    public long size() {
        return parts.stream().mapToLong(part -> part.end() - part.start()).sum();
    }

    @Override
    public void read(long position, ByteBuffer target) throws IOException {
        long skipped = position;
        for (Part part : parts) {
            int size = part.end() - part.start();
            int length = Math.clamp(size - skipped, 0, target.remaining());
            if (length > 0) {
                ByteBuffer slice = target.slice(target.position(), length);
                if (part.segment().file().read(slice, part.start() + skipped) < length) {
                    throw new EOFException("'" + part.segment().path() + "' was truncated during its upload");
                }
                target.position(target.position() + length);
            }
            skipped = Math.max(0, skipped - size);
        }
    }

    /// Judges each batch by the segment that has it.
    ChunkScan.HeaderCheck headers(SegmentSet log, long fromOffset) {
        List<SegmentHeaders> checks = parts.stream()
                .map(part -> new SegmentHeaders(log, part.index(), fromOffset))
                .toList();
        return new ChunkScan.HeaderCheck() {
            @Override
            public void verify(long offset, int epoch) throws IOException {
                int part = 0;
                while (part + 1 < parts.size() && parts.get(part + 1).segment().baseOffset() <= offset) {
                    part++;
                }
                checks.get(part).verify(offset, epoch);
            }

            @Override
            public void foundGap() throws IOException {
                for (SegmentHeaders check : checks) {
                    check.foundGap();
                }
            }
        };
    }
}
