package io.moldau.ops.chaos.share;

import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.jspecify.annotations.Nullable;

/// A record as one member got it, and what the member did with it.
///
/// @param count what the broker said of how often it was delivered
/// @param fetch the broker locked it at some moment of this
/// @param heldUntilNanos the member did nothing before this that ends the lock
/// @param answer null if the member crashed or left without one
/// @param confirmedNanos when the member heard that its answer counts; [#NEVER] if it did not
record Delivery(
        Place place,
        int count,
        Interval fetch,
        long heldUntilNanos,
        @Nullable AcknowledgeType answer,
        long confirmedNanos) {
    static final long NEVER = Long.MAX_VALUE;

    /// Whether the broker has promised that the group is done with the record.
    boolean isFinal() {
        return confirmedNanos != NEVER && (answer == AcknowledgeType.ACCEPT || answer == AcknowledgeType.REJECT);
    }
}
