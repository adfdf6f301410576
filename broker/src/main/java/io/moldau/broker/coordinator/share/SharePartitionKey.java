package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.KeyHash;
import io.moldau.common.Uuid;

/// A partition as one share group reads it.
public record SharePartitionKey(String groupId, Uuid topicId, int partition) {

    /// As clients look for its coordinator: `group:topicId:partition`.
    @Override
    public String toString() {
        return groupId + ":" + topicId + ":" + partition;
    }

    /// The partition of [ShareStateTopic#NAME], which has so many, whose leader coordinates this one.
    public int statePartition(int partitions) {
        return KeyHash.partitionFor(groupId, ":" + topicId + ":" + partition, partitions);
    }

    /// Whether the text is that of a key. Only the group's name may have colons.
    public static boolean isValid(String text) {
        int partition = text.lastIndexOf(':');
        int topic = text.lastIndexOf(':', partition - 1);
        if (topic < 0 || text.substring(0, topic).isBlank()) {
            return false;
        }
        try {
            Uuid.fromString(text.substring(topic + 1, partition));
            Integer.parseInt(text.substring(partition + 1));
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
