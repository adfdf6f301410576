package io.moldau.ops.chaos.share;

/// Something happened at some moment between these two.
record Interval(long fromNanos, long toNanos) {
    boolean overlaps(Interval other) {
        return fromNanos <= other.toNanos && other.fromNanos <= toNanos;
    }

    /// The shortest one that holds both.
    Interval hull(Interval other) {
        return new Interval(Math.min(fromNanos, other.fromNanos), Math.max(toNanos, other.toNanos));
    }
}
