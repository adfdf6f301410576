package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Uuid;
import io.moldau.common.disk.FileFormat;
import io.moldau.metadata.quorum.StrictFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A small file beside the log that shows whether it is whole and whose it is. It says a second time, and with a
/// checksum, what Ratis writes without one.
///
///     CRC-32C of all that follows (4 bytes)  id of the voter's directory (16)  version (1)  length (3)
///     content
final class SealedFile {

    private static final Logger LOG = LoggerFactory.getLogger(SealedFile.class);
    private static final int HEAD = 4 + 16 + 4;
    private static final int LENGTH_BITS = 24;
    private static final int MAX_LENGTH = (1 << LENGTH_BITS) - 1;

    private final Path path;
    private final @Nullable Uuid owner;

    /// @param owner null to read whosever it is
    SealedFile(Path path, @Nullable Uuid owner) {
        this.path = path;
        this.owner = owner;
    }

    /// The content; null if there is none that can be believed.
    @Nullable
    ByteBuffer read() throws IOException {
        if (!StrictFiles.exists(path)) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        if (bytes.remaining() >= HEAD) {
            int crc = bytes.getInt();
            var id = new Uuid(bytes.getLong(), bytes.getLong());
            int versionAndLength = bytes.getInt();
            int length = versionAndLength & MAX_LENGTH;
            if (length <= bytes.remaining() && crc == crc(bytes.array(), HEAD + length)) {
                FileFormat.RAFT_MARK.checkReadable(path, versionAndLength >>> LENGTH_BITS);
                if (owner == null || id.equals(owner)) {
                    return bytes.slice(HEAD, length);
                }
                LOG.warn("{} is that of another controller and is ignored", path);
                return null;
            }
        }
        LOG.warn("{} is corrupt and is ignored", path);
        return null;
    }

    /// Puts other content in its place; after a crash there is the one or the other.
    void replace(byte[] content) throws IOException {
        DurableFiles.replace(path, sealed(content, HEAD + content.length));
    }

    /// Writes over the content, which is faster. A power cut in the middle may leave neither.
    ///
    /// @param room for the largest content there will ever be
    void overwrite(byte[] content, int room) throws IOException {
        boolean isNew = !StrictFiles.exists(path);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = sealed(content, HEAD + room);
            while (bytes.hasRemaining()) {
                channel.write(bytes, bytes.position());
            }
            channel.force(isNew);
        }
        if (isNew) {
            DurableFiles.syncDirectory(
                    Objects.requireNonNull(path.toAbsolutePath().getParent()));
        }
    }

    private ByteBuffer sealed(byte[] content, int size) throws IOException {
        if (content.length > MAX_LENGTH) {
            throw new IOException(path + " cannot hold " + content.length + " bytes, only " + MAX_LENGTH);
        }
        Uuid id = owner == null ? Uuid.ZERO : owner;
        ByteBuffer bytes = ByteBuffer.allocate(size);
        bytes.putInt(0)
                .putLong(id.mostSignificantBits())
                .putLong(id.leastSignificantBits())
                .putInt(FileFormat.RAFT_MARK.version() << LENGTH_BITS | content.length)
                .put(content);
        return bytes.putInt(0, crc(bytes.array(), HEAD + content.length)).rewind();
    }

    private static int crc(byte[] bytes, int end) {
        var crc = new CRC32C();
        crc.update(bytes, 4, end - 4);
        return (int) crc.getValue();
    }
}
