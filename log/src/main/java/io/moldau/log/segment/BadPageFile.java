package io.moldau.log.segment;

import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentSkipListMap;

/// A segment file that fails reads of known bad pages at once. A disk can take seconds for each such read, on threads
/// that other partitions need. Thread-safe.
final class BadPageFile implements LogFile {

    static final int PAGE_BYTES = 4096;
    private static final int MAX_PAGES = 1024;

    private final LogFile file;

    /// The operating system's error text, by page number.
    private final ConcurrentSkipListMap<Long, String> badPages = new ConcurrentSkipListMap<>();

    BadPageFile(LogFile file) {
        this.file = file;
    }

    void add(long position, DiskException failure) {
        if (badPages.size() < MAX_PAGES && failure.getCause() instanceof IOException cause) {
            badPages.put(position / PAGE_BYTES, String.valueOf(cause.getMessage()));
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        var bad = badPages.ceilingEntry(position / PAGE_BYTES);
        if (bad != null && bad.getKey() * PAGE_BYTES < position + target.remaining()) {
            throw new DiskException(path(), "read", new IOException(bad.getValue()));
        }
        return file.read(target, position);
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
    public void write(ByteBuffer source, long position) throws IOException {
        file.write(source, position);
    }

    @Override
    public void truncate(long size) throws IOException {
        file.truncate(size);
    }

    @Override
    public void force() throws IOException {
        file.force();
    }

    @Override
    public void admitWrite() throws IOException {
        file.admitWrite();
    }

    @Override
    public void hold() throws IOException {
        file.hold();
    }

    @Override
    public boolean mayHold() {
        return file.mayHold();
    }

    @Override
    public void holdAgain() {
        file.holdAgain();
    }

    @Override
    public void releaseHold() {
        file.releaseHold();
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
