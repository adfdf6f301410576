package io.moldau.log.producer;

import java.util.concurrent.TimeUnit;

/// Where a log's topic got its current name. Clients count sequences by name, so they can start at 0 again there.
///
/// @param offset the first one under that name, or the local log start if that is later
/// @param localStart below it the log no longer has the leader epochs that show on which side a batch is
/// @param deletedMs when the topic was deleted under its former name
public record Rename(long offset, long localStart, long deletedMs) {
    public static final Rename NONE = new Rename(0, 0, 0);

    /// The default of `message.timestamp.after.max.ms`.
    private static final long CLOCK_AHEAD_MS = TimeUnit.HOURS.toMillis(1);

    /// Whether the batch was stored under a former name. In doubt it was: a retry is then stored twice, where the
    /// other error would drop a new batch.
    boolean follows(long lastOffset, long timestamp) {
        return lastOffset < offset && (offset > localStart || timestamp <= deletedMs + CLOCK_AHEAD_MS);
    }
}
