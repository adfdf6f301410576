package io.moldau.ops.settings.image;

import io.moldau.ops.settings.Findings;
import io.moldau.ops.settings.PropertiesFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// The container's file system, and where to report a file that cannot be read.
///
/// @param root `/`, except in tests
record ContainerFiles(Path root, Findings findings) {

    Path at(String absolute) {
        return absolute.startsWith("/") ? root.resolve(absolute.replaceFirst("^/+", "")) : Path.of(absolute);
    }

    Optional<Path> firstFile(String... candidates) {
        return Stream.of(candidates).map(this::at).filter(Files::isRegularFile).findFirst();
    }

    /// The content without its last line ends, as a shell reads it; empty, with an error, if it cannot be read.
    String content(Path file, String variable) {
        try {
            return PropertiesFile.text(file).replaceFirst("[\r\n]+\\z", "");
        } catch (IOException e) {
            findings.error("Cannot read " + file + " for " + variable + ": "
                    + (e instanceof NoSuchFileException ? "there is no such file" : e.getMessage()) + ".");
            return "";
        }
    }
}
