package io.moldau.ops.bench.load;

import io.moldau.wire.message.RequestHeaderData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;

/// Whole requests in direct memory, their length first. Functions.
final class Frames {

    static final String CLIENT = "moldau-bench";
    private static final int CORRELATION_ID_AT = 8;

    private Frames() {}

    static ByteBuffer direct(ApiKey api, short version, Message body) {
        var out = new ByteBufferWritable(1 << 16);
        out.writeInt(0);
        new RequestHeaderData()
                .setRequestApiKey(api.id())
                .setRequestApiVersion(version)
                .setClientId(CLIENT)
                .write(out, api.requestHeaderVersion(version));
        body.write(out, version);
        ByteBuffer frame =
                ByteBuffer.allocateDirect(out.size()).put(out.toByteBuffer()).flip();
        return frame.putInt(0, out.size() - Integer.BYTES);
    }

    static void setCorrelationId(ByteBuffer frame, int correlationId) {
        frame.putInt(CORRELATION_ID_AT, correlationId);
    }
}
