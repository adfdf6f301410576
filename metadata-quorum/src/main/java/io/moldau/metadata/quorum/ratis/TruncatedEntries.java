package io.moldau.metadata.quorum.ratis;

import io.moldau.common.disk.DurableDirectories;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.quorum.AppliedMetadata;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies of the batches that a leader replaced in this voter's log, as length-delimited entries of Ratis or as a
/// snapshot.
///
/// Raft replaces only entries that were never committed. But a voter learns of a commit a moment after it happens,
/// and if other voters were restored from old copies since, such an entry can be the last copy of an acknowledged
/// change.
///
/// Thread-safe: a vote response and a status can report a removal at the same time.
final class TruncatedEntries {

    private static final Logger LOG = LoggerFactory.getLogger(TruncatedEntries.class);

    static final String FOLDER = "truncated";
    private static final int KEPT_FILES = 20;
    private static final long LOG_BYTES = 2 << 20;

    private final Path folder;

    TruncatedEntries(Path directory) {
        this.folder = directory.resolve(FOLDER);
    }

    /// Keeps the applied metadata as a snapshot, and the entries after it. Durable on return.
    synchronized void keepAll(OwnLog log, long leaderTerm) throws IOException {
        AppliedMetadata.Position position = log.position();
        keep(log, position.index() + 1, leaderTerm);
        Path file = folder.resolve(String.format(Locale.ROOT, "term-%010d-snapshot-%d", leaderTerm, position.index()));
        if (position.image().isEmpty() || Files.exists(file)) {
            return;
        }
        var bytes = new ByteArrayOutputStream();
        ImageWriter.write(position.image(), position.index(), position.term(), bytes);
        // The leader's snapshot is about as large. The voter would exit if the two left no space for its log.
        long needed = 2L * bytes.size() + LOG_BYTES;
        DurableDirectories.create(folder);
        if (Files.getFileStore(folder).getUsableSpace() < needed) {
            throw new IOException("The follower must copy its metadata to " + folder + " before it installs the"
                    + " leader's snapshot, which needs " + needed + " free bytes. Free disk space there.");
        }
        store(file, bytes);
        LOG.warn(
                "Nothing confirms that the leader has all committed metadata, so a copy is kept."
                        + " This is harmless unless controllers were restored from older copies folder={}",
                folder);
    }

    /// Durable on return.
    synchronized void keep(OwnLog log, long fromIndex, long leaderTerm) throws IOException {
        var bytes = new ByteArrayOutputStream();
        int batches = 0;
        LogEntryProto entry;
        for (long index = fromIndex; (entry = log.entry(index)) != null; index++) {
            if (entry.hasStateMachineLogEntry()) {
                entry.writeDelimitedTo(bytes);
                batches++;
            }
        }
        if (batches == 0) {
            return;
        }
        Path file = folder.resolve(String.format(Locale.ROOT, "term-%010d-offset-%d", leaderTerm, fromIndex));
        if (Files.exists(file) && Files.size(file) > bytes.size()) {
            // An installation is repeated after the log was truncated for it.
            return;
        }
        store(file, bytes);
        LOG.warn(
                "Copied metadata entries that a leader may replace. This is harmless unless controllers were"
                        + " restored from older copies offset={} batches={} copy={}",
                fromIndex,
                batches,
                file);
    }

    private void store(Path file, ByteArrayOutputStream bytes) throws IOException {
        DurableDirectories.create(folder);
        DurableFiles.replace(file, ByteBuffer.wrap(bytes.toByteArray()));
        try (Stream<Path> files = Files.list(folder)) {
            for (Path old :
                    files.sorted(Comparator.reverseOrder()).skip(KEPT_FILES).toList()) {
                Files.delete(old);
            }
        }
    }
}
