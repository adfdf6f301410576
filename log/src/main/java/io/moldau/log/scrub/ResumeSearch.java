package io.moldau.log.scrub;

import io.moldau.log.scrub.SegmentProbe.Header;
import io.moldau.log.segment.LogSegment;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Finds the first intact batch after a corrupt one. Null stands for the end of the segment.
///
/// @param first the corrupt batch
/// @param expectedOffset where the intact batches before it end
record ResumeSearch(SegmentProbe probe, SegmentCheck.Bounds bounds, Header first, long expectedOffset) {

    // These bound the search by bytes, also among values that look like batches.
    private static final int MAX_SEARCH_BYTES = 2 << 20;
    private static final int MAX_CANDIDATES = 64;

    @Nullable
    Header afterBatch() throws IOException {
        return after(sizeByChecksum(), true);
    }

    /// For two batches of which either has a wrong offset.
    @Nullable
    Header afterPair(Header second) throws IOException {
        return after(second.nextPosition() - first.position, false);
    }

    private @Nullable Header after(int size, boolean lengthInDoubt) throws IOException {
        int from = first.position;
        if (from + size == bounds.size()) {
            return null;
        }
        var found = intactAt(from + (long) size);
        if (found == null && lengthInDoubt) {
            found = afterFlippedLength(from, size - RecordBatch.LOG_OVERHEAD);
        }
        var entry = probe.entryAfter(from);
        if (found == null && first.plausible) {
            found = afterCorruptBatches(from + size, entry == null ? bounds.size() : entry.position());
        }
        boolean mayHaveMissedSome = lengthInDoubt && (found == null || found.position != from + size);
        while (found == null && entry != null) {
            found = confirmedAt(entry);
            entry = probe.entryAfter(entry.position());
        }
        return mayHaveMissedSome && probe.readError() == null ? firstLeadingTo(found) : found;
    }

    /// Zeros that end inside a base offset lower it, and the range would then lack most of its offsets. Kafka's entries
    /// can name a later batch.
    private @Nullable Header confirmedAt(LogSegment.IndexEntry entry) throws IOException {
        Header found = intactAt(entry.position());
        if (found == null || found.nextOffset() == entry.lastOffset() + 1) {
            return found;
        }
        var next = new Header();
        probe.read(next, found.nextPosition());
        return found.nextOffset() == (next.plausible ? next.baseOffset : bounds.endOffset()) ? found : null;
    }

    /// Tries every byte. A value can hold a batch, so only intact ones that lead exactly to the known one count.
    private @Nullable Header firstLeadingTo(@Nullable Header known) throws IOException {
        int end = known == null ? bounds.size() : known.position;
        long endOffset = known == null ? bounds.endOffset() : known.baseOffset;
        var candidate = new Header();
        int left = MAX_CANDIDATES;
        int start = Math.max(first.position + RecordBatch.HEADER_SIZE, end - MAX_SEARCH_BYTES);
        for (int at = start; at < end && left > 0 && probe.readError() == null; at++) {
            probe.read(candidate, at);
            if (candidate.plausible && candidate.baseOffset > expectedOffset && candidate.baseOffset < endOffset) {
                left--;
                if (leadsTo(at, end, endOffset)) {
                    return candidate;
                }
            }
        }
        return known;
    }

    /// Without a gap, since a corrupt range can end inside a base offset.
    private boolean leadsTo(int position, int end, long endOffset) throws IOException {
        Header batch = intactAt(position);
        while (batch != null && batch.nextPosition() < end) {
            Header next = intactAt(batch.nextPosition());
            batch = next != null && next.baseOffset == batch.nextOffset() ? next : null;
        }
        return batch != null && batch.nextPosition() == end && batch.nextOffset() == endOffset;
    }

    /// A length with a raised bit can end where a later batch begins, and so hide intact ones.
    private int sizeByChecksum() throws IOException {
        var shorter = new Header();
        int length = first.size - RecordBatch.LOG_OVERHEAD;
        for (int bits = length; first.plausible && probe.readError() == null && bits != 0; bits &= bits - 1) {
            int size = first.size - Integer.lowestOneBit(bits);
            if (size >= RecordBatch.HEADER_SIZE && intactAt((long) first.position + size) != null) {
                shorter.position = first.position;
                shorter.size = size;
                if (probe.checksum(shorter) == first.crc) {
                    return size;
                }
            }
        }
        return first.size;
    }

    /// The nearest batch that follows if one bit of the length is wrong. Where sizes are equal, several can fit.
    private @Nullable Header afterFlippedLength(int position, int length) throws IOException {
        Header nearest = null;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            var found = intactAt((long) position + RecordBatch.LOG_OVERHEAD + (length ^ (1 << bit)));
            if (found != null && (nearest == null || found.position < nearest.position)) {
                nearest = found;
            }
        }
        return nearest;
    }

    /// Follows the lengths of corrupt batches to the first intact one before `end`.
    private @Nullable Header afterCorruptBatches(int position, int end) throws IOException {
        var corrupt = new Header();
        probe.read(corrupt, position);
        while (corrupt.plausible && corrupt.nextPosition() < end) {
            var found = intactAt(corrupt.nextPosition());
            if (found != null) {
                return found;
            }
            probe.read(corrupt, corrupt.nextPosition());
        }
        return null;
    }

    private @Nullable Header intactAt(long position) throws IOException {
        if (position <= first.position || position >= bounds.size()) {
            return null;
        }
        var found = new Header();
        probe.read(found, (int) position);
        return found.plausible
                        && found.baseOffset >= expectedOffset
                        && found.nextOffset() <= bounds.endOffset()
                        && probe.checksum(found) == found.crc
                ? found
                : null;
    }
}
