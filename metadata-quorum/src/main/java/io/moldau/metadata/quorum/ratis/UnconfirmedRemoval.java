package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.image.MetadataPosition;
import java.util.concurrent.TimeUnit;

/// A voter has closed its log because a leader does not list it. That leader may have been restored from before this
/// voter joined, so the removal is stored only once its metadata is accepted.
///
/// @param committed what acceptable metadata must contain
/// @param reportedNanos when a leader last reported the removal
record UnconfirmedRemoval(MetadataPosition committed, long reportedNanos) {

    /// Longer than an election, and than an observer's first fetch.
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    UnconfirmedRemoval reportedAt(long nowNanos) {
        return new UnconfirmedRemoval(committed, nowNanos);
    }

    /// Whether that leader is gone, so that this voter may be needed to elect another.
    boolean hasExpired(long nowNanos) {
        return nowNanos - reportedNanos >= EXPIRY_NANOS;
    }
}
