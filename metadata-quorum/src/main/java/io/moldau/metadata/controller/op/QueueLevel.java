package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.record.MetadataRecord;
import java.util.Map;
import java.util.Optional;

/// What the settings of work queues need from the level of `moldau.version`.
final class QueueLevel {
    private static final String HEADERS = "moldau.queue.headers";

    private QueueLevel() {}

    /// Marks a topic that loses `moldau.queue.headers`, so that retention still waits for its delayed records.
    static Optional<MetadataRecord> markFormerQueue(
            MetadataImage image, ConfigResource resource, Map<String, String> wanted) {
        if (resource.type() != ConfigResource.Type.TOPIC
                || wanted.containsKey(HEADERS)
                || !image.configs().overrides(resource).containsKey(HEADERS)
                || !image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_12)) {
            return Optional.empty();
        }
        return Optional.ofNullable(image.topics().topic(resource.name())).map(TopicImage::formerQueueRecord);
    }

    /// A broker of an older release would deliver delayed records early, and its coordinator would drop their state.
    ///
    /// @throws ApiException INVALID_CONFIG if the overrides have such a setting below level 4
    static void check(MetadataImage image, ConfigResource.Type type, Map<String, String> overrides) {
        if (image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_4)) {
            return;
        }
        for (String key : overrides.keySet()) {
            if (key.equals(HEADERS) || (type == ConfigResource.Type.GROUP && key.startsWith("moldau.share."))) {
                throw new ApiException(
                        Errors.INVALID_CONFIG,
                        key
                                + " needs level 4 of moldau.version. Upgrade all nodes, then run 'moldau upgrade finalize'.");
            }
        }
    }
}
