package io.moldau.broker.component.tier;

import io.moldau.broker.replica.Partition;
import io.moldau.log.retention.RetentionPolicy;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A replica's segments as retention sees them.
public final class LocalSegments {
    private record Seen(LogSegment segment, long endOffset, int sizeInBytes) implements RetentionPolicy.Segment {
        @Override
        public long newestMs() throws IOException {
            return segment.maxTimestampForDeletion();
        }

        @Override
        public boolean isNewestConfirmed() throws IOException {
            return segment.confirmsMaxTimestamp();
        }

        @Override
        public long modifiedMs() throws IOException {
            return segment.lastModifiedMs();
        }
    }

    private LocalSegments() {}

    /// Those that end after `offset`. One that begins below it counts with its share of the offsets.
    static List<RetentionPolicy.Segment> after(SegmentSet log, long offset) {
        var seen = new ArrayList<RetentionPolicy.Segment>();
        for (int i = 0; i < log.segments().size(); i++) {
            LogSegment segment = log.segments().get(i);
            long end = log.endOf(i);
            if (end > offset || i == log.segments().size() - 1) {
                double share = segment.baseOffset() >= offset
                        ? 1
                        : Math.max(0, end - offset) / Math.max(1.0, end - segment.baseOffset());
                seen.add(new Seen(segment, end, (int) (log.sizeOf(i) * share)));
            }
        }
        return seen;
    }

    /// The segments that local retention would delete if the tier had them. None of them has an open transaction.
    public static List<RetentionPolicy.Segment> expired(Partition partition, long nowMs) throws IOException {
        try (SegmentSet log = partition.log().pinSegments()) {
            if (log == null) {
                return List.of();
            }
            var segments = after(log, log.localLogStartOffset());
            RetentionPolicy policy = partition.settings().tier().local();
            int count =
                    policy.judge(segments, -1, log.lastStableOffset(), nowMs).deletable();
            return segments.subList(0, count);
        }
    }

    /// The offset below which the policy wants no segment, at most `limit`; -1 if it keeps all.
    static long expiredBelow(RetentionPolicy policy, List<RetentionPolicy.Segment> segments, long limit, long nowMs)
            throws IOException {
        int count = policy.judge(segments, -1, limit, nowMs).deletable();
        return count == 0 ? -1 : segments.get(count - 1).endOffset();
    }
}
