package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogEnvironment;
import io.moldau.log.LogSummary;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.StorageException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logs of deleted topics that can still be undeleted. They are closed, and their folders have [TrashNames]. Moving
/// a log in or out renames its folder and copies nothing.
///
/// Thread-safe, as long as one thread at a time works on a partition. Changes take a lock, because a log that a full
/// disk left under its topic's name is moved by the thread that next needs that name. Each directory has its own,
/// so that one which hangs holds up no other.
public final class LogTrash {
    private static final Logger LOG = LoggerFactory.getLogger(LogTrash.class);

    /// What the trash needs of [LogDirs].
    interface Owner {
        LogDirectory at(Path path);

        void cancelMove(TopicPartition partition);

        void deleteFiles(PartitionLog log);

        void setFilesAside(PartitionLog log);
    }

    private final Owner owner;
    private final LogEnvironment environment;
    private final LogConfig untouched;
    private final Map<TopicPartition, PartitionLog> live;
    private final Map<TopicPartition, PartitionLog> trashed = new ConcurrentHashMap<>();
    /// Logs that belong here and still have their topic's name, because the disk was full.
    private final Set<TopicPartition> unmoved = ConcurrentHashMap.newKeySet();
    /// The keys of [#trashed] whose folder still has its topic's name, with that name. The disk was full, and a log in
    /// another directory had the same name.
    private final Map<TopicPartition, TopicPartition> displaced = new ConcurrentHashMap<>();

    private final Map<Path, Object> locks = new ConcurrentHashMap<>();

    /// @param untouched settings under which nothing is deleted from a log
    LogTrash(Owner owner, LogEnvironment environment, LogConfig untouched, Map<TopicPartition, PartitionLog> live) {
        this.owner = owner;
        this.environment = environment;
        this.untouched = untouched;
        this.live = live;
    }

    /// Changes the log of that name under the lock of its directory, if it still has the name then.
    private void change(Map<TopicPartition, PartitionLog> logs, TopicPartition name, Consumer<PartitionLog> change) {
        if (logs.get(name) instanceof PartitionLog found) {
            synchronized (locks.computeIfAbsent(found.logDir(), _ -> new Object())) {
                if (logs.get(name) instanceof PartitionLog log) {
                    change.accept(log);
                }
            }
        }
    }

    /// Takes its logs out of those that were found on disk.
    void adopt() {
        for (var log : List.copyOf(live.values())) {
            if (TrashNames.topicId(log.topicPartition().topic()) != null) {
                trashed.put(log.topicPartition(), log);
                live.remove(log.topicPartition());
            }
        }
    }

    /// Takes a log that was found on disk under the name of another topic's log.
    ///
    /// @return the log with its old name if the trash has one of that partition, or its directory is offline
    @Nullable
    PartitionLog addDisplaced(PartitionLog log) {
        var name = TrashNames.of(log.topicId(), log.topicPartition().partition());
        if (trashed.containsKey(name)) {
            return log;
        }
        trashed.put(name, log);
        displaced.put(name, log.topicPartition());
        try {
            moveDisplaced(name);
        } catch (ApiException | StorageException e) {
            LOG.warn("A log cannot be moved to the trash partition={} reason={}", log.topicPartition(), e.getMessage());
        }
        return owner.at(log.logDir()).isOnline() ? null : remove(name);
    }

    /// Repeats the renames that [#addDisplaced] could not make.
    void retryDisplaced(Path directory) {
        for (var name : displaced.keySet()) {
            if (trashed.get(name) instanceof PartitionLog log && !log.logDir().equals(directory)) {
                continue;
            }
            try {
                moveDisplaced(name);
            } catch (ApiException e) {
                LOG.debug("Moving a log to the trash is postponed partition={} reason={}", name, e.getMessage());
            }
        }
    }

