package io.moldau.broker.replica.fetch;

/// A binary search for the offset from which two logs differ. Logs that hold the same batch at one offset agree on
/// everything before it. Immutable and pure.
///
/// @param agreedBelow the logs agree below this offset, or cannot be compared there
/// @param differsAt the logs differ from this offset on, or one of them has ended
/// @param next the offset to compare
/// @param provenBelow a batch before this offset was seen in both logs, or the log starts here
record CommonPrefix(long agreedBelow, long differsAt, long next, long provenBelow) {

    enum Result {
        SAME,
        DIFFERENT,
        /// The leader's segments lack the offset. Only a later batch can show that the logs agreed there.
        DELETED
    }

    /// Begins with the last record, because most logs agree to their end.
    static CommonPrefix within(long logStartOffset, long logEndOffset) {
        return new CommonPrefix(logStartOffset, logEndOffset, logEndOffset - 1, logStartOffset);
    }

    /// Whether [#provenBelow] is the result.
    boolean isFound() {
        return agreedBelow >= differsAt;
    }

    /// @param result of the comparison at [#next]
    CommonPrefix after(Result result) {
        boolean agree = result != Result.DIFFERENT;
        long low = agree ? next + 1 : agreedBelow;
        long high = agree ? differsAt : next;
        return new CommonPrefix(low, high, low + (high - low) / 2, result == Result.SAME ? low : provenBelow);
    }
}
