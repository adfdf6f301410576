package io.moldau.ops.records;

import io.moldau.wire.record.Header;
import io.moldau.wire.record.RecordCursor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Finds a text in the key, value and headers of records, whatever the case of ASCII letters. The time is
/// linear in the record's size for every text (Knuth-Morris-Pratt). Immutable.
public final class TextFilter {

    public static final int MOST_BYTES = 1_000;

    private final byte[] wanted;

    /// For each length of a partial match, the longest shorter one that ends at the same byte.
    private final int[] fallback;

    /// @throws IllegalArgumentException if it is too long, or not valid Unicode
    public TextFilter(String text) {
        ByteBuffer bytes = Bytes.ofText(text);
        if (bytes.remaining() > MOST_BYTES) {
            throw new IllegalArgumentException("it has more than " + MOST_BYTES + " bytes");
        }
        wanted = new byte[bytes.remaining()];
        fallback = new int[wanted.length + 1];
        for (int i = 0; i < wanted.length; i++) {
            wanted[i] = lowerCase(bytes.get());
        }
        for (int i = 1; i < wanted.length; i++) {
            fallback[i + 1] = advance(fallback[i], wanted[i]);
        }
    }

    boolean matches(RecordCursor record) {
        if (wanted.length == 0 || isIn(record.value()) || isIn(record.key())) {
            return true;
        }
        if (record.headerCount() > 0) {
            for (Header header : record.record().headers()) {
                if (isIn(header.value()) || isIn(StandardCharsets.UTF_8.encode(header.key()))) {
                    return true;
                }
            }
        }
        return false;
    }

    boolean isIn(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return false;
        }
        int matched = 0;
        for (int at = bytes.position(); at < bytes.limit() && matched < wanted.length; at++) {
            matched = advance(matched, lowerCase(bytes.get(at)));
        }
        return matched == wanted.length;
    }

    private int advance(int matched, byte next) {
        int length = matched;
        while (length > 0 && wanted[length] != next) {
            length = fallback[length];
        }
        return wanted[length] == next ? length + 1 : 0;
    }

    private static byte lowerCase(byte letter) {
        return letter >= 'A' && letter <= 'Z' ? (byte) (letter + ('a' - 'A')) : letter;
    }
}