    private void moveDisplaced(TopicPartition name) {
        if (displaced.containsKey(name)) {
            change(trashed, name, log -> {
                if (displaced.containsKey(name) && owner.at(log.logDir()).isOnline()) {
                    rename(log, trashed, name, trashed, name, untouched);
                }
            });
            displaced.remove(name);
        }
    }

    private @Nullable PartitionLog remove(TopicPartition name) {
        displaced.remove(name);
        return trashed.remove(name);
    }

    /// A live view.
    public Collection<PartitionLog> logs() {
        return Collections.unmodifiableCollection(trashed.values());
    }

    public @Nullable PartitionLog get(Uuid topicId, int partition) {
        return trashed.get(TrashNames.of(topicId, partition));
    }

    /// The topic ids of its logs by their names here, with those that could not be renamed yet.
    public Map<TopicPartition, Uuid> topicIds() {
        var ids = new TreeMap<TopicPartition, Uuid>();
        for (var partition : unmoved) {
            var log = live.get(partition);
            if (log != null) {
                ids.put(TrashNames.of(log.topicId(), partition.partition()), log.topicId());
            }
        }
        trashed.forEach((name, log) -> ids.put(name, log.topicId()));
        return ids;
    }

    /// The size of a log of the trash, without opening it. After a machine failure it is unknown, and 0.
    public static long bytes(PartitionLog log) {
        return log.isInDoubt() ? 0 : log.view().sizeInBytes();
    }

    /// Fsyncs and closes the partition's log, and frees its name.
    ///
    /// @throws ApiException if the disk is full; the log keeps its name then
    public void add(TopicPartition partition) {
        var log = live.get(partition);
        if (log == null) {
            return;
        }
        var name = TrashNames.of(log.topicId(), partition.partition());
        owner.cancelMove(partition);
        // From a directory that was missing while the topic was last undeleted. No thread holds two locks.
        if (trashed.get(name) instanceof PartitionLog earlier
                && !earlier.logDir().equals(log.logDir())) {
            setAside(name);
        }
        change(live, partition, it -> moveIn(it, partition, name));
    }

    private void moveIn(PartitionLog log, TopicPartition partition, TopicPartition name) {
        setAside(name);
        try {
            rename(log, live, partition, trashed, name, untouched);
        } catch (ApiException e) {
            unmoved.add(partition);
            throw e;
        } catch (StorageException e) {
            // It stands in for the log, so that an undelete finds a failed directory and does not start an empty log.
            var directory = owner.at(log.logDir());
            trashed.put(name, at(directory, new TopicIdPartition(log.topicId(), name), untouched, null));
            live.remove(partition);
            log.abandon();
        }
        unmoved.remove(partition);
    }

    /// To be called before a partition's log is looked up or created. Takes it out of the trash if it is there.
    void prepare(TopicIdPartition partition, LogConfig config) {
        // Other partitions must not wait for the fsyncs of a deletion.
        if (!unmoved.isEmpty()
                || !displaced.isEmpty()
                || (!trashed.isEmpty()
                        && trashed.containsKey(TrashNames.of(partition.topicId(), partition.partition())))) {
            restore(partition, config);
        }
    }

    private void restore(TopicIdPartition partition, LogConfig config) {
        if (unmoved.contains(partition.topicPartition())) {
            add(partition.topicPartition());
        }
        for (var other : unmoved) {
            var log = live.get(other);
            if (log != null
                    && other.partition() == partition.partition()
                    && log.topicId().equals(partition.topicId())) {
                add(other);
            }
        }
        var name = TrashNames.of(partition.topicId(), partition.partition());
        var occupant = live.get(partition.topicPartition());
        boolean isLive = occupant != null && occupant.topicId().equals(partition.topicId());
        if (!isLive) {
            moveDisplacedBeforeUse(name, partition.topicPartition());
        }
        if (!trashed.containsKey(name)) {
            return;
        }
        if (isLive) {
            LOG.warn("A partition also has a log in the trash, which is set aside partition={}", partition);
            setAside(name);
            return;
        }
        if (occupant != null) {
            owner.cancelMove(partition.topicPartition());
            owner.setFilesAside(occupant);
            live.remove(partition.topicPartition());
        }
        change(trashed, name, log -> {
            if (displaced.containsKey(name)) {
                live.put(partition.topicPartition(), log);
                remove(name);
            } else {
                rename(log, trashed, name, live, partition.topicPartition(), config);
            }
        });
        environment.watchList().add(partition.topicPartition());
    }

