package io.moldau.ops.parity.protocol;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import tools.jackson.databind.JsonNode;

/// Record batches from JSON, and as text.
final class Batches {

    private Batches() {}

    /// @param json may have `count`, `valueBytes`, `timestamp`, `codec`, `producer`, `epoch`, `sequence`,
    /// `transactional`
    ///     and `corrupt`. Records have no keys, and their timestamps rise by one.
    static MemoryRecords of(JsonNode json) {
        long timestamp = json.path("timestamp").asLong(System.currentTimeMillis());
        SimpleRecord[] records = IntStream.range(0, json.path("count").asInt(1))
                .mapToObj(i -> new SimpleRecord(
                        timestamp + i,
                        Utils.utf8(Integer.toString(i)
                                .repeat(json.path("valueBytes").asInt(1)))))
                .toArray(SimpleRecord[]::new);
        MemoryRecords batch = MemoryRecords.withRecords(
                RecordBatch.MAGIC_VALUE_V2,
                0,
                Compression.of(json.path("codec").asString("none")).build(),
                TimestampType.CREATE_TIME,
                json.path("producer").asLong(-1),
                (short) json.path("epoch").asInt(-1),
                json.path("sequence").asInt(-1),
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                json.path("transactional").asBoolean(),
                records);
        if (json.path("corrupt").asBoolean()) {
            batch.buffer().put(batch.sizeInBytes() - 2, (byte) '!');
        }
        return batch;
    }

    static String describe(MemoryRecords records) {
        var batches = new ArrayList<String>();
        for (RecordBatch batch : records.batches()) {
            batch.ensureValid();
            var text = new StringBuilder("%s %s leader epoch %d producer epoch %d sequence %d%s:"
                    .formatted(
                            batch.compressionType(),
                            batch.timestampType(),
                            batch.partitionLeaderEpoch(),
                            batch.producerEpoch(),
                            batch.baseSequence(),
                            batch.isTransactional() ? " transactional" : ""));
            for (var record : batch) {
                byte[] content = Utils.toArray(batch.isControlBatch() ? record.key() : record.value());
                text.append(" %d@%d=%s"
                        .formatted(
                                record.offset(),
                                record.timestamp(),
                                HexFormat.of().formatHex(content)));
            }
            batches.add(text.toString());
        }
        return batches.toString();
    }
}
