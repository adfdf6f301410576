package io.moldau.log.recovery;

import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Completes or undoes a replacement of segments that a crash interrupted. Used by one thread.
final class SwapRecovery {

    private final LogStorage storage;
    private final Path directory;
    private final BatchScan scan;

    SwapRecovery(LogStorage storage, Path directory, BatchScan scan) {
        this.storage = storage;
        this.directory = directory;
        this.scan = scan;
    }

    /// A compaction that a crash caught in the middle of replacing segments. Its result counts once all of it has been
    /// renamed; then the segments it stands for go and it takes their place. Any step may be the last one before
    /// another crash.
    ///
    /// @return whether a file was renamed or deleted
    boolean completeSwaps() throws IOException {
        boolean changed = false;
        var names = storage.list(directory);
        long firstCleaned = Long.MAX_VALUE;
        for (var name : names) {
            firstCleaned = Math.min(firstCleaned, offsetOf(name, SegmentFiles.CLEANED));
        }
        for (var name : names) {
            long base = SegmentFiles.offsetOf(name, SegmentFiles.LOG + SegmentFiles.SWAP);
            if (base >= 0 && base < firstCleaned) {
                completeSwap(base, names);
                changed = true;
            }
        }
        for (var name : storage.list(directory)) {
            if (name.endsWith(SegmentFiles.SWAP)) {
                storage.delete(directory.resolve(name));
                changed = true;
            }
        }
        return changed;
    }

    /// The offset of a segment's file with this suffix, [Long#MAX_VALUE] for every other file.
    private static long offsetOf(String name, String suffix) {
        long base = SegmentFiles.offsetOf(name, SegmentFiles.LOG + suffix);
        for (var kind : SegmentFiles.INDEXES) {
            base = base >= 0 ? base : SegmentFiles.offsetOf(name, kind + suffix);
        }
        return base >= 0 ? base : Long.MAX_VALUE;
    }

    private void completeSwap(long base, List<String> names) throws IOException {
        var swapped = SegmentFiles.path(directory, base, SegmentFiles.LOG + SegmentFiles.SWAP);
        long end = base;
        try (var file = storage.open(swapped, LogStorage.Access.READ)) {
            int size = (int) file.size();
            var last = new long[] {base - 1};
            int sound = scan.scan(file, 0, size, true, (batch, position) -> {
                last[0] = batch.lastOffset();
                return true;
            });
            if (sound < size) {
                throw new CorruptLogException(
                        "'" + swapped + "', the result of a compaction that was not finished, is corrupt at byte "
                                + sound + ". " + LogLoader.REMEDY);
            }
            end = last[0] + 1;
        }
        for (var other : names) {
            long replaced = SegmentFiles.offsetOf(other, SegmentFiles.LOG);
            if (replaced >= base && (replaced < end || replaced == base)) {
                // The records last: as long as they are there, so is the reason to delete the indexes.
                for (var kind : SegmentFiles.INDEXES) {
                    storage.delete(SegmentFiles.path(directory, replaced, kind));
                }
                storage.delete(SegmentFiles.path(directory, replaced, SegmentFiles.LOG));
            }
        }
        for (var kind : SegmentFiles.INDEXES) {
            var from = SegmentFiles.path(directory, base, kind + SegmentFiles.SWAP);
            if (storage.existsOrThrow(from)) {
                storage.rename(from, SegmentFiles.path(directory, base, kind));
            }
        }
        storage.rename(swapped, SegmentFiles.path(directory, base, SegmentFiles.LOG));
    }
}
