package io.moldau.log.producer;

/// Where a log's topic got its current name. Clients count sequences by name, so they can start at 0 again there.
///
/// @param offset the first one under that name, or the local log start if that is later
/// @param localStart below it the log no longer has the leader epochs that show on which side a batch is; 0 if
///     `offset` is exact
/// @param deletedMs when the topic was deleted under its former name
/// @param latestTimestamp has no effect: the topic's limit for timestamps may have changed since
public record Rename(long offset, long localStart, long deletedMs, long latestTimestamp) {
    public static final Rename NONE = new Rename(0, 0, 0);

    public Rename(long offset, long localStart, long deletedMs) {
        this(offset, localStart, deletedMs, deletedMs);
    }

    /// All batches below it certainly have a former name.
    public long provenOffset() {
        return offset > localStart ? offset : 0;
    }

    /// Whether the producer's last batch has a former name. The producer then counts as unknown, as in a new topic.
    boolean follows(ProducerEntry entry) {
        return endsBefore(entry, provenOffset());
    }

    boolean mayFollow(ProducerEntry entry) {
        return endsBefore(entry, offset);
    }

    /// Whether a batch with the sequences of a stored one is its retry. In doubt it is not, since it would be lost.
    boolean isRetry(ProducerEntry entry, int stored, long sentTimestamp) {
        long lastOffset = entry.lastOffset(stored);
        long timestamp = entry.timestamp(stored);
        return lastOffset >= offset
                || (lastOffset >= provenOffset()
                        && (timestamp == sentTimestamp || timestamp > deletedMs)
                        && !mayFollow(entry)
                        && entry.isContiguousFrom(stored));
    }

    private static boolean endsBefore(ProducerEntry entry, long offset) {
        return entry.batchCount() > 0 && entry.lastOffset(entry.batchCount() - 1) < offset;
    }
}
