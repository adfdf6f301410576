package io.moldau.broker.coordinator.group.streams;

/// What members of a streams group are told besides their tasks, by the protocol's codes.
public enum StreamsStatus {
    /// The member runs an older topology than the group.
    STALE_TOPOLOGY,
    MISSING_SOURCE_TOPICS,
    INCORRECTLY_PARTITIONED_TOPICS,
    MISSING_INTERNAL_TOPICS,
    /// A member has asked all of them to stop.
    SHUTDOWN_APPLICATION,
    ASSIGNMENT_DELAYED,
    /// Standby tasks are to be spread by tags that the member does not have; known from version 1 on.
    MISSING_CLIENT_TAGS;

    public byte code() {
        return (byte) ordinal();
    }
}
