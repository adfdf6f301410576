package io.moldau.ops.cli;

import io.moldau.broker.config.TopicConfigKeys;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// The topics that backups leave out, among those that the user may describe.
///
/// @param names null if the settings could not be read
/// @param text a line to append to a report; empty if no topic is excluded
record ExcludedTopics(@Nullable List<String> names, String text) {
    private static final String KEY = TopicConfigKeys.BACKUP_EXCLUDE.name();

    /// Does not fail, because the backup commands need no right on topics.
    static ExcludedTopics of(Cluster cluster) {
        try {
            List<ConfigResource> topics = cluster.topicNames().stream()
                    .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                    .toList();
            List<String> names = cluster.configs(topics).entrySet().stream()
                    .filter(topic -> topic.getValue().stream().anyMatch(ExcludedTopics::excludes))
                    .map(Map.Entry::getKey)
                    .map(ConfigResource::name)
                    .sorted()
                    .toList();
            return new ExcludedTopics(
                    names,
                    names.isEmpty()
                            ? ""
                            : "\nExcluded by " + KEY + ": " + String.join(", ", names)
                                    + ". Earlier cuts hold their records only until they are pruned.");
        } catch (ToolException e) {
            return new ExcludedTopics(null, "\nCannot list the excluded topics: " + e.getMessage());
        }
    }

    private static boolean excludes(Cluster.Setting setting) {
        String value = setting.value();
        return setting.name().equals(KEY) && value != null && Boolean.parseBoolean(value.strip());
    }
}
