package io.moldau.log.piece;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Two replicas of eight batches, each of another producer. The uploader's second segment has the offsets 2 to 5.
class SegmentPieceTest {
    private static final int CHUNK_BYTES = 200;

    @Test
    void aReplicaWithOtherSegmentsBuildsTheSamePiece() throws Exception {
        try (SegmentSet uploader = replica(Set.of(2, 6));
                SegmentSet other = replica(Set.of(1, 3, 4))) {
            PieceIndex original = SegmentPiece.of(uploader, 1, 2, CHUNK_BYTES, () -> null, () -> {})
                    .index();
            int size = (int) original.size();

            PieceIndex again = Objects.requireNonNull(SegmentPiece.ofRange(other, 2, 6, size, CHUNK_BYTES, () -> null))
                    .index();

            assertThat(again.chunks()).hasSizeGreaterThan(1).isEqualTo(original.chunks());
            assertThat(producers(again)).hasSize(6).isEqualTo(producers(original));
            assertThat(SegmentPiece.ofRange(other, 2, 6, size + 1, CHUNK_BYTES, () -> null))
                    .isNull();
        }
    }

    private static List<Long> producers(PieceIndex index) {
        byte[] snapshot = new byte[index.producerSnapshot().remaining()];
        index.producerSnapshot().get(snapshot);
        return ProducerSnapshot.parse(snapshot, 0, Long.MAX_VALUE).orElseThrow().activeProducers().stream()
                .map(it -> it.producerId())
                .sorted()
                .toList();
    }

    private static SegmentSet replica(Set<Integer> segmentStarts) {
        var time = new MockTime();
        var fixture = new LogFixture(new SimulatedStorage(time, new Random(1)), Path.of("/data"), time);
        for (int offset = 0; offset < 8; offset++) {
            if (segmentStarts.contains(offset)) {
                fixture.log().roll();
            }
            fixture.append(fixture.producerBatch(offset, 0, 0, 1));
        }
        return Objects.requireNonNull(fixture.log().pinSegments());
    }
}
