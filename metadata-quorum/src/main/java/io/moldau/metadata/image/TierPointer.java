package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionTierRecord;

/// What a partition has in the object store. Only what a committed pointer leads to exists.
///
/// @param generation counts the manifests
/// @param startOffset the log start offset; DeleteRecords may move it beyond `endOffset`
/// @param endOffset the first offset that is not uploaded
/// @param endEpoch the leader epoch of the last uploaded record. Before the first upload -1, or the epoch in which a
///     leader of the empty partition found no later pieces in the store
/// @param manifest its name under the partition's prefix; empty before the first upload
public record TierPointer(
        long generation, long startOffset, long endOffset, int endEpoch, long bytes, String manifest) {
    public static final TierPointer NONE = new TierPointer(0, 0, 0, -1, 0, "");

    public static TierPointer from(PartitionTierRecord it) {
        return new TierPointer(
                it.getGeneration(),
                it.getStartOffset(),
                it.getEndOffset(),
                it.getEndEpoch(),
                it.getBytes(),
                it.getManifest());
    }

    public boolean hasRecords() {
        return startOffset < endOffset;
    }

    /// The same, unless the log starts below `offset`.
    public TierPointer startingAt(long offset) {
        return new TierPointer(generation, Math.max(startOffset, offset), endOffset, endEpoch, bytes, manifest);
    }

    public PartitionTierRecord toRecord(Uuid topicId, int partition) {
        return PartitionTierRecord.newBuilder()
                .setTopicId(MetadataRecords.id(topicId))
                .setPartitionId(partition)
                .setGeneration(generation)
                .setStartOffset(startOffset)
                .setEndOffset(endOffset)
                .setEndEpoch(endEpoch)
                .setBytes(bytes)
                .setManifest(manifest)
                .build();
    }
}
