package io.moldau.broker.peer;

import io.moldau.wire.message.FetchResponseData.PartitionData;
import io.moldau.wire.protocol.RawTaggedFields;
import java.nio.ByteBuffer;

/// The tagged field in which a broker sends [io.moldau.log.PartitionLog#expiredBelow] to a follower, a repair or a
/// backup that fetches below it. Earlier releases ignore it.
public final class ExpiredTag {

    /// The first version of Fetch that has tagged fields.
    public static final short LOWEST_VERSION = 12;

    /// Far above Kafka's tags.
    private static final int TAG = 10_000;

    private ExpiredTag() {}

    /// Adds nothing for 0.
    public static void put(PartitionData data, long offset) {
        if (offset > 0) {
            data.addUnknownTaggedField(
                    TAG, ByteBuffer.allocate(Long.BYTES).putLong(offset).array());
        }
    }

    /// 0 if the response has none.
    public static long of(PartitionData data) {
        if (data.unknownTaggedFields().isEmpty()) {
            return 0;
        }
        for (RawTaggedFields.Field field : data.unknownTaggedFields()) {
            if (field.tag() == TAG && field.value().length == Long.BYTES) {
                return ByteBuffer.wrap(field.value()).getLong();
            }
        }
        return 0;
    }
}
