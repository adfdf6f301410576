package io.moldau.log.recovery;

import io.moldau.log.epoch.LeaderEpochCheckpoint;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.segment.BatchHeader;
import io.moldau.log.segment.FilePayload;
import io.moldau.log.segment.HeaderWalk;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the leader epoch checkpoint of a log, verifies it, and rebuilds it from the batches. Used by one thread.
final class EpochRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    private final LogStorage storage;
    private final Path directory;
    private final OpeningState known;
    private final List<LogSegment> segments;
    private final ByteBuffer scratch;

    EpochRecovery(
            LogStorage storage, Path directory, OpeningState known, List<LogSegment> segments, ByteBuffer scratch) {
        this.storage = storage;
        this.directory = directory;
        this.known = known;
        this.segments = segments;
        this.scratch = scratch;
    }

    Optional<LeaderEpochHistory> readEpochs() throws IOException {
        var path = directory.resolve(LeaderEpochCheckpoint.FILE_NAME);
        if (!storage.exists(path)) {
            return Optional.empty();
        }
        var parsed = LeaderEpochCheckpoint.parse(DerivedFiles.readAll(storage, path));
        if (parsed.isEmpty()) {
            LOG.warn("Corrupt epoch checkpoint, rebuilding it file={}", path);
        }
        return parsed;
    }

    /// The file may be older than a truncation. Only the same epochs up to the same end show that the log has the
    /// records with which that leader began.
    static int ledEpoch(LeaderEpochHistory inFile, LeaderEpochHistory ofRecords, long start, long end) {
        boolean holds = inFile.endsWithEmptyEpochAfterGap(end)
                && inFile.truncateFromEnd(end).truncateFromStart(start).equals(ofRecords);
        return holds ? inFile.latestEpoch() : -1;
    }

    /// Whether the epoch file says of the part of the log that need not be checked what it said
    /// when it was written.
    boolean epochsAreRight(LeaderEpochHistory inFile, BatchFinder finder) throws IOException {
        var digest = known.digest();
        if (digest != null && digest.matches(inFile, known.soundUpTo())) {
            return true;
        }
        // Nothing is known, or the file may have been written after the log's start moved.
        boolean cannotTell = digest == null || digest.logStartOffset() != known.logStartOffset();
        boolean right = cannotTell && epochsFitBatches(inFile, finder);
        if (!right) {
            LOG.warn(
                    "The epoch checkpoint contradicts the log, rebuilding it file={}",
                    directory.resolve(LeaderEpochCheckpoint.FILE_NAME));
        }
        return right;
    }

    /// Whether the batches on both sides of where an epoch begins, and the last one, are of the
    /// epochs that the history says.
    private boolean epochsFitBatches(LeaderEpochHistory history, BatchFinder finder) throws IOException {
        long checked = known.clean() ? Long.MAX_VALUE : known.soundUpTo();
        for (var entry : history.entries()) {
            long offset = entry.startOffset();
            if (offset < checked && !(isOfEpoch(history, finder, offset) && isOfEpoch(history, finder, offset - 1))) {
                return false;
            }
        }
        return known.clean() ? isOfEpoch(history, finder, lastOffset()) : isOfEpoch(history, finder, checked - 1);
    }

    private boolean isOfEpoch(LeaderEpochHistory history, BatchFinder finder, long offset) throws IOException {
        int i = segments.size() - 1;
        while (i > 0 && segments.get(i).baseOffset() > offset) {
            i--;
        }
        var segment = segments.get(i);
        int size = segment.sizeInBytes();
        int position = segment.positionOf(offset, size, scratch);
        if (offset < segments.getFirst().baseOffset() || position < 0 || fits(history, segment, position)) {
            return true;
        }
        // A corrupt header must not overrule the file, since the rebuilt history would then prevent its repair.
        var found = finder.find(
                segment,
                offset,
                size,
                i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : Long.MAX_VALUE);
        if (found.isIntact(size)) {
            return fits(history, segment, found.position());
        }
        // With a wrong checksum, the offset and the epoch are probably right.
        var header = new BatchHeader(segment.file(), scratch);
        return header.moveTo(found.position(), size)
                && FilePayload.isCrcValid(segment.file()::read, found.position(), header.sizeInBytes());
    }

    private boolean fits(LeaderEpochHistory history, LogSegment segment, int position) throws IOException {
        var header = new BatchHeader(segment.file(), scratch);
        if (!header.moveTo(position, segment.sizeInBytes())) {
            return true;
        }
        if (header.lastOffset() < known.logStartOffset()
                && history.epochForOffset(header.lastOffset()) < 0
                && history.epochForOffset(known.logStartOffset()) >= 0) {
            // The history drops the epochs of deleted records.
            return true;
        }
        long batch = Math.max(header.baseOffset(), known.logStartOffset());
        int epoch = history.epochForOffset(batch);
        boolean spansTwo = epoch != history.epochForOffset(header.lastOffset());
        return epoch == header.leaderEpoch() && !spansTwo;
    }

    private long lastOffset() throws IOException {
        var last = segments.getLast();
        return last.endOffsetIfWhole(scratch) - 1;
    }

    /// The epochs of the part of the log that recovery does not check.
    ///
    /// @param endInLast the byte at which that part ends in the last of these segments
    /// @param endOffset the offset after that byte
    EpochRuns readRuns(List<LogSegment> first, int endInLast, long endOffset) throws IOException {
        var runs = new EpochRuns(LeaderEpochHistory.EMPTY);
        for (int i = 0; i < first.size(); i++) {
            LogSegment segment = first.get(i);
            var walk = i == first.size() - 1
                    ? new HeaderWalk(segment, endInLast, endOffset, scratch)
                    : new HeaderWalk(
                            segment, segment.sizeInBytes(), first.get(i + 1).baseOffset(), scratch);
            while (walk.next()) {
                runs.add(walk.leaderEpoch(), walk.baseOffset());
            }
        }
        return runs;
    }

    /// The history of a log whose checkpoint was rejected. Without a digest, the checkpoint can still show that the
    /// fault is in the epoch of one batch.
    LeaderEpochHistory rebuilt(EpochRuns runs, Optional<LeaderEpochHistory> inFile) {
        if (known.digest() instanceof LogDigest digest) {
            return runs.history(it -> digest.matches(it, known.soundUpTo()));
        }
        if (inFile.isEmpty() || !known.gapsAreLosses()) {
            return runs.inOrder();
        }
        byte[] stored = soundPart(inFile.get());
        // One flipped bit in the file would explain that as well.
        return differInOneBit(stored, soundPart(runs.stated()))
                ? runs.inOrder()
                : runs.history(it -> Arrays.equals(stored, soundPart(it)));
    }

    private byte[] soundPart(LeaderEpochHistory history) {
        return LeaderEpochCheckpoint.format(
                history.truncateFromEnd(known.soundUpTo()).truncateFromStart(known.logStartOffset()));
    }

    private static boolean differInOneBit(byte[] a, byte[] b) {
        return a.length == b.length && new BigInteger(a).xor(new BigInteger(b)).bitCount() == 1;
    }
}
