package io.moldau.broker.share;

/// Marks the delivery count of a rejected record that waits for its dead letter. Pure.
///
/// The record is stored as available, with a count above every delivery limit, so any release writes its dead letter
/// and none delivers it. Kafka's state ARCHIVING would not do: earlier releases read it as archived, and a delayed
/// record is stored with a count alone.
final class RejectionMark {

    private static final int MARK = 10_000;

    private RejectionMark() {}

    static int set(int deliveryCount) {
        return MARK + clear(deliveryCount);
    }

    static boolean isSet(int deliveryCount) {
        return deliveryCount >= MARK;
    }

    static int clear(int deliveryCount) {
        return deliveryCount % MARK;
    }
}
