package io.moldau.log.store;

import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.LogStorage.Access;
import io.moldau.log.store.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// A store whose objects are files under one directory, which several nodes may share. Thread-safe.
///
/// An upload is written to `.upload-RANDOM-NAME` beside its place, fsynced and renamed.
public final class DirectoryStore implements ObjectStore {

    private static final String UPLOAD = ".upload-";
    private static final int UPLOAD_PREFIX_LENGTH = UPLOAD.length() + 17;
    private static final int COPY_BYTES = 256 * 1024;
    private static final int PAGE_SIZE = 20_000;

    private final LogStorage storage;
    private final Path root;
    private final RandomGenerator random;

    public DirectoryStore(LogStorage storage, Path root, RandomGenerator random) {
        this.storage = storage;
        this.root = root.toAbsolutePath().normalize();
        this.random = random;
    }

    @Override
    public void put(String key, ObjectContent content) throws StoreException {
        Path path = pathOf(key);
        Path directory = LogStorage.parent(path);
        Path upload = directory.resolve("%s%016x-%s".formatted(UPLOAD, random.nextLong(), path.getFileName()));
        try {
            createDurably(directory);
            try {
                write(upload, key, content);
                storage.rename(upload, path);
            } finally {
                storage.delete(upload);
            }
            storage.syncDirectory(directory);
        } catch (IOException e) {
            throw failed("write", key, e);
        }
    }

    private void createDurably(Path directory) throws IOException {
        if (!storage.isDirectory(directory)) {
            Path parent = LogStorage.parent(directory);
            createDurably(parent);
            storage.createDirectories(directory);
            storage.syncDirectory(parent);
        }
    }

