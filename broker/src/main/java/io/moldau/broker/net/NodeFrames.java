package io.moldau.broker.net;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/// Recognises the frames of other nodes by the client id in their header, before the rest has been received.
final class NodeFrames {
    /// A node's client ids are this, its node id and a purpose.
    private static final byte[] PREFIX = "moldau-".getBytes(StandardCharsets.US_ASCII);

    private static final int CLIENT_ID_OFFSET = FrameReceiver.LENGTH_BYTES + RequestDispatcher.SHORTEST_HEADER_BYTES;

    private NodeFrames() {}

    /// Whether the frame at the reader index says that it is a node's. Any client can say so: the caller checks its
    /// rights.
    static boolean claimsNode(ByteBuf buffer) {
        int at = buffer.readerIndex() + CLIENT_ID_OFFSET;
        if (buffer.readableBytes() <= CLIENT_ID_OFFSET + PREFIX.length
                || buffer.getShort(at - Short.BYTES) <= PREFIX.length) {
            return false;
        }
        for (int i = 0; i < PREFIX.length; i++) {
            if (buffer.getByte(at + i) != PREFIX[i]) {
                return false;
            }
        }
        return Character.isDigit(buffer.getByte(at + PREFIX.length));
    }
}
