package io.moldau.log.dir;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.scrub.LogScrub;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A deleted file keeps its disk space while it is open, so slow background work must close it.
class DeletedSegmentSpaceTest {

    private static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 1), new TopicPartition("t", 0));
    private static final int SEGMENTS = 5;
    private static final int BATCHES_PER_SEGMENT = 3;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final List<Long> openSegments = new ArrayList<>();
    private final LogDirs dirs;
    private final PartitionLog log;
    private final List<LogSegment> original;

    DeletedSegmentSpaceTest() throws IOException {
        dirs = LogDirs.open(
                List.of(Path.of("/data")), storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        log = write(PARTITION);
        try (var view = requireNonNull(log.pinSegments())) {
            original = view.segments();
        }
    }

    @Test
    void aScrubEndsWhenItsLogIsDeleted() throws IOException {
        new LogScrub(_ -> {
                    dirs.delete(PARTITION.topicPartition());
                    return countOpenSegments();
                })
                .scrub(log);
        countOpenSegments();

        assertThat(openSegments).containsExactly(1L, 0L);
    }

    @Test
    void aScrubContinuesAfterSegmentsThatWereDeleted() throws IOException {
        long bytes = new LogScrub(_ -> {
                    dirs.cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), _ -> true);
                    return countOpenSegments();
                })
                .scrub(log);

        assertThat(openSegments).startsWith(2L, 1L);
        assertThat(bytes).isEqualTo(original.getLast().sizeInBytes());
    }

    @Test
    void aCompactionClosesEachSegmentThatItHasReplaced() {
        dirs.cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), _ -> countOpenSegments());
        countOpenSegments();

        assertThat(openSegments.stream().distinct()).containsExactly(5L, 4L, 3L, 2L, 1L);
    }

    @Test
    void aCompactionNeedsSpaceForOneNewSegmentOnly() {
        storage.capacity(log.view().sizeInBytes() + 500_000);

        dirs.cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), _ -> true);

        assertThat(log.cleanedUpTo()).isEqualTo(original.getLast().baseOffset());
    }

    @Test
    void aCompactionEndsWhenItsLogIsDeleted() {
        dirs.cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), _ -> {
            dirs.delete(PARTITION.topicPartition());
            return countOpenSegments();
        });
        countOpenSegments();

        assertThat(openSegments)
                .as("after one batch, at the end of its scan, and afterwards")
                .containsExactly(5L, 5L, 0L);
    }

    @Test
    void aCompactionUsesTheSpaceThatAnotherLogNoLongerNeeds() {
        var cleaner = new CleanerConfig(1 << 16, 0.9, 1 << 15);
        dirs.cleaner().cleanNext(cleaner, _ -> true);
        PartitionLog second = write(new TopicIdPartition(PARTITION.topicId(), new TopicPartition("t", 1)));
        storage.capacity(
                log.view().sizeInBytes() + log.doomedBytes() + second.view().sizeInBytes() + 100_000);

        dirs.cleaner().cleanNext(cleaner, _ -> true);

        assertThat(second.cleanedUpTo()).isEqualTo(original.getLast().baseOffset());
    }

    @Test
    void aCompactionFreesSpaceThatBecomesScarceWithinASegment() {
        dirs.cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), _ -> true);
        var pace = new SpaceFreeingPace(dirs, log, _ -> true);
        pace.spent(0);
        assertThat(log.doomedBytes()).isPositive();

        storage.capacity(log.view().sizeInBytes() + log.doomedBytes());
        pace.spent(1 << 20);

        assertThat(log.doomedBytes()).isZero();
    }

    @Test
    void aCompactionThatKeepsLackingSpaceSeldomSearchesTheOtherLogs() {
        dirs.cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), _ -> true);
        PartitionLog second = write(new TopicIdPartition(PARTITION.topicId(), new TopicPartition("t", 1)));
        storage.capacity(2 * second.view().sizeInBytes() + log.view().sizeInBytes());
        var pace = new SpaceFreeingPace(dirs, second, _ -> true);
        pace.spent(0);
        log.truncateFullyAndStartAt(100);

        pace.spent(63 << 20);
        assertThat(log.doomedBytes()).isPositive();
        pace.spent(1 << 20);
        assertThat(log.doomedBytes()).isZero();
    }

    @Test
    void aCompactionThatIsStoppingDeletesNothing() {
        dirs.cleaner().cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), _ -> true);
        long removed = log.doomedBytes();
        storage.capacity(log.view().sizeInBytes() + removed);

        assertThat(new SpaceFreeingPace(dirs, log, _ -> false).spent(0)).isFalse();

        assertThat(log.doomedBytes()).isPositive().isEqualTo(removed);
    }

    private PartitionLog write(TopicIdPartition id) {
        var config = LogConfig.DEFAULTS.toBuilder().segmentBytes(1_000_000).compact(true);
        PartitionLog written = dirs.getOrCreate(id, config.fileDeleteDelayMs(0).build());
        for (int i = 0; i < SEGMENTS * BATCHES_PER_SEGMENT; i++) {
            byte[] key = {(byte) (i / BATCHES_PER_SEGMENT)};
            var batch = new BatchBuilder().append(time.milliseconds(), key, new byte[300_000]);
            written.appendAsLeader(batch.build(), 1, AppendOrigin.CLIENT, time.milliseconds());
        }
        written.setHighWatermark(written.logEndOffset());
        return written;
    }

    private boolean countOpenSegments() {
        log.deleteDoomedFiles(time.milliseconds());
        List<LogSegment> open = original.stream().filter(LogSegment::tryRetain).toList();
        open.forEach(LogSegment::release);
        return openSegments.add((long) open.size());
    }
}
