package io.moldau.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/// Counts the pending calls of each log directory, so that a disk that hangs is noticed. Thread-safe.
public final class WatchedStorage implements LogStorage {

    /// @param quick writes, reads, opens and look-ups
    /// @param slow fsyncs, deletions and calls for whole files, which can take many seconds on a disk that works
    public record Calls(PendingCalls quick, PendingCalls slow) {
        private Calls() {
            this(new PendingCalls(), new PendingCalls());
        }
    }

    private interface Getter<T, E extends Exception> {
        T get() throws E;
    }

    private interface Action {
        void run() throws IOException;
    }

    private final LogStorage storage;
    private final Map<Path, Calls> directories = new LinkedHashMap<>();
    private final Calls elsewhere = new Calls();

    /// @param watched absolute paths
    public WatchedStorage(LogStorage storage, Collection<Path> watched) {
        this.storage = storage;
        // One directory may lie inside another.
        watched.stream()
                .sorted(Comparator.comparingInt(Path::getNameCount).reversed())
                .forEach(directory -> directories.put(directory, new Calls()));
    }

    /// Those of the directory that the path is in.
    public Calls callsOf(Path path) {
        for (Map.Entry<Path, Calls> directory : directories.entrySet()) {
            if (path.startsWith(directory.getKey())) {
                return directory.getValue();
            }
        }
        return elsewhere;
    }

    private static <T, E extends Exception> T get(PendingCalls calls, Getter<T, E> call) throws E {
        LongAdder pending = calls.begin();
        try {
            return call.get();
        } finally {
            pending.decrement();
        }
    }

    private static void run(PendingCalls calls, Action call) throws IOException {
        LongAdder pending = calls.begin();
        try {
            call.run();
        } finally {
            pending.decrement();
        }
    }

    @Override
    public String bootId() {
        return storage.bootId();
    }

    @Override
    public LogFile open(Path path, Access access) throws IOException {
        return get(callsOf(path).quick, () -> new WatchedFile(storage.open(path, access), callsOf(path)));
    }

    @Override
    public LogFile openLongLived(Path path, Access access) throws IOException {
        return get(callsOf(path).quick, () -> new WatchedFile(storage.openLongLived(path, access), callsOf(path)));
    }

    @Override
    public LogFile createForGroup(Path path) throws IOException {
        return get(callsOf(path).quick, () -> new WatchedFile(storage.createForGroup(path), callsOf(path)));
    }

    @Override
    public LogFile createPrivate(Path path) throws IOException {
        return get(callsOf(path).quick, () -> new WatchedFile(storage.createPrivate(path), callsOf(path)));
    }

    @Override
    public boolean exists(Path path) {
        return get(callsOf(path).quick, () -> storage.exists(path));
    }

    @Override
    public boolean existsOrThrow(Path path) throws IOException {
        return get(callsOf(path).quick, () -> storage.existsOrThrow(path));
    }

    @Override
    public boolean isDirectory(Path path) {
        return get(callsOf(path).quick, () -> storage.isDirectory(path));
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return get(callsOf(directory).slow, () -> storage.list(directory));
    }

    @Override
    public void probe(Path directory) throws IOException {
        run(callsOf(directory).quick, () -> storage.probe(directory));
    }

    @Override
    public long size(Path path) throws IOException {
        return get(callsOf(path).quick, () -> storage.size(path));
    }

    @Override
    public long lastModifiedMs(Path path) throws IOException {
        return get(callsOf(path).quick, () -> storage.lastModifiedMs(path));
    }

    @Override
    public String stamp(Path path) throws IOException {
        return get(callsOf(path).quick, () -> storage.stamp(path));
    }

    @Override
    public String fileId(Path path) throws IOException {
        return get(callsOf(path).quick, () -> storage.fileId(path));
    }

    @Override
    public boolean isCached(Path path, long position) throws IOException {
        return get(callsOf(path).quick, () -> storage.isCached(path, position));
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        run(callsOf(directory).quick, () -> storage.createDirectories(directory));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        run(callsOf(from).quick, () -> storage.rename(from, to));
    }

    @Override
    public void delete(Path path) throws IOException {
        run(callsOf(path).slow, () -> storage.delete(path));
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        run(callsOf(directory).slow, () -> storage.deleteTree(directory));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        run(callsOf(directory).slow, () -> storage.syncDirectory(directory));
    }

    @Override
    public byte[] readAll(Path path) throws IOException {
        return get(callsOf(path).slow, () -> storage.readAll(path));
    }

    @Override
    public void readFromDevice(Path path) throws IOException {
        run(callsOf(path).slow, () -> storage.readFromDevice(path));
    }

    @Override
    public boolean hasDirectIo(Path path) throws IOException {
        return get(callsOf(path).slow, () -> storage.hasDirectIo(path));
    }

    @Override
    public long checksumOnDevice(Path path, long position, int length) throws IOException {
        return get(callsOf(path).slow, () -> storage.checksumOnDevice(path, position, length));
    }

    @Override
    public Closeable lock(Path path) throws IOException {
        return get(callsOf(path).quick, () -> storage.lock(path));
    }

    @Override
    public String mountId(Path directory) throws IOException {
        return get(callsOf(directory).quick, () -> storage.mountId(directory));
    }

    @Override
    public String deviceId(Path directory) throws IOException {
        return get(callsOf(directory).quick, () -> storage.deviceId(directory));
    }

    @Override
    public long totalBytes(Path directory) throws IOException {
        return get(callsOf(directory).quick, () -> storage.totalBytes(directory));
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return get(callsOf(directory).quick, () -> storage.usableBytes(directory));
    }

    @Override
    public void replace(Path path, byte[] content, boolean sync) throws IOException {
        run(callsOf(path).slow, () -> storage.replace(path, content, sync));
    }

    /// Reads and writes do without a lambda, since every produce and fetch request makes them.
    private record WatchedFile(LogFile file, Calls calls) implements LogFile {

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            LongAdder pending = calls.quick.begin();
            try {
                return file.read(target, position);
            } finally {
                pending.decrement();
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            LongAdder pending = calls.quick.begin();
            try {
                file.write(source, position);
            } finally {
                pending.decrement();
            }
        }

        @Override
        public long size() throws IOException {
            return get(calls.quick, file::size);
        }

        @Override
        public void truncate(long size) throws IOException {
            run(calls.slow, () -> file.truncate(size));
        }

        @Override
        public void force() throws IOException {
            run(calls.slow, file::force);
        }

        @Override
        public void close() throws IOException {
            run(calls.slow, file::close);
        }

        @Override
        public Path path() {
            return file.path();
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
    }
}
