package io.moldau.broker.share;

/// What has become of a record in a share group (KIP-932).
enum RecordState {
    /// To be delivered, for the first time or again.
    AVAILABLE(0),
    /// Delivered to a member that holds a lock on it.
    ACQUIRED(1),
    /// Processed; never delivered again.
    ACKNOWLEDGED(2),
    /// Given up: rejected, delivered too often, or nothing a consumer may see.
    ARCHIVED(4);

    /// What Apache Kafka stores while it writes a record's dead letter (KIP-1191).
    static final byte ARCHIVING_ID = 3;

    private final byte id;

    RecordState(int id) {
        this.id = (byte) id;
    }

    /// Its number in requests to the share coordinator.
    byte id() {
        return id;
    }

    /// What a record is to a new leader who finds this number in the stored state. No lock outlives its leader.
    static RecordState restored(byte id) {
        if (id == ACKNOWLEDGED.id) {
            return ACKNOWLEDGED;
        }
        return id == ARCHIVED.id ? ARCHIVED : AVAILABLE;
    }

    /// Whether nothing can change it any more.
    boolean isFinal() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }
}
