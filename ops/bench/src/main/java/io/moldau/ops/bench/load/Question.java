package io.moldau.ops.bench.load;

import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/// A connection that asks the same again and again and does not decode the answers. Owned by one thread.
public final class Question implements AutoCloseable {

    private final Wire wire;
    private final Clock clock;
    private final ByteBuffer frame;
    private final Answers answers;
    private int bytes;

    private Question(Wire wire, Clock clock, ByteBuffer frame) {
        this.wire = wire;
        this.clock = clock;
        this.frame = frame;
        this.answers = new Answers(wire, (in, at) -> bytes = in.getInt(at - Integer.BYTES));
    }

    public static Question open(InetSocketAddress node, Clock clock, ApiKey api, short version, Message request)
            throws IOException {
        return new Question(Wire.plain(node), clock, Frames.direct(api, version, request));
    }

    /// @return how long the whole answer took
    public long askNanos() throws IOException {
        long began = clock.nanos();
        wire.write(frame.rewind());
        while (answers.receive() == 0) {
            clock.checkStopped();
        }
        return clock.nanos() - began;
    }

    /// The size of the last answer.
    public int bytes() {
        return bytes;
    }

    @Override
    public void close() {
        wire.close();
    }
}
