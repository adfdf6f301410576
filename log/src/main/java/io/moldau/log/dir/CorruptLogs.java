package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.LogStorage.Access;
import io.moldau.log.storage.StorageException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's [CorruptLog] folders. None is deleted until the broker, which knows the other replicas, releases it.
/// Thread-safe.
public final class CorruptLogs {

    private static final Logger LOG = LoggerFactory.getLogger(CorruptLogs.class);

    private final LogStorage storage;
    private final RandomGenerator random;
    private final StrayFolders strays;
    private final BiConsumer<Path, LogDirectory> deleteLater;
    private final Map<CorruptLog, LogDirectory> pending = new ConcurrentHashMap<>();

    CorruptLogs(
            LogStorage storage,
            RandomGenerator random,
            StrayFolders strays,
            BiConsumer<Path, LogDirectory> deleteLater) {
        this.storage = storage;
        this.random = random;
        this.strays = strays;
        this.deleteLater = deleteLater;
    }

    void add(CorruptLog log, LogDirectory directory) {
        pending.put(log, directory);
    }

    /// Rolls a log that can be opened. The name of its empty last segment shows when all its records have been copied.
    static void markEnd(PartitionLog log) {
        try {
            if (log.refusal() == null && log.hasFiles()) {
                log.roll();
            }
        } catch (ApiException e) {
            LOG.info("A log is set aside without a roll partition={} reason={}", log.topicPartition(), e.getMessage());
        }
    }

    /// -1 if unknown, with which no new log is taken to contain that record.
    int epochAt(PartitionLog log, long offset) {
        try {
            return log.epochForOffset(offset);
        } catch (ApiException refused) {
            return StoredEpochs.read(storage, log.directory()).epochForOffset(offset);
        }
    }

    int latestEpoch(PartitionLog log) {
        try {
            return log.view().latestEpoch();
        } catch (ApiException | StorageException unusable) {
            return StoredEpochs.read(storage, log.directory()).epochForOffset(Long.MAX_VALUE);
        }
    }

    /// Takes a folder that an earlier run left. One that cannot be read stays as it is.
    void found(Path path, LogDirectory directory) {
        try {
            if (CorruptLog.read(storage, path) instanceof CorruptLog log) {
                add(log, directory);
            }
        } catch (IOException e) {
            LOG.warn("A corrupt log that was set aside cannot be read path={} cause={}", path, e.toString());
        }
    }

    /// Those that are neither released nor kept yet.
    public List<CorruptLog> pending() {
        return pending.keySet().stream()
                .sorted(Comparator.comparing(CorruptLog::path))
                .toList();
    }

    /// The folders that this log is the new copy of. Reads no disk.
    public List<CorruptLog> replacedBy(PartitionLog copy) {
        return pending().stream()
                .filter(old -> !old.topicId().equals(Uuid.ZERO)
                        && old.topicId().equals(copy.topicId())
                        && old.partition().partition() == copy.topicPartition().partition())
                .toList();
    }

    /// For a new copy whose leader cannot read the records at its end: intact batches of the old log that continue it.
    /// Waits for the disk.
    ///
    /// @param offset where the copy ends
    /// @return empty if there are none
    public ByteBuffer continuation(PartitionLog copy, long offset) {
        for (CorruptLog old : replacedBy(copy)) {
            try {
                ByteBuffer batches = IntactBatches.read(storage, old, copy, offset);
                if (batches.hasRemaining()) {
                    LOG.warn(
                            "The leader cannot read records, so they are copied from the log that was set aside"
                                    + " partition={} offset={} folder={}",
                            copy.topicPartition(),
                            offset,
                            old.path());
                    return batches;
                }
            } catch (IOException | UncheckedIOException | ApiException | StorageException e) {
                LOG.info("A corrupt log that was set aside cannot be read path={} cause={}", old.path(), e.toString());
            }
        }
        return IntactBatches.NONE;
    }

    /// Whether its log directory is short of space.
    public boolean isSpaceNeeded(CorruptLog log) {
        return space(log) != SpaceLevel.AMPLE;
    }

