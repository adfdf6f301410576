package io.moldau.log.scrub;

import io.moldau.log.clean.CleaningPace;
import io.moldau.log.segment.CheckedRegions;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.DiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Reads all of a log's records and checks them and the indexes, at the pace it is given. What is damaged the log is
/// told of. Used by one thread; the log is appended to and read meanwhile.
public final class LogScrub {

    private static final int CHUNK = 256 << 10;

    private final CleaningPace pace;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(CHUNK);

    public LogScrub(CleaningPace pace) {
        this.pace = pace;
    }

    /// @return how many bytes were read; -1 if the pace ended it
    /// @throws IOException if the disk fails
    public long scrub(ScrubbedLog log) throws IOException {
        SegmentSet view = log.pinSegments();
        if (view == null) {
            return 0;
        }
        // A large log takes hours, and a deleted file keeps its disk space while it is open. So only the segment
        // that is being read stays pinned.
        view.close();
        long bytes = 0;
        var segments = view.segments();
        for (int i = 0; i < segments.size(); i++) {
            int size = view.sizeOf(i);
            long endOffset = view.endOf(i);
            LogSegment segment = segments.get(i);
            if (endOffset <= view.localLogStartOffset() || !segment.tryRetain()) {
                // It is deleted, or will be by the next retention.
                continue;
            }
            try {
                if (!scrub(log, view, segment, size, endOffset)) {
                    return -1;
                }
            } catch (DiskException e) {
                e.throwUnlessReadError();
                // Its indexes cannot be loaded, which also reads records.
                log.damaged(view, segment, List.of(Damage.ofReadError(segment.baseOffset(), e)));
            } finally {
                bytes += segment.hasOneReference() ? 0 : size;
                segment.release();
            }
        }
        return bytes;
    }

    private boolean scrub(ScrubbedLog log, SegmentSet view, LogSegment segment, int size, long endOffset)
            throws IOException {
        var check = new SegmentCheck(segment, new SegmentCheck.Bounds(size, endOffset, view.leaderEpochs()), buffer)
                .treatingReadErrorsAsCorruption();
        var indexes = segment.checkIndexes();
        var found = new ArrayList<Damage>();
        int regionStart = 0;
        int unpaced = 0;
        while (true) {
            int before = check.nextPosition();
            if (check.next()) {
                indexes.batch(check.position(), check.lastOffset(), check.maxTimestamp());
                unpaced += check.nextPosition() - before;
                if (unpaced >= CHUNK) {
                    if (!pace.spent(unpaced)) {
                        return false;
                    }
                    if (segment.hasOneReference()) {
                        return true;
                    }
                    unpaced = 0;
                }
                continue;
            }
            if (check.nextPosition() > regionStart) {
                segment.checkedRegions()
                        .add(new CheckedRegions.Region(regionStart, check.nextPosition(), check.nextOffset()));
            }
            var damage = check.damage();
            if (damage == null) {
                break;
            }
            found.add(damage);
            check.skip();
            regionStart = check.nextPosition();
        }
        if (found.isEmpty()) {
            // With records the indexes are made again anyway.
            String wrong = indexes.result(segment != view.segments().getLast());
            if (wrong != null) {
                found.add(Damage.ofIndex(segment.baseOffset(), wrong));
            }
        }
        if (!found.isEmpty()) {
            log.damaged(view, segment, found);
        }
        return pace.spent(unpaced);
    }
}
