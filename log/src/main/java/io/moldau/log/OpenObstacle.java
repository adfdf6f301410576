package io.moldau.log;

import io.moldau.log.recovery.TailSpaceException;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskCheck;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What kept a log from opening and can end while the process runs: a read error in a file, or a lack of space for
/// the copy of its tail.
///
/// @param space null for a read error
/// @param stamps of that file and the log's segments at that time, by name
record OpenObstacle(Path path, TailSpaceException.@Nullable SpaceCheck space, Map<String, String> stamps) {

    /// Null if only an operator can end that refusal.
    static @Nullable OpenObstacle of(LogStorage storage, CorruptLogException refusal) throws IOException {
        return switch (refusal.getCause()) {
            case DiskException e -> new OpenObstacle(e.file(), null, stamps(storage, e.file()));
            case TailSpaceException e -> new OpenObstacle(e.file(), e.check(), stamps(storage, e.file()));
            case null, default -> null;
        };
    }

    private static Map<String, String> stamps(LogStorage storage, Path path) throws IOException {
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
        return Map.copyOf(stamps);
    }

    boolean isReadError() {
        return space == null;
    }

    /// Waits for the disk.
    boolean hasEnded(LogStorage storage) throws IOException {
        return space == null ? !DiskCheck.hasReadError(storage, path) : space.copyFits();
    }

    /// Whether an operator may be restoring the files. Recovery would take an unfinished copy for the whole log.
    boolean hasLogChanged(LogStorage storage) throws IOException {
        return !stamps.equals(stamps(storage, path));
    }
}
