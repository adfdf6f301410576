package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionTierRecord;
import io.moldau.metadata.record.RemovedTierRecord;
import io.moldau.metadata.record.TierStoreRecord;
import java.util.function.Consumer;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/// The metadata of tiered storage. Immutable.
///
/// @param storeId begins every key of this cluster, whose own id may repeat; zero until a topic is tiered
/// @param removed deleted topics whose objects are still in the store
public record TiersImage(Uuid storeId, PMap<Uuid, PMap<Integer, TierPointer>> topics, PSet<Uuid> removed) {
    public static final TiersImage EMPTY = new TiersImage(Uuid.ZERO, HashTreePMap.empty(), HashTreePSet.empty());

    public PMap<Integer, TierPointer> pointers(Uuid topicId) {
        return topics.getOrDefault(topicId, HashTreePMap.empty());
    }

    TiersImage with(TierStoreRecord record) {
        return new TiersImage(MetadataRecords.uuid(record.getStoreId()), topics, removed);
    }

    TiersImage with(PartitionTierRecord record) {
        Uuid id = MetadataRecords.uuid(record.getTopicId());
        return new TiersImage(
                storeId,
                topics.plus(id, pointers(id).plus(record.getPartitionId(), TierPointer.from(record))),
                removed);
    }

    TiersImage with(RemovedTierRecord record) {
        Uuid id = MetadataRecords.uuid(record.getTopicId());
        return new TiersImage(storeId, topics, record.getPurged() ? removed.minus(id) : removed.plus(id));
    }

    /// The topic is deleted for good.
    TiersImage without(Uuid topicId) {
        return topics.containsKey(topicId)
                ? new TiersImage(storeId, topics.minus(topicId), removed.plus(topicId))
                : this;
    }

    /// The records that lead to this image.
    public void records(Consumer<MetadataRecord> to) {
        if (!storeId.equals(Uuid.ZERO)) {
            to.accept(MetadataRecord.newBuilder()
                    .setTierStore(TierStoreRecord.newBuilder().setStoreId(MetadataRecords.id(storeId)))
                    .build());
        }
        topics.forEach((id, pointers) -> pointers.forEach((partition, pointer) -> to.accept(MetadataRecord.newBuilder()
                .setPartitionTier(pointer.toRecord(id, partition))
                .build())));
        removed.forEach(id -> to.accept(MetadataRecord.newBuilder()
                .setRemovedTier(RemovedTierRecord.newBuilder().setTopicId(MetadataRecords.id(id)))
                .build()));
    }
}
