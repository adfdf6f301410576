package io.moldau.metadata.controller.op;

import static io.moldau.metadata.controller.op.TopicRules.DURABILITY;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import java.util.Map;
import java.util.Objects;

/// Refuses a switch to `moldau.durability=flushed` that a replica which counts as complete would miss. Its broker may
/// have lost power, and would be judged at its return as if it had fsynced every record. From level 8 on, every
/// broker reports what it has fsynced instead.
final class DurabilitySwitch {

    private DurabilitySwitch() {}

    /// @param wanted all overrides that the resource is to have
    static void check(
            MetadataImage image, ConfigResource resource, Map<String, String> wanted, ControllerSettings settings) {
        if (image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_8)) {
            return;
        }
        Map<String, String> current = image.configs().overrides(resource);
        boolean isDefault = resource.equals(ConfigResource.brokerDefault());
        // A topic without an override may get a default that the same request sets.
        if (Objects.equals(current.get(DURABILITY), wanted.get(DURABILITY))
                || !TopicRules.flushes(wanted, !isDefault || settings.flushedDurability())
                || new TopicRules(image, settings).isFlushed(current)) {
            return;
        }
        if (resource.type() == ConfigResource.Type.TOPIC) {
            checkReplicas(image, Objects.requireNonNull(image.topics().topic(resource.name())), "");
        } else if (isDefault) {
            for (TopicImage topic : image.topics().topics()) {
                if (!image.configs()
                        .overrides(ConfigResource.topic(topic.name()))
                        .containsKey(DURABILITY)) {
                    checkReplicas(image, topic, "");
                }
            }
            for (TrashedTopic trashed : image.trash().oldestFirst()) {
                if (!trashed.settings().containsKey(DURABILITY)) {
                    checkReplicas(image, trashed.topic(), " in the trash");
                }
            }
        }
    }

    private static void checkReplicas(MetadataImage image, TopicImage topic, String place) {
        topic.partitions().forEach((id, partition) -> {
            for (int replica : partition.replicas()) {
                boolean complete =
                        partition.isr().contains(replica) || partition.elr().contains(replica);
                if (complete
                        && partition.replicas().size() > 1
                        && image.cluster().broker(replica) instanceof BrokerRegistration broker
                        && broker.fenced()) {
                    throw new ApiException(
                            Errors.INVALID_CONFIG,
                            DURABILITY + " cannot change while broker " + replica + " is down: it is eligible to lead "
                                    + topic.name() + "-" + id + place
                                    + ", and may have lost records that it had not fsynced. Start that broker first,"
                                    + " or unregister it if it is gone for good.");
                }
            }
        });
    }
}
