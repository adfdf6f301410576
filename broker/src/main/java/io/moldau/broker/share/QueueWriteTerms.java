package io.moldau.broker.share;

import io.moldau.wire.protocol.RawTaggedFields;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;

/// How the write of a work queue relates to the stored state: a tagged field of WriteShareGroupState that is not
/// stored.
///
/// @param continues the leader has seen its queue stored. A group that is deleted and created again gets the same state
///     epoch, so only this keeps the old queue out of the new state.
/// @param truncatedTo the log's end at the load, if the stored state reached beyond it, as after an unclean election;
///     otherwise -1. What is stored from there on is about other records.
public record QueueWriteTerms(boolean continues, long truncatedTo) {

    public static final QueueWriteTerms NONE = new QueueWriteTerms(false, -1);
    public static final QueueWriteTerms CONTINUES = new QueueWriteTerms(true, -1);

    private static final int TAG = QueueTag.TAG + 1;
    private static final int BYTES = 1 + Long.BYTES;

    public static QueueWriteTerms of(List<RawTaggedFields.Field> fields) {
        for (RawTaggedFields.Field field : fields) {
            if (field.tag() == TAG && field.value().length >= BYTES) {
                var value = ByteBuffer.wrap(field.value());
                return new QueueWriteTerms(value.get() != 0, value.getLong());
            }
        }
        return NONE;
    }

    /// @param add the message's `addUnknownTaggedField`
    public void put(BiConsumer<Integer, byte[]> add) {
        add.accept(
                TAG,
                ByteBuffer.allocate(BYTES)
                        .put((byte) (continues ? 1 : 0))
                        .putLong(truncatedTo)
                        .array());
    }
}
