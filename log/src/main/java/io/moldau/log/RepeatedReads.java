package io.moldau.log;

import java.util.concurrent.TimeUnit;

/// Notices a reader that keeps requesting one offset. Followers and clients do so at a batch with a wrong checksum, and
/// have no way to report it.
///
/// Watches the lowest recent offset only, which is that of a stuck reader once the others have passed it. Any thread,
/// without a lock: a race delays a check or causes a needless one.
final class RepeatedReads {

    /// Longer than the followers of one append are apart. It also limits the checks of a log to two a second.
    private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private volatile long watched = Long.MAX_VALUE;
    private volatile long sinceNanos;

    /// Takes note of a read, and returns whether its records should be verified.
    boolean isRepeat(long offset, long nowNanos) {
        long seen = watched;
        long age = nowNanos - sinceNanos;
        boolean repeat = offset == seen && age >= REPEAT_NANOS;
        if (repeat || offset < seen || age > WATCH_NANOS) {
            sinceNanos = nowNanos;
            watched = offset;
        }
        return repeat;
    }
}
