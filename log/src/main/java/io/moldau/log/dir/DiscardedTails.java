package io.moldau.log.dir;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.recovery.DiscardedTail;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.recovery.TailSpaceException;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.space.SpaceClaim;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the truncated ends of one directory's logs, which probably had no committed record, in folders that expire.
/// Best effort, since a log must open and follow its leader on a full disk too. Records that were probably fsynced
/// become a stray log instead, and for a flushed topic, which promises them, that must succeed. Thread-safe.
final class DiscardedTails {

    private static final Logger LOG = LoggerFactory.getLogger(DiscardedTails.class);

    /// Copied whatever the marks say, or the writes in progress at an ordinary power loss could keep a log offline.
    private static final long SMALL_COPY_BYTES = 1 << 20;

    /// The rest of the free space is for the metadata log and for commits.
    private static final int SMALL_COPY_DIVISOR = 16;

    private final LogStorage storage;
    private final Path logDir;
    private final DirectorySpace space;
    private final Consumer<Path> deleteLater;
    private final Object unfinishedLock = new Object();
    private volatile ConcurrentMap<String, Object> deviceLocks = new ConcurrentHashMap<>();
    private volatile Consumer<Path> strayAdded = _ -> {};
    private volatile BiConsumer<TopicIdPartition, Path> incomplete = (_, _) -> {};
    private volatile Predicate<Uuid> flushed = _ -> false;

    DiscardedTails(LogStorage storage, DirectorySpace space, Consumer<Path> deleteLater) {
        this.storage = storage;
        this.logDir = space.path();
        this.space = space;
        this.deleteLater = deleteLater;
    }

    /// Before any log is recovered, and before this process rewrites the list of flushed topics.
    ///
    /// @param onStray gets the log directory when a tail has become a stray log in it
    /// @param sharedLocks the same map for all log directories
    void open(Consumer<Path> onStray, IncompleteLogs logs, ConcurrentMap<String, Object> sharedLocks) {
        incomplete = logs::add;
        deviceLocks = sharedLocks;
        flushed = FlushedTopicFiles.mayBeListedIn(storage, logDir);
        strayAdded = onStray;
    }

    boolean wasFlushed(Uuid topicId) {
        return flushed.test(topicId);
    }

    private interface Content {
        void writeTo(Path folder) throws IOException;
    }

    /// A disk that is short of space may reject produce requests.
    private void requireSpare(SpaceClaim claim, long bytes) throws IOException {
        if (!claim.tryAdd(bytes, space.spareBytes())) {
            throw new IOException("a copy of " + bytes + " bytes would leave the disk short of space");
        }
    }

    /// For a recovery.
    ///
    /// @throws OutOfDescriptorsException so that the recovery is repeated
    /// @throws IOException if fsynced records of a flushed topic cannot be kept, so the log must not be truncated
    void keep(TopicIdPartition partition, DiscardedTail tail, long nowMs) throws IOException {
        boolean permanent = tail.isCorrupt() || (flushed.test(partition.topicId()) && tail.hasIntactBatch());
        if (tail.bytesToCopy() <= SMALL_COPY_BYTES) {
            // Concurrently, because a broker that returns after a kill can have a small tail to fsync in every log.
            try (var claim = new SpaceClaim(space)) {
                keep(partition, tail, permanent, claim, nowMs);
            }
            return;
        }
        // Each large copy returns its space before the next begins, or they could fill the volume together.
        synchronized (deviceLocks.computeIfAbsent(storage.deviceId(logDir), _ -> new Object())) {
            try (var claim = new SpaceClaim(space)) {
                keep(partition, tail, permanent, claim, nowMs);
                tail.segment().cutAt(tail.position());
            }
        }
    }

    private void keep(TopicIdPartition partition, DiscardedTail tail, boolean permanent, SpaceClaim claim, long nowMs)
            throws IOException {
        if (permanent && flushed.test(partition.topicId())) {
            keepAsStray(partition, tail, claim, nowMs);
            return;
        }
        try {
            if (permanent && tail.bytesToCopy() <= space.spareBytes()) {
                keepAsStray(partition, tail, claim, nowMs);
            } else if (tail.mayHaveRecords()) {
                writeFolder(partition, tail.offset(), nowMs, folder -> move(tail, folder, claim));
            }
        } catch (OutOfDescriptorsException e) {
            throw e;
        } catch (IOException e) {
            failed(partition.topicPartition(), e);
        }
    }

    /// For a follower.
    void keep(PartitionLog log, long offset, long nowMs) {
        try (SegmentSet view = log.pinSegments();
                var claim = new SpaceClaim(space)) {
            if (view != null) {
                var copies = new TruncatedCopies(storage);
                writeFolder(
                        new TopicIdPartition(log.topicId(), log.topicPartition()),
                        offset,
                        nowMs,
                        folder -> copies.copySegments(
                                view.segments(), offset, folder, bytes -> requireSpare(claim, bytes)));
            }
        } catch (IOException e) {
            failed(log.topicPartition(), e);
        }
    }