    /// Frees the folder that a log is about to get. A new log may be placed in any directory.
    private void moveDisplacedBeforeUse(TopicPartition name, TopicPartition wanted) {
        if (!wanted.equals(displaced.get(name))) {
            // A start can finish only a rename to or from a name of the trash.
            moveDisplaced(name);
        }
        var returning = trashed.get(name);
        displaced.forEach((other, folder) -> {
            if (folder.equals(wanted)
                    && !other.equals(name)
                    && trashed.get(other) instanceof PartitionLog log
                    && (returning == null || returning.logDir().equals(log.logDir()))) {
                moveDisplaced(other);
            }
        });
    }

    private void rename(
            PartitionLog log,
            Map<TopicPartition, PartitionLog> from,
            TopicPartition key,
            Map<TopicPartition, PartitionLog> to,
            TopicPartition name,
            LogConfig config) {
        var directory = owner.at(log.logDir());
        directory.checkOnline();
        if (!log.hasFiles()) {
            owner.deleteFiles(log);
            from.remove(key);
            return;
        }
        var summary = close(log);
        try {
            var renamed = directory.rename(log, summary, name);
            if (!key.equals(name)) {
                from.remove(key);
            }
            to.put(name, at(directory, new TopicIdPartition(log.topicId(), name), config, renamed));
        } catch (ApiException e) {
            // Nothing was renamed, but the log is closed.
            var identity = new TopicIdPartition(log.topicId(), log.topicPartition());
            from.put(key, at(directory, identity, untouched, directory.summary(log)));
            throw e;
        }
    }

    private static @Nullable LogSummary close(PartitionLog log) {
        try {
            return log.closeUnlessFull();
        } catch (ApiException e) {
            // Corrupt, or the disk is full. The journal has it as in doubt, so it is checked when it is next opened.
            LOG.warn("A log is renamed unchecked partition={} reason={}", log.topicPartition(), e.getMessage());
            log.abandon();
            return null;
        }
    }

    private PartitionLog at(
            LogDirectory directory, TopicIdPartition partition, LogConfig config, @Nullable LogSummary summary) {
        return new PartitionLog(partition, directory.path(), config, environment, directory, summary);
    }

    /// Deletes a log of the trash with the next round of maintenance.
    ///
    /// @param name by [TrashNames]
    public void purge(TopicPartition name) {
        // In the order in which a log passes them, since another thread may be moving it.
        for (var partition : unmoved) {
            if (live.get(partition) instanceof PartitionLog found && hasTrashName(found, name)) {
                change(live, partition, left -> {
                    if (hasTrashName(left, name)) {
                        owner.deleteFiles(left);
                        live.remove(partition, left);
                        unmoved.remove(partition);
                    }
                });
            }
        }
        change(trashed, name, log -> {
            owner.deleteFiles(log);
            remove(name);
        });
    }

    private static boolean hasTrashName(PartitionLog log, TopicPartition name) {
        return name.equals(TrashNames.of(log.topicId(), log.topicPartition().partition()));
    }

    /// Keeps a log of the trash as a stray.
    ///
    /// @param name by [TrashNames]
    public void setAside(TopicPartition name) {
        change(trashed, name, log -> {
            owner.setFilesAside(log);
            remove(name);
        });
    }

    void clear() {
        trashed.clear();
        displaced.clear();
    }
}
