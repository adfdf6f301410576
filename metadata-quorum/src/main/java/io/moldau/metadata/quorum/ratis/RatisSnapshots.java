package io.moldau.metadata.quorum.ratis;

import io.moldau.common.disk.DurableDirectories;
import io.moldau.metadata.image.snapshot.ImageReader;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.SnapshotSource;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The snapshot files of one group.
///
/// Ratis asks for a snapshot on its applying thread, where writing one would stop every commit. So a snapshot is
/// first written by another thread under a temporary name ([#prepare]), and then only renamed when Ratis asks
/// ([#register]).
final class RatisSnapshots implements SnapshotSource {

    private static final Logger LOG = LoggerFactory.getLogger(RatisSnapshots.class);
    private static final String PREPARED_PREFIX = "prepared.";
    private static final String TRANSFER_PREFIX = "snapshot-";

    private final RaftNames names;
    private final QuorumDirectory owner;
    private final SnapshotStorage storage = new SnapshotStorage();
    private volatile @Nullable Path directory;
    private volatile @Nullable Path transfers;
    private volatile @Nullable Prepared prepared;
    private volatile ImageReader.@Nullable Loaded known;

    private record Prepared(Path file, MD5Hash digest, long index, int term) {}

    RatisSnapshots(RaftNames names, QuorumDirectory owner) {
        this.owner = owner;
        this.names = names;
    }

    /// What was found in the newest snapshot when the files were looked at, so that it need not be read again.
    void found(ImageReader.@Nullable Loaded newest) {
        known = newest;
    }

    SimpleStateMachineStorage storage() {
        return storage;
    }

