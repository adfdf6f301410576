package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.RunMarks;
import io.moldau.log.dir.TrashNames;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.image.TopicImage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes, trashes or sets aside the logs of replicas that leave this node, and frees their names for new ones.
/// Called by the thread that publishes metadata; [LogRemovals] does the work on the files.
public final class LeavingLogs {
    private static final Logger LOG = LoggerFactory.getLogger(LeavingLogs.class);

    private final LogDirs logs;
    private final ReplicaLocations locations;
    private final Supplier<MetadataImage> image;
    private final Partition.Services services;
    private final Function<TopicPartition, @Nullable Partition> retire;
    private volatile LogRemovals removals;
    private volatile Consumer<TopicIdPartition> onTrashed = _ -> {};

    /// The logs that are on their way to the trash, by their names there.
    private final Map<TopicPartition, TopicPartition> trashing = new ConcurrentHashMap<>();

    /// The names in the trash whose logs are about to be deleted or set aside.
    private final Set<TopicPartition> dropping = ConcurrentHashMap.newKeySet();

    /// @param retire takes a replica out of service, and returns it if it was online
    LeavingLogs(
            LogDirs logs,
            ReplicaLocations locations,
            Supplier<MetadataImage> image,
            Partition.Services services,
            Function<TopicPartition, @Nullable Partition> retire) {
        this.logs = logs;
        this.locations = locations;
        this.image = image;
        this.services = services;
        this.retire = retire;
        this.removals = new LogRemovals(List.of(), () -> Runnable::run, services.faults());
    }

    void removeOn(Supplier<Executor> newThread) {
        removals = new LogRemovals(
                logs.directories().stream().map(LogDirState::path).toList(), newThread, services.faults());
    }

    /// The listener is called once a deleted replica's log can no longer change its directory.
    void onTrashed(Consumer<TopicIdPartition> listener) {
        onTrashed = listener;
    }

    /// Any thread may call it.
    void setStalled(Set<Path> directories) {
        removals.setStalled(directories);
    }

    /// Completes the removals that concern a replica's log: an earlier log has to give up the name, and this one
    /// may be on its way to the trash.
    ///
    /// @return false if that would wait for a disk that hangs
    boolean freeNames(TopicIdPartition id) {
        return removals.finish(id.topicPartition()) && removals.finish(TrashNames.of(id.topicId(), id.partition()));
    }

    /// Records failed directories on all other disks, as [LogDirs#getOrCreate] would.
    ///
    /// @return false if that would wait for a disk that hangs
    boolean recordFailuresFor(TopicPartition partition) {
        RunMarks marks = logs.runMarks();
        return !marks.hasUnrecordedFailures() || runAndWait(List.of(partition), null, marks::recordFailures, () -> {});
    }

    /// Does the renames that [LogDirs#getOrCreate] would: of the replica's log out of the trash, and of another
    /// topic's log that has the name. To be called after [#freeNames].
    ///
    /// @return false if that would wait for a disk that hangs
    boolean renameFor(TopicIdPartition id, LogConfig config) {
        TopicPartition partition = id.topicPartition();
        PartitionLog renamed = logs.trash().get(id.topicId(), id.partition());
        if (renamed == null
                && logs.get(partition) instanceof PartitionLog other
                && !other.topicId().equals(id.topicId())
                && !other.topicId().equals(Uuid.ZERO)) {
            renamed = other;
        }
        return renamed == null
                || runAndWait(
                        List.of(partition, TrashNames.of(id.topicId(), id.partition())),
                        directoryOf(renamed),
                        () -> logs.getOrCreate(id, config),
                        () -> trashIfDeleted(id));
    }

    /// [TrashedLogs] has missed a deletion that was published before the log got its name.
    private void trashIfDeleted(TopicIdPartition id) {
        if (!(image.get().topics().topic(id.topic()) instanceof TopicImage topic
                && topic.id().equals(id.topicId()))) {
            removeFiles(id.topicPartition(), logs.trash()::add);
        }
    }

    /// Sets aside the log of a replica that stays on this node. If its disk hangs, that may happen later or not at
    /// all, and the replica cannot be opened until then.
    ///
    /// @return false if the disk hangs
    boolean replace(PartitionLog log, Consumer<TopicPartition> files) {
        TopicPartition partition = log.topicPartition();
        return runAndWait(List.of(partition), directoryOf(log), () -> files.accept(partition), () -> {});
    }

    /// Throws what the action throws. One that has not begun when the wait ends is not run.
    ///
    /// @param directory whose disk it uses; null for several
    /// @param afterLateAction run instead of the caller, if the action succeeds after the wait has ended
    /// @return false if the wait has ended because a disk hangs
    private boolean runAndWait(
            List<TopicPartition> names, @Nullable Path directory, Runnable action, Runnable afterLateAction) {
        var outcome = new CompletableFuture<Optional<RuntimeException>>();
        removals.add(names, directory, LogRemovals.AT_ONCE, () -> {
            if (outcome.isCancelled()) {
                return;
            }
            try {
                action.run();
            } catch (RuntimeException e) {
                if (!outcome.complete(Optional.of(e))) {
                    LOG.warn("A log cannot be renamed partition={}", names.getFirst(), e);
                }
                return;
            }
            if (!outcome.complete(Optional.empty())) {
                afterLateAction.run();
            }
        });
        var _ = removals.finish(names.getFirst());
        if (outcome.cancel(false)) {
            return false;
        }
        outcome.join().ifPresent(failure -> {
            throw failure;
        });
        return true;
    }

    void delete(TopicPartition partition) {
        if (!remove(partition, logs::delete)) {
            forgetIfInFailedDirectory(partition);
        }
    }

