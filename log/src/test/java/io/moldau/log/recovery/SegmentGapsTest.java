package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.LogFixture;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.producer.ProducerSnapshot;
import io.moldau.log.producer.ProducerStates;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Record;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A log in which Apache Kafka's compaction removed the end of a segment, after its first start here.
@StagesFaults
class SegmentGapsTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FOLDER = DIRECTORY.resolve("topic-0");

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture;

    SegmentGapsTest() throws IOException {
        storage.createDirectories(FOLDER);
        PartitionMetadataFile.check(storage, FOLDER, LogFixture.PARTITION.topicId(), false);
        for (long offset : new long[] {0, 5, 6}) {
            ByteBuffer batch = new BatchBuilder()
                    .baseOffset(offset)
                    .partitionLeaderEpoch(LogFixture.EPOCH)
                    .append(time.milliseconds(), new byte[1], new byte[1])
                    .build();
            byte[] bytes = new byte[batch.remaining()];
            batch.get(bytes);
            // Compaction has also removed the start of the second segment.
            storage.replace(segment(offset == 5 ? 4 : offset), bytes, true);
        }
        storage.replace(
                SegmentFiles.path(FOLDER, 4, SegmentFiles.PRODUCER_SNAPSHOT),
                ProducerSnapshot.withoutOwner(new ProducerStates()),
                true);
        storage.syncDirectory(DIRECTORY);
        storage.syncDirectory(Path.of("/"));
        fixture = new LogFixture(storage, DIRECTORY, time);
        fixture.append(fixture.batch(1));
        fixture.log().flush();
        fixture.dirs().close();
    }

    @Test
    void itOpensAfterACleanStop() {
        assertThat(offsetsAfterRestart()).containsExactly(0L, 5L, 6L, 7L);
    }

    @Test
    void itOpensAfterAPowerLoss() {
        fixture.reopen();
        fixture.append(fixture.batch(1));
        fixture.log().flush();
        storage.cutPower(SimulatedStorage.Unforced.LOST);

        assertThat(offsetsAfterRestart()).containsExactly(0L, 5L, 6L, 7L, 8L);
    }

    @Test
    void itOpensIfAnEarlierReleaseAdoptedIt() throws IOException {
        Path gaps = FOLDER.resolve("moldau-gaps");
        storage.delete(gaps);

        assertThat(offsetsAfterRestart()).containsExactly(0L, 5L, 6L, 7L);
        assertThat(storage.readAll(gaps)).asString().isEqualTo("version=1\noffset=4\n");
    }

    @Test
    void aMissingSegmentIsStillRefused() throws IOException {
        storage.delete(segment(4));

        assertThatThrownBy(this::offsetsAfterRestart).hasMessageContaining("corrupt");
    }

    @Test
    void aLostJournalDoesNotMakeOurMissingSegmentAGap() throws IOException {
        fixture.reopen();
        for (int i = 0; i < 2; i++) {
            fixture.log().roll();
            fixture.append(fixture.batch(1));
        }
        fixture.dirs().close();
        storage.delete(segment(8));
        for (String name : storage.list(DIRECTORY)) {
            if (name.startsWith("moldau-log-")) {
                storage.delete(DIRECTORY.resolve(name));
            }
        }

        assertThatThrownBy(this::offsetsAfterRestart).hasMessageContaining("a file between them is missing");
    }

    @Test
    void aTruncationIntoTheGapEndsAtTheBatchBeforeIt() {
        fixture.reopen().truncateTo(5);

        assertThat(fixture.log().logEndOffset()).isOne();
        fixture.append(fixture.batch(1));
        fixture.dirs().close();
        assertThat(offsetsAfterRestart()).containsExactly(0L, 1L);
    }

    @Test
    void aLossAtOffsetsThatWereWrittenAgainIsNoGap() throws IOException {
        fixture.reopen().truncateTo(1);
        fixture.log().flush();
        byte[] fsynced = storage.readAll(segment(0));
        fixture.append(fixture.batch(1));
        fixture.log().roll();
        fixture.append(fixture.batch(1));
        storage.killProcess();
        storage.overwrite(segment(0), fsynced);

        assertThat(offsetsAfterRestart()).containsExactly(0L);
    }

    @Test
    void aCorruptBatchBeforeTheGapIsRepaired() throws IOException {
        byte[] intact = storage.readAll(segment(0));
        storage.flipBit(segment(0), intact.length * 8L - 1);
        fixture.reopen().setHighWatermark(8);
        var scrubber = fixture.dirs().scrubber();
        assertThat(scrubber.scrubNext(CleaningPace.UNBOUNDED, 0)).isTrue();
        assertThat(fixture.log().damages()).hasSize(1);

        scrubber.mendNext(
                (_, offset, _) -> ByteBuffer.wrap(offset == 0 ? intact : new byte[0]), CleaningPace.UNBOUNDED);

        assertThat(storage.readAll(segment(0))).isEqualTo(intact);
        fixture.dirs().close();
        assertThat(offsetsAfterRestart()).containsExactly(0L, 5L, 6L, 7L);
    }

    private List<Long> offsetsAfterRestart() {
        return LogFixture.records(fixture.reopen()).stream().map(Record::offset).toList();
    }

    private static Path segment(long baseOffset) {
        return SegmentFiles.path(FOLDER, baseOffset, SegmentFiles.LOG);
    }
}
