package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import java.util.random.RandomGenerator;

/// The id of an activation is a version 7 UUID with the timestamp of the batch before it. A snapshot stores the
/// timestamp of its last batch, so a voter can check what an activation continues even if that batch is purged.
///
/// A cluster's first id and those of earlier releases have version 4, and no timestamp.
public final class ActivationIds {

    private static final long VERSION_MASK = 0xF000;
    private static final long VERSION_7 = 0x7000;
    private static final long RANDOM_MASK = 0x0FFF;
    private static final int TIMESTAMP_SHIFT = 16;

    private ActivationIds() {}

    /// @param previousTimestampMs of the batch before the activation; negative if unknown
    public static Uuid after(long previousTimestampMs, RandomGenerator random) {
        Uuid id = Uuid.random(random);
        if (!isKnown(previousTimestampMs)) {
            return id;
        }
        long high = (previousTimestampMs << TIMESTAMP_SHIFT) | VERSION_7 | (id.mostSignificantBits() & RANDOM_MASK);
        return new Uuid(high, id.leastSignificantBits());
    }

    /// Whether the activation provably does not follow a batch with that timestamp.
    public static boolean followsAnotherBatch(Uuid id, long timestampMs) {
        long previous = previousTimestampMs(id);
        return isKnown(previous) && isKnown(timestampMs) && previous != timestampMs;
    }

    /// Of the batch before the activation; -1 if unknown.
    public static long previousTimestampMs(Uuid id) {
        long high = id.mostSignificantBits();
        return (high & VERSION_MASK) == VERSION_7 ? high >>> TIMESTAMP_SHIFT : -1;
    }

    private static boolean isKnown(long timestampMs) {
        return timestampMs >>> (Long.SIZE - TIMESTAMP_SHIFT) == 0;
    }
}
