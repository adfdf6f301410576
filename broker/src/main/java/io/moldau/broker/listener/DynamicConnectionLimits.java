package io.moldau.broker.listener;

import io.moldau.broker.config.AddressLimits;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.StoredSettings;
import io.moldau.broker.net.NettyServer;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.common.config.ConfigKey;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/// Gives a server the limits on connections that are set while it runs (KIP-308, KIP-402).
///
/// What is set for all brokers does not reach a controller: a limit that kept the quorum apart could not be undone.
public final class DynamicConnectionLimits implements MetadataPublisher {

    private final NodeConfig config;
    private final BrokerSettings settings;
    private final NettyServer server;
    private final Executor lookups;

    private volatile Map<String, String> overrides = Map.of();

    /// @param server the broker's, or that of a node which is only a controller
    /// @param lookups may wait for a name service
    public DynamicConnectionLimits(NodeConfig config, BrokerSettings settings, NettyServer server, Executor lookups) {
        this.config = config;
        this.settings = settings;
        this.server = server;
        this.lookups = lookups;
    }

    @Override
    public String name() {
        return "connection limits";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        Map<String, String> now = new HashMap<>();
        if (config.isBroker()) {
            now.putAll(limits(newImage, ConfigResource.brokerDefault()));
        }
        now.putAll(limits(newImage, ConfigResource.broker(config.nodeId())));
        if (!now.equals(overrides)) {
            overrides = now;
            lookups.execute(this::applyNewest);
        }
    }

    private static Map<String, String> limits(MetadataImage image, ConfigResource resource) {
        Map<String, String> limits = new HashMap<>(image.configs().overrides(resource));
        limits.keySet().removeIf(name -> !name.contains("max.connection"));
        return StoredSettings.readable(resource.type(), limits);
    }

    private synchronized void applyNewest() {
        Map<String, String> now = overrides;
        server.limitConnections(
                value(NetworkKeys.MAX_CONNECTIONS, now),
                value(NetworkKeys.MAX_CONNECTIONS_PER_IP, now),
                AddressLimits.parse(value(NetworkKeys.MAX_CONNECTIONS_PER_IP_OVERRIDES, now)),
                listener -> settings.limits(listener, now));
    }

    private <T> T value(ConfigKey<T> key, Map<String, String> now) {
        String text = now.get(key.name());
        return text == null ? config.get(key) : key.parse(text);
    }
}
