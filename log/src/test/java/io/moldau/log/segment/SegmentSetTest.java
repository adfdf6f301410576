package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SegmentSetTest {

    private final MockTime time = new MockTime();
    private final LogFixture fixture =
            new LogFixture(new SimulatedStorage(time, new Random(1)), Path.of("/data"), time);
    private final PartitionLog log = fixture.log();

    @BeforeEach
    void twoSegments() {
        fixture.append(fixture.producerBatch(7, 0, 0, 5));
        log.roll();
        fixture.append(fixture.producerBatch(7, 0, 5, 3));
        log.setHighWatermark(8);
    }

    @Test
    void hasTheEpochsEndsAndSnapshotsOfItsMoment() throws IOException {
        try (var set = Objects.requireNonNull(log.pinSegments())) {
            int activeSize = set.segments().getLast().sizeInBytes();
            fixture.append(fixture.producerBatch(7, 0, 8, 1));
            log.beginEpoch(LogFixture.EPOCH + 1);

            assertThat(set.endOf(0)).isEqualTo(5);
            assertThat(set.endOf(1)).isEqualTo(8);
            assertThat(set.sizeOf(1)).isEqualTo(activeSize);
            assertThat(set.leaderEpochs().latestEpoch()).isEqualTo(LogFixture.EPOCH);
            assertThat(set.producerSnapshotBefore(0)).isNull();
            assertThat(ProducerSnapshot.entries(Objects.requireNonNull(set.producerSnapshotBefore(1)))
                            .orElseThrow())
                    .singleElement()
                    .extracting(ProducerSnapshot.Entry::lastOffset)
                    .isEqualTo(4L);
            assertThat(log.hasChangedSince(set)).isFalse();

            log.truncateTo(5);
            assertThat(log.hasChangedSince(set)).isTrue();
        }
    }

    @Test
    void recordsStayReadableAfterRetentionHasDeletedTheirFiles() throws IOException {
        try (var set = Objects.requireNonNull(log.pinSegments())) {
            log.advanceLogStartOffset(5);
            assertThat(log.deleteOldSegments(time.milliseconds())).isEqualTo(1);
            log.deleteDoomedFiles(time.milliseconds());
            log.deleteDoomedFiles(Long.MAX_VALUE - 1);
            assertThat(log.doomedBytes()).isZero();

            assertThat(log.view().localLogStartOffset()).isEqualTo(5);
            assertThat(set.localLogStartOffset()).isZero();
            assertThat(set.segments().getFirst().positionOf(4, set.sizeOf(0), ByteBuffer.allocate(4096)))
                    .isZero();
        }
    }

    @Test
    @SuppressWarnings("deprecation")
    void theReleasedCleaningViewStillWorks() {
        try (var view = Objects.requireNonNull(log.viewForCleaning())) {
            assertThat(view.segments()).hasSize(2);
            assertThat(view.view()).isEqualTo(log.view());
            log.cleaned(view, 5);
            assertThat(log.cleanedUpTo()).isEqualTo(5);
            log.truncateTo(5);
            assertThat(log.hasChangedSince(view)).isTrue();
        }
    }
}
