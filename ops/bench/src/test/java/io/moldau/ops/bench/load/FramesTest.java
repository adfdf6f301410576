package io.moldau.ops.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.RequestHeaderData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Requests that are written or changed in place, decoded as a node does it.
class FramesTest {

    @Test
    void aReplayedRequestCountsItsSequencesOn() {
        ByteBuffer batch =
                Batches.of(3, 100).compressed(Compression.LZ4).encode(7, new Batches.Producer(5, (short) 1, false));
        var frame = new ProduceFrame("orders", List.of(4, 2), batch, (short) -1, null);

        for (int sent = 0; sent < 3; sent++) {
            ProduceRequestData request = read(frame.next(sent), ApiKey.PRODUCE, ProduceFrame.VERSION, sent);

            assertThat(request.acks()).isEqualTo((short) -1);
            var topic = request.topicData().getFirst();
            assertThat(topic.name()).isEqualTo("orders");
            assertThat(topic.partitionData()).extracting(it -> it.index()).containsExactly(4, 2);
            for (var partition : topic.partitionData()) {
                RecordBatch found = batch((BufferRecords) Objects.requireNonNull(partition.records()));
                assertThat(found.isCrcValid()).isTrue();
                assertThat(found.baseSequence()).isEqualTo(sent * 3);
                assertThat(found.producerId()).isEqualTo(5);
                assertThat(found.records(DecompressionLimits.DEFAULT)).hasSize(3);
            }
        }
    }

    @Test
    void aStampIsTheBeginningOfTheValue() {
        var frame = new ProduceFrame("t", List.of(0), Batches.of(1, 1000).encode(7), (short) 1, null);

        ProduceRequestData request = read(frame.stamped(9, 1234567890123L), ApiKey.PRODUCE, ProduceFrame.VERSION, 9);

        var partition = request.topicData().getFirst().partitionData().getFirst();
        RecordBatch found = batch((BufferRecords) Objects.requireNonNull(partition.records()));
        assertThat(found.isCrcValid()).isTrue();
        ByteBuffer value = Objects.requireNonNull(
                found.records(DecompressionLimits.DEFAULT).getFirst().value());
        assertThat(value.remaining()).isEqualTo(1000);
        assertThat(value.getLong(value.position())).isEqualTo(1234567890123L);
    }

    @Test
    void aFetchNamesWhatChanged() {
        var load = FetchLoad.of("orders").partitionMaxBytes(77).onlyCommitted();
        var positions = new Positions(List.of(0, 2), new long[] {10, 0, 30});
        var frame = new FetchFrame(load, 2);

        FetchRequestData first = read(frame.next(0, 0, positions), ApiKey.FETCH, FetchFrame.VERSION, 0);
        assertThat(positions.advance(2, 33)).isEqualTo(3);
        assertThat(positions.advance(2, 32)).as("known already").isZero();
        FetchRequestData second = read(frame.next(99, 1, positions), ApiKey.FETCH, FetchFrame.VERSION, 1);
        FetchRequestData third = read(frame.next(99, 2, positions), ApiKey.FETCH, FetchFrame.VERSION, 2);

        assertThat(first.isolationLevel()).isEqualTo((byte) 1);
        assertThat(first.replicaId()).isEqualTo(-1);
        var topic = first.topics().getFirst();
        assertThat(topic.topic()).isEqualTo("orders");
        assertThat(topic.partitions()).extracting(it -> it.fetchOffset()).containsExactly(10L, 30L);
        assertThat(topic.partitions())
                .allSatisfy(it -> assertThat(it.partitionMaxBytes()).isEqualTo(77));
        assertThat(second.sessionId()).isEqualTo(99);
        assertThat(second.sessionEpoch()).isEqualTo(1);
        assertThat(second.topics().getFirst().partitions()).singleElement().satisfies(it -> {
            assertThat(it.partition()).isEqualTo(2);
            assertThat(it.fetchOffset()).isEqualTo(33);
        });
        assertThat(third.topics()).isEmpty();
    }

    private static RecordBatch batch(BufferRecords records) {
        return RecordBatch.at(records.buffer());
    }

    @SuppressWarnings("unchecked") // the API says which class it is
    private static <M extends Message> M read(ByteBuffer frame, ApiKey api, short version, int correlationId) {
        assertThat(frame.getInt()).isEqualTo(frame.remaining());
        var in = new ByteBufferReadable(frame);
        var header = new RequestHeaderData(in, api.requestHeaderVersion(version));
        assertThat(header.requestApiKey()).isEqualTo(api.id());
        assertThat(header.requestApiVersion()).isEqualTo(version);
        assertThat(header.correlationId()).isEqualTo(correlationId);
        Message message = api.newRequest();
        message.read(in, version);
        assertThat(in.remaining()).isZero();
        return (M) message;
    }
}
