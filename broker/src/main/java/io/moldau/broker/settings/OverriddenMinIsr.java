package io.moldau.broker.settings;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.TopicDefaultKeys;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;

/// Raises a hazard while the metadata weakens this node's `min.insync.replicas`. The founding controller stores its
/// own value, so one that is set later or on other nodes never applies. Runs on the metadata loader's thread.
public final class OverriddenMinIsr implements MetadataPublisher {
    private static final String KEY = TopicDefaultKeys.MIN_INSYNC_REPLICAS.name();

    private final int configured;
    private final ConfigResolver resolver;
    private final Hazards hazards;

    public OverriddenMinIsr(NodeConfig config, ConfigResolver resolver, Hazards hazards) {
        this.configured = config.get(TopicDefaultKeys.MIN_INSYNC_REPLICAS);
        this.resolver = resolver;
        this.hazards = hazards;
    }

    @Override
    public String name() {
        return "overridden min.insync.replicas";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        if (delta.configsDelta().changedResources().isEmpty()) {
            return;
        }
        int effective = resolver.ofBroker(TopicDefaultKeys.MIN_INSYNC_REPLICAS, newImage.configs());
        if (effective >= configured) {
            hazards.clear(Hazard.OVERRIDDEN_SETTING, KEY);
            return;
        }
        hazards.raise(
                Hazard.OVERRIDDEN_SETTING,
                KEY,
                "This node's settings have " + KEY + "=" + configured + ", but the value " + effective
                        + " that the cluster has stored overrides them, so acks=all needs fewer replicas. Run 'moldau configs set"
                        + " broker default " + KEY + "=" + configured + "', or remove the setting from this node.");
    }
}
