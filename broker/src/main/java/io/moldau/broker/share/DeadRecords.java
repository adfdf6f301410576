package io.moldau.broker.share;

/// Consecutive records that a group has given up.
///
/// @param first offset of the first one
/// @param last offset of the last one
/// @param rejected by a member; else they were delivered as often as allowed
public record DeadRecords(long first, long last, int deliveryCount, boolean rejected) {}
