package io.moldau.log;

import io.moldau.common.TopicPartition;
import io.moldau.log.retention.RetentionPolicy;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.LogStorage;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at a log's segments for retention, and says once of each segment that records from the
/// future keep. Reads the disk and takes no lock. One for each log; used by one thread at a time.
final class RetentionScan {

    private static final Logger LOG = LoggerFactory.getLogger(RetentionScan.class);

    private final LogStorage storage;
    private final TopicPartition partition;
    private long warnedOf = -1;
    private volatile @Nullable HeldRetention held;

    RetentionScan(LogStorage storage, TopicPartition partition) {
        this.storage = storage;
        this.partition = partition;
    }

    /// The record from the future that keeps segments that are old otherwise, as the last look found; null if there is
    /// none.
    @Nullable
    HeldRetention held() {
        return held;
    }

    /// How many of the oldest segments may go.
    int deletable(LogState log, LogConfig config, long highWatermark, long nowMs) throws IOException {
        var policy = new RetentionPolicy(
                config.retentionMs(), config.retentionBytes(), config.delete(), config.timestampAfterMaxMs());
        var segments = log.segments();
        var seen = new ArrayList<SeenSegment>(segments.length);
        for (int i = 0; i < segments.length; i++) {
            seen.add(new SeenSegment(log, i));
        }
        var verdict = policy.judge(seen, log.view().logStartOffset(), highWatermark, nowMs);
        if (verdict.ahead() < 0) {
            held = null;
        } else {
            var segment = segments[verdict.ahead()];
            held = new HeldRetention(segment.path(), segment.peekMaxTimestamp());
            warn(segment, nowMs);
        }
        return verdict.deletable();
    }

    private void warn(LogSegment segment, long nowMs) throws IOException {
        if (segment.baseOffset() != warnedOf) {
            warnedOf = segment.baseOffset();
            LOG.warn(
                    "Records with future timestamps keep a segment, and all later ones, longer than"
                            + " retention.ms: delete them with DeleteRecords, or lower message.timestamp.after.max.ms"
                            + " partition={} file={} newestMs={} nowMs={}",
                    partition,
                    segment.path(),
                    segment.peekMaxTimestamp(),
                    nowMs);
        }
    }

    /// Looks at a log that nobody has used yet without opening it: its oldest file cannot hold
    /// records that are newer than its last change, unless their producers' clocks are ahead.
    boolean mayHaveOld(Path directory, LogView view, LogConfig config, long nowMs) throws IOException {
        if (config.delete() && config.retentionBytes() >= 0 && view.sizeInBytes() > config.retentionBytes()) {
            return true;
        }
        boolean byAge = config.delete() && config.retentionMs() >= 0;
        if (view.sizeInBytes() == 0 || (!byAge && view.logStartOffset() == 0)) {
            return false;
        }
        var bases = baseOffsets(directory);
        if (bases.size() > 1 && bases.get(1) <= view.logStartOffset()) {
            return true;
        }
        if (!byAge || bases.isEmpty()) {
            return false;
        }
        var oldest = SegmentFiles.path(directory, bases.getFirst(), SegmentFiles.LOG);
        return nowMs - storage.lastModifiedMs(oldest) > config.retentionMs();
    }

    private List<Long> baseOffsets(Path directory) throws IOException {
        var bases = new ArrayList<Long>();
        for (var name : storage.list(directory)) {
            long base = SegmentFiles.offsetOf(name, SegmentFiles.LOG);
            if (base >= 0) {
                bases.add(base);
            }
        }
        return bases;
    }

    private record SeenSegment(LogState log, int index) implements RetentionPolicy.Segment {
        private LogSegment segment() {
            return log.segments()[index];
        }

        @Override
        public long endOffset() {
            return log.endOf(index);
        }

        @Override
        public int sizeInBytes() {
            return segment().sizeInBytes();
        }

        /// A segment that compaction has emptied expires with the next one at the latest. Its file is as young as that
        /// compaction, and would keep all later segments.
        @Override
        public long newestMs() throws IOException {
            var segments = log.segments();
            int at = index;
            while (at < segments.length - 1 && segments[at].peekMaxTimestamp() < 0 && hasNoRecords(segments[at])) {
                at++;
            }
            long newest = segments[at].maxTimestampForDeletion();
            return at == index ? newest : Math.min(newest, modifiedMs());
        }

        private static boolean hasNoRecords(LogSegment segment) throws IOException {
            int size = segment.sizeInBytes();
            var header = segment.headers(ByteBuffer.allocate(4096));
            for (int position = 0; position < size; position = header.nextPosition()) {
                if (!header.moveTo(position, size) || header.sizeInBytes() > RecordBatch.HEADER_SIZE) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public boolean isNewestConfirmed() throws IOException {
            return segment().confirmsMaxTimestamp();
        }

        @Override
        public long modifiedMs() throws IOException {
            return segment().lastModifiedMs();
        }
    }
}
