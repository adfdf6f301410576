package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.RecoverySkips;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/// The offsets of partitions that a quorum recovery has taken back. Once such a partition is added again, a consumer
/// would skip its records up to the old offset. Owned by its [OrphanedOffsets]; bounded by what the shard has
/// loaded.
final class LostOffsets {
    /// By identity, because a later commit for the new partition may be equal.
    private final Set<CommittedOffset> found = Collections.newSetFromMap(new IdentityHashMap<>());

    /// @param image not older than the metadata that accepted the commit
    /// @return whether the offset is lost, by that metadata or by an earlier check
    boolean check(TopicPartition partition, CommittedOffset offset, MetadataImage image) {
        if (image.topics().topic(partition.topic()) instanceof TopicImage topic
                && topic.partition(partition.partition()) == null) {
            addIfOfThatTopic(partition, offset, image);
        }
        return contains(offset);
    }

    /// For an offset that was committed before the recovery.
    void checkEarlier(TopicPartition partition, CommittedOffset offset, MetadataImage image) {
        if (image.topics().topic(partition.topic()) instanceof TopicImage topic
                && RecoverySkips.isAddedSince(image, topic.id(), partition.partition())) {
            addIfOfThatTopic(partition, offset, image);
        }
    }

    private void addIfOfThatTopic(TopicPartition partition, CommittedOffset offset, MetadataImage image) {
        if (partition.equals(TrashedOffsets.of(image).home(partition, offset))) {
            found.add(offset);
        }
    }

    boolean contains(CommittedOffset offset) {
        return !found.isEmpty() && found.contains(offset);
    }
}
