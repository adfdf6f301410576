package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.space.MarkSettings;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A purge of the trash cannot be undone, so expired segments are deleted first, however deep a shortage is.
class CleanupBeforePurgeTest {

    private static final Path DATA = Path.of("/data");
    private static final Path FILLER = Path.of("/filler");
    private static final MarkSettings MARKS = new MarkSettings(1_000_000, 500_000, 0);

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, DATA, time);
    private final DirectorySpace space = fixture.dirs().spaces().getFirst();

    @BeforeEach
    void writeASegment() {
        fixture.config(LogConfig.DEFAULTS.toBuilder().retentionMs(10_000).build());
        for (int i = 0; i < 4; i++) {
            fixture.append(new BatchBuilder()
                    .append(time.milliseconds(), null, new byte[500_000])
                    .build());
        }
        fixture.log().roll();
        fixture.log().setHighWatermark(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {700_000, 400_000})
    void aShortageThatExpiredSegmentsEndNeverNeedsTheTrash(int freeBytes) throws IOException {
        time.advanceMillis(11_000);
        leaveFree(freeBytes);

        assertThat(needsTrashAt(0)).isFalse();
        fixture.dirs().runMaintenance(time.milliseconds());
        assertThat(space.needsTrash()).as("before the next check of the disk").isFalse();
        assertThat(needsTrashAt(100)).isFalse();
        assertThat(space.level()).isEqualTo(SpaceLevel.AMPLE);

        leaveFree(freeBytes);
        assertThat(needsTrashAt(60_000)).as("the next shortage waits again").isFalse();
    }

    @Test
    void aFailedWriteWaitsForThatToo() throws IOException {
        time.advanceMillis(11_000);
        leaveFree(100_000);
        var _ = space.ranOut(new IOException("No space left on device"));

        assertThat(needsTrashAt(0)).isFalse();
        fixture.dirs().runMaintenance(time.milliseconds());
        for (long nowMs = 100; nowMs <= 2_000; nowMs += 100) {
            assertThat(needsTrashAt(nowMs)).isFalse();
        }
        assertThat(space.level()).isEqualTo(SpaceLevel.AMPLE);
    }

    @Test
    void withoutExpiredSegmentsItIsNeededAfterOneRound() throws IOException {
        leaveFree(700_000);
        space.look(MARKS, 0);

        fixture.dirs().runMaintenance(time.milliseconds());

        assertThat(needsTrashAt(100)).isTrue();
    }

    @Test
    void aRoundBeforeTheMetadataIsLoadedDoesNotCount() throws IOException {
        leaveFree(700_000);
        space.look(MARKS, /* marksKnown= */ false, 0);
        fixture.dirs().runMaintenance(time.milliseconds());
        space.look(MARKS, /* marksKnown= */ false, 100);

        assertThat(needsTrashAt(200)).isFalse();
    }

    @Test
    void maintenanceThatHangsIsAwaitedForFiveSeconds() throws IOException {
        leaveFree(700_000);
        space.look(MARKS, 0);

        assertThat(needsTrashAt(4_999)).isFalse();
        assertThat(needsTrashAt(5_000)).isTrue();
    }

    private boolean needsTrashAt(long nowMs) {
        space.look(MARKS, nowMs);
        return space.needsTrash();
    }

    private void leaveFree(int bytes) throws IOException {
        storage.capacity(5_000_000);
        storage.delete(FILLER);
        storage.replace(FILLER, new byte[(int) storage.usableBytes(DATA) - bytes], true);
    }
}
