package io.moldau.common.time;

import java.util.concurrent.TimeUnit;

/// Arithmetic on configured durations. Operators write `Long.MAX_VALUE` for "never", and a plain sum or product turns
/// that into a time in the past.
public final class Durations {

    /// The latest wall-clock time that [#afterMs] returns. It is well below `Long.MAX_VALUE`, which callers use as a
    /// marker for "nothing is scheduled".
    public static final long NEVER_MS = 1L << 62;

    /// The longest duration that [#nanos] returns, about 36 years. A few of these can be added to a reading of the
    /// monotonic clock, and the difference to another reading still has the right sign.
    public static final long LONGEST_NANOS = 1L << 60;

    private Durations() {}

    /// The wall-clock time `delayMs` after `nowMs`, at most [#NEVER_MS].
    public static long afterMs(long nowMs, long delayMs) {
        return Math.min(plus(nowMs, delayMs), NEVER_MS);
    }

    /// Milliseconds as nanoseconds, at most [#LONGEST_NANOS] in either direction.
    public static long nanos(long millis) {
        return Math.clamp(TimeUnit.MILLISECONDS.toNanos(millis), -LONGEST_NANOS, LONGEST_NANOS);
    }

    /// The sum, or the nearest `long` if it does not fit.
    public static long plus(long a, long b) {
        long sum = a + b;
        boolean overflows = ((a ^ sum) & (b ^ sum)) < 0;
        return !overflows ? sum : a < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
}
