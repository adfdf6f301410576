package io.moldau.broker.share;

import java.util.List;

/// Consecutive records that a group has given up.
///
/// @param first offset of the first one
/// @param last offset of the last one
public record DeadRecords(long first, long last, int deliveryCount, Cause cause) {

    public enum Cause {
        REJECTED,
        /// Delivered as often as allowed.
        EXHAUSTED,
        EXPIRED
    }

    /// @param rejected by a member; else they are exhausted
    public DeadRecords(long first, long last, int deliveryCount, boolean rejected) {
        this(first, last, deliveryCount, rejected ? Cause.REJECTED : Cause.EXHAUSTED);
    }
    /// What lies from `from` to `to`, both included.
    static List<DeadRecords> between(List<DeadRecords> all, long from, long to) {
        return all.stream()
                .filter(it -> it.last >= from && it.first <= to)
                .map(it -> new DeadRecords(Math.max(it.first, from), Math.min(it.last, to), it.deliveryCount, it.cause))
                .toList();
    }
}
