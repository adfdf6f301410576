package io.moldau.log.storage;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;

/// The operating system's files.
public final class NioLogStorage implements LogStorage {

    private static final Instant EARLIEST_CREATION = Instant.parse("2000-01-01T00:00:00Z");

    private static final Path LINUX_BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private final String bootId;

    private final OpenFiles files;

    /// Within the file descriptors of this process.
    public NioLogStorage() {
        this(OpenFiles.ofProcess());
    }

    public NioLogStorage(OpenFiles files) {
        this.files = files;
        this.bootId = readBootId();
    }

    private static String readBootId() {
        try {
            return Files.readString(LINUX_BOOT_ID).strip();
        } catch (IOException e) {
            // Not Linux. An id that never equals a recorded one means "assume the machine restarted": slower,
            // still right.
            return "";
        }
    }

    @Override
    public LogFile open(Path path, Access access) throws IOException {
        return files.withDescriptor(path, () -> openNow(path, access));
    }

    @Override
    public LogFile openLongLived(Path path, Access access) throws IOException {
        return files.open(path, access, NioLogStorage::openNow);
    }

    @Override
    public LogFile createPrivate(Path path) throws IOException {
        return create(path, "rw-------");
    }

    @Override
    public LogFile createForGroup(Path path) throws IOException {
        return create(path, "rw-rw----");
    }

