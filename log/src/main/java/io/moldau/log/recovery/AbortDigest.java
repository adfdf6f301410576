package io.moldau.log.recovery;

import io.moldau.log.segment.LogSegment;
import java.io.IOException;
import java.util.List;

/// What a log's transaction indexes add up to, since they have no checksum.
///
/// @param logStartOffset segments before the one that holds it do not count
/// @param endOffset only aborts whose marker is below it count
/// @param sum see [TransactionIndex#digest]
public record AbortDigest(long logStartOffset, long endOffset, long sum) {

    /// A sum that no index has, for files that are known to be corrupt.
    public static final long CORRUPT = Long.MIN_VALUE;

    public static AbortDigest of(List<LogSegment> segments, long logStartOffset, long endOffset) throws IOException {
        return new AbortDigest(
                logStartOffset, endOffset, LogDigest.aborted(LogDigest.from(segments, logStartOffset), endOffset));
    }

    boolean matches(List<LogSegment> segments) throws IOException {
        return equals(of(segments, logStartOffset, endOffset));
    }
}
