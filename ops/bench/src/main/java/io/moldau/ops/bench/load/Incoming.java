package io.moldau.ops.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/// What a connection brings, in one small buffer: looked at where that is needed, the rest thrown away. Owned by the
/// thread that reads.
final class Incoming {

    /// Small enough to stay in a processor's cache.
    private static final int CAPACITY = 256 << 10;

    private final Wire wire;
    private final ByteBuffer in = ByteBuffer.allocateDirect(CAPACITY).limit(0);

    Incoming(Wire wire) {
        this.wire = wire;
    }

    /// Waits until so many bytes are there. Absolute reads from the buffer's position on are good until the next call.
    ByteBuffer need(int bytes) throws IOException {
        if (in.remaining() < bytes) {
            in.compact();
            while (in.position() < bytes) {
                read();
            }
            in.flip();
        }
        return in;
    }

    void skip(long bytes) throws IOException {
        long left = bytes;
        while (left > in.remaining()) {
            left -= in.remaining();
            in.clear();
            read();
            in.flip();
        }
        in.position(in.position() + (int) left);
    }

    int takeInt() throws IOException {
        return need(Integer.BYTES).getInt();
    }

    short takeShort() throws IOException {
        return need(Short.BYTES).getShort();
    }

    private void read() throws IOException {
        if (wire.read(in) < 0) {
            throw new EOFException("the node closed the connection");
        }
    }
}
