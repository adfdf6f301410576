package io.moldau.s3;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import software.amazon.awssdk.core.exception.RetryableException;

/// Reads response bodies.
final class Downloads {

    private static final int COPY_BYTES = 64 * 1024;

    private Downloads() {}

    /// Fills `target` without moving its position, so that a retry starts at the same place.
    ///
    /// @throws RetryableException if the connection fails, which makes the SDK repeat the request
    static void fill(InputStream body, ByteBuffer target) {
        ByteBuffer into = target.slice();
        byte[] copy = into.hasArray() ? null : new byte[Math.min(into.remaining(), COPY_BYTES)];
        try {
            while (into.hasRemaining()) {
                int read = copy == null
                        ? body.read(into.array(), into.arrayOffset() + into.position(), into.remaining())
                        : body.read(copy, 0, Math.min(copy.length, into.remaining()));
                if (read < 0) {
                    throw new EOFException("the response ended " + into.remaining() + " bytes early");
                } else if (copy == null) {
                    into.position(into.position() + read);
                } else {
                    into.put(copy, 0, read);
                }
            }
        } catch (IOException e) {
            throw RetryableException.create("The download failed", e);
        }
    }
}
