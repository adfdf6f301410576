package io.moldau.ops.cli;

import io.moldau.broker.lifecycle.DirectoryFormats;
import io.moldau.log.storage.NioLogStorage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Keeps offline commands from misreading or changing the files of a newer release.
final class NewerDirectories {

    static final String REMEDY = "Run this command with the launcher of that release.";

    /// A file, its partition's folder, and the data directory.
    private static final int DEPTH = 3;

    private NewerDirectories() {}

    /// @param path a data directory, a folder in it, or a file in such a folder
    /// @throws ToolException if this release is too old for it
    static void refuse(Path path) {
        List<Path> candidates = new ArrayList<>();
        for (Path it = path.toAbsolutePath().normalize();
                it != null && candidates.size() < DEPTH;
                it = it.getParent()) {
            candidates.add(it);
        }
        var storage = new NioLogStorage();
        candidates.removeIf(it -> !storage.isDirectory(it));
        List<String> findings = DirectoryFormats.findings(storage, candidates);
        if (!findings.isEmpty()) {
            throw new ToolException(findings.getFirst(), REMEDY);
        }
    }
}
