package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A truncation removes the producer snapshots of the segments that it drops.
class TruncatedProducersTest {

    private final MockTime time = new MockTime();
    private final LogFixture fixture =
            new LogFixture(new SimulatedStorage(time, new Random(1)), Path.of("/data"), time);

    @Test
    void theSnapshotAtTheNewEndIsWrittenAgainByTheNextRoll() throws IOException {
        PartitionLog log = fixture.log();
        fixture.append(fixture.producerBatch(7, 0, 0, 1));
        for (int i = 0; i < 2; i++) {
            log.roll();
            fixture.append(fixture.batch(1));
        }

        log.truncateTo(1);
        log.roll();
        fixture.append(fixture.batch(1));

        try (var segments = Objects.requireNonNull(log.pinSegments())) {
            assertThat(segments.producerSnapshotBefore(1)).isNotEmpty();
        }
    }
}
