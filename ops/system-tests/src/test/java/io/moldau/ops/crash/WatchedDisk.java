package io.moldau.ops.crash;

import io.moldau.ops.node.Preloaded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

/// What stands between one node's process and its files: `src/test/native/disk.c`, preloaded. It notes what is not
/// durable yet, for [PowerCut], and spoils calls, for [DiskFaults]. One thread.
public final class WatchedDisk {

    private static final int SYNC_US = 500;

    private final Path library;
    private final Path data;
    private final Path notes;
    private final DiskFaults faults;
    private final int syncUs;

    private WatchedDisk(Path library, Path data, Path notes, int syncUs) throws IOException {
        this.library = library;
        this.data = data;
        this.notes = notes;
        this.syncUs = syncUs;
        Files.createDirectories(grave());
        faults = new DiskFaults(notes.resolve("faults"));
        boot();
    }

    /// Whether there is a compiler to build the library with, and a system that takes it.
    public static boolean isPossible() {
        return Preloaded.isPossible() && Files.exists(Path.of("/proc/sys/kernel/random/boot_id"));
    }

    /// Builds the library in the folder.
    public static Path library(Path folder) throws IOException, InterruptedException {
        return Preloaded.build("disk", folder);
    }

    /// @param data the node's folder; others beside it whose names begin alike are watched too
    /// @param notes a folder on the same file system for what is noted
    public static WatchedDisk of(Path library, Path data, Path notes) throws IOException {
        return new WatchedDisk(library, data, notes, SYNC_US);
    }

    /// What the process is to be started with.
    public Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "DISK_ROOT", data.toString(),
                "DISK_JOURNAL", journal().toString(),
                "DISK_UNDO", undo().toString(),
                "DISK_GRAVE", grave().toString(),
                "DISK_BOOT_ID", notes.resolve("boot_id").toString(),
                "DISK_FAULTS", faults.file().toString(),
                "DISK_SYNC_US", Integer.toString(syncUs));
    }

    public DiskFaults faults() {
        return faults;
    }

    Path data() {
        return data;
    }

    Path journal() {
        return notes.resolve("journal");
    }

    Path undo() {
        return notes.resolve("undo");
    }

    Path grave() {
        return notes.resolve("grave");
    }

    /// Everything that is there is durable, and the system is another one.
    void boot() throws IOException {
        Files.deleteIfExists(journal());
        Files.deleteIfExists(undo());
        Files.createFile(journal());
        Files.writeString(notes.resolve("boot_id"), UUID.randomUUID() + "\n");
    }
}
