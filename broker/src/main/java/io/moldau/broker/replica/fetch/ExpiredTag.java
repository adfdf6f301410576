package io.moldau.broker.replica.fetch;

import io.moldau.wire.message.FetchResponseData.PartitionData;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsPartition;
import io.moldau.wire.protocol.RawTaggedFields;
import java.nio.ByteBuffer;
import java.util.List;

/// The tagged field that has [io.moldau.log.PartitionLog#expiredBelow]. A leader sends it to a follower that fetches
/// below it, and a replica to the source of a repair. Earlier releases ignore it.
public final class ExpiredTag {

    /// The first version of Fetch that has tagged fields.
    public static final short LOWEST_VERSION = 12;

    /// Far above Kafka's tags.
    private static final int TAG = 10_000;

    private ExpiredTag() {}

    /// Adds nothing for 0.
    public static void put(PartitionData data, long offset) {
        if (offset > 0) {
            data.addUnknownTaggedField(TAG, bytes(offset));
        }
    }

    public static void put(ListOffsetsPartition partition, long offset) {
        partition.addUnknownTaggedField(TAG, bytes(offset));
    }

    private static byte[] bytes(long offset) {
        return ByteBuffer.allocate(Long.BYTES).putLong(offset).array();
    }

    /// 0 if the response has none.
    static long of(PartitionData data) {
        return Math.max(of(data.unknownTaggedFields()), 0);
    }

    /// -1 if the request has none.
    public static long of(ListOffsetsPartition partition) {
        return of(partition.unknownTaggedFields());
    }

    private static long of(List<RawTaggedFields.Field> fields) {
        if (fields.isEmpty()) {
            return -1;
        }
        for (RawTaggedFields.Field field : fields) {
            if (field.tag() == TAG && field.value().length == Long.BYTES) {
                return ByteBuffer.wrap(field.value()).getLong();
            }
        }
        return -1;
    }
}
