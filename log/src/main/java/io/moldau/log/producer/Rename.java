package io.moldau.log.producer;

/// Where a log's topic got its current name. Clients count sequences by name, so they can start at 0 again there.
///
/// @param offset the first one under that name, or the local log start if that is later
/// @param localStart below it the log no longer has the leader epochs that show on which side a batch is
/// @param deletedMs when the topic was deleted under its former name
/// @param latestTimestamp that the log could accept until then
public record Rename(long offset, long localStart, long deletedMs, long latestTimestamp) {
    public static final Rename NONE = new Rename(0, 0, 0);

    /// For a topic that accepts no timestamp ahead of the clock.
    public Rename(long offset, long localStart, long deletedMs) {
        this(offset, localStart, deletedMs, deletedMs);
    }

    /// All batches below it certainly have a former name.
    public long provenOffset() {
        return offset > localStart ? offset : 0;
    }

    /// Whether the stored batch may have a former name. A late timestamp alone does not exclude it, since the
    /// topic's limit may have changed.
    ///
    /// @param sentTimestamp of the batch that could be its retry
    boolean mayFollow(long lastOffset, long timestamp, long sentTimestamp) {
        return lastOffset < provenOffset()
                || (lastOffset < offset && (timestamp <= latestTimestamp || timestamp != sentTimestamp));
    }

    /// Whether an out-of-order batch with the sequences of a stored one that [#mayFollow] may be its retry.
    ///
    /// @param producerOffset of the producer's last batch. A former one is not retried after one under the new name
    boolean suggestsRetry(long lastOffset, long producerOffset, long timestamp, long sentTimestamp) {
        return lastOffset < provenOffset()
                ? producerOffset < provenOffset() && timestamp == sentTimestamp
                : timestamp == sentTimestamp || timestamp > deletedMs;
    }
}
