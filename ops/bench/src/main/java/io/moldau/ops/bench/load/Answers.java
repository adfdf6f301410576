package io.moldau.ops.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Cuts small answers out of what a connection brings, in one buffer. Owned by the thread that reads.
final class Answers {

    private static final int LARGEST_BYTES = 16 << 20;

    private final Wire wire;
    private final Reader reader;
    private ByteBuffer in = ByteBuffer.allocateDirect(1 << 14);
    private int begin;

    /// Looks at one answer.
    interface Reader {
        /// @param at where the correlation id is
        void read(ByteBuffer in, int at);
    }

    Answers(Wire wire, Reader reader) {
        this.wire = wire;
        this.reader = reader;
    }

    /// Waits for something to come, and hands on all answers that are complete.
    ///
    /// @return how many, maybe none
    int receive() throws IOException {
        if (begin > 0 && begin == in.position()) {
            in.clear();
            begin = 0;
        } else if (!in.hasRemaining()) {
            makeRoom();
        }
        if (wire.read(in) < 0) {
            throw new EOFException("the node closed the connection");
        }
        int complete = 0;
        while (in.position() - begin >= Integer.BYTES) {
            int size = in.getInt(begin);
            if (size < 0 || size > LARGEST_BYTES) {
                throw new IOException("a response claims to have " + size + " bytes");
            }
            if (in.position() - begin - Integer.BYTES < size) {
                break;
            }
            reader.read(in, begin + Integer.BYTES);
            begin += Integer.BYTES + size;
            complete++;
        }
        return complete;
    }

    private void makeRoom() {
        ByteBuffer rest = in.flip().position(begin);
        // A buffer that holds nothing but the beginning of one answer is too small for it.
        ByteBuffer next = begin > 0 ? in : ByteBuffer.allocateDirect(in.capacity() * 2);
        if (next == in) {
            in.compact();
        } else {
            in = next.put(rest);
        }
        begin = 0;
    }
}
