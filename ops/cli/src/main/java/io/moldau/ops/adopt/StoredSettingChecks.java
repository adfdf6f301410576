package io.moldau.ops.adopt;

import io.moldau.metadata.controller.ConfigValidator;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.ops.settings.ConfigProviders;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Judges the settings in Kafka's metadata by the rules that a controller applies to a change. Pure.
final class StoredSettingChecks {

    /// Kafka 4.0 removed these and ignores stored values. Brokers have them with the prefix `log.`.
    private static final Set<String> REMOVED =
            Set.of("message.format.version", "message.downconversion.enable", "message.timestamp.difference.max.ms");

    private StoredSettingChecks() {}

    /// @return the metadata without the settings that can be dropped safely
    static MetadataImage check(MetadataImage image, ConfigValidator validator, Findings findings) {
        var delta = new MetadataDelta(image);
        image.configs().resources().forEach((resource, overrides) -> {
            var kept = new TreeMap<String, String>();
            overrides.forEach((name, value) -> {
                boolean hasPlaceholder =
                        resource.type() == ConfigResource.Type.BROKER && ConfigProviders.hasPlaceholder(value);
                if (REMOVED.contains(name.replaceFirst("^log\\.", ""))) {
                    drop(delta, resource, name, "Kafka 4.0 has removed it too", findings);
                } else if (isOfUnregisteredBroker(resource, image)
                        && (hasPlaceholder
                                || validator
                                        .validate(resource, Map.of(name, value))
                                        .isPresent())) {
                    drop(delta, resource, name, "Moldau refuses it, and the broker is no longer registered", findings);
                } else if (hasPlaceholder) {
                    findings.block(
                            "stored_setting",
                            name + " of " + subject(resource) + " has a config provider's placeholder. Moldau resolves"
                                    + " these only in the settings file, and would take this one literally.",
                            "Put it into the settings file, with the stored settings that belong to it, such as a key"
                                    + " store's location. Restart Kafka, then delete them with kafka-configs.sh.");
                } else if (name.equals("remote.storage.enable") && Boolean.parseBoolean(value.strip())) {
                    findings.block(
                            "tiered_storage",
                            "The " + subject(resource) + " uses tiered storage, whose remote data Moldau cannot read.",
                            "Copy the topic to one without tiered storage and delete it, or use MirrorMaker 2.");
                } else {
                    kept.put(name, value);
                }
            });
            validate(resource, kept, validator, findings);
        });
        return delta.current();
    }

    private static void validate(
            ConfigResource resource, Map<String, String> overrides, ConfigValidator validator, Findings findings) {
        // The validator stops at the first error, so the settings that fail alone are named and removed one by one.
        var rest = new TreeMap<>(overrides);
        for (Map.Entry<String, String> setting : overrides.entrySet()) {
            if (validator.validate(resource, rest).isEmpty()) {
                return;
            }
            validator
                    .validate(resource, Map.of(setting.getKey(), setting.getValue()))
                    .ifPresent(error -> {
                        rest.remove(setting.getKey());
                        refuse(setting.getKey() + " of " + subject(resource), error.message(), findings);
                    });
        }
        validator
                .validate(resource, rest)
                .ifPresent(error -> refuse("the settings of " + subject(resource), error.message(), findings));
    }

    private static void refuse(String what, @Nullable String why, Findings findings) {
        findings.block(
                "stored_setting",
                "Moldau refuses " + what + ": " + why,
                "Change or delete it with kafka-configs.sh while Kafka runs.");
    }

    private static void drop(MetadataDelta delta, ConfigResource resource, String name, String why, Findings findings) {
        delta.replay(MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(resource.type().code())
                .setResourceName(resource.name())
                .setName(name)
                .build()));
        findings.warn("dropped_setting", name + " of " + subject(resource) + " is not adopted: " + why + ".", "");
    }

    private static boolean isOfUnregisteredBroker(ConfigResource resource, MetadataImage image) {
        return resource.type() == ConfigResource.Type.BROKER
                && !resource.name().isEmpty()
                && image.cluster().brokers().stream()
                        .noneMatch(broker -> resource.equals(ConfigResource.broker(broker.id())));
    }

    private static String subject(ConfigResource resource) {
        return resource.name().isEmpty()
                ? "all brokers"
                : resource.type().name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + resource.name();
    }
}
