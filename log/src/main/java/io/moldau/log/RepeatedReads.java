package io.moldau.log;

import java.util.concurrent.atomic.AtomicLongArray;

/// Notices readers that keep requesting one offset of a log. Followers, backups and restarted consumers do so at a
/// batch
/// with a wrong checksum, and have no way to report it.
///
/// One table of a fixed size for a node. Any thread, without a lock: a race or a collision delays a check.
public final class RepeatedReads {

    private static final int SLOT_BITS = 15;

    /// A tick is 134 ms.
    private static final int TICK_SHIFT = 27;

    /// Reads that are closer together count as one: those of the followers of one append, for example.
    private static final int MIN_TICKS_APART = 4;

    /// The count wraps, because the earlier reads may have been before the corruption. Consumer groups that replay a
    /// log also repeat its offsets, and cause one check in four reads at most.
    private static final int COUNT_BITS = 2;

    private static final int COUNT_MASK = (1 << COUNT_BITS) - 1;
    private static final int TICK_MASK = -1 >>> COUNT_BITS;
    private static final int SUSPICIOUS_REPEATS = 2;

    /// Each slot has a fingerprint in its upper half, then the tick of the last read that counted, then the count.
    private final AtomicLongArray slots = new AtomicLongArray(1 << SLOT_BITS);

    /// Takes note of a read, and returns whether its records should be verified.
    ///
    /// @param log a hash of the partition
    boolean isSuspicious(int log, long offset, long nowNanos) {
        long hash = (offset ^ ((long) log << Integer.SIZE)) * 0x9E37_79B9_7F4A_7C15L;
        int index = (int) (hash >>> (Long.SIZE - SLOT_BITS));
        int fingerprint = Long.hashCode(hash) | 1;
        int tick = (int) (nowNanos >> TICK_SHIFT) & TICK_MASK;
        long slot = slots.getOpaque(index);
        int repeats = 0;
        if ((int) (slot >>> Integer.SIZE) == fingerprint) {
            if (((tick - ((int) slot >>> COUNT_BITS)) & TICK_MASK) < MIN_TICKS_APART) {
                return false;
            }
            repeats = ((int) slot + 1) & COUNT_MASK;
        }
        slots.setOpaque(index, ((long) fingerprint << Integer.SIZE) | ((long) tick << COUNT_BITS) | repeats);
        return repeats == SUSPICIOUS_REPEATS;
    }
}
