package io.moldau.metadata.image;

import io.moldau.common.InvariantViolation;
import io.moldau.common.Uuid;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.FormerNameRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.metadata.record.PartitionRecord;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/// The deleted topics that can still be undeleted. They are not in the [TopicsImage], and several may have one name.
public record TrashImage(HashPMap<Uuid, TrashedTopic> byId, FormerNames formerNames) {
    public static final TrashImage EMPTY = new TrashImage(HashTreePMap.empty(), FormerNames.EMPTY);

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    public boolean contains(Uuid id) {
        return byId.containsKey(id);
    }

    public @Nullable TrashedTopic topic(Uuid id) {
        return byId.get(id);
    }

    public @Nullable PartitionRegistration partition(Uuid id, int partition) {
        TrashedTopic trashed = topic(id);
        return trashed == null ? null : trashed.topic().partition(partition);
    }

    /// In no particular order.
    public Collection<TrashedTopic> topics() {
        return byId.values();
    }

    public List<TrashedTopic> oldestFirst() {
        return topics().stream()
                .sorted(Comparator.comparingLong(TrashedTopic::deletedMs)
                        .thenComparingLong(it -> it.id().mostSignificantBits()))
                .toList();
    }

    TrashImage with(TrashedTopic topic) {
        return new TrashImage(
                byId.plus(topic.id(), topic), formerNames.with(topic.id(), topic.name(), topic.deletedMs()));
    }

    TrashImage with(FormerNameRecord record) {
        return new TrashImage(
                byId,
                formerNames.with(MetadataRecords.uuid(record.getTopicId()), record.getName(), record.getDeletedMs()));
    }

    TrashImage with(PartitionRecord record) {
        return with(
                MetadataRecords.uuid(record.getTopicId()), record.getPartitionId(), PartitionRegistration.from(record));
    }

    TrashImage with(PartitionChangeRecord record) {
        Uuid id = MetadataRecords.uuid(record.getTopicId());
        PartitionRegistration partition = partition(id, record.getPartitionId());
        if (partition == null) {
            throw new InvariantViolation("a record changes partition " + record.getPartitionId() + " of deleted topic "
                    + id + ", which does not exist");
        }
        return with(id, record.getPartitionId(), partition.merge(record));
    }

    private TrashImage with(Uuid id, int partition, PartitionRegistration registration) {
        TrashedTopic old = existing(id);
        var changed = new TrashedTopic(old.topic().with(partition, registration), old.settings(), old.deletedMs());
        return new TrashImage(byId.plus(id, changed), formerNames);
    }

    /// Its former name keeps the time of the deletion, which transactions and offsets are compared with.
    TrashImage redated(Uuid id, long deletedMs) {
        TrashedTopic old = existing(id);
        return new TrashImage(byId.plus(id, new TrashedTopic(old.topic(), old.settings(), deletedMs)), formerNames);
    }

    TrashImage undeleted(Uuid id) {
        return new TrashImage(byId.minus(id), formerNames);
    }

    /// The topic is gone for good, whether it was in the trash or not.
    TrashImage removed(Uuid id) {
        return formerNames.byId().containsKey(id) ? new TrashImage(byId.minus(id), formerNames.without(id)) : this;
    }

    TrashedTopic existing(Uuid id) {
        TrashedTopic topic = topic(id);
        if (topic == null) {
            throw new InvariantViolation("a record refers to topic " + id + " in the trash, where it is not");
        }
        return topic;
    }
}
