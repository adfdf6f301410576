package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Data directories as ZIP files.
final class Archives {

    private Archives() {}

    /// No file in the directory names the temporary folder in which it was written.
    static void assertPortable(Path directory, Path folder) throws IOException {
        try (var files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(folder.toString()))
                        .as("%s names a path of this machine", file)
                        .isFalse();
            }
        }
    }

    static void pack(Path directory, Path archive) throws IOException {
        Files.createDirectories(archive.getParent());
        Files.deleteIfExists(archive);
        try (var zip = FileSystems.newFileSystem(archive, Map.of("create", "true"))) {
            copy(directory, zip.getPath("/"));
        }
    }

    static void unpack(Path archive, Path directory) throws IOException {
        try (var zip = FileSystems.newFileSystem(archive)) {
            copy(zip.getPath("/"), Files.createDirectories(directory));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (Path file : files.skip(1).sorted().toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