    private LogFile create(Path path, String permissions) throws IOException {
        delete(path);
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
            files.withDescriptor(path, () -> Files.createFile(path, mode));
        }
        return open(path, Access.CREATE);
    }

    static LogFile openNow(Path path, Access access) throws IOException {
        var channel = switch (access) {
            case READ -> FileChannel.open(path, StandardOpenOption.READ);
            case READ_WRITE -> FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            case CREATE ->
                FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        };
        return new NioFile(path, channel);
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public boolean existsOrThrow(Path path) throws IOException {
        try {
            Files.readAttributes(path, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException _) {
            return false;
        } catch (IOException e) {
            throw new DiskException(path, "stat", e);
        }
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        var names = new ArrayList<String>();
        try (var stream = files.withDescriptor(directory, () -> Files.newDirectoryStream(directory))) {
            for (var entry : stream) {
                names.add(entry.getFileName().toString());
            }
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
        Collections.sort(names);
        return names;
    }

    @Override
    public void probe(Path directory) throws IOException {
        files.withFullReserve(directory, () -> Files.newDirectoryStream(directory))
                .close();
    }

    @Override
    public long size(Path path) throws IOException {
        return Files.size(path);
    }

    @Override
    public String stamp(Path path) throws IOException {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return LogStorage.super.stamp(path);
        }
        // No tool can set the change time, so it differs even where a copy gets the same inode.
        var attributes = Files.readAttributes(path, "unix:dev,ino,ctime");
        return attributes.get("dev") + "/" + attributes.get("ino") + "/" + attributes.get("ctime");
    }

    @Override
    public String fileId(Path path) throws IOException {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return "";
        }
        // Inode numbers are reused. Without creation times the JDK reports the last modification, which changes.
        var parent = Files.readAttributes(LogStorage.parent(path), BasicFileAttributes.class);
        boolean hasCreationTimes = !parent.creationTime().equals(parent.lastModifiedTime());
        var attributes = Files.readAttributes(path, "unix:ino,creationTime,ctime");
        boolean isKnown = hasCreationTimes
                && attributes.get("creationTime") instanceof FileTime created
                && attributes.get("ctime") instanceof FileTime changed
                && isPlausibleCreation(created, changed);
        return attributes.get("ino") + "/" + (isKnown ? attributes.get("creationTime") : "");
    }

    /// Btrfs on kernels from before mid-2025 loses a file's creation time when it replays its log after a power loss.
    private static boolean isPlausibleCreation(FileTime created, FileTime changed) {
        return created.toInstant().isAfter(EARLIEST_CREATION) && created.compareTo(changed) <= 0;
    }

    @Override
    public long lastModifiedMs(Path path) throws IOException {
        return Files.getLastModifiedTime(path).toMillis();
    }

    @Override
    public boolean isCached(Path path, long position) throws IOException {
        // Not by a channel that may write: that would lengthen a file which has been cut meanwhile.
        try (var channel = FileChannel.open(path, StandardOpenOption.READ);
                var arena = Arena.ofConfined()) {
            return channel.map(FileChannel.MapMode.READ_ONLY, position, 1, arena)
                    .isLoaded();
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        files.names()
                .rename(
                        from,
                        to,
                        () -> Files.move(
                                from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
    }

    @Override
    public void delete(Path path) throws IOException {
        files.names().delete(path, () -> Files.deleteIfExists(path));
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        files.withDescriptor(directory, () -> deleteBelow(directory));
    }

    private Path deleteBelow(Path directory) throws IOException {
        return Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(
                    Path visited, @org.jspecify.annotations.Nullable IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.deleteIfExists(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (var channel =
                files.withDescriptor(directory, () -> FileChannel.open(directory, StandardOpenOption.READ))) {
            channel.force(true);
        } catch (OutOfDescriptorsException e) {
            throw e;
        } catch (IOException e) {
            throw new DiskException(directory, "fsync", e);
        }
    }

    @Override
    public byte[] readAll(Path path) throws IOException {
        try {
            return files.withDescriptor(path, () -> Files.readAllBytes(path));
        } catch (NoSuchFileException | OutOfDescriptorsException e) {
            throw e;
        } catch (IOException e) {
            throw new DiskException(path, "read", e);
        }
    }

    @Override
    public void readFromDevice(Path path) throws IOException {
        checksumOnDevice(path, 0, 1);
    }

    @Override
    public boolean hasDirectIo(Path path) {
        try (var _ = FileChannel.open(path, StandardOpenOption.READ, ExtendedOpenOption.DIRECT)) {
            return true;
        } catch (IOException | UnsupportedOperationException _) {
            // Any other cause fails the caller's next read too.
            return false;
        }
    }

    @Override
    public long checksumOnDevice(Path path, long position, int length) throws IOException {
        long block;
        FileChannel channel;
        try {
            block = Files.getFileStore(path).getBlockSize();
            channel = FileChannel.open(path, StandardOpenOption.READ, ExtendedOpenOption.DIRECT);
        } catch (IOException | UnsupportedOperationException _) {
            // Not every file system has direct I/O. Any other cause fails this read too.
            return LogStorage.super.checksumOnDevice(path, position, length);
        }
        int skipped = (int) (position % block);
        int wanted = skipped + length;
        try (channel;
                var arena = Arena.ofConfined()) {
            ByteBuffer blocks =
                    arena.allocate(Math.ceilDiv(wanted, block) * block, block).asByteBuffer();
            // Only the end of the file leaves a partial block, from where direct I/O cannot continue.
            int read = 1;
            while (read > 0 && blocks.position() < wanted && blocks.position() % block == 0) {
                read = channel.read(blocks, position - skipped + blocks.position());
            }
            var crc = new CRC32C();
            crc.update(blocks.slice(skipped, Math.clamp(blocks.position() - skipped, 0, length)));
            return crc.getValue();
        } catch (IOException e) {
            throw new DiskException(path, "read", e);
        }
    }

    @Override
    public Closeable lock(Path path) throws IOException {
        var channel = FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        try {
            var lock = channel.tryLock();
            if (lock == null) {
                throw new IOException("'" + path + "' is locked by another process: is a node already running on it?");
            }
            return channel;
        } catch (OverlappingFileLockException e) {
            channel.close();
            throw new IOException("'" + path + "' is already locked by this process", e);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public String bootId() {
        return bootId;
    }

    @Override
    public String mountId(Path directory) throws IOException {
        return bootId.isEmpty() ? "" : LinuxMounts.idOf(directory);
    }

    @Override
    public String deviceId(Path directory) throws IOException {
        return directory.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? Files.getAttribute(directory, "unix:dev").toString()
                : "";
    }

    @Override
    public long totalBytes(Path directory) throws IOException {
        // Not by Files.getFileStore, which reads the table of mounts each time.
        long total = directory.toFile().getTotalSpace();
        if (total == 0) {
            throw new NoSuchFileException(directory.toString());
        }
        return total;
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        long usable = directory.toFile().getUsableSpace();
        if (usable == 0) {
            // Zero also stands for a directory that is not there.
            totalBytes(directory);
        }
        return usable;
    }

    /// Puts the file's name into what a channel says of a failure.
    private record NioFile(Path path, FileChannel channel) implements LogFile {

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            try {
                int total = 0;
                while (target.hasRemaining()) {
                    int read = channel.read(target, position + total);
                    if (read < 0) {
                        break;
                    }
                    total += read;
                }
                return total;
            } catch (IOException e) {
                throw new DiskException(path, "read", e);
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            try {
                long at = position;
                while (source.hasRemaining()) {
                    at += channel.write(source, at);
                }
            } catch (IOException e) {
                throw new DiskException(path, "write", e);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            try {
                channel.truncate(size);
            } catch (IOException e) {
                throw new DiskException(path, "truncate", e);
            }
        }

        @Override
        public void force() throws IOException {
            try {
                // Sizes change with every append, and fdatasync makes a changed size durable too.
                channel.force(false);
            } catch (IOException e) {
                throw new DiskException(path, "fdatasync", e);
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
