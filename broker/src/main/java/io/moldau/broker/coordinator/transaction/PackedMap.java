package io.moldau.broker.coordinator.transaction;

import io.moldau.common.Invariant;
import io.moldau.wire.protocol.Varints;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A sorted map of byte strings that has no object for each entry. Owned by its shard.
///
/// Entries lie in pages of exactly their size, and a change replaces its page. A key omits the prefix that it shares
/// with the key before it. Nothing is hashed, so no choice of keys makes a lookup slow.
///
/// An entry is: the length of the shared prefix and that of the value, a byte each; the length of the rest of the key,
/// a varint; the rest of the key; the value.
final class PackedMap {
    private static final int MAX_PAGE_BYTES = 2048;
    private static final int MIN_PAGE_BYTES = MAX_PAGE_BYTES / 4;

    /// Also bounds how much larger the keys are when they are read than they are here.
    private static final int MAX_SHARED_BYTES = 255;

    private static final int MAX_VALUE_BYTES = 255;

    /// The node of the tree, and the headers and padding of two arrays.
    private static final int PAGE_OVERHEAD_BYTES = 80;

    private static final byte[] EMPTY = {};

    /// By the lowest key that each may hold. The first page is never removed, so every key has a page.
    private final TreeMap<byte[], byte[]> pages = new TreeMap<>(Arrays::compareUnsigned);

    private int size;
    private long heapBytes;

    PackedMap() {
        pages.put(EMPTY, EMPTY);
    }

    int size() {
        return size;
    }

    /// What the entries add to the heap of an empty map.
    long heapBytes() {
        return heapBytes;
    }

    byte @Nullable [] get(byte[] key) {
        var cursor = new Cursor(pageOf(key).getValue());
        return cursor.seek(key) ? cursor.value() : null;
    }

    /// @return the previous value
    byte @Nullable [] put(byte[] key, byte[] value) {
        Invariant.check(value.length <= MAX_VALUE_BYTES, "a packed value is too long");
        var page = pageOf(key);
        var cursor = new Cursor(page.getValue());
        byte[] previous = cursor.seek(key) ? cursor.value() : null;
        byte[] added = entry(cursor.sharedWithSought, key, value);
        // A greater key follows the new one from now on, and may share more with it.
        byte[] following = previous != null || cursor.isAtEnd() ? EMPTY : cursor.encode(cursor.sharedWith(key));
        storeOrSplit(page.getKey(), splice(page.getValue(), cursor.start, cursor.end, added, following));
        size += previous == null ? 1 : 0;
        return previous;
    }

    /// @return the previous value
    byte @Nullable [] remove(byte[] key) {
        var page = pageOf(key);
        var cursor = new Cursor(page.getValue());
        if (!cursor.seek(key)) {
            return null;
        }
        byte[] previous = cursor.value();
        int start = cursor.start;
        int shared = cursor.shared;
        byte[] following = cursor.next() ? cursor.encode(Math.min(shared, cursor.shared)) : EMPTY;
        byte[] rest = splice(page.getValue(), start, cursor.end, following, EMPTY);
        size--;
        if (rest.length >= MIN_PAGE_BYTES || page.getKey().length == 0) {
            store(page.getKey(), rest);
        } else {
            // Its range falls to the page before it. Sparse pages would keep much of what expired ids had taken.
            pages.remove(page.getKey());
            heapBytes -= weight(page.getKey(), page.getValue());
            var moved = entries(rest);
            size -= moved.size();
            moved.forEach(entry -> put(entry.getKey(), entry.getValue()));
        }
        return previous;
    }

    /// The entries from this key on, in order, decoded a page at a time. The map must not change meanwhile.
    Stream<Map.Entry<byte[], byte[]>> from(byte[] key) {
        // Not values().stream(), which counts a part of the tree by walking all of it.
        return Stream.iterate(pageOf(key), Objects::nonNull, page -> pages.higherEntry(page.getKey()))
                .flatMap(page -> entries(page.getValue()).stream())
                .dropWhile(entry -> Arrays.compareUnsigned(entry.getKey(), key) < 0);
    }

    private Map.Entry<byte[], byte[]> pageOf(byte[] key) {
        return Objects.requireNonNull(pages.floorEntry(key));
    }

    private void storeOrSplit(byte[] lowest, byte[] page) {
        var cursor = new Cursor(page);
        while (page.length > MAX_PAGE_BYTES && cursor.start < page.length / 2 && cursor.end < page.length) {
            cursor.next();
        }
        if (cursor.start == 0) {
            store(lowest, page);
        } else {
            store(lowest, Arrays.copyOf(page, cursor.start));
            store(cursor.key(), splice(page, 0, cursor.end, cursor.encode(0), EMPTY));
        }
    }

