package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.RecordDecoder;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotKey;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotValue;
import io.moldau.broker.coordinator.share.generated.ShareUpdateKey;
import io.moldau.broker.coordinator.share.generated.ShareUpdateValue;
import io.moldau.wire.protocol.ByteBufferReadable;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads the records of `__share_group_state`.
public final class ShareRecordDecoder implements RecordDecoder {

    @Override
    public @Nullable CoordinatorRecord decode(ByteBuffer key, @Nullable ByteBuffer value) {
        var in = new ByteBufferReadable(key);
        short type = in.readShort();
        return switch (type) {
            case ShareRecords.SNAPSHOT ->
                RecordDecoder.decode(type, in, new ShareSnapshotKey(), value, new ShareSnapshotValue());
            case ShareRecords.UPDATE ->
                RecordDecoder.decode(type, in, new ShareUpdateKey(), value, new ShareUpdateValue());
            default -> null;
        };
    }
}
