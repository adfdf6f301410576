package io.moldau.broker.share;

/// Records that were just locked for a member.
///
/// @param first offset of the first one
/// @param last offset of the last one
/// @param deliveryCount how often they have been delivered, this time included
public record AcquiredRecords(long first, long last, int deliveryCount) {}
