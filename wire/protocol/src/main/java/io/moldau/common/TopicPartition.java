package io.moldau.common;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A partition by its topic's name.
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {

    /// The directory name of this partition's log: `topic-partition`.
    @Override
    public String toString() {
        return topic + "-" + partition;
    }

    @Override
    public int compareTo(TopicPartition other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    // Written out because the generated methods run through method handles, which are slow until C2 has compiled them.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicPartition it && partition == it.partition && Objects.equals(topic, it.topic);
    }

    @Override
    public int hashCode() {
        return 31 * Objects.hashCode(topic) + partition;
    }
}
