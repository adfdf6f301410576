package io.moldau.wire.record;

import java.nio.ByteBuffer;

/// The bytes of a batch that follow its header, in memory or in a file. Positions count from the first of them.
///
/// An implementation over a file throws [java.io.UncheckedIOException] if it cannot be read.
public interface BatchPayload {
    int size();

    byte get(int position);

    void get(int position, byte[] target, int offset, int length);

    /// A big-endian int.
    default int getInt(int position) {
        return get(position) << 24
                | (get(position + 1) & 0xFF) << 16
                | (get(position + 2) & 0xFF) << 8
                | (get(position + 3) & 0xFF);
    }

    /// The bytes between the buffer's position and limit.
    static BatchPayload of(ByteBuffer bytes) {
        return new BufferPayload(bytes, bytes.position(), bytes.remaining());
    }
}
