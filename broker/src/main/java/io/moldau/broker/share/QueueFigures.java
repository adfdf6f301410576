package io.moldau.broker.share;

import io.moldau.broker.share.QueuedRecord.Stage;
import io.moldau.common.TopicPartition;

/// The records of one partition by their state in a share group.
///
/// @param ready could be delivered now. What the leader has not read yet counts as ready
/// @param inFlight are locked by a member, or wait for their dead letters
/// @param blocked wait for an earlier record with their key, or have a parked key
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
        boolean complete) {

    /// Of a work queue.
    static QueueFigures of(
            String groupId,
            TopicPartition partition,
            QueueWindow window,
            QueueIntake intake,
            QueueChanges changes,
            long readableEnd,
            long nowMs) {
        DelayedRecords delays = intake.delays();
        long due = delays == null ? 0 : delays.countDue(nowMs);
        long delayed = delays == null ? 0 : delays.size() - due;
        long ready = due + intake.unread(readableEnd);
        long inFlight = window.locked().size();
        long retrying = 0;
        long blocked = intake.parked().countRecords();
        long oldestMs = Math.min(nowMs, delays == null ? nowMs : delays.firstDueMs());
        for (QueuedRecord record : window.byOffset().values()) {
            long sinceMs = Math.max(record.facts.timestampMs(), record.facts.dueMs());
            oldestMs = sinceMs < 0 ? oldestMs : Math.min(oldestMs, sinceMs);
            if (record.stage == Stage.BLOCKED) {
                blocked++;
            } else if (record.stage == Stage.ENDING && !record.finishing) {
                inFlight++;
            } else if (record.facts.dueMs() > nowMs && record.stage != Stage.LOCKED) {
                delayed++;
            } else if (record.stage == Stage.HELD && record.deliveries > 0) {
                retrying++;
            } else if (record.stage == Stage.HELD || record.stage == Stage.READY) {
                ready++;
            }
        }
        return new QueueFigures(
                groupId,
                partition,
                ready,
                delayed,
                inFlight,
                retrying,
                blocked,
                changes.dead(),
                changes.expired(),
                nowMs - oldestMs,
                intake.rescan() == null);
    }
}
