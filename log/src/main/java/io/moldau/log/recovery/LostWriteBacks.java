package io.moldau.log.recovery;

import io.moldau.log.epoch.LeaderEpochCheckpoint;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.FailedFsyncs;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the parts of a log again that the kernel may have failed to write for an earlier process, so that the next
/// fsync covers them. See [FailedFsyncs]. Used once, by the thread that loads the log.
final class LostWriteBacks {

    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    private static final int PAGE_BYTES = 4 << 10;
    private static final int CHUNK_BYTES = 256 << 10;

    private final LogStorage storage;
    private final Path directory;
    private final OpeningState known;
    private final long recoveryPoint;
    private boolean fsyncFailed;

    LostWriteBacks(LogStorage storage, Path directory, OpeningState known, long recoveryPoint) {
        this.storage = storage;
        this.directory = directory;
        this.known = known;
        this.recoveryPoint = recoveryPoint;
    }

    /// Before any file is opened: a descriptor would report the errors that no earlier fsync has reported.
    void beforeLoad() throws IOException {
        fsyncFailed = (!known.clean() || recoveryPoint < known.soundUpTo())
                && FailedFsyncs.isMarked(storage, LogStorage.parent(directory));
        if (!fsyncFailed) {
            return;
        }
        List<String> names = storage.list(directory);
        long firstUnflushed = names.stream()
                .mapToLong(name -> SegmentFiles.offsetOf(name, SegmentFiles.LOG))
                .filter(base -> base < recoveryPoint)
                .reduce(0, Math::max);
        for (String name : names) {
            if (SegmentFiles.offsetOf(name, SegmentFiles.LOG) >= firstUnflushed) {
                discardError(directory.resolve(name));
            } else if (isUnflushedState(name, firstUnflushed)) {
                discardError(directory.resolve(name));
                try (LogFile file = storage.open(directory.resolve(name), LogStorage.Access.READ_WRITE)) {
                    rewrite(file, 0, file.size());
                    file.force();
                }
            }
        }
    }

    private static boolean isUnflushedState(String name, long firstUnflushed) {
        return name.equals(LeaderEpochCheckpoint.FILE_NAME)
                || name.equals(PartitionMetadataFile.FILE_NAME)
                || SegmentFiles.offsetOf(name, SegmentFiles.PRODUCER_SNAPSHOT) >= firstUnflushed
                || SegmentFiles.INDEXES.stream().anyMatch(kind -> SegmentFiles.offsetOf(name, kind) >= firstUnflushed);
    }

    private void discardError(Path path) throws IOException {
        try (LogFile file = storage.open(path, LogStorage.Access.READ_WRITE)) {
            file.force();
        } catch (DiskException e) {
            if (!DiskException.isFailedFsync(e)) {
                throw e;
            }
            // A disk that still fails does so again at the fsync of what is written next.
            LOG.warn("A file is written again after its write-back failed: {}", e.getMessage());
        }
    }

    /// A process that is killed inside the failing fsync leaves no marker. So a flushed topic always writes the few
    /// records again that are above its high watermark, below which all were fsynced.
    ///
    /// @param rewriteFrom that high watermark, or [Long#MAX_VALUE]
    void afterLoad(LoadedLog log, long rewriteFrom) throws IOException {
        if (fsyncFailed) {
            rewriteRecords(log, recoveryPoint);
        } else if (known.complete()) {
            try {
                rewriteRecords(log, Math.max(recoveryPoint, rewriteFrom));
            } catch (IOException e) {
                if (!DiskException.isFull(e)) {
                    throw e;
                }
                // A copy-on-write file system. The log must open, so that retention can free space.
                LOG.warn("The end of a log was not written again directory={} reason={}", directory, e.getMessage());
            }
        }
    }

    private void rewriteRecords(LoadedLog log, long offset) throws IOException {
        if (offset >= log.logEndOffset() || log.segments().isEmpty()) {
            return;
        }
        for (LogSegment segment : LogDigest.from(log.segments(), offset)) {
            rewrite(segment.file(), positionAtOrBefore(segment, offset), segment.sizeInBytes());
        }
    }

    private static int positionAtOrBefore(LogSegment segment, long offset) throws IOException {
        try {
            return offset <= segment.baseOffset()
                    ? 0
                    : Math.max(0, segment.positionOf(offset, segment.sizeInBytes(), ByteBuffer.allocate(PAGE_BYTES)));
        } catch (DiskException e) {
            e.throwUnlessReadError();
            return 0;
        }
    }

    /// A copy-on-write file system needs space for what is overwritten. The comparison with the device is only for that
    /// case, since some file systems serve direct I/O from their cache.
    private void rewrite(LogFile file, long from, long to) throws IOException {
        boolean compare = to - from > storage.usableBytes(directory) / 2 && storage.hasDirectIo(file.path());
        rewrite(file, from, to, CHUNK_BYTES, compare);
    }

    private void rewrite(LogFile file, long from, long to, int chunkBytes, boolean compare) throws IOException {
        var buffer = ByteBuffer.allocate(Math.clamp(to - from, 0, chunkBytes));
        for (long at = from; at < to; at += chunkBytes) {
            long end = Math.min(to, at + chunkBytes);
            if (tryRead(file, at, buffer.clear().limit((int) (end - at)))) {
                buffer.flip();
                if (!compare || !isOnDevice(file, at, buffer)) {
                    file.write(buffer, at);
                }
            } else if (chunkBytes > PAGE_BYTES) {
                rewrite(file, at, end, PAGE_BYTES, compare);
            }
        }
    }

    private boolean isOnDevice(LogFile file, long position, ByteBuffer cached) throws IOException {
        var crc = new CRC32C();
        crc.update(cached.duplicate());
        try {
            return storage.checksumOnDevice(file.path(), position, cached.remaining()) == crc.getValue();
        } catch (DiskException e) {
            e.throwUnlessReadError();
            return false;
        }
    }

    /// A page that cannot be read is not in the cache. It is left to the log's repair, like any bad sector.
    private static boolean tryRead(LogFile file, long position, ByteBuffer buffer) throws IOException {
        try {
            file.read(buffer, position);
            return true;
        } catch (DiskException e) {
            e.throwUnlessReadError();
            LOG.debug("Part of a file cannot be read file={} position={}", file.path(), position, e);
            return false;
        }
    }
}
