package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.consumer.MemberEncoding;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a shard's groups depend on outside of it.
///
/// @param image the metadata as it is now
/// @param settings of single groups
/// @param events for whoever counts them
public record GroupSurroundings(Supplier<MetadataImage> image, GroupSettings settings, GroupEvents events) {

    /// The id of the topic that has this name now, null if there is none.
    @Nullable
    Uuid topicId(String name) {
        var topic = image.get().topics().topic(name);
        return topic == null ? null : topic.id();
    }

    MemberEncoding memberEncoding() {
        return MemberEncoding.at(image.get().features().moldauVersion());
    }
}
