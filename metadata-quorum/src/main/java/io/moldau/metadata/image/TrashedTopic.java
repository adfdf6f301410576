package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.TrashTopicRecord;
import org.pcollections.PSortedMap;

/// A deleted topic that can still be undeleted.
///
/// @param topic under the name that it had. No replica leads or follows; the ISR says which ones are complete
/// @param settings its overrides
/// @param deletedMs by the controller's wall clock
public record TrashedTopic(TopicImage topic, PSortedMap<String, String> settings, long deletedMs) {
    public Uuid id() {
        return topic.id();
    }

    public String name() {
        return topic.name();
    }

    /// The record that moves a topic to the trash.
    public static MetadataRecord record(Uuid topicId, long deletedMs) {
        return MetadataRecord.newBuilder()
                .setTrashTopic(TrashTopicRecord.newBuilder()
                        .setTopicId(MetadataRecords.id(topicId))
                        .setDeletedMs(deletedMs))
                .build();
    }
}
