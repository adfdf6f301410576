package io.moldau.ops.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;

/// What an operator does to the directories of a node that does not run.
public final class Volumes {

    private Volumes() {}

    /// Leaves an empty directory, as a new disk is.
    public static void wipe(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (var files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        Files.createDirectories(directory);
    }

    /// Replaces the content of `to` by a copy of `from`, with the times of its files.
    public static void copy(Path from, Path to) throws IOException {
        wipe(to);
        try (var files = Files.walk(from)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
