package io.moldau.log.segment;

import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.storage.CorruptLogException;
import io.moldau.log.storage.LogFile;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The aborted transactions whose abort marker is in a segment, in the order of their markers. Each is 34 bytes
/// in the file: version i16 = 0, producerId, firstOffset, lastOffset, lastStableOffset, all i64. Most segments
/// have none, and then there is no file.
///
/// Entries are read from the file. Memory holds an [AbortSummary] and, while the log appends to the segment, the
/// newest entries, so that consumers at the end of the log read no file.
///
/// Changed under the log's append lock, read by any thread.
public final class TransactionIndex {

    private static final int ENTRY_BYTES = 34;
    private static final int TAIL_ENTRIES = 32;
    // The JDK reads into a heap buffer through a native one of the same size, which the thread then keeps.
    private static final int READ_BYTES = 1024 * ENTRY_BYTES;
    private static final byte[] NO_BYTES = {};

    private final LogStorage storage;
    private volatile Path path;
    // Open since loading if there are entries, so that it follows renames.
    private volatile @Nullable LogFile file;
    // Also at first: the process that wrote the file may not have come to it.
    private volatile boolean unforced = true;
    // Null until loaded. Replaced under the monitor, together with the change to the file.
    private volatile @Nullable State state;
    private boolean keepsTail;
    private boolean closed;

    /// @param tail the file's last bytes: all entries whose marker is above `tailAbove`
    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    private record State(AbortSummary summary, byte[] tail, long tailAbove) {
        static final State EMPTY = withoutTail(AbortSummary.EMPTY);

        static State withoutTail(AbortSummary summary) {
            return new State(summary, NO_BYTES, summary.lastMarker());
        }

        State plus(Entry entry, byte[] bytes) {
            int dropped = tail.length == TAIL_ENTRIES * ENTRY_BYTES ? ENTRY_BYTES : 0;
            byte[] longer = Arrays.copyOfRange(tail, dropped, tail.length + ENTRY_BYTES);
            System.arraycopy(bytes, 0, longer, longer.length - ENTRY_BYTES, ENTRY_BYTES);
            long above =
                    dropped == 0 ? tailAbove : decode(ByteBuffer.wrap(tail)).lastOffset();
            return new State(summary.plus(entry), longer, above);
        }
    }

