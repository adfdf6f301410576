package io.moldau.broker.share;

import com.google.protobuf.ByteString;
import io.moldau.wire.protocol.RawTaggedFields;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.BiConsumer;

/// The tagged field that carries a [QueueState] in WriteShareGroupState, ReadShareGroupState and the records of
/// `__share_group_state`, from level 4 on. The coordinator reads only its sequence.
public final class QueueTag {

    /// Far above Kafka's tags.
    public static final int TAG = 10_000;

    private QueueTag() {}

    /// Empty if the message has none.
    public static ByteString of(List<RawTaggedFields.Field> fields) {
        for (RawTaggedFields.Field field : fields) {
            if (field.tag() == TAG) {
                return ByteString.copyFrom(field.value());
            }
        }
        return ByteString.EMPTY;
    }

    /// @param add the message's `addUnknownTaggedField`
    public static void put(ByteString state, BiConsumer<Integer, byte[]> add) {
        if (!state.isEmpty()) {
            add.accept(TAG, state.toByteArray());
        }
    }

    public static boolean isNewer(ByteString state, ByteString than) {
        return sequence(state) > sequence(than);
    }

    private static long sequence(ByteString state) {
        return state.size() <= Long.BYTES
                ? -1
                : state.substring(1, 1 + Long.BYTES)
                        .asReadOnlyByteBuffer()
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .getLong();
    }
}
