package io.moldau.log.producer;

/// Where a log's topic got its current name. Clients count sequences by name, so they can start at 0 again there.
///
/// @param offset the first one under that name, or the local log start if that is later
/// @param localStart below it the log no longer has the leader epochs that show on which side a batch is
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

    /// Whether the producer's last batch seems to have a former name. It then counts as unknown, as in a new topic.
    boolean seemsToFollow(ProducerEntry entry) {
        return entry.batchCount() > 0 && !seemsToPrecede(entry, entry.batchCount() - 1);
    }

    /// Whether it is possible. A timestamp cannot exclude that, since the client chooses it.
    boolean mayFollow(ProducerEntry entry) {
        return entry.batchCount() > 0 && entry.lastOffset(entry.batchCount() - 1) < offset;
    }

    /// Whether the stored batch has the current name, so that one with its sequences is a retry.
    boolean precedes(ProducerEntry entry, int stored) {
        return entry.lastOffset(stored) >= offset
                || (seemsToPrecede(entry, stored) && !mayFollow(entry) && entry.isContiguousFrom(stored));
    }

    private boolean seemsToPrecede(ProducerEntry entry, int stored) {
        long lastOffset = entry.lastOffset(stored);
        return lastOffset >= offset || (lastOffset >= provenOffset() && entry.timestamp(stored) > deletedMs);
    }
}
