package io.moldau.log.producer;

/// Where a log's topic got its current name. Clients count sequences by name, so they can start at 0 again there.
///
/// @param offset the first one under that name, or the local log start if that is later
/// @param localStart below it the log no longer has the leader epochs that show on which side a batch is
/// @param latestTimestamp that the log could accept under the former name
public record Rename(long offset, long localStart, long latestTimestamp) {
    public static final Rename NONE = new Rename(0, 0, 0);

    /// Whether the stored batch has a former name. In doubt it has: a retry is then stored twice, where the other
    /// error would drop a new batch. A later timestamp alone is no proof, since the topic's limit may have changed.
    ///
    /// @param sentTimestamp of the batch that could be its retry
    boolean follows(long lastOffset, long timestamp, long sentTimestamp) {
        return lastOffset < offset
                && (offset > localStart || timestamp <= latestTimestamp || timestamp != sentTimestamp);
    }
}