    private void write(Path upload, String key, ObjectContent content) throws IOException, StoreException {
        long size = content.size();
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(size, COPY_BYTES));
        // Objects hold records and secrets. Brokers and commands that run as different users share them by a group.
        try (LogFile file = storage.createForGroup(upload)) {
            for (long position = 0; position < size; position += buffer.limit()) {
                buffer.clear().limit((int) Math.min(size - position, COPY_BYTES));
                try {
                    content.read(position, buffer);
                } catch (IOException e) {
                    throw new StoreException(Kind.SOURCE, "Cannot read the content of " + key + ": " + e, e);
                }
                file.write(buffer.flip(), position);
            }
            file.force();
        }
    }

    @Override
    public void get(String key, long position, ByteBuffer target) throws StoreException {
        try (LogFile file = storage.open(pathOf(key), Access.READ)) {
            fill(file, key, position, target);
        } catch (IOException e) {
            throw readFailed(key, e);
        }
    }

    @Override
    public byte[] get(String key, int maxBytes) throws StoreException {
        try (LogFile file = storage.open(pathOf(key), Access.READ)) {
            long size = file.size();
            if (size > maxBytes) {
                throw StoreException.tooLarge(this, key, size, maxBytes);
            }
            byte[] bytes = new byte[(int) size];
            fill(file, key, 0, ByteBuffer.wrap(bytes));
            return bytes;
        } catch (IOException e) {
            throw readFailed(key, e);
        }
    }

    /// In small reads, because the JDK keeps a direct buffer of a read's size for each thread.
    private void fill(LogFile file, String key, long position, ByteBuffer target) throws IOException, StoreException {
        long end = position + target.remaining();
        for (long at = position; at < end; ) {
            int read = file.read(target.slice(target.position(), Math.min(target.remaining(), COPY_BYTES)), at);
            if (read == 0) {
                throw StoreException.tooShort(this, key, end);
            }
            target.position(target.position() + read);
            at += read;
        }
    }

    @Override
    public List<Entry> list(String prefix, String after, int limit) throws StoreException {
        var entries = new ArrayList<Entry>();
        try {
            collect(directoryOf(prefix), prefix, after, limit, entries);
        } catch (IOException e) {
            throw failed("list", prefix, e);
        }
        return entries;
    }

    /// Each page reads all names of its folders again.
    @Override
    public int pageSize() {
        return PAGE_SIZE;
    }

    /// @param directory a key prefix that is empty or ends with `/`
    private void collect(String directory, String prefix, String after, int limit, List<Entry> entries)
            throws IOException {
        // A folder can hold many pages, so only the names of this one are examined.
        var pending = new PriorityQueue<>(storage.list(root.resolve(directory)).stream()
                .filter(ObjectKeys::isValid)
                .map(name -> directory + name)
                .filter(key -> key.startsWith(prefix))
                .filter(key -> (key + "/").compareTo(after) > 0 || after.startsWith(key + "/"))
                .toList());
        while (entries.size() < limit && pending.poll() instanceof String key) {
            if (key.endsWith("/")) {
                collect(key, prefix, after, limit, entries);
            } else if (storage.isDirectory(root.resolve(key))) {
                // With the slash it sorts as the keys inside do.
                pending.add(key + "/");
            } else if (key.compareTo(after) > 0) {
                addIfPresent(key, entries);
            }
        }
    }

    private void addIfPresent(String key, List<Entry> entries) throws IOException {
        Path path = root.resolve(key);
        try {
            entries.add(new Entry(key, storage.size(path), storage.lastModifiedMs(path)));
        } catch (IOException e) {
            // Another node may delete it during the listing.
            if (storage.exists(path)) {
                throw e;
            }
        }
    }

    @Override
    public void delete(List<String> keys) throws StoreException {
        var directories = new LinkedHashSet<Path>();
        for (String key : keys) {
            Path path = pathOf(key);
            try {
                storage.delete(path);
            } catch (IOException e) {
                throw failed("delete", key, e);
            }
            directories.add(LogStorage.parent(path));
        }
        for (Path directory : directories) {
            try {
                if (storage.isDirectory(directory)) {
                    storage.syncDirectory(directory);
                }
            } catch (IOException e) {
                throw failed("delete in", root.relativize(directory).toString(), e);
            }
        }
    }

    @Override
    public int abortUploads(String prefix, Predicate<String> keys) throws StoreException {
        try {
            return abortIn(directoryOf(prefix), prefix, keys);
        } catch (IOException e) {
            throw failed("abort uploads under", prefix, e);
        }
    }

    private int abortIn(String directory, String prefix, Predicate<String> keys) throws IOException {
        int aborted = 0;
        for (String name : storage.list(root.resolve(directory))) {
            Path path = root.resolve(directory + name);
            if (name.startsWith(UPLOAD) && name.length() > UPLOAD_PREFIX_LENGTH) {
                String key = directory + name.substring(UPLOAD_PREFIX_LENGTH);
                if (key.startsWith(prefix) && keys.test(key)) {
                    storage.delete(path);
                    aborted++;
                }
            } else if (ObjectKeys.isValid(name) && (directory + name).startsWith(prefix) && storage.isDirectory(path)) {
                aborted += abortIn(directory + name + "/", prefix, keys);
            }
        }
        return aborted;
    }

    private static String directoryOf(String prefix) throws StoreException {
        return ObjectKeys.checkPrefix(prefix).substring(0, prefix.lastIndexOf('/') + 1);
    }

    private Path pathOf(String key) throws StoreException {
        return root.resolve(ObjectKeys.check(key));
    }

    private StoreException readFailed(String key, IOException e) {
        return e instanceof NoSuchFileException ? StoreException.notFound(this, key) : failed("read", key, e);
    }

    private StoreException failed(String operation, String key, IOException e) {
        Kind kind = e instanceof AccessDeniedException ? Kind.DENIED : Kind.UNAVAILABLE;
        return new StoreException(kind, "Cannot " + operation + " '" + key + "' in " + location() + ": " + e, e);
    }

    @Override
    public String location() {
        return "file:" + root;
    }

    @Override
    public void close() {
        // No file stays open.
    }
}
