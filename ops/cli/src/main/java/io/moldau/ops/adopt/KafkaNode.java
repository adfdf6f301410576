package io.moldau.ops.adopt;

import io.moldau.broker.lifecycle.KafkaTakeover;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// What a node's settings say about its identity and its files. Read leniently, so that the directories can be
/// checked even if Moldau refuses another setting.
///
/// @param id empty if the settings name none
public record KafkaNode(String id, List<String> roles, List<Path> logDirs, Path metadataLogDir) {

    public static KafkaNode of(Map<String, String> settings) {
        List<Path> logDirs = list(settings.getOrDefault("log.dirs", settings.getOrDefault("log.dir", ""))).stream()
                .map(KafkaNode::path)
                .toList();
        String metadata = settings.getOrDefault("metadata.log.dir", "");
        return new KafkaNode(
                settings.getOrDefault("node.id", settings.getOrDefault("broker.id", "")),
                list(settings.getOrDefault("process.roles", "")),
                logDirs,
                metadata.isBlank() && !logDirs.isEmpty() ? logDirs.getFirst() : path(metadata));
    }

    private static List<String> list(String text) {
        return Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private static Path path(String text) {
        return Path.of(text.strip()).toAbsolutePath().normalize();
    }

    boolean isBroker() {
        return roles.contains("broker");
    }

    boolean isController() {
        return roles.contains("controller");
    }

    /// That of the metadata log comes last.
    List<Path> directories() {
        return Stream.concat(logDirs.stream().filter(it -> !it.equals(metadataLogDir)), Stream.of(metadataLogDir))
                .toList();
    }

    Path kraftLog() {
        return metadataLogDir.resolve(KafkaTakeover.KRAFT_LOG);
    }

    Path retiredLog() {
        return metadataLogDir.resolve(KafkaTakeover.RETIRED_LOG);
    }
}
