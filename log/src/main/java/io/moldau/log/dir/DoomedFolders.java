package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.common.time.Durations;
import io.moldau.common.time.Time;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Folders that no log uses any more. Each is deleted at its time, or earlier if its disk is short of space.
/// Thread-safe.
final class DoomedFolders {

    private static final Logger LOG = LoggerFactory.getLogger(DoomedFolders.class);

    private record Folder(Path path, LogDirectory owner, long deleteAtMs) {}

    private final LogStorage storage;
    private final Time time;
    private final Queue<Folder> folders = new ConcurrentLinkedQueue<>();

    DoomedFolders(LogStorage storage, Time time) {
        this.storage = storage;
        this.time = time;
    }

    void add(Path path, LogDirectory owner, long delayMs) {
        folders.add(new Folder(path, owner, Durations.afterMs(time.milliseconds(), delayMs)));
    }

    /// Takes the time of the deletion from the folder's name.
    void addByName(Path path, LogDirectory owner) {
        folders.add(new Folder(path, owner, FolderNames.deleteAtMs(path, time.milliseconds())));
    }

    void expireDamagedCopies(TopicPartition partition, long nowMs) {
        for (var earlier : List.copyOf(folders)) {
            if (FolderNames.isDamagedCopyOf(earlier.path(), partition) && folders.remove(earlier)) {
                folders.add(new Folder(earlier.path(), earlier.owner(), nowMs));
            }
        }
    }

    /// @param mayGoOn checked before each file
    void deleteDue(long nowMs, BooleanSupplier mayGoOn) {
        for (Iterator<Folder> left = folders.iterator(); left.hasNext() && mayGoOn.getAsBoolean(); ) {
            var next = left.next();
            if (next.deleteAtMs() > nowMs && next.owner().space().level() == SpaceLevel.AMPLE) {
                continue;
            }
            if (!next.owner().isOnline() || delete(next, mayGoOn)) {
                left.remove();
                if (next.owner().isOnline() && FolderNames.deleteAtMs(next.path(), nowMs) > nowMs) {
                    LOG.warn("A copy of records was deleted before it was a week old path={}", next.path());
                }
            }
        }
    }

    /// @return whether all of it is gone
    private boolean delete(Folder folder, BooleanSupplier mayGoOn) {
        try {
            for (var name : storage.list(folder.path())) {
                if (!mayGoOn.getAsBoolean()) {
                    return false;
                }
                storage.deleteTree(folder.path().resolve(name));
            }
            storage.deleteTree(folder.path());
            return true;
        } catch (IOException e) {
            throw folder.owner().unlessOutOfDescriptors("Deleting '" + folder.path() + "' failed", e);
        }
    }
}
