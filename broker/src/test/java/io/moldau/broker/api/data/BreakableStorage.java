package io.moldau.broker.api.data;

import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Real disks, of which all or those under one directory stop taking writes when told so.
public final class BreakableStorage implements LogStorage {

    private final LogStorage disk = new NioLogStorage();
    private final Set<Path> broken = ConcurrentHashMap.newKeySet();
    private final Set<Path> undeletable = ConcurrentHashMap.newKeySet();
    private final Map<Path, Long> badSectors = new ConcurrentHashMap<>();
    private volatile long left = -1;
    private volatile long fileQuota = Long.MAX_VALUE;
    private volatile Consumer<Path> beforeOpen = _ -> {};

    /// Runs before each file is opened, on the thread that opens it.
    public void beforeOpen(Consumer<Path> action) {
        beforeOpen = action;
    }

    /// No file grows beyond this size, whatever the free space is.
    public void quotaPerFile(long bytes) {
        fileQuota = bytes;
    }

    /// Reads of that byte fail in the file that was opened under this name.
    public void failReadsAt(Path file, long position) {
        badSectors.put(file, position);
    }

    public void refuseDeletionsIn(Path directory) {
        undeletable.add(directory);
    }

    public void endReadErrors() {
        badSectors.clear();
    }

    void breakDown() {
        breakDown(Path.of("/"));
    }

    public void breakDown(Path directory) {
        broken.add(directory);
    }

    private void check(Path path) throws IOException {
        if (broken.stream().anyMatch(path.toAbsolutePath()::startsWith)) {
            throw new IOException("the disk is broken");
        }
    }

    @Override
    public LogFile open(Path path, Access access) throws IOException {
        beforeOpen.accept(path);
        return new File(disk.open(path, access));
    }

    @Override
    public boolean exists(Path path) {
        return disk.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return disk.isDirectory(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public long size(Path path) throws IOException {
        return disk.size(path);
    }

    @Override
    public long lastModifiedMs(Path path) throws IOException {
        return disk.lastModifiedMs(path);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        if (undeletable.stream().anyMatch(path::startsWith) && disk.exists(path)) {
            throw new IOException("the file is under a legal hold");
        }
        disk.delete(path);
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        disk.deleteTree(directory);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public byte[] readAll(Path path) throws IOException {
        return disk.readAll(path);
    }

    @Override
    public Closeable lock(Path path) throws IOException {
        return disk.lock(path);
    }

    @Override
    public String bootId() {
        return disk.bootId();
    }

    @Override
    public long totalBytes(Path directory) throws IOException {
        return disk.totalBytes(directory);
    }

    /// As a disk that is nearly full says.
    public void leave(long bytes) {
        left = bytes;
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return left < 0 ? disk.usableBytes(directory) : left;
    }

    private final class File implements LogFile {
        private final LogFile file;

        File(LogFile file) {
            this.file = file;
        }

        @Override
        public Path path() {
            return file.path();
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            long bad = badSectors.getOrDefault(path(), -1L);
            if (position <= bad && bad < position + target.remaining()) {
                throw new DiskException(path(), "read", new IOException("Input/output error"));
            }
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            check(file.path());
            if (position + source.remaining() > fileQuota) {
                throw new DiskException(path(), "write", new IOException("Disk quota exceeded"));
            }
            file.write(source, position);
        }

        @Override
        public void truncate(long size) throws IOException {
            check(file.path());
            file.truncate(size);
        }

        @Override
        public void force() throws IOException {
            check(file.path());
            file.force();
        }

        @Override
        public FileChannel channel() {
            return file.channel();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
