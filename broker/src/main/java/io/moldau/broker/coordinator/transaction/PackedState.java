package io.moldau.broker.coordinator.transaction;

import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.ByteBufferWritable;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Set;

/// The state of an idle transactional id as a few bytes, with every field exact. It exists in memory only. Pure.
final class PackedState {
    private PackedState() {}

    /// A completed transaction lists no partitions, unless other software wrote its record.
    static boolean canPack(TransactionState state) {
        return state.status().isIdle() && state.partitions().isEmpty();
    }

    static byte[] pack(TransactionState state) {
        var out = new ByteBufferWritable();
        out.writeVarlong(state.producerId());
        out.writeVarlong(state.updateMs());
        // Differences are short, and an overflow reverses itself when they are read.
        out.writeVarlong(state.previousProducerId() - state.producerId());
        out.writeVarlong(state.nextProducerId());
        out.writeVarlong(state.producerEpoch());
        out.writeVarlong(state.timeoutMs());
        out.writeVarlong(state.status().id());
        out.writeVarlong(state.startMs() - state.updateMs());
        out.writeVarlong(state.clientVersion());
        return out.toByteArray();
    }

    static TransactionState unpack(byte[] packed) {
        var in = new ByteBufferReadable(ByteBuffer.wrap(packed));
        long producerId = in.readVarlong();
        long updateMs = in.readVarlong();
        return new TransactionState(
                producerId,
                in.readVarlong() + producerId,
                in.readVarlong(),
                (short) in.readVarlong(),
                (int) in.readVarlong(),
                Objects.requireNonNull(TransactionStatus.forId((byte) in.readVarlong())),
                Set.of(),
                in.readVarlong() + updateMs,
                updateMs,
                (short) in.readVarlong());
    }
}
