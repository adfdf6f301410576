package io.moldau.metadata.quorum.ratis;

import io.moldau.common.disk.DurableDirectories;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.ratis.DurableFiles.Content;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.FileInfo;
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

    /// Streamed, because the log since the last snapshot can be a large part of a small heap.
    ///
    /// @param bytes 0 if there is nothing to write
    private record Copy(Path file, Content content, long bytes) {}

    private final Path folder;

    TruncatedEntries(Path directory) {
        this.folder = directory.resolve(FOLDER);
    }

    /// Keeps the applied metadata as a snapshot, and the entries after it. Durable on return.
    synchronized void keepAll(OwnLog log, long leaderTerm) throws IOException {
        AppliedMetadata.Position position = log.position();
        Copy entries = entries(log, position.index() + 1, leaderTerm);
        Copy snapshot = snapshot(position, snapshotFile(leaderTerm, position.index()));
        // The leader's snapshot is about as large. The voter would exit if they left no space for its log.
        long needed = entries.bytes() + 2 * snapshot.bytes();
        if (needed == 0) {
            return;
        }
        DurableDirectories.create(folder);
        deletePartialCopies();
        if (Files.getFileStore(folder).getUsableSpace() < needed + LOG_BYTES) {
            throw new IOException("The follower must copy its metadata to " + folder + " before it accepts the"
                    + " leader's, which needs " + (needed + LOG_BYTES) + " free bytes. Free disk space there.");
        }
        store(entries);
        store(snapshot);
    }

    /// Durable on return.
    synchronized void keep(OwnLog log, long fromIndex, long leaderTerm) throws IOException {
        store(entries(log, fromIndex, leaderTerm));
    }

    private Copy entries(OwnLog log, long fromIndex, long leaderTerm) throws IOException {
        Path file = folder.resolve(String.format(Locale.ROOT, "term-%010d-offset-%d", leaderTerm, fromIndex));
        Content content = out -> {
            LogEntryProto entry;
            for (long index = fromIndex; (entry = log.entry(index)) != null; index++) {
                if (entry.hasStateMachineLogEntry()) {
                    entry.writeDelimitedTo(out);
                }
            }
        };
        long bytes = sizeOf(content);
        // The file is larger if an installation is repeated after the log was truncated for it.
        return new Copy(file, content, Files.exists(file) && Files.size(file) >= bytes ? 0 : bytes);
    }

    private static Copy snapshot(AppliedMetadata.Position position, Path file) throws IOException {
        Content content = out -> ImageWriter.write(position.image(), position.index(), position.term(), out);
        return new Copy(file, content, position.image().isEmpty() || Files.exists(file) ? 0 : sizeOf(content));
    }

    /// Left by a crash or a failed write, so their originals were not replaced.
    private void deletePartialCopies() throws IOException {
        try (var partial = Files.newDirectoryStream(folder, "term-*.tmp")) {
            for (Path file : partial) {
                Files.delete(file);
            }
        }
    }

    private static long sizeOf(Content content) throws IOException {
        var counter = new DataOutputStream(OutputStream.nullOutputStream());
        content.writeTo(counter);
        return counter.size();
    }

    private void store(Copy copy) throws IOException {
        if (copy.bytes() == 0) {
            return;
        }
        DurableDirectories.create(folder);
        DurableFiles.replace(copy.file(), copy.content());
        stored(copy.file());
    }

    private Path snapshotFile(long leaderTerm, long index) {
        return folder.resolve(String.format(Locale.ROOT, "term-%010d-snapshot-%d", leaderTerm, index));
    }

    /// Saves [#keepAll] from writing a snapshot that exists, since none is written in place. Not before an
    /// installation,
    /// which needs the check for space.
    synchronized void linkSnapshot(OwnLog log, long leaderTerm) throws IOException {
        long index = log.position().index();
        Path file = snapshotFile(leaderTerm, index);
        FileInfo snapshot = log.snapshotAt(index);
        if (snapshot == null || snapshot.getFileDigest() == null || Files.exists(file)) {
            return;
        }
        try {
            RatisSnapshots.verify(snapshot);
            DurableDirectories.create(folder);
            Files.createLink(file, snapshot.getPath());
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Could not link the snapshot, so it is written again path={}", snapshot.getPath(), e);
            return;
        }
        DurableFiles.syncDirectory(folder);
        stored(file);
    }

    private void stored(Path file) throws IOException {
        LOG.warn(
                "Copied metadata that a leader may replace. This is harmless unless controllers were restored from"
                        + " older copies copy={}",
                file);
        deletePartialCopies();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path old :
                    files.sorted(Comparator.reverseOrder()).skip(KEPT_FILES).toList()) {
                Files.delete(old);
            }
        }
    }
}
