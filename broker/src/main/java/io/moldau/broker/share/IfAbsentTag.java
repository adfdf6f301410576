package io.moldau.broker.share;

import io.moldau.wire.message.InitializeShareGroupStateRequestData.PartitionData;

/// The empty tagged field with which InitializeShareGroupState leaves an existing state alone. A request can
/// arrive long after another has created the state, and would then discard the group's progress. Earlier releases
/// ignore it.
public final class IfAbsentTag {

    /// Far above Kafka's tags.
    private static final int TAG = 10_000;

    private IfAbsentTag() {}

    /// @return the same partition
    public static PartitionData put(PartitionData partition) {
        partition.addUnknownTaggedField(TAG, new byte[0]);
        return partition;
    }

    public static boolean isIn(PartitionData partition) {
        return partition.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }
}
