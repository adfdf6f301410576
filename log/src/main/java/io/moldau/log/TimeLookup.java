package io.moldau.log;

import io.moldau.log.scrub.ReadGuard;
import io.moldau.log.segment.BatchHeader;
import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.LogSegment;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.DecompressionLimitException;
import io.moldau.wire.record.RecordScan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds records by their time, and the time of records. Believes no batch that was not checked: damage on the way
/// is an error and not another answer. Records that nobody has any more are passed over, and so are those that a
/// producer wrote with a valid checksum and that cannot be read.
///
/// Works on one state of a log, on the thread that asks; reads the disk, and holds neither a batch nor a record.
final class TimeLookup {

    /// What one look-up allocates, apart from the codec's memory.
    static final int MEMORY_BYTES = RecordScan.WINDOW_BYTES + FilePayload.BUFFER_BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(TimeLookup.class);
    private static final int PART_BYTES = 64 << 10;

    /// Gives batches that a reader may have.
    interface Checked {

        /// @return where the first batch is that ends at or behind `offset`, and up to where batches were checked; null
        ///     if the segment has none
        ReadGuard.@Nullable Admission from(int segment, long offset, int wantedBytes) throws IOException;
    }

    /// A segment has left the log. To skip it would give a later record than the right one.
    static final class SegmentReleasedException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /// Looks into one batch.
    private interface Step {
        @Nullable
        TimestampAndOffset of(BatchHeader header) throws IOException;
    }

    private final LogSegment[] segments;
    private final int activeSize;
    private final long localLogStartOffset;
    private final Checked checked;
    private final ByteBuffer scratch;
    private final BatchReader reader;
    private @Nullable TimestampAndOffset greatestSeen;

    /// @param scratch may be used by `checked` too
    TimeLookup(
            LogSegment[] segments,
            int activeSize,
            long localLogStartOffset,
            Checked checked,
            ByteBuffer scratch,
            BatchReader reader) {
        this.reader = reader;
        this.segments = segments;
        this.activeSize = activeSize;
        this.localLogStartOffset = localLogStartOffset;
        this.checked = checked;
        this.scratch = scratch;
    }

    /// The first record whose time is at or behind `timestamp`, null if there is none.
    @Nullable
    TimestampAndOffset firstAtOrBehind(long timestamp) throws IOException {
        for (int i = 0; i < segments.length; i++) {
            if (isOfUse(i) && segments[i].maxTimestampForLookUp() >= timestamp) {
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
        return i + 1 == segments.length || segments[i + 1].baseOffset() > localLogStartOffset;
    }

    /// The first record with the greatest timestamp, null if no record has one.
    @Nullable
    TimestampAndOffset greatest() throws IOException {
        int newest = -1;
        for (int i = 0; i < segments.length; i++) {
            if (isOfUse(i)
                    && segments[i].maxTimestampForLookUp()
                            > (newest < 0 ? -1 : segments[newest].maxTimestampForLookUp())) {
                newest = i;
            }
        }
        if (newest < 0) {
            return null;
        }
        // Loading may rebuild the indexes, and so correct the timestamp.
        long loaded = segments[newest].maxTimestamp();
        var found = firstAtOrBehind(newest, Math.max(loaded, segments[newest].maxTimestampForLookUp()));
        return found != null ? found : greatestByRecords();
    }

    /// For a log whose greatest header timestamp belongs to no readable record. Reads each batch whose header
    /// promises more than has been seen, in the newest segments first.
    private @Nullable TimestampAndOffset greatestByRecords() throws IOException {
        for (int i = segments.length - 1; i >= 0 && isOfUse(i); i--) {
            var segment = segments[i];
            if (mayExceed(segment.maxTimestampForLookUp(), segment.baseOffset())) {
                walk(i, localLogStartOffset, header -> {
                    if (mayExceed(header.maxTimestamp(), header.baseOffset())) {
                        noteGreatest(segment, header);
                    }
                    return null;
                });
            }
        }
        return greatestSeen;
    }

    private boolean mayExceed(long timestamp, long offset) {
        var seen = greatestSeen;
        return seen == null
                ? timestamp >= 0
                : timestamp > seen.timestamp() || (timestamp == seen.timestamp() && offset < seen.offset());
    }

    private void noteGreatest(LogSegment segment, BatchHeader header) throws IOException {
        var before = greatestSeen;
        try (reader) {
            var records = open(segment, header);
            while (records.next()) {
                if (records.offset() >= localLogStartOffset && mayExceed(records.timestamp(), records.offset())) {
                    greatestSeen = new TimestampAndOffset(records.timestamp(), records.offset(), header.leaderEpoch());
                }
            }
        } catch (MalformedMessageException e) {
            greatestSeen = before;
            passOver(segment, header, e);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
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
            throw new SegmentReleasedException();
        }
        try {
            long from = Math.max(segment.offsetBelowTimestamp(timestamp), localLogStartOffset);
            return walk(
                    i,
                    from,
                    header -> header.maxTimestamp() < timestamp
                            ? null
                            : find(segment, header, timestamp, localLogStartOffset));
        } finally {
            segment.release();
        }
    }

    private @Nullable TimestampAndOffset walk(int i, long from, Step step) throws IOException {
        var segment = segments[i];
        if (!segment.tryRetain()) {
            throw new SegmentReleasedException();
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

    private @Nullable TimestampAndOffset find(LogSegment segment, BatchHeader header, long timestamp, long fromOffset)
            throws IOException {
        try (reader) {
            var records = open(segment, header);
            while (records.next()) {
                records.readBody(null);
                if (records.timestamp() >= timestamp && records.offset() >= fromOffset) {
                    return new TimestampAndOffset(records.timestamp(), records.offset(), header.leaderEpoch());
                }
            }
            return null;
        } catch (DecompressionLimitException e) {
            // A consumer may be able to read it. One that starts at its first record misses nothing.
            return new TimestampAndOffset(
                    header.maxTimestamp(), Math.max(header.baseOffset(), fromOffset), header.leaderEpoch());
        } catch (MalformedMessageException e) {
            passOver(segment, header, e);
            return null;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private RecordScan open(LogSegment segment, BatchHeader header) throws IOException {
        FilePayload.Source file = segment.file()::read;
        return reader.open(
                FilePayload.header(file, header.position()),
                new FilePayload(file, header.position(), header.sizeInBytes()));
    }

    /// At debug level, since any client can repeat a look-up.
    private static void passOver(LogSegment segment, BatchHeader header, MalformedMessageException cause) {
        LOG.debug(
                "A lookup by timestamp skips an unreadable batch file={} offset={} reason={}",
                segment.path(),
                header.baseOffset(),
                cause.getMessage());
    }
}
