package io.moldau.broker.telemetry;

import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimitException;
import java.nio.ByteBuffer;

/// Reads what a client pushed. Pure; takes memory in proportion to the limit, whatever the bytes say.
public final class PushedMetrics {

    /// Names repeat, and a push of Kafka's Java client shrinks to a fifth or less.
    private static final int EXPANSION = 8;

    private PushedMetrics() {}

    /// @param maxBytes `telemetry.max.bytes`; unpacked it may be [eight][#EXPANSION] times as much
    /// @param wanted what else is in it is skipped
    /// @throws DecompressionLimitException if it is more
    /// @throws MalformedMessageException if it is neither compressed as it says nor OTLP metrics
    public static ClientMetrics read(byte[] bytes, Compression compression, int maxBytes, Wanted wanted) {
        int limit = (int) Math.min(Integer.MAX_VALUE / 2, (long) EXPANSION * maxBytes);
        return OtlpReader.read(compression.decompress(ByteBuffer.wrap(bytes), limit), wanted::includes);
    }
}
