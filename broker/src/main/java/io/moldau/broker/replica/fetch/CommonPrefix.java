package io.moldau.broker.replica.fetch;

/// A binary search for the offset from which two logs differ. Logs that hold the same batch at one offset agree on
/// everything before it. Immutable and pure.
///
/// @param agreedBelow the logs agree below this offset
/// @param differsAt the logs differ from this offset on, or one of them has ended
/// @param next the offset to compare
record CommonPrefix(long agreedBelow, long differsAt, long next) {

    /// Begins with the last record, because most logs agree to their end.
    static CommonPrefix within(long logStartOffset, long logEndOffset) {
        return new CommonPrefix(logStartOffset, logEndOffset, logEndOffset - 1);
    }

    /// Whether [#agreedBelow] is the result.
    boolean isFound() {
        return agreedBelow >= differsAt;
    }

    /// @param agree whether the logs agree at [#next]
    CommonPrefix after(boolean agree) {
        long low = agree ? next + 1 : agreedBelow;
        long high = agree ? differsAt : next;
        return new CommonPrefix(low, high, low + (high - low) / 2);
    }
}
