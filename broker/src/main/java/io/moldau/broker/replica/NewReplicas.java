package io.moldau.broker.replica;

import io.moldau.broker.lifecycle.MetadataCopy.Urgency;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the changes of the metadata that give this broker a new log. The broker's copy of the metadata must
/// have such a change as safely as the log will have its records.
public record NewReplicas(int localId, LogDirs logs, TopicSettingsSource settings) {

    public Urgency urgency(MetadataDelta delta, MetadataImage image) {
        Urgency urgency = Urgency.NONE;
        for (Map.Entry<Uuid, Set<Integer>> changed :
                delta.topicsDelta().changedPartitions().entrySet()) {
            TopicImage topic = Objects.requireNonNull(image.topics().topic(changed.getKey()));
            if (changed.getValue().stream().anyMatch(partition -> isNew(delta.base(), topic, partition))) {
                if (settings.settings(image, topic.name()).durability() == Durability.FLUSHED) {
                    return Urgency.FSYNC;
                }
                urgency = Urgency.WRITE;
            }
        }
        return urgency;
    }

    private boolean isNew(MetadataImage base, TopicImage topic, int partition) {
        if (!isLocal(topic.partition(partition)) || isLocal(base.topics().partition(topic.id(), partition))) {
            return false;
        }
        // At a start the base is empty, and most logs are on the disk.
        PartitionLog log = logs.get(new TopicPartition(topic.name(), partition));
        return log == null || !log.topicId().equals(topic.id());
    }

    private boolean isLocal(@Nullable PartitionRegistration partition) {
        return partition != null && partition.replicas().contains(localId);
    }
}
