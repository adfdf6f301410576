package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import java.util.Map;

/// The topic setting that makes the controller refuse the topic's deletion.
final class DeleteProtection {
    static final String KEY = "moldau.delete.protection";

    private DeleteProtection() {}

    /// A controller of an older release would delete the topic all the same.
    ///
    /// @throws ApiException INVALID_CONFIG if the overrides have the setting below level 3
    static void checkLevel(MetadataImage image, Map<String, String> overrides) {
        if (overrides.containsKey(KEY) && !image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_3)) {
            throw new ApiException(
                    Errors.INVALID_CONFIG,
                    KEY + " needs level 3 of moldau.version. Upgrade all nodes, then run 'moldau upgrade finalize'.");
        }
    }

    /// @param version of DeleteTopics; clients before 3 do not know TOPIC_DELETION_DISABLED
    /// @throws ApiException if the topic is protected
    static void checkDeletion(MetadataImage image, String topic, short version) {
        String value = image.configs().overrides(ConfigResource.topic(topic)).get(KEY);
        if (value != null && Boolean.parseBoolean(value.strip())) {
            throw new ApiException(
                    version < 3 ? Errors.INVALID_REQUEST : Errors.TOPIC_DELETION_DISABLED,
                    "Topic '" + topic
                            + "' is protected from deletion. To delete it, first run 'moldau configs set topic " + topic
                            + " " + KEY + "=false'.");
        }
    }
}
