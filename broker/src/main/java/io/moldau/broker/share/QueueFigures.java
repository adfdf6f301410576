package io.moldau.broker.share;

import io.moldau.common.TopicPartition;

/// The records of one partition by their state in a share group.
///
/// @param ready could be delivered now. What the leader has not read yet counts as ready
/// @param blocked wait for an earlier record with their key
/// @param dead were rejected or reached the delivery limit since the group began; a plain group does not count them
/// @param oldestAgeMs of the oldest unfinished record, from its due time if it has one; 0 if there is none, and -1 for
///     a plain group
/// @param complete false while the leader reads the delayed records again, so that `delayed` is too low
public record QueueFigures(
        String groupId,
        TopicPartition partition,
        long ready,
        long delayed,
        long inFlight,
        long retrying,
        long blocked,
        long dead,
        long expired,
        long oldestAgeMs,
        boolean complete) {}
