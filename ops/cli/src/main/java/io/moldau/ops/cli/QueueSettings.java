package io.moldau.ops.cli;

import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/// Reads the settings of topics and share groups that the work queue commands depend on.
final class QueueSettings {

    static final String HEADERS = "moldau.queue.headers";

    private QueueSettings() {}

    static boolean honoursHeaders(Cluster cluster, String topic) {
        return find(cluster, new ConfigResource(ConfigResource.Type.TOPIC, topic), HEADERS)
                .map(it -> Boolean.parseBoolean(it.value()))
                .orElse(false);
    }

    static String headersRemedy(String topic) {
        return "Run 'moldau configs set topic " + topic + " " + HEADERS + "=true'.";
    }

    /// Empty if it is not set.
    static String ofGroup(Cluster cluster, String group, String name) {
        return find(cluster, new ConfigResource(ConfigResource.Type.GROUP, group), name)
                .filter(it -> !it.isDefault())
                .map(Cluster.Setting::value)
                .orElse("");
    }

    private static Optional<Cluster.Setting> find(Cluster cluster, ConfigResource resource, String name) {
        return cluster.configs(resource).stream()
                .filter(it -> it.name().equals(name))
                .findFirst();
    }
}
