package io.moldau.log.dir;

import io.moldau.log.PartitionLog;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.space.SpaceClaim;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// Copies of records that a replica had to truncate although they may have been acknowledged. Each is a folder
/// `TOPIC-N.truncated-OFFSET-EPOCH-stray` beside the partition's, with segment files from that offset on. Kafka and
/// older releases leave such a folder alone. Stateless.
public final class TruncatedCopies {

    private static final Pattern NAME = Pattern.compile(".+\\.truncated-\\d+-\\d+-stray");
    private static final Pattern UNFINISHED = Pattern.compile(".+\\.truncated-\\d+-\\d+-delete");
    private static final int MAX_NAME_LENGTH = 240;
    private static final int BUFFER_BYTES = 256 << 10;

    private final LogStorage storage;

    public TruncatedCopies(LogStorage storage) {
        this.storage = storage;
    }

    /// Whether a name in a log directory is that of such a copy.
    public static boolean isCopy(String name) {
        return NAME.matcher(name).matches();
    }

    /// Whether a crash interrupted that copy, so its log still has the records.
    static boolean isUnfinished(String name) {
        return UNFINISHED.matcher(name).matches();
    }

    public List<Path> list(Path logDir) throws IOException {
        return storage.list(logDir).stream()
                .filter(TruncatedCopies::isCopy)
                .map(logDir::resolve)
                .toList();
    }

    public boolean exists(Path copy) {
        return storage.exists(copy);
    }

    /// Copies the log from the batch that holds `offset` to its end. Durable on return; a repeated call copies nothing.
    ///
    /// @param leaderEpoch of the leader that lacks the records
    /// @return the folder
    /// @throws IOException if the copy fails or would take more than half of the free space
    public Path write(PartitionLog log, long offset, int leaderEpoch) throws IOException {
        return write(log, offset, Long.MAX_VALUE, leaderEpoch);
    }

    /// The same, but only the segments that begin below `endOffset`, which must be above the local log start. Those
    /// that an earlier call left out get a second folder, which is returned.
    public Path write(PartitionLog log, long offset, long endOffset, int leaderEpoch) throws IOException {
        String suffix = "-" + log.topicPartition().partition() + ".truncated-" + offset + "-" + leaderEpoch;
        String topic = log.topicPartition().topic();
        // Two long names may begin alike.
        String name = (topic.length() + suffix.length() > MAX_NAME_LENGTH
                        ? log.topicId().toString()
                        : topic)
                + suffix;
        Path copy = log.logDir().resolve(name + "-stray");
        if (storage.exists(copy) && PartitionMetadataFile.read(storage, copy).equals(log.topicId())) {
            // The log has stayed since an earlier call, which may have had a lower end.
            long rest = firstMissingSegment(log, copy, offset, endOffset);
            return rest < 0 ? copy : write(log, rest, endOffset, leaderEpoch);
        }
        if (storage.exists(copy)) {
            throw new IOException("'" + copy + "' holds records of an earlier topic of this name; move it away");
        }
        // Under this name the next start deletes what a crash leaves unfinished.
        Path unfinished = log.logDir().resolve(name + "-delete");
        var claim = new SpaceClaim(log.space());
        try (SegmentSet view = log.pinSegments()) {
            storage.deleteTree(unfinished);
            storage.createDirectories(unfinished);
            if (view != null) {
                var segments = view.segments().stream()
                        .filter(it -> it.baseOffset() < endOffset)
                        .toList();
                copySegments(segments, offset, unfinished, bytes -> {
                    checkSpace(unfinished, bytes);
                    claim.add(bytes);
                });
            }
            PartitionMetadataFile.write(storage, unfinished, log.topicId());
            storage.syncDirectory(unfinished);
            storage.rename(unfinished, copy);
            claim.close();
        } finally {
            try {
                storage.deleteTree(unfinished);
            } finally {
                claim.cancel();
            }
        }
        storage.syncDirectory(log.logDir());
        return copy;
    }

    /// @return its base offset, or -1 if the copy has all segments with records between the offsets
    private long firstMissingSegment(PartitionLog log, Path copy, long offset, long endOffset) {
        try (SegmentSet view = log.pinSegments()) {
            return view == null
                    ? -1
                    : view.segments().stream()
                            .filter(it -> it.sizeInBytes() > 0)
                            .mapToLong(LogSegment::baseOffset)
                            .filter(base -> base > offset && base < endOffset)
                            .filter(base -> !storage.exists(SegmentFiles.path(copy, base, SegmentFiles.LOG)))
                            .findFirst()
                            .orElse(-1);
        }
    }

    interface SpaceCheck {
        void require(long bytes) throws IOException;
    }

    void copySegments(List<LogSegment> all, long offset, Path folder, SpaceCheck space) throws IOException {
        int first = 0;
        while (first + 1 < all.size() && all.get(first + 1).baseOffset() <= offset) {
            first++;
        }
        List<LogSegment> segments = all.subList(first, all.size());
        var buffer = ByteBuffer.allocate(BUFFER_BYTES);
        int from = Math.max(
                0, segments.getFirst().positionOf(offset, segments.getFirst().sizeInBytes(), buffer));
        long bytes = segments.stream().mapToLong(LogSegment::sizeInBytes).sum() - from;
        space.require(bytes);
        for (LogSegment segment : segments) {
            copy(storage, segment, from, folder);
            from = 0;
        }
    }

    /// Copies a segment from that byte on into the folder, and fsyncs the file.
    static void copy(LogStorage storage, LogSegment segment, int from, Path folder) throws IOException {
        var buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (LogFile target = storage.open(
                SegmentFiles.path(folder, segment.baseOffset(), SegmentFiles.LOG), LogStorage.Access.CREATE)) {
            for (long at = from; at < segment.sizeInBytes(); at += buffer.limit()) {
                buffer.clear().limit((int) Math.min(BUFFER_BYTES, segment.sizeInBytes() - at));
                if (segment.file().read(buffer, at) == 0) {
                    throw new IOException("'" + segment.path() + "' ends at byte " + at);
                }
                target.write(buffer.flip(), at - from);
            }
            target.force();
        }
    }

    private void checkSpace(Path folder, long bytes) throws IOException {
        long usable = storage.usableBytes(folder);
        if (bytes > usable / 2) {
            throw new IOException(
                    "the copy needs " + bytes + " bytes, more than half of the " + usable + " that are free");
        }
    }
}
