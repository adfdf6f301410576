package io.moldau.metadata.balance;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// A partition by the id of its topic.
public record PartitionKey(Uuid topicId, int partition) {

    public @Nullable PartitionRegistration in(MetadataImage image) {
        return image.topics().partition(topicId, partition);
    }
}
