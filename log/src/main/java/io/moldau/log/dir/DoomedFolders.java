package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.time.Durations;
import io.moldau.common.time.Time;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Folders that no log uses any more. Each is deleted at its time, or earlier if its disk is short of space.
/// Thread-safe.
final class DoomedFolders {

    private static final Logger LOG = LoggerFactory.getLogger(DoomedFolders.class);

    /// @param topicId of a copy that is kept for a week ([Uuid#ZERO] if unknown), null for any other folder
    private record Folder(
            Path path,
            LogDirectory owner,
            long deleteAtMs,
            @Nullable Uuid topicId) {}

    private final LogStorage storage;
    private final Time time;
    private final Queue<Folder> folders = new ConcurrentLinkedQueue<>();

    DoomedFolders(LogStorage storage, Time time) {
        this.storage = storage;
        this.time = time;
    }

    void add(Path path, LogDirectory owner, long delayMs) {
        folders.add(new Folder(path, owner, Durations.afterMs(time.milliseconds(), delayMs), null));
    }

    /// Takes the time of the deletion from the folder's name.
    void addByName(Path path, LogDirectory owner) {
        long nowMs = time.milliseconds();
        long deleteAtMs = FolderNames.deleteAtMs(path, nowMs);
        folders.add(new Folder(path, owner, deleteAtMs, deleteAtMs > nowMs ? topicIdOf(path) : null));
    }

    private Uuid topicIdOf(Path copy) {
        try {
            return PartitionMetadataFile.read(storage, copy);
        } catch (IOException e) {
            LOG.warn(
                    "A copy's topic id cannot be read, so a purge does not delete it path={} cause={}",
                    copy,
                    e.toString());
            return Uuid.ZERO;
        }
    }

    /// How many folders are kept for a week.
    int copies() {
        return (int) folders.stream().filter(it -> it.topicId() != null).count();
    }

    void expireDamagedCopies(TopicPartition partition) {
        expire(folder -> FolderNames.isDamagedCopyOf(folder.path(), partition));
    }

    void expireCopiesOf(Collection<Uuid> topicIds) {
        if (!topicIds.isEmpty() && copies() > 0) {
            var ids = new HashSet<>(topicIds);
            expire(folder -> ids.contains(folder.topicId()));
        }
    }

    private void expire(Predicate<Folder> which) {
        var expired = new ArrayList<Folder>();
        folders.removeIf(folder -> folder.topicId() != null && which.test(folder) && expired.add(folder));
        for (var folder : expired) {
            LOG.info("Deleting a copy of records that is no longer needed path={}", folder.path());
            add(folder.path(), folder.owner(), 0);
        }
    }

    /// @param mayGoOn checked before each file
    void deleteDue(LogDirectory directory, long nowMs, BooleanSupplier mayGoOn) {
        for (Iterator<Folder> left = folders.iterator(); left.hasNext() && mayGoOn.getAsBoolean(); ) {
            var next = left.next();
            if (!next.owner().equals(directory) || (next.deleteAtMs() > nowMs && !needsItsSpace(next))) {
                continue;
            }
            if (!next.owner().isOnline() || delete(next, mayGoOn)) {
                left.remove();
                if (next.owner().isOnline() && next.topicId() != null && next.deleteAtMs() > nowMs) {
                    LOG.warn("A copy of records was deleted early, as disk space is short path={}", next.path());
                }
            }
        }
    }

    /// Deleted logs do not wait for the confirmation, since their space may save the copies and the trash.
    private static boolean needsItsSpace(Folder folder) {
        DirectorySpace space = folder.owner().space();
        return folder.topicId() == null ? space.level() != SpaceLevel.AMPLE : space.isConfirmedShort();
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
