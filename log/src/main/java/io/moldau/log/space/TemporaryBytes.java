package io.moldau.log.space;

/// The bytes of one directory's [claims][SpaceClaim]. Thread-safe.
final class TemporaryBytes {

    /// An ended claim counts for one to two such periods: maintenance deletes the truncated segments, and some file
    /// systems free their blocks later still.
    private static final long PERIOD_MS = 5_000;

    private long open;
    private long ended;
    private long endedInLastPeriod;
    private long periodEndMs = Long.MIN_VALUE;

    synchronized boolean tryAdd(long bytes, long limit) {
        if (open + bytes > limit) {
            return false;
        }
        open += bytes;
        return true;
    }

    synchronized void cancel(long bytes) {
        open -= bytes;
    }

    synchronized void end(long bytes) {
        open -= bytes;
        ended += bytes;
    }

    synchronized void expire(long nowMs) {
        if (nowMs >= periodEndMs) {
            periodEndMs = nowMs + PERIOD_MS;
            endedInLastPeriod = ended;
            ended = 0;
        }
    }

    synchronized long total() {
        return open + ended + endedInLastPeriod;
    }
}
