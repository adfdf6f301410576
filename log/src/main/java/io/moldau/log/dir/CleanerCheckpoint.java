package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Up to where the logs of one directory have been compacted, in Kafka's file `cleaner-offset-checkpoint`. An offset in
/// it that is too small costs work; one that is too large would let old values return, so a log that gets shorter is
/// written down before. Thread-safe.
final class CleanerCheckpoint {

    static final String FILE_NAME = "cleaner-offset-checkpoint";

    private static final Logger LOG = LoggerFactory.getLogger(CleanerCheckpoint.class);

    private final LogStorage storage;
    private final Path file;
    private final ConcurrentHashMap<TopicPartition, Long> offsets;
    private volatile boolean unwritten;
    /// A write has failed, and the file has an offset that must not be believed after a restart.
    private volatile boolean tooHigh;

    private CleanerCheckpoint(LogStorage storage, Path file, Map<TopicPartition, Long> offsets) {
        this.storage = storage;
        this.file = file;
        this.offsets = new ConcurrentHashMap<>(offsets);
    }

    /// @param partitions those that are in the directory; what is said of others is not believed
    /// @param atMost what the journal knows of a partition; a damaged file may say more
    static CleanerCheckpoint read(
            LogStorage storage, Path logDir, Set<TopicPartition> partitions, ToLongFunction<TopicPartition> atMost)
            throws IOException {
        var file = logDir.resolve(FILE_NAME);
        var stored = DerivedFiles.readInLogDir(storage, () -> OffsetCheckpoint.read(storage, file));
        if (stored == null) {
            // It would miss truncations from now on, and may be readable at the next start.
            delete(storage, file);
            return empty(storage, logDir);
        }
        var checkpoint = new CleanerCheckpoint(storage, file, stored);
        checkpoint.offsets.replaceAll((partition, offset) -> Math.min(offset, atMost.applyAsLong(partition)));
        if (!partitions.containsAll(stored.keySet())) {
            // A new log of such a name would inherit the offset at the next start.
            checkpoint.lower(() -> checkpoint.offsets.keySet().retainAll(partitions));
        }
        return checkpoint;
    }

    /// What is known of each partition.
    Map<TopicPartition, Long> all() {
        return Map.copyOf(offsets);
    }

    static CleanerCheckpoint empty(LogStorage storage, Path logDir) {
        return new CleanerCheckpoint(storage, logDir.resolve(FILE_NAME), Map.of());
    }

    /// -1 if the log was never compacted.
    long get(TopicPartition partition) {
        return offsets.getOrDefault(partition, -1L);
    }

    void put(TopicPartition partition, long offset) {
        offsets.put(partition, offset);
        unwritten = true;
    }

    /// The log is going to end at `offset`. Durable on return.
    void limit(TopicPartition partition, long offset) throws IOException {
        if (get(partition) > offset || tooHigh) {
            lower(() -> offsets.computeIfPresent(partition, (_, known) -> Math.min(known, offset)));
        }
    }

    /// The log is going to be deleted. Durable on return.
    void remove(TopicPartition partition) throws IOException {
        if (offsets.containsKey(partition) || tooHigh) {
            lower(() -> offsets.remove(partition));
        }
    }

    /// Repeats a [#limit] or [#remove] that has failed, before a log can grow past the offset in the file.
    void beforeChange() throws IOException {
        if (tooHigh) {
            lower(() -> {});
        }
    }

    private synchronized void lower(Runnable change) throws IOException {
        change.run();
        unwritten = true;
        try {
            writeOrDelete();
            tooHigh = false;
        } catch (IOException e) {
            tooHigh = true;
            throw e;
        }
    }

    /// Needs no free space, since truncations and deletions are what frees it.
    private void writeOrDelete() throws IOException {
        try {
            write();
        } catch (IOException e) {
            if (!DiskException.isFull(e)) {
                throw e;
            }
            LOG.warn("The disk is full, so a restart may compact its logs again file={}", file);
            delete(storage, file);
        }
    }

    private static void delete(LogStorage storage, Path file) throws IOException {
        storage.delete(file);
        storage.syncDirectory(LogStorage.parent(file));
    }

    synchronized void write() throws IOException {
        if (unwritten) {
            // First, so that what is put meanwhile is written the next time.
            unwritten = false;
            try {
                OffsetCheckpoint.write(storage, file, Map.copyOf(offsets));
            } catch (IOException e) {
                unwritten = true;
                throw e;
            }
        }
    }
}
