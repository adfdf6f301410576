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
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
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
    private static final Pattern CHECKSUM = Pattern.compile("\\.([0-9a-f]{8})$");

    /// The checksum is part of the name, so that a copy of another history is never replaced.
    ///
    /// @param bytes 0 if there is nothing to write
    private record Copy(String name, long checksum, long bytes) {
        static Copy of(String name, Content content) throws IOException {
            var checksum = new CRC32C();
            var counter = new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
            content.writeTo(counter);
            return new Copy(name, checksum.getValue(), counter.size());
        }

        Path in(Path folder) {
            return folder.resolve(String.format(Locale.ROOT, "%s.%08x", name, checksum));
        }

        Copy stored() {
            return new Copy(name, checksum, 0);
        }
    }

    private final Path folder;

    /// Remembered, because each chunk of an installation and each retry would serialize the image again.
    private Copy snapshot = new Copy("", 0, 0);

    TruncatedEntries(Path directory) {
        this.folder = directory.resolve(FOLDER);
    }

    /// Keeps the applied metadata as a snapshot, and the entries after it. Durable on return.
    synchronized void keepAll(OwnLog log, long leaderTerm) throws IOException {
        AppliedMetadata.Position position = log.position();
        // The timestamp identifies the history. The checksum cannot: the order of records differs between runs.
        long timestampMs = Math.max(0, position.image().provenance().timestampMs());
        String name =
                String.format(Locale.ROOT, "term-%010d-snapshot-%d-at-%d", leaderTerm, position.index(), timestampMs);
        Content image = image(position);
        Content later = entries(log, position.index() + 1);
        if (!snapshot.name().equals(name)) {
            snapshot = hasIntact(name + ".????????") ? new Copy(name, 0, 0) : Copy.of(name, image);
        }
        Copy entries = plan(name + "-entries", later);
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
        store(entries, later);
        store(snapshot, image);
        snapshot = snapshot.stored();
        deleteOldest("term-*-snapshot-*", name);
    }

    /// Durable on return.
    synchronized void keep(OwnLog log, long fromIndex, long leaderTerm) throws IOException {
        Content content = entries(log, fromIndex);
        Copy copy = plan(String.format(Locale.ROOT, "term-%010d-offset-%d", leaderTerm, fromIndex), content);
        if (copy.bytes() > 0) {
            DurableDirectories.create(folder);
            deletePartialCopies();
            store(copy, content);
            // A copy without a checksum is from an earlier release, and may hold committed entries.
            deleteOldest("term-*-offset-*.????????", copy.name() + ".");
        }
    }

    /// Streamed, because the log since the last snapshot can be a large part of a small heap.
    private static Content entries(OwnLog log, long fromIndex) {
        return out -> {
            LogEntryProto entry;
            for (long index = fromIndex; (entry = log.entry(index)) != null; index++) {
                if (entry.hasStateMachineLogEntry()) {
                    entry.writeDelimitedTo(out);
                }
            }
        };
    }

    /// From memory, because the snapshot file may be corrupt.
    private static Content image(AppliedMetadata.Position position) {
        return out -> {
            if (!position.image().isEmpty()) {
                ImageWriter.write(position.image(), position.index(), position.term(), out);
            }
        };
    }

    private Copy plan(String name, Content content) throws IOException {
        Copy copy = Copy.of(name, content);
        return hasIntact(String.valueOf(copy.in(folder).getFileName())) ? copy.stored() : copy;
    }

    private boolean hasIntact(String glob) {
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (var copies = Files.newDirectoryStream(folder, glob)) {
            for (Path file : copies) {
                if (!hasWrongChecksum(file)) {
                    return true;
                }
            }
        } catch (IOException e) {
            LOG.warn("Could not read a copy of the metadata, so it is written again folder={}", folder, e);
        }
        return false;
    }

    /// False for the copies of earlier releases, whose names have none.
    static boolean hasWrongChecksum(Path file) throws IOException {
        Matcher suffix = CHECKSUM.matcher(file.toString());
        return suffix.find()
                && Long.parseLong(suffix.group(1), 16)
                        != Copy.of("", out -> Files.copy(file, out)).checksum();
    }

    /// Left by a crash or a failed write, so their originals were not replaced.
    private void deletePartialCopies() throws IOException {
        try (var partial = Files.newDirectoryStream(folder, "term-*.tmp")) {
            for (Path file : partial) {
                Files.delete(file);
            }
        }
    }

    private void store(Copy copy, Content content) throws IOException {
        if (copy.bytes() > 0) {
            DurableFiles.replace(copy.in(folder), content);
            LOG.warn(
                    "Copied metadata that a leader may replace. This is harmless unless controllers were restored from"
                            + " older copies copy={}",
                    copy.in(folder));
        }
    }

    /// Each kind has its own limit, or ordinary elections would evict committed metadata. By age, because terms
    /// decrease after a restore.
    ///
    /// @param latest the prefix of the new files, which are kept even if the clock was set back
    private void deleteOldest(String glob, String latest) throws IOException {
        Map<Path, FileTime> written = new HashMap<>();
        try (var copies = Files.newDirectoryStream(folder, glob)) {
            for (Path file : copies) {
                written.put(
                        file,
                        String.valueOf(file.getFileName()).startsWith(latest)
                                ? FileTime.from(Instant.MAX)
                                : Files.getLastModifiedTime(file));
            }
        }
        var newestFirst = Map.Entry.<Path, FileTime>comparingByValue().reversed();
        for (var old :
                written.entrySet().stream().sorted(newestFirst).skip(KEPT_FILES).toList()) {
            Files.delete(old.getKey());
            LOG.info("Deleted the oldest copy of replaced metadata copy={}", old.getKey());
        }
    }
}
