package io.moldau.log.segment;

import io.moldau.log.storage.CorruptLogException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Holds what a segment's index files say against its batches, as somebody goes through all of these. Look-ups verify
/// what they are led to, so that a wrong entry costs time and no record; but a start may believe it.
///
/// Used once, by one thread, while others append and read.
public final class IndexCheck {

    private final LogSegment segment;
    private final SparseIndex.Cursor offsets;
    private final SparseIndex.Cursor times;
    private SparseIndex.@Nullable Entry offset;
    private SparseIndex.@Nullable Entry time;
    /// A batch begins where the entry leads. One that Kafka wrote may speak of a later one that came with it.
    private boolean begun;

    private long maxTimestamp = -1;
    private @Nullable String wrong;

    IndexCheck(LogSegment segment, SparseIndex offsetIndex, SparseIndex timeIndex) throws IOException {
        this.segment = segment;
        this.offsets = offsetIndex.cursor();
        this.times = timeIndex.cursor();
        try {
            offset = offsets.next();
            time = times.next();
        } catch (CorruptLogException e) {
            wrong = String.valueOf(e.getMessage());
        }
    }

    /// The next batch, which is sound.
    public void batch(int position, long lastOffset, long timestamp) throws IOException {
        if (wrong != null) {
            return;
        }
        try {
            checkOffset(position, (int) (lastOffset - segment.baseOffset()));
            checkTime((int) (lastOffset - segment.baseOffset()), timestamp);
        } catch (CorruptLogException e) {
            wrong = String.valueOf(e.getMessage());
        }
    }

    private void checkOffset(int position, int last) throws IOException {
        var entry = offset;
        if (entry == null || !begun && entry.value() > position) {
            return;
        }
        if (!begun && entry.value() < position || entry.key() < last) {
            throw new CorruptLogException("'" + segment.indexPath(SegmentFiles.OFFSET_INDEX) + "' leads to byte "
                    + entry.value() + " for offset " + (segment.baseOffset() + entry.key())
                    + ", where no batch with that end is");
        }
        begun = entry.key() > last;
        if (!begun) {
            offset = offsets.next();
        }
    }

    private void checkTime(int last, long timestamp) throws IOException {
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        var entry = time;
        if (entry == null || entry.value() > last) {
            return;
        }
        if (entry.key() != maxTimestamp || entry.key() != timestamp) {
            throw new CorruptLogException("'" + segment.indexPath(SegmentFiles.TIME_INDEX) + "' has timestamp "
                    + entry.key() + " for offset " + (segment.baseOffset() + entry.value())
                    + ", where the greatest one is " + maxTimestamp);
        }
        time = times.next();
    }

    /// @param whole whether all batches were given that the indexes can speak of
    /// @return what is wrong and in which file, null if nothing is
    public @Nullable String result(boolean whole) throws IOException {
        if (wrong == null && whole && (offset != null || time != null)) {
            wrong = "'" + segment.indexPath(offset != null ? SegmentFiles.OFFSET_INDEX : SegmentFiles.TIME_INDEX)
                    + "' refers to records past the end of its segment";
        }
        if (wrong == null && whole && maxTimestamp > segment.maxTimestamp()) {
            wrong = "'" + segment.indexPath(SegmentFiles.TIME_INDEX) + "' lacks the greatest timestamp of its segment, "
                    + maxTimestamp;
        }
        return wrong != null ? wrong : segment.missingOrChangedFile();
    }
}
