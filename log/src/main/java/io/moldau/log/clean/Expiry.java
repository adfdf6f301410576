package io.moldau.log.clean;

/// The tombstones and transaction markers that a compaction may drop: those below an offset whose delete horizon had
/// passed at a given time.
public record Expiry(long belowOffset, long atMs) {

    /// Drops none.
    public static final Expiry NONE = new Expiry(-1, -1);

    /// The tombstones and markers that a compaction kept after their delete horizon, because they were not covered.
    ///
    /// @param bytes an estimate
    public record Deferred(long records, long bytes) {
        public static final Deferred NONE = new Deferred(0, 0);
    }

    boolean covers(long offset, long deleteHorizonMs) {
        return offset < belowOffset && deleteHorizonMs <= atMs;
    }
}
