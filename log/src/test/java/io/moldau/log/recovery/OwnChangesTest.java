package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The damage check accepts every way in which the node itself replaces segment files, at whichever step it crashes.
@StagesFaults
@RunsIn(Part.CI)
class OwnChangesTest {

    private static final long FAR = 5_000_000_000L;
    private static final LogConfig CONFIG = LogConfig.DEFAULTS.toBuilder()
            .compact(true)
            .minCleanableDirtyRatio(0.01)
            .fileDeleteDelayMs(0)
            .build();

    /// A state that the journal has saved, and a change of the files that follows it.
    enum Change {
        START_INSIDE_A_BATCH(it -> it.log().truncateFullyAndStartAt(15), it -> follow(it, 10, 20)),
        FIRST_BATCH_FAR_AHEAD(it -> it.log().truncateFullyAndStartAt(15), it -> follow(it, FAR, FAR + 10)),
        BATCH_FAR_AHEAD_AFTER_A_ROLL(OwnChangesTest::threeSegments, it -> follow(it, FAR)),
        RESTART_BELOW_THE_START(OwnChangesTest::threeSegments, it -> it.log().truncateFullyAndStartAt(50)),
        RESTART_AT_THE_START(OwnChangesTest::threeSegments, it -> it.log().truncateTo(100)),
        RESTART_BEYOND_THE_END(OwnChangesTest::threeSegments, it -> it.log().truncateFullyAndStartAt(500)),
        TRUNCATE(OwnChangesTest::threeSegments, it -> it.log().truncateTo(110)),
        DELETE_RECORDS(OwnChangesTest::threeSegments, it -> deleteBefore(it, 125)),
        DELETE_RECORDS_NOT_YET_FLUSHED(OwnChangesTest::threeSegments, it -> {
            follow(it, 130, 140);
            deleteBefore(it, 145);
        }),
        COMPACT(
                OwnChangesTest::threeSegments,
                it -> it.dirs().cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), CleaningPace.UNBOUNDED));

        @SuppressWarnings("ImmutableEnumChecker") // Stateless lambdas.
        private final Consumer<LogFixture> before;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Consumer<LogFixture> change;

        Change(Consumer<LogFixture> before, Consumer<LogFixture> change) {
            this.before = before;
            this.change = change;
        }
    }

    private final MockTime time = new MockTime();

    /// Appends batches of ten records as a follower.
    private static void follow(LogFixture it, long... baseOffsets) {
        for (long baseOffset : baseOffsets) {
            ByteBuffer batch = it.batch(10);
            RecordBatch.at(batch).setBaseOffset(baseOffset);
            RecordBatch.at(batch).setPartitionLeaderEpoch(LogFixture.EPOCH);
            it.log().appendAsFollower(batch);
        }
        it.log().setHighWatermark(it.log().logEndOffset());
    }

    private static void threeSegments(LogFixture it) {
        it.log().truncateFullyAndStartAt(100);
        for (long base = 100; base < 130; base += 10) {
            follow(it, base);
            it.log().roll();
        }
    }

    private static void deleteBefore(LogFixture it, long offset) {
        it.log().advanceLogStartOffset(offset);
        it.log().deleteOldSegments(it.time().milliseconds());
        it.log().deleteDoomedFiles(it.time().milliseconds());
    }

    private LogFixture saved(SimulatedStorage storage, Consumer<LogFixture> state) {
        var it = new LogFixture(storage, Path.of("/data"), time).config(CONFIG);
        state.accept(it);
        it.dirs().flushAll();
        it.dirs().checkpoint();
        return it;
    }

    @ParameterizedTest
    @EnumSource
    void theLogOpensAfterACrashAtAnyStep(Change change) {
        for (int step = 1; crashesAt(step, change, null); step++) {
            for (Unforced unforced : Unforced.values()) {
                crashesAt(step, change, unforced);
            }
        }
        for (Unforced unforced : Unforced.values()) {
            crashesAt(Integer.MAX_VALUE, change, unforced);
        }
    }

    /// @param powerCut null for a killed process
    /// @return whether the change and the checkpoint after it have that many steps
    private boolean crashesAt(int step, Change change, @Nullable Unforced powerCut) {
        var storage = new SimulatedStorage(time, new Random(step));
        var it = saved(storage, change.before);
        storage.crashAt(step);
        try {
            change.change.accept(it);
            it.dirs().checkpoint();
        } catch (RuntimeException e) {
            if (!storage.hasCrashed()) {
                throw e;
            }
        }
        boolean crashed = storage.hasCrashed();
        if (powerCut == null) {
            storage.killProcess();
        } else {
            storage.cutPower(powerCut);
        }
        // The second start must accept what the first one has repaired.
        for (int start = 1; start <= 2; start++) {
            PartitionLog log = it.reopen();
            assertThat(log.refusal())
                    .as("step %d, power cut %s, start %d", step, powerCut, start)
                    .isNull();
            log.open();
            storage.killProcess();
        }
        return crashed;
    }

    @Test
    void aReplicaThatStartsInsideABatchKeepsItsRecordsAfterAKill() {
        var storage = new SimulatedStorage(time, new Random(1));
        var it = saved(storage, Change.START_INSIDE_A_BATCH.before);
        follow(it, 10, 20);
        storage.killProcess();

        var log = it.reopen();

        assertThat(log.logStartOffset()).isEqualTo(15);
        assertThat(log.logEndOffset()).isEqualTo(30);
    }

    @Test
    void aRefusalDoesNotAdviseDeletingTheLog() throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var it = saved(storage, OwnChangesTest::threeSegments);
        Path first = SegmentFiles.path(it.log().directory(), 100, SegmentFiles.LOG);
        storage.killProcess();
        storage.delete(first);

        assertThatThrownBy(() -> it.reopen().open())
                .hasMessageContaining("Do not delete the partition's directory")
                .hasMessageNotContaining("or delete");
    }
}
