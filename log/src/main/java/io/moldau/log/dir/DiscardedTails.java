package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.log.PartitionLog;
import io.moldau.log.recovery.DiscardedTail;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the truncated ends of one directory's logs, which probably had no committed record, in folders that expire.
/// Best effort, since a log must open and follow its leader on a full disk too. Thread-safe.
final class DiscardedTails {

    private static final Logger LOG = LoggerFactory.getLogger(DiscardedTails.class);

    private final LogStorage storage;
    private final Path logDir;
    private final DirectorySpace space;
    private final Consumer<Path> deleteLater;

    DiscardedTails(LogStorage storage, DirectorySpace space, Consumer<Path> deleteLater) {
        this.storage = storage;
        this.logDir = space.path();
        this.space = space;
        this.deleteLater = deleteLater;
    }

    private interface Content {
        void writeTo(Path folder) throws IOException;
    }

    /// For a recovery.
    ///
    /// @throws OutOfDescriptorsException so that the recovery is repeated
    void keep(TopicPartition partition, DiscardedTail tail, long nowMs) throws OutOfDescriptorsException {
        try {
            if (tail.mayHaveRecords()) {
                writeFolder(partition, tail.offset(), nowMs, folder -> move(tail, folder));
            }
        } catch (OutOfDescriptorsException e) {
            throw e;
        } catch (IOException e) {
            failed(partition, e);
        }
    }

    /// For a follower.
    void keep(PartitionLog log, long offset, long nowMs) {
        try (SegmentSet view = log.pinSegments()) {
            if (view != null) {
                var copies = new TruncatedCopies(storage);
                writeFolder(
                        log.topicPartition(),
                        offset,
                        nowMs,
                        folder -> copies.copySegments(view.segments(), offset, folder, this::requireSpace));
            }
        } catch (IOException e) {
            failed(log.topicPartition(), e);
        }
    }

    private void move(DiscardedTail tail, Path folder) throws IOException {
        // Newest first, so that a kill leaves no gap in the log.
        for (LogSegment segment : tail.later().reversed()) {
            storage.rename(segment.path(), folder.resolve(segment.path().getFileName()));
        }
        if (tail.bytesToCopy() > 0) {
            requireSpace(tail.bytesToCopy());
            TruncatedCopies.copy(storage, tail.segment(), tail.position(), folder);
        }
    }

    /// A disk that is short of space deletes these folders, and purges the trash.
    private void requireSpace(long bytes) throws IOException {
        if (bytes > space.spareBytes()) {
            throw new IOException("a copy of " + bytes + " bytes would leave the disk short of space");
        }
    }

    /// One at a time, so that two copies do not count on the same free space.
    private synchronized void writeFolder(TopicPartition partition, long offset, long nowMs, Content content)
            throws IOException {
        Path folder = logDir.resolve(FolderNames.discardedName(partition, nowMs));
        for (long laterMs = nowMs + 1; storage.existsOrThrow(folder); laterMs++) {
            folder = logDir.resolve(FolderNames.discardedName(partition, laterMs));
        }
        storage.createDirectories(folder);
        try {
            storage.syncDirectory(logDir);
            content.writeTo(folder);
            storage.syncDirectory(folder);
            LOG.warn("A truncated tail is kept for a week partition={} offset={} folder={}", partition, offset, folder);
        } finally {
            deleteLater.accept(folder);
        }
    }

    private static void failed(TopicPartition partition, IOException cause) {
        LOG.warn("A truncated tail cannot be kept in full partition={} reason={}", partition, cause.getMessage());
    }
}
