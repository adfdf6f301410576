package io.moldau.log;

import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// The file whose read error kept a log from opening.
///
/// @param stamps of that file and the log's segments at that time, by name
record UnreadableFile(Path path, Map<String, String> stamps) {

    static UnreadableFile of(LogStorage storage, Path path) throws IOException {
        var stamps = new HashMap<String, String>();
        for (String name : storage.list(LogStorage.parent(path))) {
            Path file = path.resolveSibling(name);
            if (file.equals(path) || SegmentFiles.offsetOf(name, SegmentFiles.LOG) >= 0) {
                try {
                    stamps.put(name, storage.size(file) + " " + storage.stamp(file));
                } catch (NoSuchFileException _) {
                    stamps.put(name, "removed");
                }
            }
        }
        return new UnreadableFile(path, Map.copyOf(stamps));
    }

    /// Whether an operator may be restoring the files. Recovery would take an unfinished copy for the whole log.
    boolean hasLogChanged(LogStorage storage) throws IOException {
        return !equals(of(storage, path));
    }
}
