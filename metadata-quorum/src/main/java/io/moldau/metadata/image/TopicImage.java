package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.FormerQueueRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.IntTreePMap;

/// A topic and its partitions by number.
///
/// @param formerQueue whether `moldau.queue.headers` was ever removed from it. A share group may still have delayed
///     records from before
public record TopicImage(String name, Uuid id, IntTreePMap<PartitionRegistration> partitionMap, boolean formerQueue) {

    public TopicImage(String name, Uuid id, IntTreePMap<PartitionRegistration> partitionMap) {
        this(name, id, partitionMap, false);
    }

    /// The record that sets [#formerQueue].
    public MetadataRecord formerQueueRecord() {
        return MetadataRecord.newBuilder()
                .setFormerQueue(FormerQueueRecord.newBuilder().setTopicId(MetadataRecords.id(id)))
                .build();
    }

    TopicImage asFormerQueue() {
        return new TopicImage(name, id, partitionMap, true);
    }

    /// By partition number, in ascending order.
    public Map<Integer, PartitionRegistration> partitions() {
        return partitionMap;
    }

    public @Nullable PartitionRegistration partition(int partition) {
        return partitionMap.get(partition);
    }

    TopicImage with(int partition, PartitionRegistration registration) {
        return new TopicImage(name, id, partitionMap.plus(partition, registration), formerQueue);
    }

    TopicImage without(int partition) {
        return new TopicImage(name, id, partitionMap.minus(partition), formerQueue);
    }
}
