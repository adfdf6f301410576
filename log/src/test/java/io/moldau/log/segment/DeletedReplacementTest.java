package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// An operator frees disk space by deleting the `.cleaned` file of a running compaction.
class DeletedReplacementTest {

    @Test
    void theOldSegmentStays() throws IOException {
        var time = new MockTime();
        var disk = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(disk, Path.of("/data"), time);
        fixture.append(new BatchBuilder()
                .append(time.milliseconds(), null, new byte[10])
                .build());
        PartitionLog log = fixture.log();
        log.roll();
        log.setHighWatermark(1);

        try (SegmentSet view = Objects.requireNonNull(log.pinSegments())) {
            LogSegment cleaned = log.createCleaned(0);
            disk.delete(cleaned.path());

            assertThat(log.replace(view, List.of(view.segments().getFirst()), cleaned))
                    .isFalse();
            cleaned.discardCleaned();
        }

        fixture.dirs().close();
        assertThat(LogFixture.batches(fixture.reopen())).hasSize(1);
    }
}
