package io.moldau.broker.settings;

import io.moldau.broker.config.StoredSettings;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.Locale;
import java.util.Map;

/// Raises a hazard for each stored setting that this node cannot read, until it is corrected or deleted.
public final class UnreadableSettings implements MetadataPublisher {

    /// A hazard's text is itself sent as a string of the protocol.
    private static final int MAX_QUOTED_CHARS = 300;

    private final Hazards hazards;

    public UnreadableSettings(Hazards hazards) {
        this.hazards = hazards;
    }

    @Override
    public String name() {
        return "unreadable settings";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        var configs = delta.configsDelta();
        for (ConfigResource resource : configs.changedResources()) {
            Map<String, String> after = configs.after(resource);
            for (String name : configs.before(resource).keySet()) {
                if (!after.containsKey(name)) {
                    hazards.clear(Hazard.UNREADABLE_SETTING, subject(resource, name));
                }
            }
            after.forEach((name, text) -> check(resource, name, text));
        }
    }

    private void check(ConfigResource resource, String name, String text) {
        String subject = subject(resource, name);
        String problem = StoredSettings.problem(resource.type(), name, text);
        if (problem == null) {
            hazards.clear(Hazard.UNREADABLE_SETTING, subject);
        } else {
            hazards.raise(
                    Hazard.UNREADABLE_SETTING,
                    subject,
                    "The stored setting " + subject + " cannot be read and is ignored. " + quoted(problem)
                            + ". Set a valid value or delete the setting.");
        }
    }

    private static String subject(ConfigResource resource, String name) {
        return name + " of "
                + (resource.name().isEmpty()
                        ? "all brokers"
                        : resource.type().name().toLowerCase(Locale.ROOT) + " " + quoted(resource.name()));
    }

    private static String quoted(String text) {
        int half = MAX_QUOTED_CHARS / 2;
        return text.length() <= MAX_QUOTED_CHARS
                ? text
                : text.substring(0, half) + "..." + text.substring(text.length() - half);
    }
}