    void init(RaftStorage raftStorage) throws IOException {
        Path path = raftStorage.getStorageDir().getStateMachineDir().toPath();
        directory = path;
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(path, PREPARED_PREFIX + "*")) {
            for (Path leftover : leftovers) {
                Files.delete(leftover);
            }
        }
        transfers = raftStorage.getStorageDir().getRoot().toPath().resolve("tmp");
        deleteTransfers();
        storage.init(raftStorage);
    }

    /// What Ratis leaves of transfers that were cut off: each is as large as a snapshot, and none is ever continued.
    private void deleteTransfers() throws IOException {
        Path path = transfers;
        if (path == null || !Files.isDirectory(path)) {
            return;
        }
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(path, TRANSFER_PREFIX + "*")) {
            for (Path leftover : leftovers) {
                FileUtils.deleteFully(leftover.toFile());
            }
        }
    }

    /// Before Ratis puts a snapshot it received into the place of the ones that are there.
    void received() throws IOException {
        Path path = transfers;
        if (path != null) {
            names.forceReceived(path);
        }
    }

    /// Looks for a snapshot that Ratis installed.
    void reload() throws IOException {
        names.syncSnapshots();
        storage.loadLatestSnapshot();
        try {
            deleteTransfers();
        } catch (IOException e) {
            // The next transfer may have begun meanwhile; if it is hit, the leader begins it anew.
            LOG.warn("could not delete incomplete snapshot transfers; the next start retries", e);
        }
    }

    /// The newest snapshot's contents, or null if there is none.
    ImageReader.@Nullable Loaded load() throws IOException {
        @Nullable SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        if (latest == null) {
            return null;
        }
        Path file = latest.getFile().getPath();
        ImageReader.Loaded read = known;
        known = null;
        if (read != null && read.index() == latest.getIndex()) {
            LOG.info("loaded metadata snapshot: offset={} epoch={}", read.index(), read.term());
            return read;
        }
        try (var in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            ImageReader.Loaded loaded = ImageReader.read(in);
            LOG.info("loaded metadata snapshot: offset={} epoch={}", loaded.index(), loaded.term());
            return loaded;
        } catch (IOException e) {
            throw new IOException("metadata snapshot " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /// Writes a snapshot under a temporary name. Not on the applying thread.
    ///
    /// @return its size in bytes
    long prepare(AppliedMetadata.Position position) throws IOException {
        // First, since it may have the same name.
        discard(prepared);
        prepared = null;
        Prepared done = write(position);
        prepared = done;
        return Files.size(done.file());
    }

    /// Makes the prepared snapshot the newest one; without one, writes one. On the applying thread, unless it
    /// replaces the newest snapshot by one of the same index.
    ///
    /// @return the index up to which the log may be forgotten
    long register(AppliedMetadata.Position position) throws IOException {
        Prepared ready = prepared;
        prepared = null;
        if (position.index() < 0) {
            return -1;
        }
        if (ready == null) {
            ready = write(position);
        }
        Path file = storage.getSnapshotFile(ready.term(), ready.index()).toPath();
        // The digest first: Ratis passes over a snapshot without one, and purges its log for it all the same. And on a
        // full disk the snapshot is there whole, or not at all.
        MD5FileUtil.saveMD5File(file.toFile(), ready.digest());
        DurableFiles.rename(ready.file(), file);
        storage.written(new SingleFileSnapshotInfo(new FileInfo(file, ready.digest()), ready.term(), ready.index()));
        return ready.index();
    }

    void createDirectory() throws IOException {
        DurableDirectories.create(directory());
    }

    /// @throws IOException if the newest snapshot is missing or corrupt
    void verifyLatest() throws IOException {
        @Nullable SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        if (latest == null) {
            return;
        }
        FileInfo file = latest.getFile();
        // Ratis' own method maps the file, and an I/O error would then not be an IOException.
        MessageDigest digest = MD5FileUtil.newMD5();
        try (var in = new DigestInputStream(Files.newInputStream(file.getPath()), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        MD5Hash expected = file.getFileDigest();
        if (expected != null && !expected.getDigest().equals(ByteBuffer.wrap(digest.digest()))) {
            throw new IOException(file.getPath() + " is corrupt: its digest is wrong");
        }
    }

    private Prepared write(AppliedMetadata.Position position) throws IOException {
        owner.raiseStamp(position.image().features().moldauVersion());
        Path path = directory();
        Path file = path.resolve(PREPARED_PREFIX + position.term() + "_" + position.index());
        try (FileChannel channel = FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.TRUNCATE_EXISTING);
                var out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16)) {
            ImageWriter.write(position.image(), position.index(), position.term(), out);
            out.flush();
            channel.force(true);
        } catch (IOException e) {
            // On a full disk, half a snapshot takes the room that others need.
            Files.deleteIfExists(file);
            throw e;
        }
        return new Prepared(file, MD5FileUtil.computeMd5ForFile(file.toFile()), position.index(), position.term());
    }

    private static void discard(@Nullable Prepared old) throws IOException {
        if (old != null) {
            Files.deleteIfExists(old.file());
        }
    }

    private Path directory() {
        Path path = directory;
        if (path == null) {
            throw new IllegalStateException("the storage is not open yet");
        }
        return path;
    }

    // ---- For those who fetch.

    @Override
    public @Nullable Snapshot latest() {
        @Nullable SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        return latest == null
                ? null
                : new Snapshot(
                        latest.getIndex(),
                        (int) latest.getTerm(),
                        latest.getFile().getFileSize());
    }

    @Override
    public long latestWrittenMs() {
        @Nullable SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        try {
            return latest == null
                    ? -1
                    : Files.getLastModifiedTime(latest.getFile().getPath()).toMillis();
        } catch (IOException e) {
            // A newer one took its place meanwhile.
            LOG.debug("the newest snapshot file cannot be read", e);
            return -1;
        }
    }

    @Override
    public @Nullable ByteBuffer read(Snapshot snapshot, long position, int maxBytes) throws IOException {
        Path file = storage.getSnapshotFile(snapshot.term(), snapshot.index()).toPath();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var buffer = ByteBuffer.allocate((int) Math.max(0, Math.min(maxBytes, channel.size() - position)));
            while (buffer.hasRemaining() && channel.read(buffer, position + buffer.position()) >= 0) {
                continue;
            }
            return buffer.flip();
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