    /// Of its log directory; ample if only a temporary copy makes it short.
    public SpaceLevel space(CorruptLog log) {
        LogDirectory directory = pending.get(log);
        return directory == null || !directory.space().isConfirmedShort()
                ? SpaceLevel.AMPLE
                : directory.space().level();
    }

    /// The size of the segments in the folder of a log, which need not be readable. 0 if it is unknown.
    public long segmentBytes(Path folder) {
        try {
            long bytes = 0;
            for (String name : storage.list(folder)) {
                bytes += name.endsWith(SegmentFiles.LOG) ? storage.size(folder.resolve(name)) : 0;
            }
            return bytes;
        } catch (IOException e) {
            LOG.debug("The size of a log is unknown path={}", folder, e);
            return 0;
        }
    }

    /// Its records exist elsewhere: it is deleted a week after it was set aside, or when space is short.
    public void release(CorruptLog log) {
        rename(log, FolderNames.damagedName(log.partition(), log.setAsideMs()), deleteLater);
    }

    /// Deletes the segments that the new log has copied, or has deleted by retention. Both logs together then need
    /// about one segment more than one of them.
    public void deleteCopiedSegments(CorruptLog log, PartitionLog copy) {
        try {
            List<Long> offsets = storage.list(log.path()).stream()
                    .map(name -> SegmentFiles.offsetOf(name, SegmentFiles.LOG))
                    .filter(offset -> offset >= 0 && offset <= copy.logEndOffset())
                    .toList();
            long start = copy.view().localLogStartOffset();
            int copied = offsets.size() - 1;
            while (copied > 0 && offsets.get(copied) > start && !hasFirstBatch(copy, log, offsets.get(copied))) {
                if (log.isContainedIn(copy) && hasFirstBatch(copy, log, offsets.get(copied - 1))) {
                    // The empty last segment has no batch to compare.
                    break;
                }
                copied--;
            }
            for (int i = 0; i < copied; i++) {
                for (String index : SegmentFiles.INDEXES) {
                    storage.delete(SegmentFiles.path(log.path(), offsets.get(i), index));
                }
                Path segment = SegmentFiles.path(log.path(), offsets.get(i), SegmentFiles.LOG);
                storage.delete(segment);
                LOG.info("Deleted a segment of a corrupt log, as it has been copied file={}", segment);
            }
        } catch (IOException e) {
            LOG.debug("Deleting copied segments failed and will be retried path={}", log.path(), e);
        }
    }

    /// By its header, as the folder's leader epoch checkpoint may be stale or corrupt.
    private boolean hasFirstBatch(PartitionLog copy, CorruptLog log, long segment) throws IOException {
        var header = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
        try (LogFile file = storage.open(SegmentFiles.path(log.path(), segment, SegmentFiles.LOG), Access.READ)) {
            if (file.read(header, 0) < RecordBatch.HEADER_SIZE) {
                return false;
            }
        }
        long offset = header.getLong(RecordBatch.BASE_OFFSET_OFFSET);
        int epoch = header.getInt(RecordBatch.PARTITION_LEADER_EPOCH_OFFSET);
        return offset >= segment && CorruptLog.hasCopied(copy, offset, epoch);
    }

    /// It becomes a stray log, which only an operator deletes.
    public void keep(CorruptLog log) {
        rename(log, FolderNames.strayName(log.partition(), Uuid.random(random)), (path, directory) -> {
            LOG.error(
                    "A corrupt log may hold the only copy of committed records, and is kept partition={}"
                            + " highWatermark={} path={}",
                    log.partition(),
                    log.highWatermark(),
                    path);
            strays.added(directory.path());
        });
    }

    /// No fsync is needed: a rename that a crash undoes is decided again.
    private synchronized void rename(CorruptLog log, String name, BiConsumer<Path, LogDirectory> then) {
        LogDirectory directory = pending.get(log);
        if (directory == null) {
            return;
        }
        try {
            if (directory.isOnline() && storage.exists(log.path())) {
                Path target = log.path().resolveSibling(name);
                storage.rename(log.path(), target);
                then.accept(target, directory);
            }
            pending.remove(log);
        } catch (IOException e) {
            LOG.warn("Renaming a corrupt log failed and will be retried path={} cause={}", log.path(), e.toString());
        }
    }
}