    private void store(byte[] lowest, byte[] page) {
        byte[] replaced = pages.put(lowest, page);
        heapBytes += replaced == null ? weight(lowest, page) : page.length - replaced.length;
    }

    private static long weight(byte[] lowest, byte[] page) {
        return (long) PAGE_OVERHEAD_BYTES + lowest.length + page.length;
    }

    private static List<Map.Entry<byte[], byte[]>> entries(byte[] page) {
        var entries = new ArrayList<Map.Entry<byte[], byte[]>>();
        for (var cursor = new Cursor(page); cursor.next(); ) {
            entries.add(Map.entry(cursor.key(), cursor.value()));
        }
        return entries;
    }

    private static byte[] entry(int shared, byte[] key, byte[] value) {
        int rest = key.length - shared;
        byte[] entry = new byte[2 + Varints.sizeOfUnsigned(rest) + rest + value.length];
        entry[0] = (byte) shared;
        entry[1] = (byte) value.length;
        int at = 2;
        int bits = rest;
        for (; bits > 0x7f; bits >>>= 7) {
            entry[at++] = (byte) (bits | 0x80);
        }
        entry[at++] = (byte) bits;
        System.arraycopy(key, shared, entry, at, rest);
        System.arraycopy(value, 0, entry, at + rest, value.length);
        return entry;
    }

    /// The page with two entries, of which each may be empty, in place of a range.
    private static byte[] splice(byte[] page, int from, int to, byte[] first, byte[] second) {
        int tailAt = from + first.length + second.length;
        byte[] result = Arrays.copyOf(page, tailAt + page.length - to);
        System.arraycopy(first, 0, result, from, first.length);
        System.arraycopy(second, 0, result, from + first.length, second.length);
        System.arraycopy(page, to, result, tailAt, page.length - to);
        return result;
    }

    /// Reads a page from its beginning.
    private static final class Cursor {
        private final byte[] page;

        /// Of the current entry.
        private byte[] key = EMPTY;

        private int restStart;
        private int valueStart;

        /// The range of the current entry; empty before the first and after the last.
        int start;

        int end;
        int shared;

        /// After [#seek]: what the sought key shares with the entry before the current one.
        int sharedWithSought;

        Cursor(byte[] page) {
            this.page = page;
        }

        boolean isAtEnd() {
            return start == page.length;
        }

        boolean next() {
            boolean found = skip();
            if (found) {
                readKey(key);
            }
            return found;
        }

        /// Moves on without reading the key.
        private boolean skip() {
            start = end;
            if (isAtEnd()) {
                return false;
            }
            shared = page[start] & 0xff;
            int at = start + 2;
            int rest = 0;
            int shift = 0;
            do {
                rest |= (page[at] & 0x7f) << shift;
                shift += 7;
            } while (page[at++] < 0);
            restStart = at;
            valueStart = at + rest;
            end = valueStart + (page[start + 1] & 0xff);
            return true;
        }

        private void readKey(byte[] withSamePrefix) {
            key = Arrays.copyOf(withSamePrefix, shared + valueStart - restStart);
            System.arraycopy(page, restStart, key, shared, valueStart - restStart);
        }

        /// Moves to the first entry that is not less than the key, or to the end.
        ///
        /// @return whether it has that key
        boolean seek(byte[] sought) {
            while (skip()) {
                // This key continues as the previous one did where that was less than the sought key.
                if (shared > sharedWithSought) {
                    continue;
                }
                int order = Arrays.compareUnsigned(page, restStart, valueStart, sought, shared, sought.length);
                if (order >= 0) {
                    readKey(sought);
                    return order == 0;
                }
                int more = Arrays.mismatch(page, restStart, valueStart, sought, shared, sought.length);
                sharedWithSought = Math.min(shared + more, MAX_SHARED_BYTES);
            }
            return false;
        }

        /// @param other differs from the current key
        int sharedWith(byte[] other) {
            return Math.min(Arrays.mismatch(key, other), MAX_SHARED_BYTES);
        }

        byte[] key() {
            return key;
        }

        byte[] value() {
            return Arrays.copyOfRange(page, valueStart, end);
        }

        /// The current entry, to follow one with which it shares so many bytes.
        byte[] encode(int sharedBytes) {
            return entry(sharedBytes, key(), value());
        }
    }
}
