package io.moldau.log.clean;

import org.jspecify.annotations.Nullable;

/// Delays the removal of one log's tombstones and transaction markers until no replica has records that they apply to.
/// Otherwise a replica that was offline, or a repair from one that has compacted less, would bring a deleted key back.
///
/// A marker gets its delete horizon when later records have replaced those of its transaction. So the other replicas
/// must have compacted as far as this one had when the horizon passed, and not only past the marker. Not thread-safe.
public final class ExpiryGate {

    /// In place of the other replicas' compaction point, for a log that has no other replica.
    public static final long NO_OTHER_REPLICA = Long.MAX_VALUE;

    /// Stays fixed until the others reach it, because a replica that is always ahead would otherwise never drop any.
    private @Nullable Expiry awaited;

    /// What the compaction that starts now may drop.
    ///
    /// @param own where this replica's last compaction ended, -1 if there was none
    /// @param others the same of the replica that has compacted least, -1 if unknown
    public Expiry next(long own, long others, long nowMs) {
        var current = new Expiry(others == NO_OTHER_REPLICA ? Long.MAX_VALUE : own, nowMs);
        Expiry earlier = awaited;
        if (others >= own) {
            awaited = null;
            return current;
        }
        boolean reached = earlier != null && others >= earlier.belowOffset();
        if (earlier == null || reached) {
            awaited = current;
        }
        return earlier != null && reached ? earlier : Expiry.NONE;
    }
}
