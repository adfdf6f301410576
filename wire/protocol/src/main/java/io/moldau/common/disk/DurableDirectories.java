package io.moldau.common.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// Directories that are still there after a power cut. A file that is forced to the disk is lost all the same when the
/// name of a directory above it was not.
public final class DurableDirectories {

    private DurableDirectories() {}

    /// Makes the directory, and those above it that are missing, and forces their names. Waits for the disk if there
    /// was anything to make.
    public static void create(Path directory) throws IOException {
        Path path = directory.toAbsolutePath();
        @Nullable Path parent = path.getParent();
        if (Files.isDirectory(path) || parent == null) {
            return;
        }
        create(parent);
        Files.createDirectories(path);
        try (FileChannel channel = FileChannel.open(parent, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException e) {
            throw new IOException(parent + " cannot be fsynced: " + e.getMessage(), e);
        }
    }
}
