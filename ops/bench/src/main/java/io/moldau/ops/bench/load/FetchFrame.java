package io.moldau.ops.bench.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Writes Fetch requests of version 11 into one buffer, for the partitions that changed since the last one (KIP-227).
/// Owned by the thread that fetches.
final class FetchFrame {

    static final short VERSION = 11;
    private static final short FETCH = 1;
    private static final int BYTES_PER_PARTITION = 4 + 4 + 8 + 8 + 4;
    private static final int ROOM_FOR_THE_REST = 512;

    private final FetchLoad load;
    private final byte[] topic;
    private final byte[] client = Frames.CLIENT.getBytes(StandardCharsets.UTF_8);
    private final ByteBuffer out;
    private int correlationId;

    /// @param partitions at most so many in one request
    FetchFrame(FetchLoad load, int partitions) {
        this.load = load;
        this.topic = load.topic().getBytes(StandardCharsets.UTF_8);
        this.out = ByteBuffer.allocateDirect(ROOM_FOR_THE_REST + partitions * BYTES_PER_PARTITION);
    }

    ByteBuffer next(int sessionId, int sessionEpoch, Positions positions) {
        out.clear().putInt(0);
        out.putShort(FETCH).putShort(VERSION).putInt(correlationId++);
        putText(client);
        out.putInt(-1).putInt(load.maxWaitMs()).putInt(load.minBytes()).putInt(load.maxBytes());
        out.put((byte) (load.readCommitted() ? 1 : 0));
        out.putInt(sessionId).putInt(sessionEpoch);
        int changed = positions.changedCount();
        out.putInt(changed == 0 ? 0 : 1);
        if (changed > 0) {
            putText(topic);
            out.putInt(changed);
            for (int i = 0; i < positions.count(); i++) {
                if (positions.takeChanged(i)) {
                    // No leader epoch is known; only followers say where their logs begin.
                    out.putInt(positions.partition(i))
                            .putInt(-1)
                            .putLong(positions.offset(i))
                            .putLong(-1);
                    out.putInt(load.partitionMaxBytes());
                }
            }
        }
        // Nothing is forgotten, and there is no rack.
        out.putInt(0).putShort((short) 0);
        return out.putInt(0, out.position() - Integer.BYTES).flip();
    }

    private void putText(byte[] text) {
        out.putShort((short) text.length).put(text);
    }
}
