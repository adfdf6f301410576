package io.moldau.ops.bench.load;

import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One Produce request in direct memory, to be sent again and again. Owned by the thread that sends it.
///
/// Version 7: its answers have a layout in which errors are found without decoding.
final class ProduceFrame {

    static final short VERSION = 7;
    private static final int TIMEOUT_MS = 30_000;

    /// Index of the partition and length of the records, before each batch.
    private static final int BEFORE_BATCH = 8;

    private final ByteBuffer frame;
    private final int batchBytes;
    private final RecordBatch[] batches;
    private final int recordsPerBatch;
    private final boolean sequenced;
    private int sequence;

    /// @param batch as [Batches] encodes it
    ProduceFrame(String topic, List<Integer> partitions, ByteBuffer batch, short acks, @Nullable String transaction) {
        frame = Frames.direct(ApiKey.PRODUCE, VERSION, data(topic, partitions, batch, acks, transaction));
        batchBytes = batch.remaining();
        batches = new RecordBatch[partitions.size()];
        for (int i = 0; i < batches.length; i++) {
            // The last batch ends where the request does.
            int at = frame.limit() - (batches.length - i) * (BEFORE_BATCH + batchBytes) + BEFORE_BATCH;
            batches[i] = new RecordBatch().wrap(frame, at);
        }
        recordsPerBatch = batches[0].recordCount();
        sequenced = batches[0].hasProducerId();
    }

    /// One batch for each of these partitions.
    static ProduceRequestData data(
            String topic, List<Integer> partitions, ByteBuffer batch, short acks, @Nullable String transaction) {
        return new ProduceRequestData()
                .setAcks(acks)
                .setTimeoutMs(TIMEOUT_MS)
                .setTransactionalId(transaction)
                .setTopicData(List.of(topicData(topic, partitions, batch)));
    }

    static TopicProduceData topicData(String topic, List<Integer> partitions, ByteBuffer batch) {
        return new TopicProduceData()
                .setName(topic)
                .setPartitionData(partitions.stream()
                        .map(index -> new PartitionProduceData().setIndex(index).setRecords(HeapRecords.of(batch)))
                        .toList());
    }

    /// The request to send next. Its sequences follow those of the one before, if the producer has an id.
    ByteBuffer next(int correlationId) {
        Frames.setCorrelationId(frame, correlationId);
        if (sequenced) {
            for (RecordBatch batch : batches) {
                frame.putInt(batch.position() + RecordBatch.BASE_SEQUENCE_OFFSET, sequence);
                writeChecksum(batch);
            }
            sequence = RecordBatch.sequenceAfter(sequence, recordsPerBatch);
        }
        return frame.rewind();
    }

    /// The same with a number in the first eight bytes of the value of each batch's only record.
    ByteBuffer stamped(int correlationId, long stamp) {
        for (RecordBatch batch : batches) {
            frame.putLong(batch.position() + Stamps.at(frame, batch.position()), stamp);
            writeChecksum(batch);
        }
        return next(correlationId);
    }

    private void writeChecksum(RecordBatch batch) {
        frame.putInt(batch.position() + RecordBatch.CRC_OFFSET, (int) batch.computeCrc());
    }

    int batchCount() {
        return batches.length;
    }

    int batchBytes() {
        return batchBytes;
    }

    int recordsPerBatch() {
        return recordsPerBatch;
    }
}
