package io.moldau.log.clean;

import io.moldau.wire.record.RecordScan;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/// The key of the record that is being read, in a bounded form: its bytes if it is short, otherwise their SHA-256. A
/// first byte tells the two forms apart. Reusable; not for use by several threads.
final class RecordKey implements RecordScan.KeySink {
    private static final int LONGEST_PLAIN = 1024;
    private static final byte PLAIN = 0;
    private static final byte HASHED = 1;

    private final ByteBuffer bytes = ByteBuffer.allocate(1 + LONGEST_PLAIN);
    private final MessageDigest digest = OffsetMap.sha256();
    private boolean hashed;

    /// Reads the rest of the record.
    ///
    /// @return null if it has no key; valid until the next call
    @Nullable
    ByteBuffer of(RecordScan record) {
        bytes.clear().put(PLAIN);
        hashed = false;
        record.readBody(this);
        if (hashed) {
            bytes.clear().put(HASHED).put(digest.digest());
        }
        return record.hasKey() ? bytes.flip() : null;
    }

    @Override
    public void accept(byte[] piece, int offset, int length) {
        if (!hashed && length > bytes.remaining()) {
            hashed = true;
            digest.reset();
            digest.update(bytes.flip());
        }
        if (hashed) {
            digest.update(piece, offset, length);
        } else {
            bytes.put(piece, offset, length);
        }
    }
}
