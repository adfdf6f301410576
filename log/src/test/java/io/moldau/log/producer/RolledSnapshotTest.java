package io.moldau.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// After the first segment is deleted, only the snapshot of the second has producer 7. A roll does not fsync it.
class RolledSnapshotTest {

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, Path.of("/data"), time);
    private Path snapshot;

    @BeforeEach
    void rollAfterAFlush() {
        fixture.append(fixture.producerBatch(7, 0, 0, 1));
        fixture.log().flushRecords();
        fixture.log().roll();
        snapshot = SegmentFiles.path(fixture.log().directory(), 1, SegmentFiles.PRODUCER_SNAPSHOT);
    }

    @Test
    void deleteRecordsFsyncsIt() throws IOException {
        fixture.log().setHighWatermark(1);
        fixture.log().advanceLogStartOffset(1);

        assertProducerOutlivesAPowerLoss();
    }

    @Test
    void itIsFsyncedAlsoAfterAKill() throws IOException {
        storage.killProcess();
        fixture.reopen().open();
        deleteFirstSegment();

        assertProducerOutlivesAPowerLoss();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoveryRestoresAMissingOne(boolean laterRecords) throws IOException {
        if (laterRecords) {
            fixture.append(fixture.producerBatch(8, 0, 0, 1));
        }
        storage.killProcess();
        storage.delete(snapshot);
        fixture.reopen().open();
        deleteFirstSegment();

        assertProducerOutlivesAPowerLoss();
    }

    @Test
    void recoveryRestoresATornOneWhoseSegmentIsLost() throws IOException {
        storage.killProcess();
        storage.overwrite(snapshot, new byte[3]);
        storage.delete(snapshot.resolveSibling("00000000000000000001.log"));
        fixture.reopen().open();
        fixture.log().roll();
        deleteFirstSegment();

        assertProducerOutlivesAPowerLoss();
    }

    private void deleteFirstSegment() {
        var log = fixture.log();
        log.setHighWatermark(log.logEndOffset());
        log.advanceLogStartOffset(1);
        assertThat(log.deleteOldSegments(time.milliseconds())).isOne();
    }

    private void assertProducerOutlivesAPowerLoss() throws IOException {
        storage.cutPower(Unforced.LOST);
        fixture.reopen().open();

        assertThat(fixture.log().activeProducers())
                .extracting(ActiveProducer::producerId)
                .contains(7L);
    }
}