    /// As [#delete] for a log whose replica has moved away, but only once the store is known to have its uploaded
    /// records. It is set aside if that cannot be checked. If its name is needed before, the new replica uses it
    /// again or sets it aside. It need not be open.
    ///
    /// @return false, and nothing is done, if the partition has no records in a tier
    public boolean deleteOnceInTier(PartitionLog log, MetadataImage now) {
        TopicPartition partition = log.topicPartition();
        if (now.liveOrTrashed(log.topicId(), partition.partition()) == null
                || !(now.tiers().pointers(log.topicId()).get(partition.partition()) instanceof TierPointer tier
                        && tier.hasRecords())) {
            return false;
        }
        CompletableFuture<?> check = services.remote().get() instanceof RemoteLog remote
                ? remote.checkMovedLog(log, now)
                : CompletableFuture.failedFuture(new IllegalStateException("this broker has no store"));
        Consumer<TopicPartition> files = _ -> {
            if (check.cancel(false)) {
                return;
            }
            if (check.isCompletedExceptionally()) {
                logs.setAside(partition);
            } else {
                logs.delete(partition);
            }
        };
        if (!remove(List.of(partition), files, check)) {
            removals.add(List.of(partition), directoryOf(log), check, () -> removeFiles(partition, files));
        }
        return true;
    }

    /// As [#delete], but the files are kept as a stray log.
    void setAside(TopicPartition partition) {
        if (!remove(partition, logs::setAside)) {
            forgetIfInFailedDirectory(partition);
        }
    }

    /// Touches no file. If the replica is assigned here again, it gets a new log in a directory that works.
    private void forgetIfInFailedDirectory(TopicPartition partition) {
        if (logs.get(partition) instanceof PartitionLog log && locations.isOffline(log.logDir())) {
            addRemoval(List.of(partition), () -> removeFiles(partition, logs::setAside));
        }
    }

    /// As [#delete], but the log moves to the trash. Also for a log that no replica has opened.
    void trash(TopicPartition partition, Uuid topicId) {
        TopicPartition name = TrashNames.of(topicId, partition.partition());
        if (trashing.putIfAbsent(name, partition) != null) {
            return;
        }
        Consumer<TopicPartition> move = _ -> {
            try {
                logs.trash().add(partition);
            } finally {
                trashing.remove(name);
                onTrashed.accept(new TopicIdPartition(topicId, partition));
            }
        };
        List<TopicPartition> names = List.of(partition, name);
        if (!remove(names, move, LogRemovals.AT_ONCE)) {
            addRemoval(names, () -> removeFiles(partition, move));
        }
    }

    /// The topic ids of the logs that are in the trash or on their way in or out, by their names there.
    Map<TopicPartition, Uuid> trashed() {
        var all = new TreeMap<TopicPartition, Uuid>();
        for (TopicPartition name : removals.names()) {
            if (TrashNames.topicId(name.topic()) instanceof Uuid topicId) {
                all.put(name, topicId);
            }
        }
        all.putAll(logs.trash().topicIds());
        return all;
    }

    /// Deletes a log of the trash, or sets it aside. Removals run in order, so the log has arrived by then.
    void dropTrashed(TopicPartition name, boolean delete) {
        if (dropping.add(name)) {
            addRemoval(List.of(name), () -> {
                dropping.remove(name);
                removeFiles(name, delete ? logs.trash()::purge : logs.trash()::setAside);
            });
        }
    }

    /// @return whether the replica was online, so that `files` is called
    private boolean remove(TopicPartition partition, Consumer<TopicPartition> files) {
        return remove(List.of(partition), files, LogRemovals.AT_ONCE);
    }

    /// @param names the replica's, and any that its log will get
    private boolean remove(List<TopicPartition> names, Consumer<TopicPartition> files, CompletableFuture<?> due) {
        TopicPartition partition = names.getFirst();
        Partition it = retire.apply(partition);
        if (it != null) {
            removals.add(names, directoryOf(partition), due, () -> {
                // An event loop that is still inside with earlier appends must not find the log locked for an fsync.
                var _ = it.whilePaused(() -> Boolean.TRUE);
                removeFiles(partition, files);
            });
        }
        return it != null;
    }

    private void addRemoval(List<TopicPartition> names, Runnable removal) {
        removals.add(names, directoryOf(names.getFirst()), LogRemovals.AT_ONCE, removal);
    }

    /// @param name of a log, or of one that is in the trash or on its way there
    private @Nullable Path directoryOf(TopicPartition name) {
        PartitionLog log = logs.get(trashing.getOrDefault(name, name));
        if (log == null && TrashNames.topicId(name.topic()) instanceof Uuid topicId) {
            log = logs.trash().get(topicId, name.partition());
        }
        return log == null ? null : directoryOf(log);
    }

    /// A removal cancels a move, and so waits for both its disks.
    private @Nullable Path directoryOf(PartitionLog log) {
        return logs.moves().of(log.topicPartition()) == null ? log.logDir() : null;
    }

    private static void removeFiles(TopicPartition partition, Consumer<TopicPartition> files) {
        try {
            files.accept(partition);
        } catch (StorageException | ApiException e) {
            // A full disk too. The log is a stray then, which the next start looks at.
            LOG.error(
                    "Cannot delete the log of topic={} partition={} cause={}",
                    partition.topic(),
                    partition.partition(),
                    e.getMessage());
        }
    }

    /// Gives the logs that were just deleted or set aside a moment to go.
    void awaitRemovals() {
        removals.awaitBriefly();
    }

    void finishAll() {
        removals.finishAll();
    }
}
