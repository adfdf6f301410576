package io.moldau.log.segment;

import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Pairs of a key and an int, both rising, in a file of fixed-size entries: the offset index (relative offset to
/// position, 8 bytes an entry) and the time index (timestamp to relative offset, 12 bytes).
///
/// New entries stay in memory until [#write], and the newest of them afterwards too; the others are looked up in
/// the file. One thread at a time changes an index (the log's append lock); any thread may
/// look up.
///
/// The file is open only for the moment of a read or write, unless it is [held][#hold]: a segment costs one file
/// descriptor and not three.
final class SparseIndex {

    private static final Logger LOG = LoggerFactory.getLogger(SparseIndex.class);

    private static final int READ_BLOCK = 4096;
    private static final int PAGE_BYTES = 4096;

    /// So many of the newest entries stay in memory when they are written, for readers near the end of the log.
    private static final int KEPT = 128;

    private final LogStorage storage;
    private final int keyBytes;
    private final int entryBytes;
    private volatile Path path;
    private volatile @Nullable LogFile held;
    private volatile boolean hasFile;

    // Entries [0, onDisk) are only in the file; the arrays hold those from there on. Replaced as a whole.
    private record Entries(int onDisk, long[] keys, int[] values) {
        static final Entries NONE = inFile(0);

        static Entries inFile(int count) {
            return new Entries(count, new long[0], new int[0]);
        }
    }

    private volatile Entries entries = Entries.NONE;
    // Written last by an append, so a reader that saw it finds the entry.
    private volatile int count;
    private int written;
    // Also at first: the process that wrote the file may not have come to it.
    private volatile boolean unforced = true;
    private long lastKey = -1;
    private int lastValue;
    private long keyOfZeroValue = -1;

    /// Entries of the file from `first` to `end`, exclusive, as they were while the index had those in memory.
    private record Block(Entries of, int first, int end, ByteBuffer bytes) {}

    // What the last look-up in the file read. Weak, so that segments which nobody reads any more hold nothing.
    private volatile WeakReference<@Nullable Block> lastRead = new WeakReference<>(null);

    private SparseIndex(LogStorage storage, Path path, int keyBytes) {
        this.storage = storage;
        this.path = path;
        this.keyBytes = keyBytes;
        this.entryBytes = keyBytes + 4;
    }

    static SparseIndex ofOffsets(LogStorage storage, Path path) {
        return new SparseIndex(storage, path, 4);
    }

    static SparseIndex ofTimes(LogStorage storage, Path path) {
        return new SparseIndex(storage, path, 8);
    }

    /// Takes over what the file holds.
    ///
    /// @param maxValue the largest value an entry can have
    /// @return false if the file is missing or damaged; the index is then empty
    boolean load(long maxValue) throws IOException {
        reset();
        if (!storage.exists(path)) {
            return false;
        }
        byte[] bytes = DerivedFiles.read(storage, () -> storage.readAll(path));
        if (bytes == null) {
            return false;
        }
        var content = ByteBuffer.wrap(bytes);
        int size = content.remaining() / entryBytes;
        if (content.remaining() % entryBytes != 0) {
            return false;
        }
        long key = -1;
        int value = -1;
        for (int i = 0; i < size; i++) {
            long nextKey = readKey(content, i * entryBytes);
            int nextValue = content.getInt(i * entryBytes + keyBytes);
            if (nextKey <= key || nextValue <= value || nextValue > maxValue) {
                return false;
            }
            keyOfZeroValue = nextValue == 0 ? nextKey : keyOfZeroValue;
            key = nextKey;
            value = nextValue;
        }
        entries = Entries.inFile(size);
        written = size;
        lastKey = key;
        lastValue = Math.max(value, 0);
        count = size;
        return true;
    }

    /// The key of the first entry that [#load] found if its value is zero, otherwise -1. Only there is an entry that
    /// ends in zeros in order.
    long keyOfZeroValue() {
        return keyOfZeroValue;
    }

    /// How many entries the file has, -1 if it is missing or cannot be right.
    private int peekCount() throws IOException {
        long size = storage.exists(path) ? storage.size(path) : -1;
        return size < 0 || size % entryBytes != 0 ? -1 : (int) (size / entryBytes);
    }

    /// The last entry in the file, without loading the rest; null if there is none or the file
    /// cannot be right.
    @Nullable
    Entry peekLast() throws IOException {
        int n = peekCount();
        return n <= 0 ? null : DerivedFiles.read(storage, () -> entryAt(Entries.inFile(n), n - 1));
    }

    /// The last entry in the file whose key is at most `key`, without loading the rest. To be
    /// verified by who asks.
    @Nullable
    Entry peekFloor(long key) throws IOException {
        int n = peekCount();
        return n <= 0 ? null : DerivedFiles.read(storage, () -> floorEntry(Entries.inFile(n), n, key));
    }

    /// Throws if an entry on disk has a read error.
    void checkReadable() throws IOException {
        var current = entries;
        int step = READ_BLOCK / entryBytes;
        try (var search = new Search(current)) {
            for (int first = 0; first < current.onDisk; first += step) {
                search.read(first, Math.min(step, current.onDisk - first));
            }
        }
    }

    /// Forgets every entry; the file is emptied by the next [#write].
    void reset() {
        entries = Entries.NONE;
        keyOfZeroValue = -1;
        written = 0;
        lastKey = -1;
        lastValue = 0;
        count = 0;
    }

    int count() {
        return count;
    }

    int sizeInBytes() {
        return count * entryBytes;
    }

    /// The last entry's key, -1 if there is no entry.
    long lastKey() {
        return lastKey;
    }

    /// The last entry's value, 0 if there is no entry.
    int lastValue() {
        return lastValue;
    }

    void append(long key, int value) {
        var current = entries;
        int n = count;
        int slot = n - current.onDisk;
        if (slot == current.keys.length) {
            int capacity = Math.max(16, slot * 2);
            current = new Entries(
                    current.onDisk, Arrays.copyOf(current.keys, capacity), Arrays.copyOf(current.values, capacity));
        }
        current.keys[slot] = key;
        current.values[slot] = value;
        if (current != entries) {
            entries = current;
        }
        lastKey = key;
        lastValue = value;
        count = n + 1;
    }

    /// Keeps the entries for which `value < bound` (an offset index: by position) or, for a time index, whose
    /// offset is below it: both times that is the value column.
    void truncateToValuesBelow(int bound) throws IOException {
        int keep = count;
        try (var search = new Search(entries)) {
            while (keep > 0 && search.at(keep - 1).value() >= bound) {
                keep--;
            }
        }
        if (keep == count) {
            return;
        }
        var current = entries;
        // New arrays: a reader may be searching the old ones.
        int inMemory = Math.max(0, keep - current.onDisk);
        entries = new Entries(
                Math.min(current.onDisk, keep),
                Arrays.copyOf(current.keys, inMemory),
                Arrays.copyOf(current.values, inMemory));
        var last = keep == 0 ? new Entry(-1, 0) : entryAt(entries, keep - 1);
        lastKey = last.key();
        lastValue = last.value();
        count = keep;
        if (written > keep) {
            written = keep;
            change(file -> file.truncate((long) written * entryBytes));
            unforced = true;
        }
    }

    /// The value of the last entry whose key is at most `key`, or `otherwise` if there is none.
    int floor(long key, int otherwise) throws IOException {
        var current = entries;
        int n = countIn(current);
        int low = 0;
        int high = n - 1;
        if (n > current.onDisk && (current.onDisk == 0 || current.keys[0] <= key)) {
            low = current.onDisk;
        } else if (current.onDisk > 0) {
            high = Math.min(high, current.onDisk - 1);
            return floorOnDisk(current, high, key, otherwise);
        }
        int found = -1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (current.keys[middle - current.onDisk] <= key) {
                found = middle;
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return found < 0 ? otherwise : current.values[found - current.onDisk];
    }

    record Entry(long key, int value) {}

    /// The last entry whose key is at most `key`, null if there is none. For rare look-ups: reads the file for each
    /// step.
    @Nullable
    Entry floorEntry(long key) throws IOException {
        var current = entries;
        return floorEntry(current, countIn(current), key);
    }

    private @Nullable Entry floorEntry(Entries current, int n, long key) throws IOException {
        try (var search = new Search(current)) {
            int behind = search.first(n, entry -> entry.key() > key);
            return behind == 0 ? null : search.at(behind - 1);
        }
    }

    /// The first entry whose value is above `value`, null if there is none; as [#floorEntry].
    @Nullable
    Entry firstEntryWithValueAbove(int value) throws IOException {
        var current = entries;
        int n = countIn(current);
        try (var search = new Search(current)) {
            int found = search.first(n, entry -> entry.value() > value);
            return found == n ? null : search.at(found);
        }
    }

    /// Who reads a log in order finds the entry in the block of the look-up before, as a rule.
    private int floorOnDisk(Entries current, int last, long key, int otherwise) throws IOException {
        var block = lastRead.get();
        if (block == null || block.of() != current || !decides(block, last, key)) {
            block = readBlock(current, last, key, block);
            lastRead = new WeakReference<>(block);
        }
        int found = floorIn(block.bytes(), key);
        return found < 0 ? otherwise : block.bytes().getInt(found * entryBytes + keyBytes);
    }

    /// Whether no entry outside of the block can be the key's floor.
    private boolean decides(Block block, int last, long key) {
        int found = floorIn(block.bytes(), key);
        return found < 0 ? block.first() == 0 : block.first() + found < block.end() - 1 || block.end() > last;
    }

    /// A block that has the key's floor: the one behind `before`, or else one that has it in its first half.
    private Block readBlock(Entries current, int last, long key, @Nullable Block before) throws IOException {
        int perBlock = READ_BLOCK / entryBytes;
        try (var search = new Search(current)) {
            if (before != null && before.end() > 0 && before.end() <= last) {
                var next = search.block(before.end() - 1, last);
                if (decides(next, last, key)) {
                    return next;
                }
            }
            int low = 0;
            int high = last;
            while (high - low >= perBlock / 2) {
                int middle = (low + high) >>> 1;
                if (search.at(middle).key() <= key) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return search.block(low, last);
        }
    }

    /// The last of these entries whose key is at most `key`, -1 if there is none.
    private int floorIn(ByteBuffer bytes, long key) {
        int low = 0;
        int high = bytes.limit() / entryBytes - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (readKey(bytes, middle * entryBytes) <= key) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    private int countIn(Entries current) {
        return Math.min(count, current.keys.length + current.onDisk);
    }

    private Entry entryAt(Entries current, int index) throws IOException {
        try (var search = new Search(current)) {
            return search.at(index);
        }
    }

    /// Several looks at entries, for all of which the file is opened once at most. For one thread.
    private final class Search implements AutoCloseable {

        private final Entries of;
        private @Nullable LogFile opened;

        Search(Entries of) {
            this.of = of;
        }

        /// The first of `n` entries from which on the test holds, `n` if there is none.
        int first(int n, Predicate<Entry> test) throws IOException {
            int low = 0;
            int high = n;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (test.test(at(middle))) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            return low;
        }

        Entry at(int index) throws IOException {
            if (index >= of.onDisk) {
                return new Entry(of.keys[index - of.onDisk], of.values[index - of.onDisk]);
            }
            var entry = read(index, 1);
            return new Entry(readKey(entry, 0), entry.getInt(keyBytes));
        }

        Block block(int first, int last) throws IOException {
            int end = Math.min(first + READ_BLOCK / entryBytes, last + 1);
            return new Block(of, first, end, read(first, end - first).flip());
        }

        /// So many entries of the file, up to the buffer's position. A file that has gone has none.
        ByteBuffer read(int first, int n) throws IOException {
            var bytes = ByteBuffer.allocate(n * entryBytes);
            try {
                if (n > 0) {
                    file().read(bytes, (long) first * entryBytes);
                }
            } catch (NoSuchFileException e) {
                LOG.debug("An index file is missing file={}", path);
            }
            return bytes;
        }

        private LogFile file() throws IOException {
            var open = held;
            if (open != null) {
                return open;
            }
            if (opened == null) {
                opened = storage.open(path, LogStorage.Access.READ);
                hasFile = true;
            }
            // It may have been held meanwhile, and its name given to another one.
            return Objects.requireNonNullElse(held, opened);
        }

        @Override
        public void close() throws IOException {
            if (opened != null) {
                opened.close();
            }
        }
    }

    private long readKey(ByteBuffer buffer, int at) {
        return keyBytes == 4 ? buffer.getInt(at) : buffer.getLong(at);
    }

    /// Writes what the file does not have yet; makes the file if need be.
    void write() throws IOException {
        change(this::writeTo);
    }

    private void writeTo(LogFile target) throws IOException {
        int n = count;
        trim(target);
        if (written < n) {
            target.write(encodeUpTo(n), (long) written * entryBytes);
            wrote(n);
        }
    }

    /// Removes from the file what a [#reset] has discarded. Needs no disk space.
    void trim() throws IOException {
        if (storage.existsOrThrow(path)) {
            ifThere(LogStorage.Access.READ_WRITE, this::trim);
        }
    }

    private void trim(LogFile target) throws IOException {
        long expected = (long) written * entryBytes;
        if (target.size() > expected) {
            target.truncate(expected);
            if (expected == 0) {
                // Otherwise a power loss could mix the discarded entries with those that replace them.
                target.force();
            }
            unforced = true;
        }
    }

    /// As [#write] after a [#reset], but neither a full disk nor a power loss leaves only some of the entries. A write
    /// within one page of an empty file has no such parts, and needs no fsync.
    void writeAtomically() throws IOException {
        int n = count;
        if (held != null || n * entryBytes <= PAGE_BYTES) {
            write();
            return;
        }
        storage.replace(path, encodeUpTo(n).array(), true);
        hasFile = true;
        wrote(n);
    }

    private ByteBuffer encodeUpTo(int n) {
        var current = entries;
        var buffer = ByteBuffer.allocate((n - written) * entryBytes);
        for (int i = written; i < n; i++) {
            long key = current.keys[i - current.onDisk];
            if (keyBytes == 4) {
                buffer.putInt((int) key);
            } else {
                buffer.putLong(key);
            }
            buffer.putInt(current.values[i - current.onDisk]);
        }
        return buffer.flip();
    }

    private void wrote(int n) {
        written = n;
        unforced = true;
        if (isLarge()) {
            keepNewest();
        }
    }

    /// Whether [#write] would give memory back.
    boolean isLarge() {
        return inMemory() > 2 * KEPT;
    }

    /// How many entries the file does not have yet.
    int unsaved() {
        return count - written;
    }

    /// How many entries are on the heap.
    int inMemory() {
        return count - entries.onDisk;
    }

    private void keepNewest() {
        var old = entries;
        int used = inMemory();
        // A reader that still has the old arrays may see a later count, and must find them sorted up to there.
        Arrays.fill(old.keys, used, old.keys.length, lastKey);
        Arrays.fill(old.values, used, old.values.length, lastValue);
        entries = new Entries(
                count - KEPT,
                Arrays.copyOfRange(old.keys, used - KEPT, used),
                Arrays.copyOfRange(old.values, used - KEPT, used));
    }

    /// Leaves the entries to the file; for a segment that will not grow any more. [#write] came first.
    void releaseMemory() {
        if (written == count) {
            entries = Entries.inFile(count);
        }
    }

    /// Finds entries by their value, one behind the other mostly. For one thread, while others append.
    final class ByValue {
        private static final int BLOCK = 256;

        private Entry[] block = {};
        /// No entry that is not in the block lies between the first value and this.
        private int knownUpTo = -1;

        private int at;

        /// The entry with that value, null if there is none.
        @Nullable
        Entry find(int value) throws IOException {
            if (value > knownUpTo || block.length > 0 && value < block[0].value()) {
                load(value);
            }
            if (at == block.length || block[at].value() > value) {
                at = 0;
            }
            while (at < block.length && block[at].value() < value) {
                at++;
            }
            return at < block.length && block[at].value() == value ? block[at] : null;
        }

        /// The entry behind the one that was found last, null if there is none.
        @Nullable
        Entry next() throws IOException {
            return firstEntryWithValueAbove(block[at].value());
        }

        private void load(int value) throws IOException {
            var current = entries;
            int n = countIn(current);
            try (var search = new Search(current)) {
                int low = search.first(n, entry -> entry.value() >= value);
                int size = Math.min(BLOCK, n - low);
                block = new Entry[size];
                at = 0;
                int fromFile = Math.clamp(current.onDisk - low, 0, size);
                var bytes = search.read(low, fromFile);
                for (int i = 0; i < size; i++) {
                    block[i] = i < fromFile
                            ? new Entry(readKey(bytes, i * entryBytes), bytes.getInt(i * entryBytes + keyBytes))
                            : search.at(low + i);
                }
                knownUpTo = size < BLOCK ? Integer.MAX_VALUE : block[size - 1].value();
            }
        }
    }

    ByValue byValue() {
        return new ByValue();
    }

    /// What stands in the file, one entry after the other. For one thread, while others append.
    final class Cursor {
        private final int end = written;
        private final ByteBuffer block =
                ByteBuffer.allocate(READ_BLOCK / entryBytes * entryBytes).limit(0);
        private int next;

        /// The next entry, null behind the last.
        ///
        /// @throws CorruptLogException if the file is shorter than it was
        @Nullable
        Entry next() throws IOException {
            if (next == end) {
                return null;
            }
            if (!block.hasRemaining()) {
                block.clear().limit((int) Math.min(block.capacity(), (long) (end - next) * entryBytes));
                read(block, (long) next * entryBytes);
                if (block.hasRemaining()) {
                    throw new CorruptLogException("'" + path + "' had " + end + " entries and has fewer");
                }
                block.flip();
            }
            var entry = new Entry(readKey(block, block.position()), block.getInt(block.position() + keyBytes));
            block.position(block.position() + entryBytes);
            next++;
            return entry;
        }
    }

    Cursor cursor() {
        return new Cursor();
    }

    /// Whether the file still has its name, and all that was written to it.
    boolean isThere() throws IOException {
        // Entries may be written or truncated while the file's size is read.
        int before = written;
        return !hasFile
                || (storage.exists(path) && storage.size(path) >= (long) Math.min(before, written) * entryBytes);
    }

    /// Keeps to the file that has the name now.
    synchronized void hold() throws IOException {
        if (held == null) {
            held = storage.openLongLived(path, LogStorage.Access.CREATE);
        }
    }

    void force() throws IOException {
        if (unforced) {
            // First, so that what is written meanwhile is not taken for forced.
            unforced = false;
            try {
                ifThere(LogStorage.Access.READ_WRITE, LogFile::force);
            } catch (OutOfDescriptorsException e) {
                unforced = true;
                throw e;
            }
        }
    }

    private interface FileUse {
        void of(LogFile file) throws IOException;
    }

    private void read(ByteBuffer target, long position) throws IOException {
        ifThere(LogStorage.Access.READ, file -> file.read(target, position));
    }

    private void change(FileUse use) throws IOException {
        use(LogStorage.Access.CREATE, use);
    }

    /// A file that has gone, as those of a deleted segment do under their readers, counts as an empty one.
    private void ifThere(LogStorage.Access access, FileUse use) throws IOException {
        try {
            use(access, use);
        } catch (NoSuchFileException e) {
            LOG.debug("An index file is missing file={}", path);
        }
    }

    private void use(LogStorage.Access access, FileUse use) throws IOException {
        var open = held;
        if (open != null) {
            use.of(open);
            return;
        }
        try (var file = storage.open(path, access)) {
            hasFile = true;
            // It may have been held meanwhile, and its name given to another one.
            use.of(Objects.requireNonNullElse(held, file));
        }
    }

    void movedTo(Path newPath) {
        path = newPath;
    }

    Path path() {
        return path;
    }

    synchronized void close() throws IOException {
        var open = held;
        if (open != null) {
            held = null;
            open.close();
        }
    }
}
