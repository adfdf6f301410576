package io.moldau.broker.share;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Consecutive records of a partition that a share group has treated alike.
///
/// @param first offset of the first one
/// @param last offset of the last one
/// @param deliveryCount how often they were delivered
/// @param lock who holds them; null unless they are acquired
/// @param change what becomes of them once it is written down; null if nothing is under way
record RecordRun(
        long first,
        long last,
        RecordState state,
        int deliveryCount,
        @Nullable Lock lock,
        @Nullable Change change) {

    /// A member's right to records until a time on the monotonic clock. One object for all records of one delivery.
    record Lock(String memberId, long untilNanos) {

        boolean isOver(long nowNanos) {
            return nowNanos - untilNanos >= 0;
        }
    }

    /// An acknowledgement on its way to the share coordinator.
    ///
    /// @param id the same for all that one request acknowledged
    record Change(long id, RecordState to) {}

    static RecordRun settled(long first, long last, RecordState state, int deliveryCount) {
        return new RecordRun(first, last, state, deliveryCount, null, null);
    }

    long count() {
        return last - first + 1;
    }

    boolean isAvailable() {
        return state == RecordState.AVAILABLE;
    }

    RecordRun between(long from, long to) {
        return new RecordRun(from, to, state, deliveryCount, lock, change);
    }

    RecordRun to(RecordState next) {
        return settled(first, last, next, deliveryCount);
    }

    RecordRun with(@Nullable Lock otherLock, @Nullable Change otherChange) {
        return new RecordRun(first, last, state, deliveryCount, otherLock, otherChange);
    }

    /// One run for this and the next, which is like it. It has the higher delivery count: the share coordinator takes
    /// what is said with a lower count than it knows for outdated.
    RecordRun joinedWith(RecordRun next) {
        return new RecordRun(first, next.last, state, Math.max(deliveryCount, next.deliveryCount), lock, change);
    }

    /// Whether the two could be one run. Records that are done with may differ in their delivery counts.
    boolean isLike(RecordRun other) {
        return state == other.state
                && (state.isFinal() || deliveryCount == other.deliveryCount)
                && Objects.equals(lock, other.lock)
                && Objects.equals(change, other.change);
    }

    /// From the stored state. Records that Apache Kafka was archiving still need their dead letters.
    static RecordRun restored(long first, long last, byte state, int deliveryCount) {
        int count = state == RecordState.ARCHIVING_ID ? RejectionMark.set(deliveryCount) : deliveryCount;
        return settled(first, last, RecordState.restored(state), count);
    }
}
