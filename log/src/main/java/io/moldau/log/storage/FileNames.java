package io.moldau.log.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Follows renames and deletions for files that may be closed at the time, so that none reopens another file under its
/// old name: compaction, truncation and recreated topics all reuse names. Thread-safe; the monitor is never held over a
/// system call.
final class FileNames {

    /// The system call that renames or deletes.
    interface Change {
        void run() throws IOException;
    }

    private record Named(Path path, ReopenableFile file) {}

    private final TreeMap<Path, List<ReopenableFile>> files = new TreeMap<>();

    synchronized void add(Path path, ReopenableFile file) {
        files.computeIfAbsent(path, _ -> new ArrayList<>(1)).add(file);
    }

    synchronized void remove(Path path, ReopenableFile file) {
        List<ReopenableFile> there = files.get(path);
        if (there != null && there.remove(file) && there.isEmpty()) {
            files.remove(path);
        }
    }

    /// Renames a file or a directory; whatever had the new name is deleted by that.
    void rename(Path from, Path to, Change rename) throws IOException {
        List<Named> moving = from.equals(to) ? List.of() : below(from);
        moving.forEach(it -> it.file().beginRename(to.resolve(from.relativize(it.path()))));
        boolean done = false;
        try {
            unlink(from.equals(to) ? List.of() : below(to), rename);
            done = true;
        } finally {
            for (Named it : moving) {
                it.file().endRename(done);
            }
        }
    }

    /// Deletes a file or a directory.
    void delete(Path path, Change delete) throws IOException {
        unlink(below(path), delete);
    }

    private static void unlink(List<Named> going, Change change) throws IOException {
        going.forEach(it -> it.file().beforeUnlink());
        try {
            change.run();
        } catch (IOException e) {
            going.forEach(it -> it.file().unlinkFailed());
            throw e;
        }
    }

    private synchronized List<Named> below(Path path) {
        String prefix = path.toString();
        List<Named> found = new ArrayList<>(0);
        for (var entry : files.tailMap(path, true).entrySet()) {
            if (!entry.getKey().toString().startsWith(prefix)) {
                break;
            }
            if (entry.getKey().startsWith(path)) {
                entry.getValue().forEach(file -> found.add(new Named(entry.getKey(), file)));
            }
        }
        return found;
    }
}
