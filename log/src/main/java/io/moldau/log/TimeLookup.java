package io.moldau.log;

import io.moldau.log.scrub.ReadGuard;
import io.moldau.log.segment.BatchHeader;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Finds records by their time, and the time of records. Believes no batch that was not checked: damage on the way
/// is an error and not another answer. Only records that nobody has any more are passed over.
///
/// Works on one state of a log, on the thread that asks; reads the disk.
final class TimeLookup {

    private static final int PART_BYTES = 64 << 10;

    /// Gives batches that a reader may have.
    interface Checked {

        /// @return where the first batch is that ends at or behind `offset`, and up to where batches were checked; null
        ///     if the segment has none
        ReadGuard.@Nullable Admission from(int segment, long offset, int wantedBytes) throws IOException;
    }

    /// Looks into one batch.
    private interface Step {
        @Nullable
        TimestampAndOffset of(BatchHeader header) throws IOException;
    }

    private final LogSegment[] segments;
    private final int activeSize;
    private final long logStartOffset;
    private final Checked checked;
    private final ByteBuffer scratch;

    /// @param scratch may be used by `checked` too
    TimeLookup(LogSegment[] segments, int activeSize, long logStartOffset, Checked checked, ByteBuffer scratch) {
        this.segments = segments;
        this.activeSize = activeSize;
        this.logStartOffset = logStartOffset;
        this.checked = checked;
        this.scratch = scratch;
    }

    /// The first record whose time is at or behind `timestamp`, null if there is none.
    @Nullable
    TimestampAndOffset firstAtOrBehind(long timestamp) throws IOException {
        for (int i = 0; i < segments.length; i++) {
            if (isOfUse(i) && segments[i].peekMaxTimestamp() >= timestamp) {
                var found = firstAtOrBehind(i, timestamp);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    /// Whether the segment ends behind the log's start.
    private boolean isOfUse(int i) {
        return i + 1 == segments.length || segments[i + 1].baseOffset() > logStartOffset;
    }

    /// The first record with the greatest timestamp, null if no record has one.
    @Nullable
    TimestampAndOffset greatest() throws IOException {
        int newest = -1;
        for (int i = 0; i < segments.length; i++) {
            if (isOfUse(i)
                    && segments[i].peekMaxTimestamp() > (newest < 0 ? -1 : segments[newest].peekMaxTimestamp())) {
                newest = i;
            }
        }
        return newest < 0 ? null : firstAtOrBehind(newest, segments[newest].maxTimestamp());
    }

    /// The first record at or behind `offset`, null if there is none.
    @Nullable
    TimestampAndOffset at(long offset) throws IOException {
        for (int i = 0; i < segments.length; i++) {
            if (i + 1 == segments.length || segments[i + 1].baseOffset() > offset) {
                int segment = i;
                var found = walk(i, offset, header -> find(segments[segment], header, Long.MIN_VALUE, offset));
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private @Nullable TimestampAndOffset firstAtOrBehind(int i, long timestamp) throws IOException {
        var segment = segments[i];
        if (!segment.tryRetain()) {
            return null;
        }
        try {
            long from = Math.max(segment.offsetBelowTimestamp(timestamp), logStartOffset);
            return walk(
                    i,
                    from,
                    header -> header.maxTimestamp() < timestamp
                            ? null
                            : find(segment, header, timestamp, logStartOffset));
        } finally {
            segment.release();
        }
    }

    private @Nullable TimestampAndOffset walk(int i, long from, Step step) throws IOException {
        var segment = segments[i];
        if (!segment.tryRetain()) {
            return null;
        }
        try {
            int size = i == segments.length - 1 ? activeSize : segment.sizeInBytes();
            long next = from;
            for (var part = checked.from(i, next, PART_BYTES); part != null; part = checked.from(i, next, PART_BYTES)) {
                var header = new BatchHeader(segment.file(), scratch);
                int position = part.start();
                while (position < part.end() && header.moveTo(position, size)) {
                    var found = step.of(header);
                    if (found != null) {
                        return found;
                    }
                    next = header.lastOffset() + 1;
                    position = header.nextPosition();
                }
                if (position == part.start()) {
                    // The file was cut meanwhile.
                    return null;
                }
            }
            return null;
        } finally {
            segment.release();
        }
    }

    private static @Nullable TimestampAndOffset find(
            LogSegment segment, BatchHeader header, long timestamp, long fromOffset) throws IOException {
        var buffer = ByteBuffer.allocate(header.sizeInBytes());
        segment.file().read(buffer, header.position());
        try (var cursor = new RecordCursor()) {
            var batch = RecordBatch.at(buffer.flip());
            cursor.open(batch, DecompressionLimits.DEFAULT);
            while (cursor.next()) {
                if (cursor.timestamp() >= timestamp && cursor.offset() >= fromOffset) {
                    return new TimestampAndOffset(cursor.timestamp(), cursor.offset(), batch.partitionLeaderEpoch());
                }
            }
            return null;
        } catch (MalformedMessageException e) {
            throw new CorruptLogException("The batch at byte " + header.position() + " of '" + segment.path()
                    + "' is damaged: " + e.getMessage());
        }
    }
}
