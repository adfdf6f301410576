package io.moldau.ops.settings.image;

import io.moldau.ops.settings.PropertiesFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the data directory in a container whose volumes were laid out for one of Kafka's images.
final class DataVolumes {

    /// The image's default.
    static final String OWN = "/var/lib/moldau";

    /// Where the images of Confluent, Bitnami and Apache keep their data.
    private static final List<String> KAFKAS =
            List.of("/var/lib/kafka/data", "/bitnami/kafka/data", "/tmp/kraft-combined-logs", "/tmp/kafka-logs");

    private final ContainerFiles files;
    private final List<Path> mounts = new ArrayList<>();

    DataVolumes(ContainerFiles files) {
        this.files = files;
        try {
            PropertiesFile.text(files.at("/proc/self/mountinfo"))
                    .lines()
                    .map(line -> line.split(" ", 6))
                    .filter(fields -> fields.length == 6 && !fields[4].equals("/") && !fields[4].equals("/tmp"))
                    .forEach(fields -> mounts.add(files.at(fields[4].replace("\\040", " "))));
        } catch (IOException e) {
            files.findings().warning("Cannot list the container's volumes (" + e + "). Set MOLDAU_LOG_DIRS.");
        }
    }

    /// The value for `log.dirs` where no setting of Moldau's own names one.
    ///
    /// @param named by Kafka's variables or a mounted file
    String choose(@Nullable String named) {
        Path own = files.at(OWN);
        if (hasData(own)) {
            if (named != null && !named.equals(own.toString())) {
                files.findings()
                        .warning("Using " + OWN + " and not " + named + ", because this node already has data there."
                                + " To use another directory, set MOLDAU_LOG_DIRS.");
            }
            return own.toString();
        }
        if (named != null) {
            directories(named).stream()
                    .filter(directory -> !isOnVolume(directory))
                    .forEach(directory -> files.findings()
                            .warning("The log directory " + directory + " is not on a volume: its data is lost when the"
                                    + " container is removed."));
            return named;
        }
        List<Path> candidates = KAFKAS.stream().map(files::at).toList();
        return Stream.concat(
                        candidates.stream().filter(DataVolumes::hasData),
                        candidates.stream().filter(this::isOnVolume))
                .findFirst()
                .orElse(own)
                .toString();
    }

    /// Reports directories that the node cannot write to, and data that it will not use.
    void check(Map<String, String> settings) {
        List<Path> used = directories(
                settings.getOrDefault("log.dirs", "") + "," + settings.getOrDefault("metadata.log.dir", ""));
        // With several directories the node starts as long as one works.
        if (!used.isEmpty() && used.stream().allMatch(directory -> obstacle(directory) != null)) {
            used.forEach(this::reportUnwritable);
        }
        for (String candidate : KAFKAS) {
            Path directory = files.at(candidate);
            if (!used.contains(directory) && hasData(directory)) {
                files.findings()
                        .warning(directory + " holds a node's data, which is not used: log.dirs is "
                                + settings.get("log.dirs") + ". To use it, name it in MOLDAU_LOG_DIRS; if it is Apache"
                                + " Kafka's, run 'moldau adopt' first.");
            }
        }
    }

    private void reportUnwritable(Path directory) {
        Path obstacle = obstacle(directory);
        if (obstacle == null) {
            return;
        }
        String remedy;
        try {
            Object owner = Files.getAttribute(obstacle, "unix:uid");
            remedy = obstacle + " belongs to user " + owner + ". Mount a writable volume there, change its owner"
                    + " to the container's user (1000 by default), or run the container with user: \"" + owner + "\".";
        } catch (IOException e) {
            remedy = e + ".";
        }
        files.findings()
                .error("The log directory " + directory + " is not writable: " + remedy
                        + (hasData(directory) ? " If its data is Apache Kafka's, then run 'moldau adopt'." : ""));
    }

    /// The directory, or its nearest existing parent, if this process cannot write there.
    private static @Nullable Path obstacle(Path directory) {
        Path existing = directory;
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing == null || Files.isWritable(existing) ? null : existing;
    }

    private boolean isOnVolume(Path directory) {
        return mounts.stream().anyMatch(directory::startsWith);
    }

    static boolean hasData(Path directory) {
        return Files.exists(directory.resolve("meta.properties"));
    }

    static List<Path> directories(String list) {
        return Stream.of(list.split(",", -1))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty() && entry.indexOf(0) < 0)
                .map(entry -> Path.of(entry).toAbsolutePath().normalize())
                .toList();
    }
}
