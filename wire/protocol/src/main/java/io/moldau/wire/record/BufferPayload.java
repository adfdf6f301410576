package io.moldau.wire.record;

import java.nio.ByteBuffer;

/// A [BatchPayload] in memory.
record BufferPayload(ByteBuffer buffer, int start, int size) implements BatchPayload {
    @Override
    public byte get(int position) {
        return buffer.get(start + position);
    }

    @Override
    public void get(int position, byte[] target, int offset, int length) {
        buffer.get(start + position, target, offset, length);
    }
}
