package io.moldau.metadata.quorum;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/// Look-ups for callers that take a missing file as evidence. Those of [Files] also return false on an I/O error.
public final class StrictFiles {

    private StrictFiles() {}

    public static boolean exists(Path path) throws IOException {
        return attributes(path) != null;
    }

    public static boolean isDirectory(Path path) throws IOException {
        return attributes(path) instanceof BasicFileAttributes found && found.isDirectory();
    }

    private static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class);
        } catch (NoSuchFileException _) {
            return null;
        } catch (IOException e) {
            String cause = e instanceof AccessDeniedException ? path + ": Permission denied" : e.getMessage();
            throw new IOException(
                    "Cannot look up " + cause + ". The data directory must be writable for the user that runs the"
                            + " node, and its disk must work.",
                    e);
        }
    }
}
