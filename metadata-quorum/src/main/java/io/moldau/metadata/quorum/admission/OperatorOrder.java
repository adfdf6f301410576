package io.moldau.metadata.quorum.admission;

import io.moldau.common.disk.DurableDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A decision that only a person can make, left as an empty file in the directory of the metadata log. A controller
/// takes it while it waits or when it starts, and deletes it, so that it never applies to a later loss.
public enum OperatorOrder {
    /// Found a new, empty cluster although controllers are absent or nodes have seen another one.
    FOUND,
    /// Vote without a log, so that the best log that is left can lead. Never founds a cluster.
    RESUME;

    /// Leaves the order in place of any other one.
    public void leaveIn(Path directory) throws IOException {
        DurableDirectories.create(directory);
        take(directory);
        Files.write(file(directory), new byte[0]);
    }

    /// Removes the order that is there and returns it; null if there is none.
    static @Nullable OperatorOrder take(Path directory) throws IOException {
        OperatorOrder taken = null;
        for (OperatorOrder order : values()) {
            if (Files.isDirectory(directory) && Files.deleteIfExists(order.file(directory))) {
                taken = order;
            }
        }
        return taken;
    }

    /// The word after `moldau quorum`.
    public String command() {
        return name().toLowerCase(Locale.ROOT);
    }

    private Path file(Path directory) {
        return directory.resolve(command() + ".order");
    }
}
