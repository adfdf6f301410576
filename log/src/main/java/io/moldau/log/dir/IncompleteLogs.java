package io.moldau.log.dir;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logs that a recovery has truncated at a batch that cannot be a torn write, until their replicas are in sync
/// again. They may lack acknowledged records. The name of the tail's folder keeps that across a restart, and is
/// durable before the truncation. Thread-safe.
public final class IncompleteLogs {

    private static final Logger LOG = LoggerFactory.getLogger(IncompleteLogs.class);

    private final LogStorage storage;
    private final StrayFolders strays;
    private final Predicate<Path> isOnline;
    private final Map<Key, List<Path>> tails = new ConcurrentHashMap<>();

    /// The trash and an undelete change a topic's name, so that counts only if the id is unknown.
    private record Key(Uuid topicId, TopicPartition partition) {
        static Key of(Uuid topicId, TopicPartition partition) {
            return new Key(
                    topicId, topicId.equals(Uuid.ZERO) ? partition : new TopicPartition("", partition.partition()));
        }
    }

    /// @param isOnline whether a log directory works
    IncompleteLogs(LogStorage storage, StrayFolders strays, Predicate<Path> isOnline) {
        this.storage = storage;
        this.strays = strays;
        this.isOnline = isOnline;
    }

    /// Takes the tails that earlier runs have left in a log directory.
    void findIn(Path logDir) throws IOException {
        for (String name : storage.list(logDir)) {
            if (FolderNames.partitionOfPendingTail(name) instanceof TopicPartition partition) {
                Path folder = logDir.resolve(name);
                add(new TopicIdPartition(topicIdIn(folder), partition), folder);
            }
        }
    }

    private Uuid topicIdIn(Path folder) {
        try {
            return PartitionMetadataFile.read(storage, folder);
        } catch (IOException e) {
            LOG.warn("The topic id of a truncated tail cannot be read folder={} cause={}", folder, e.toString());
            return Uuid.ZERO;
        }
    }

    void add(TopicIdPartition id, Path folder) {
        tails.merge(
                Key.of(id.topicId(), id.topicPartition()),
                List.of(folder),
                (known, added) -> Stream.concat(known.stream(), added.stream()).toList());
    }

    /// Reads no disk.
    public boolean contains(TopicIdPartition id) {
        return tails.containsKey(Key.of(id.topicId(), id.topicPartition()))
                || tails.containsKey(Key.of(Uuid.ZERO, id.topicPartition()));
    }

    /// Forgets the logs that have caught up, or have been elected as they are. Waits for the disk.
    ///
    /// @param isInSync gets the topic's name only if its id is [Uuid#ZERO]
    public void removeIf(Predicate<TopicIdPartition> isInSync) {
        tails.forEach((key, folders) -> {
            if (isInSync.test(new TopicIdPartition(key.topicId(), key.partition()))
                    && folders.stream().allMatch(this::settle)) {
                tails.remove(key, folders);
            }
        });
    }

    /// @return false if it has to be repeated
    private boolean settle(Path folder) {
        Path logDir = LogStorage.parent(folder);
        try {
            if (isOnline.test(logDir) && storage.existsOrThrow(folder)) {
                Path settled = FolderNames.settledTail(folder);
                storage.rename(folder, settled);
                strays.added(logDir);
                LOG.info(
                        "A replica that was truncated at a corrupt batch is in sync or removed; its tail is in folder={}",
                        settled);
                storage.syncDirectory(logDir);
            }
            return true;
        } catch (IOException e) {
            LOG.warn("Renaming a truncated tail failed and will be retried folder={} cause={}", folder, e.toString());
            return false;
        }
    }
}