    private void keepAsStray(TopicIdPartition id, DiscardedTail tail, SpaceClaim claim, long nowMs) throws IOException {
        Path folder;
        synchronized (unfinishedLock) {
            int bytes = tail.bytesToCopy();
            if (isSmall(bytes)) {
                claim.add(bytes);
            } else if (!claim.tryAdd(bytes, space.bytesToNextMark())) {
                throw lacksSpaceForNow(tail);
            }
            folder = moveToStray(id, tail, nowMs);
        }
        LOG.error(
                "A log is truncated at a corrupt batch, and the rest is set aside partition={} offset={} folder={}",
                id.topicPartition(),
                tail.offset(),
                folder);
    }

    private boolean isSmall(int bytes) throws IOException {
        return bytes <= Math.min(SMALL_COPY_BYTES, storage.usableBytes(logDir) / SMALL_COPY_DIVISOR);
    }

    private Path moveToStray(TopicIdPartition id, DiscardedTail tail, long nowMs) throws IOException {
        // An intact batch after a torn one proves no loss: a power loss can leave that of unacknowledged appends.
        boolean provesLoss = tail.isCorrupt();
        TopicPartition partition = id.topicPartition();
        Path folder = unusedName(
                ms -> provesLoss ? FolderNames.pendingTailName(partition, ms) : FolderNames.tailName(partition, ms),
                nowMs);
        Path unfinished = logDir.resolve(FolderNames.UNFINISHED_TAIL);
        try {
            storage.deleteTree(unfinished);
            storage.createDirectories(unfinished);
            PartitionMetadataFile.createDurably(storage, unfinished, id.topicId());
            TruncatedCopies.copy(storage, tail.segment(), tail.position(), unfinished);
            storage.syncDirectory(unfinished);
            storage.rename(unfinished, folder);
            strayAdded.accept(logDir);
            if (provesLoss) {
                incomplete.accept(id, folder);
            }
            storage.syncDirectory(logDir);
            moveLaterSegments(tail, folder);
            storage.syncDirectory(folder);
        } catch (IOException e) {
            storage.deleteTree(unfinished);
            if (!DiskException.isFull(e)) {
                throw e;
            }
            // Under a quota that the free space does not show, each attempt at a large copy would fill the disk.
            throw tail.bytesToCopy() <= SMALL_COPY_BYTES
                    ? lacksSpaceForNow(tail)
                    : lacksSpace(tail, ", and restart the broker. The restart");
        }
        return folder;
    }

    private CorruptLogException lacksSpaceForNow(DiscardedTail tail) throws IOException {
        int bytes = tail.bytesToCopy();
        CorruptLogException refusal = lacksSpace(tail, ". The broker retries. A restart");
        refusal.initCause(new TailSpaceException(
                tail.segment().path(), () -> isSmall(bytes) || bytes <= space.bytesToNextMark()));
        return refusal;
    }

    private CorruptLogException lacksSpace(DiscardedTail tail, String nextStep) throws IOException {
        long missing = 2L * tail.bytesToCopy() + Math.max(0, -space.spareBytes());
        return new CorruptLogException("'" + tail.segment().path() + "' is corrupt at byte " + tail.position()
                + ", and there is no space to set aside the records after it, which may have been acknowledged."
                + " Free another " + missing + " bytes in " + logDir + ", unless a purge of the trash has done so"
                + nextStep + " discards them unless the topic has moldau.durability=flushed. "
                + CorruptLogException.KEEP_FILES);
    }

    private void moveLaterSegments(DiscardedTail tail, Path folder) throws IOException {
        // Newest first, so that a kill leaves no gap in the log.
        for (LogSegment segment : tail.later().reversed()) {
            storage.rename(segment.path(), folder.resolve(segment.path().getFileName()));
        }
    }

    private void move(DiscardedTail tail, Path folder, SpaceClaim claim) throws IOException {
        moveLaterSegments(tail, folder);
        if (tail.bytesToCopy() > 0) {
            requireSpare(claim, tail.bytesToCopy());
            TruncatedCopies.copy(storage, tail.segment(), tail.position(), folder);
        }
    }

    private void writeFolder(TopicIdPartition id, long offset, long nowMs, Content content) throws IOException {
        TopicPartition partition = id.topicPartition();
        Path folder = createFolder(partition, nowMs);
        try {
            storage.syncDirectory(logDir);
            // First, so that a purge of the topic finds whatever records get here.
            PartitionMetadataFile.createDurably(storage, folder, id.topicId());
            content.writeTo(folder);
            storage.syncDirectory(folder);
            LOG.warn("A truncated tail is kept for a week partition={} offset={} folder={}", partition, offset, folder);
        } finally {
            deleteLater.accept(folder);
        }
    }

    private synchronized Path createFolder(TopicPartition partition, long nowMs) throws IOException {
        Path folder = unusedName(ms -> FolderNames.discardedName(partition, ms), nowMs);
        storage.createDirectories(folder);
        return folder;
    }

    private Path unusedName(LongFunction<String> nameAt, long nowMs) throws IOException {
        Path folder = logDir.resolve(nameAt.apply(nowMs));
        for (long laterMs = nowMs + 1; storage.existsOrThrow(folder); laterMs++) {
            folder = logDir.resolve(nameAt.apply(laterMs));
        }
        return folder;
    }

    private static void failed(TopicPartition partition, IOException cause) {
        LOG.warn("A truncated tail cannot be kept in full partition={} reason={}", partition, cause.getMessage());
    }
}
