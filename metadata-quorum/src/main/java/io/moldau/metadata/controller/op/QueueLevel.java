package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import java.util.Map;

/// The level that the settings of work queues need.
final class QueueLevel {

    private QueueLevel() {}

    /// A broker of an older release would deliver delayed records early, and its coordinator would drop their state.
    ///
    /// @throws ApiException INVALID_CONFIG if the overrides have such a setting below level 4
    static void check(MetadataImage image, ConfigResource.Type type, Map<String, String> overrides) {
        if (image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_4)) {
            return;
        }
        for (String key : overrides.keySet()) {
            if (key.equals("moldau.queue.headers")
                    || (type == ConfigResource.Type.GROUP && key.startsWith("moldau.share."))) {
                throw new ApiException(
                        Errors.INVALID_CONFIG,
                        key
                                + " needs level 4 of moldau.version. Upgrade all nodes, then run 'moldau upgrade finalize'.");
            }
        }
    }
}
