package io.moldau.log.producer;

/// How many bytes of producer states have been idle for how long, in steps of an eighth of the time. Pure; used by one
/// thread.
public final class IdleBytes {
    private static final int STEP_BITS = 3;
    private static final int STEPS = 1 << STEP_BITS;

    private final long[] bytes = new long[Long.SIZE * STEPS];

    void add(long idleMs, long size) {
        bytes[bucket(Math.max(0, idleMs))] += size;
    }

    private static int bucket(long idleMs) {
        if (idleMs < STEPS) {
            return (int) idleMs;
        }
        int shift = Long.SIZE - 1 - Long.numberOfLeadingZeros(idleMs) - STEP_BITS;
        return shift * STEPS + (int) (idleMs >> shift);
    }

    private static long leastIdleMs(int bucket) {
        return bucket < STEPS ? bucket : (long) (STEPS + bucket % STEPS) << (bucket / STEPS - 1);
    }

    /// The longest time such that those idle for at least that long take the wanted bytes; 0 if all together do not.
    long idleMsThatFrees(long wanted) {
        long sum = 0;
        for (int bucket = bytes.length - 1; bucket > 0; bucket--) {
            sum += bytes[bucket];
            if (bytes[bucket] > 0 && sum >= wanted) {
                return leastIdleMs(bucket);
            }
        }
        return 0;
    }
}
