package io.moldau.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/// Files and directories as the log sees them. Real in [NioLogStorage]; a simulated one in the tests tears
/// writes, forgets bytes that were not forced, flips bits, fails and runs full.
///
/// Creating, renaming or deleting a file changes its directory, and that change is only durable after
/// [#syncDirectory] of that directory.
public interface LogStorage {

    /// How a file is opened.
    enum Access {
        /// The file must exist.
        READ,
        /// The file must exist.
        READ_WRITE,
        /// The file is made if it does not exist.
        CREATE
    }

    LogFile open(Path path, Access access) throws IOException;

    /// Opens a file that is kept for long, and of which there may be more than the process has descriptors. It stays
    /// the same file when this storage renames it.
    default LogFile openLongLived(Path path, Access access) throws IOException {
        return open(path, access);
    }

    /// Creates an empty file in place of any other, which only its owner can read where the file system allows
    /// that.
    default LogFile createPrivate(Path path) throws IOException {
        delete(path);
        return open(path, Access.CREATE);
    }

    /// Like [#createPrivate], but the file's group keeps the access that the umask gives it.
    default LogFile createForGroup(Path path) throws IOException {
        return createPrivate(path);
    }

    /// Also false if the look-up fails.
    boolean exists(Path path);

    /// [#exists] for a caller that takes a missing file as evidence, for example that no transaction was aborted.
    ///
    /// @throws IOException if the look-up fails
    default boolean existsOrThrow(Path path) throws IOException {
        return exists(path);
    }

    boolean isDirectory(Path path);

    /// The names in a directory, sorted; none if there is no such directory.
    List<String> list(Path directory) throws IOException;

    /// Opens a directory and closes it again, to learn whether a descriptor is available beyond a full
    /// [DescriptorReserve]. Must not be called with access to that reserve.
    default void probe(Path directory) throws IOException {
        list(directory);
    }

    long size(Path path) throws IOException;

    long lastModifiedMs(Path path) throws IOException;

    /// A word without spaces that changes whenever the file is written, and that a copy of the file does not share as
    /// far as the file system can tell them apart. What precedes its first slash, if it has one, names the device.
    default String stamp(Path path) throws IOException {
        return Long.toString(lastModifiedMs(path));
    }

    /// A word without spaces that a file keeps through writes and reboots, and that a copy does not share. Its last
    /// parts are left out where they are unknown, so one id of a file may be a prefix of another.
    default String fileId(Path path) throws IOException {
        return "";
    }

    /// Whether the byte can be read without waiting for a disk. Reads nothing.
    default boolean isCached(Path path, long position) throws IOException {
        return true;
    }

    void createDirectories(Path directory) throws IOException;

    /// Replaces `to` if it exists, atomically.
    void rename(Path from, Path to) throws IOException;

    /// Deletes a file; nothing happens if it does not exist.
    void delete(Path path) throws IOException;

    /// Deletes a directory with everything in it; nothing happens if it does not exist.
    void deleteTree(Path directory) throws IOException;

    void syncDirectory(Path directory) throws IOException;

    byte[] readAll(Path path) throws IOException;

    /// Reads the start of a file and discards it, to test the disk. Bypasses the page cache where that is possible.
    default void readFromDevice(Path path) throws IOException {
        readAll(path);
    }

    /// Whether [#checksumOnDevice] bypasses the page cache for this file.
    default boolean hasDirectIo(Path path) throws IOException {
        return false;
    }

    /// The CRC-32C of that range of a file, or of the part that it has. Bypasses the page cache where that is possible.
    default long checksumOnDevice(Path path, long position, int length) throws IOException {
        var bytes = ByteBuffer.allocate(length);
        try (var file = open(path, Access.READ)) {
            file.read(bytes, position);
        }
        var crc = new CRC32C();
        crc.update(bytes.flip());
        return crc.getValue();
    }

    /// Takes an exclusive lock that other processes see, until the returned handle is closed.
    ///
    /// @throws IOException if another process or another opener in this one holds it
    Closeable lock(Path path) throws IOException;

    /// Names one run of the operating system. As long as it stays the same, bytes written by a process that died
    /// are still there, forced or not; when it changes, only forced ones are sure to be.
    String bootId();

    /// A word without spaces that names one mount of the directory's file system within a [boot][#bootId], empty if it
    /// is unknown. A volume that was mounted again may have lost what was not fsynced, or may be a snapshot.
    default String mountId(Path directory) throws IOException {
        return "";
    }

    /// The same for all directories of one file system. Empty if it is unknown.
    default String deviceId(Path directory) throws IOException {
        return "";
    }

    long totalBytes(Path directory) throws IOException;

    long usableBytes(Path directory) throws IOException;

    /// Gives `path` this content as a whole: readers, also after a crash, see the old content or the new.
    ///
    /// @param sync whether the new content is durable on return
    default void replace(Path path, byte[] content, boolean sync) throws IOException {
        var temporary = path.resolveSibling(path.getFileName() + ".tmp");
        try (var file = open(temporary, Access.CREATE)) {
            file.truncate(0);
            file.write(ByteBuffer.wrap(content), 0);
            if (sync) {
                file.force();
            }
        }
        rename(temporary, path);
        if (sync) {
            syncDirectory(parent(path));
        }
    }

    /// The directory a file is in.
    static Path parent(Path path) {
        var parent = path.getParent();
        return parent == null ? path.toAbsolutePath().getRoot() : parent;
    }
}
