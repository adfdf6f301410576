package io.moldau.sim;

import io.moldau.log.storage.SimulatedStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// The files of a broker's log directory at one moment, as a file-level backup has them.
record DiskCopy(Map<Path, byte[]> files) {

    static final DiskCopy EMPTY = new DiskCopy(Map.of());

    static DiskCopy of(SimulatedStorage disk) {
        var files = new TreeMap<Path, byte[]>();
        try {
            collect(disk, SimulatedNode.DISK, files);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new DiskCopy(files);
    }

    private static void collect(SimulatedStorage disk, Path path, Map<Path, byte[]> files) throws IOException {
        for (String name : disk.list(path)) {
            Path child = path.resolve(name);
            if (disk.isDirectory(child)) {
                collect(disk, child, files);
            } else {
                files.put(child, disk.readAll(child));
            }
        }
    }

    /// Replaces the log directory of a stopped broker, durably.
    void restoreTo(SimulatedStorage disk) {
        try {
            disk.deleteTree(SimulatedNode.DISK);
            disk.createDirectories(SimulatedNode.DISK);
            for (var file : files.entrySet()) {
                disk.createDirectories(file.getKey().resolveSibling(".").normalize());
                disk.replace(file.getKey(), file.getValue(), true);
            }
            disk.syncDirectory(SimulatedNode.DISK);
            disk.syncDirectory(Path.of("/"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