    /// @param lastStableOffset of the log once this transaction counts as ended
    public record Entry(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {

        /// No transaction that ends later begins below this offset. A Kafka follower can store a greater last stable
        /// offset: it ignores the same producer's next transaction if that came in the same fetch.
        public long laterBeginFrom() {
            return Math.min(lastStableOffset, lastOffset + 1);
        }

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
    public synchronized long digest(long below) throws IOException {
        var known = state();
        var summary = known.summary();
        if (!summary.hasMarkerFrom(below)) {
            return summary.digest();
        }
        if (below <= summary.firstMarker()) {
            return 0;
        }
        // At most one block is read, however many entries follow.
        long sum = below > known.tailAbove() ? summary.digest() : summary.digestThrough(summary.blockOf(below));
        var block = blockFrom(known, below);
        while (block.hasRemaining()) {
            var entry = decode(block);
            sum -= entry.lastOffset() >= below ? entry.digest() : 0;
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

    /// All entries at once, in the order of their markers. A node uses [#cursor], whose memory is bounded.
    public List<Entry> entries() throws IOException {
        return entriesFrom(Long.MIN_VALUE);
    }

    /// Those of [#entries] whose marker is at or behind `offset`.
    public List<Entry> entriesFrom(long offset) throws IOException {
        var all = new ArrayList<Entry>();
        var cursor = cursor(offset);
        for (var entry = cursor.next(); entry != null; entry = cursor.next()) {
            all.add(entry);
        }
        return List.copyOf(all);
    }

    /// Whether an entry may have its marker at or after `fromOffset` and begin below `upToOffset`. Reads no file
    /// once the index is loaded.
    public boolean mayOverlap(long fromOffset, long upToOffset) throws IOException {
        var summary = state().summary();
        return summary.hasMarkerFrom(fromOffset) && summary.leastFirstOffset() < upToOffset;
    }

    /// The entries whose marker is at or after `offset`, in order.
    public Cursor cursor(long offset) {
        return new Cursor(offset);
    }

    /// Holds one block at a time. For one thread, while others append or truncate.
    public final class Cursor {
        private ByteBuffer block = ByteBuffer.wrap(NO_BYTES);
        private long offset;

        private Cursor(long offset) {
            this.offset = offset;
        }

        /// Null after the last entry.
        ///
        /// @throws CorruptLogException if the file has changed since it was loaded or written
        public @Nullable Entry next() throws IOException {
            while (true) {
                if (!block.hasRemaining()) {
                    block = blockFrom(offset);
                    if (!block.hasRemaining()) {
                        return null;
                    }
                }
                var entry = decode(block);
                if (entry.lastOffset() >= offset) {
                    offset = entry.lastOffset() + 1;
                    return entry;
                }
            }
        }
    }

    private ByteBuffer blockFrom(long offset) throws IOException {
        try {
            return blockFrom(state(), offset);
        } catch (CorruptLogException e) {
            // A concurrent truncation looks the same, and cannot happen under the monitor.
            synchronized (this) {
                return blockFrom(state(), offset);
            }
        }
    }

    /// Consecutive entries that include the first with a marker at or after the offset; empty if there is none.
    private ByteBuffer blockFrom(State known, long offset) throws IOException {
        var summary = known.summary();
        if (!summary.hasMarkerFrom(offset)) {
            return ByteBuffer.wrap(NO_BYTES);
        }
        if (offset > known.tailAbove()) {
            return ByteBuffer.wrap(known.tail());
        }
        var open = file;
        if (open == null) {
            throw new ClosedChannelException();
        }
        int block = summary.blockOf(offset);
        long position = (long) block * summary.blockEntries() * ENTRY_BYTES;
        var bytes = ByteBuffer.allocate(summary.entriesIn(block) * ENTRY_BYTES);
        for (int at = 0; at < bytes.capacity(); at += READ_BYTES) {
            open.read(bytes.slice(at, Math.min(READ_BYTES, bytes.capacity() - at)), position + at);
        }
        long digest = 0;
        while (bytes.hasRemaining()) {
            digest += decode(bytes).digest();
        }
        if (digest != summary.digestOf(block)) {
            throw new CorruptLogException(
                    path,
                    "'" + path + "' is corrupt at or after byte " + position
                            + ". Unless a repair succeeds, restart the node to have it rebuilt from the records.");
        }
        return bytes.flip();
    }

    private static Entry decode(ByteBuffer bytes) {
        bytes.position(bytes.position() + Short.BYTES);
        return new Entry(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
    }

    /// Reads the file once, if that has not happened yet.
    void load() throws IOException {
        state();
    }

    private State state() throws IOException {
        var loaded = state;
        return loaded != null ? loaded : loadOnce();
    }

    private synchronized State loadOnce() throws IOException {
        var loaded = state;
        if (loaded == null) {
            var summary = summarizeFile();
            if (summary.count() > 0 && !closed && file == null) {
                file = storage.openLongLived(path, LogStorage.Access.READ_WRITE);
            }
            loaded = summary.count() == 0 ? State.EMPTY : State.withoutTail(summary);
            state = loaded;
        }
        return loaded;
    }

    /// Whether the file says what it said when it was loaded, or what was written to it since.
    @SuppressWarnings("ReferenceEquality") // Each change publishes a new state.
    boolean isUnchanged() throws IOException {
        var known = state();
        boolean same;
        try {
            var found = summarizeFile();
            same = found.count() == known.summary().count()
                    && found.digest() == known.summary().digest();
        } catch (CorruptLogException e) {
            same = false;
        }
        synchronized (this) {
            return same || state != known;
        }
    }

    private AbortSummary summarizeFile() throws IOException {
        var summary = AbortSummary.EMPTY;
        if (!storage.existsOrThrow(path)) {
            return summary;
        }
        try (var source = storage.open(path, LogStorage.Access.READ)) {
            var bytes = ByteBuffer.allocate(Math.clamp(source.size(), ENTRY_BYTES, READ_BYTES));
            while (source.read(bytes.clear(), (long) summary.count() * ENTRY_BYTES) > 0) {
                requireWholeEntries(path, bytes.flip());
                while (bytes.hasRemaining()) {
                    summary = summary.plus(decodeChecked(path, bytes, summary.count(), summary.lastMarker()));
                }
            }
        }
        return summary;
    }

    /// What stands in such a file.
    ///
    /// @throws CorruptLogException if it is damaged
    public static List<Entry> parse(Path path, byte[] bytes) throws IOException {
        var content = ByteBuffer.wrap(bytes);
        requireWholeEntries(path, content);
        var read = new ArrayList<Entry>();
        while (content.hasRemaining()) {
            long previous = read.isEmpty() ? Long.MIN_VALUE : read.getLast().lastOffset();
            read.add(decodeChecked(path, content, read.size(), previous));
        }
        return List.copyOf(read);
    }

    private static void requireWholeEntries(Path path, ByteBuffer bytes) throws CorruptLogException {
        if (bytes.remaining() % ENTRY_BYTES != 0) {
            throw new CorruptLogException("'" + path + "' has a size that is no multiple of " + ENTRY_BYTES);
        }
    }

    private static Entry decodeChecked(Path path, ByteBuffer bytes, int index, long previousMarker)
            throws CorruptLogException {
        short version = bytes.getShort(bytes.position());
        var entry = decode(bytes);
        if (version != 0 || entry.firstOffset() > entry.lastOffset() || previousMarker >= entry.lastOffset()) {
            throw new CorruptLogException("'" + path + "' is corrupt at entry " + index);
        }
        return entry;
    }

    /// Whether the file is missing or sound, and speaks only of this segment.
    boolean isSound(long baseOffset, long endOffset) throws IOException {
        try {
            var summary = state().summary();
            return summary.count() == 0 || (summary.firstMarker() >= baseOffset && summary.lastMarker() < endOffset);
        } catch (CorruptLogException e) {
            return false;
        }
    }

    /// Opens the file ahead of an abort marker's write, while a failure still changes nothing.
    /// From here to [#releaseMemory] the newest entries stay in memory.
    public synchronized void prepareAppend() throws IOException {
        load();
        keepsTail = true;
        openFile().admitWrite();
    }

    synchronized void append(CompletedTransaction aborted, long lastStableOffset) throws IOException {
        var before = state();
        var entry = new Entry(aborted.producerId(), aborted.firstOffset(), aborted.lastOffset(), lastStableOffset);
        var buffer = ByteBuffer.allocate(ENTRY_BYTES)
                .putShort((short) 0)
                .putLong(entry.producerId())
                .putLong(entry.firstOffset())
                .putLong(entry.lastOffset())
                .putLong(entry.lastStableOffset());
        openFile().write(buffer.flip(), (long) before.summary().count() * ENTRY_BYTES);
        unforced = true;
        state = keepsTail
                ? before.plus(entry, buffer.array())
                : State.withoutTail(before.summary().plus(entry));
    }

    /// Drops the newest entries from memory; for a segment that will not grow any more.
    synchronized void releaseMemory() {
        keepsTail = false;
        var known = state;
        if (known != null && known.tail().length > 0) {
            state = State.withoutTail(known.summary());
        }
    }

    /// Keeps the transactions whose marker lies below `offset`.
    ///
    /// @return whether there were others
    synchronized boolean truncateTo(long offset) throws IOException {
        if (!state().summary().hasMarkerFrom(offset)) {
            return false;
        }
        var kept = AbortSummary.EMPTY;
        var all = cursor(Long.MIN_VALUE);
        for (var entry = all.next(); entry != null && entry.lastOffset() < offset; entry = all.next()) {
            kept = kept.plus(entry);
        }
        openFile().truncate((long) kept.count() * ENTRY_BYTES);
        unforced = true;
        state = State.withoutTail(kept);
        return true;
    }

    /// Forgets everything, whatever the file holds.
    synchronized void reset() throws IOException {
        if (storage.existsOrThrow(path)) {
            openFile().truncate(0);
            unforced = true;
        }
        state = State.EMPTY;
    }

    public void force() throws IOException {
        if (unforced && storage.existsOrThrow(path)) {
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
        closed = true;
        var open = file;
        if (open != null) {
            file = null;
            open.close();
        }
    }
}
