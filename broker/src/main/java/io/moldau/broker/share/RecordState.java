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

    private final byte id;

    RecordState(int id) {
        this.id = (byte) id;
    }

    /// Its number in requests to the share coordinator.
    byte id() {
        return id;
    }

    /// @throws IllegalArgumentException if no state has the number
    static RecordState forId(byte id) {
        for (RecordState state : values()) {
            if (state.id == id) {
                return state;
            }
        }
        throw new IllegalArgumentException("no state of records has the number " + id);
    }

    /// Whether nothing can change it any more.
    boolean isFinal() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }
}
