package io.moldau.broker.api.data;

import io.moldau.broker.coordinator.group.GroupRecordDecoder;
import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.coordinator.runtime.RecordDecoder;
import io.moldau.broker.coordinator.share.ShareRecordDecoder;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.coordinator.transaction.TransactionRecordDecoder;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.common.Errors;
import io.moldau.log.append.Rejection;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks what an administrator's client produces to an internal topic. One record that the coordinator cannot decode
/// would keep its shard from ever loading again.
public final class InternalRecords {

    private static final DecompressionLimits LIMITS = DecompressionLimits.of(4 << 20);

    private static final Map<String, RecordDecoder> DECODERS = Map.of(
            OffsetsTopic.NAME, new GroupRecordDecoder(),
            TransactionsTopic.NAME, new TransactionRecordDecoder(),
            ShareStateTopic.NAME, new ShareRecordDecoder());

    private InternalRecords() {}

    /// @return null if no coordinator loads the topic
    public static @Nullable RecordDecoder decoder(String topic) {
        return DECODERS.get(topic);
    }

    /// May decompress, so not for an event loop.
    ///
    /// @return null if the topic is not internal, or its coordinator can decode every record
    static @Nullable Rejection check(String topic, ByteBuffer records) {
        RecordDecoder decoder = DECODERS.get(topic);
        if (decoder == null) {
            return null;
        }
        try {
            var batches = new RecordBatches(records.duplicate());
            while (batches.tryNext() == RecordBatches.Step.BATCH) {
                try (var record = batches.batch().cursor(LIMITS)) {
                    while (record.next()) {
                        ByteBuffer key = record.key();
                        if (key == null) {
                            return rejection(topic, "a record has no key");
                        }
                        decoder.decode(key, record.value());
                    }
                }
            }
            return null;
        } catch (MalformedMessageException e) {
            return rejection(topic, String.valueOf(e.getMessage()));
        }
    }

    private static Rejection rejection(String topic, String reason) {
        return new Rejection(
                Errors.INVALID_RECORD,
                "The coordinator of " + topic + " could not load this batch: " + reason
                        + ". Produce only records in its format.");
    }
}
