package io.moldau.log.segment;

import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The aborted transactions whose abort marker is in a segment, in the order of their markers. Each is 34 bytes
/// in the file: version i16 = 0, producerId, firstOffset, lastOffset, lastStableOffset, all i64. Most segments
/// have none, and then there is no file.
///
/// Changed under the log's append lock, read by any thread.
public final class TransactionIndex {

    private static final int ENTRY_BYTES = 34;
    private static final Comparator<Entry> BY_MARKER = Comparator.comparingLong(Entry::lastOffset);

    private final LogStorage storage;
    private volatile Path path;
    private @Nullable LogFile file;
    // Also at first: the process that wrote the file may not have come to it.
    private volatile boolean unforced = true;
    // Null until loaded; replaced, never changed.
    private volatile @Nullable List<Entry> entries;

    // What appends fill. A published list is a view of its beginning, so that an append copies nothing as a rule.
    private Entry[] appended = {};

    /// @param lastStableOffset of the log once this transaction counts as ended
    public record Entry(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {

        long digest() {
            return mix(mix(mix(mix(producerId) ^ firstOffset) ^ lastOffset) ^ lastStableOffset);
        }
    }

    TransactionIndex(LogStorage storage, Path path) {
        this.storage = storage;
        this.path = path;
    }

    /// The sum of numbers that stand for the entries, so that what the files of a log say
    /// altogether can be compared with what they said before.
    ///
    /// @param below only entries whose marker lies below this offset count
    /// @throws CorruptLogException if the file is damaged
    public long digest(long below) throws IOException {
        long sum = 0;
        for (var entry : entries()) {
            if (entry.lastOffset() < below) {
                sum += entry.digest();
            }
        }
        return sum;
    }

    /// A number that shares no bits with that of any similar one.
    public static long mix(long value) {
        long z = value + 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /// In the order of their markers. The list never changes.
    public List<Entry> entries() throws IOException {
        var loaded = entries;
        return loaded != null ? loaded : loadOnce();
    }

    /// Else a reader could put what it has loaded in the place of a list that was appended to meanwhile.
    private synchronized List<Entry> loadOnce() throws IOException {
        var loaded = entries;
        if (loaded == null) {
            loaded = load();
            entries = loaded;
        }
        return loaded;
    }

    /// Those whose marker is at or behind `offset`.
    public List<Entry> entriesFrom(long offset) throws IOException {
        var all = entries();
        if (all.isEmpty()) {
            return all;
        }
        int at = Collections.binarySearch(all, new Entry(0, 0, offset, 0), BY_MARKER);
        return all.subList(at >= 0 ? at : -at - 1, all.size());
    }

    /// Whether the file says what it said when it was read, or what was written to it since. What is served comes from
    /// memory; a start would read the file.
    boolean isUnchanged() throws IOException {
        var known = entries();
        try {
            return load().equals(known) || entries != known;
        } catch (CorruptLogException e) {
            return entries != known;
        }
    }

    private List<Entry> load() throws IOException {
        if (!storage.exists(path)) {
            return List.of();
        }
        return parse(path, storage.readAll(path));
    }

    /// What stands in such a file.
    ///
    /// @throws CorruptLogException if it is damaged
    public static List<Entry> parse(Path path, byte[] bytes) throws IOException {
        var content = ByteBuffer.wrap(bytes);
        if (content.remaining() % ENTRY_BYTES != 0) {
            throw new CorruptLogException("'" + path + "' has a size that is no multiple of " + ENTRY_BYTES);
        }
        var read = new ArrayList<Entry>();
        while (content.hasRemaining()) {
            short version = content.getShort();
            var entry = new Entry(content.getLong(), content.getLong(), content.getLong(), content.getLong());
            if (version != 0
                    || entry.firstOffset() > entry.lastOffset()
                    || (!read.isEmpty() && read.getLast().lastOffset() >= entry.lastOffset())) {
                throw new CorruptLogException("'" + path + "' is damaged at entry " + read.size());
            }
            read.add(entry);
        }
        return List.copyOf(read);
    }

    /// Whether the file is missing or sound, and speaks only of this segment.
    boolean isSound(long baseOffset, long endOffset) throws IOException {
        try {
            for (var entry : entries()) {
                if (entry.lastOffset() < baseOffset || entry.lastOffset() >= endOffset) {
                    return false;
                }
            }
            return true;
        } catch (CorruptLogException e) {
            return false;
        }
    }

    /// Opens the file ahead of an abort marker's write, while a failure still changes nothing.
    public void prepareAppend() throws IOException {
        entries();
        openFile().admitWrite();
    }

    void append(CompletedTransaction aborted, long lastStableOffset) throws IOException {
        var before = entries();
        var entry = new Entry(aborted.producerId(), aborted.firstOffset(), aborted.lastOffset(), lastStableOffset);
        var buffer = ByteBuffer.allocate(ENTRY_BYTES)
                .putShort((short) 0)
                .putLong(entry.producerId())
                .putLong(entry.firstOffset())
                .putLong(entry.lastOffset())
                .putLong(entry.lastStableOffset());
        openFile().write(buffer.flip(), (long) before.size() * ENTRY_BYTES);
        unforced = true;
        int count = before.size();
        // A place that is taken was cut off since, and readers may still see it.
        if (count >= appended.length || appended[count] != null) {
            appended = before.toArray(new Entry[2 * count + 1]);
        }
        appended[count] = entry;
        entries = Collections.unmodifiableList(Arrays.asList(appended).subList(0, count + 1));
    }

    /// Keeps the transactions whose marker lies below `offset`.
    void truncateTo(long offset) throws IOException {
        var kept = entries().stream().filter(e -> e.lastOffset() < offset).toList();
        if (kept.size() < entries().size()) {
            openFile().truncate((long) kept.size() * ENTRY_BYTES);
            unforced = true;
            entries = kept;
        }
    }

    /// Forgets everything, whatever the file holds.
    void reset() throws IOException {
        if (storage.exists(path)) {
            openFile().truncate(0);
            unforced = true;
        }
        entries = List.of();
    }

    void force() throws IOException {
        if (unforced && storage.exists(path)) {
            // First, so that what is written meanwhile is not taken for forced.
            unforced = false;
            try {
                openFile().force();
            } catch (OutOfDescriptorsException e) {
                unforced = true;
                throw e;
            }
        }
    }

    private synchronized LogFile openFile() throws IOException {
        var open = file;
        if (open == null) {
            open = storage.openLongLived(path, LogStorage.Access.CREATE);
            file = open;
        }
        return open;
    }

    void movedTo(Path newPath) {
        path = newPath;
    }

    public Path path() {
        return path;
    }

    synchronized void close() throws IOException {
        var open = file;
        if (open != null) {
            file = null;
            open.close();
        }
    }
}
