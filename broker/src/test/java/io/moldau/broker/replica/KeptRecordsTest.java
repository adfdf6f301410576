package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.dir.TruncatedCopies;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The copies that a follower makes of records that its leader lacks.
class KeptRecordsTest {

    private static final Path DATA = Path.of("/data");
    private static final Path COPY = DATA.resolve("t-0.truncated-4-5-stray");
    private static final FollowerTerm TERM = new FollowerTerm(2, 5);
    private static final int RECORDS = 10;

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private Hazards hazards;
    private LogDirs logs;
    private KeptRecords kept;

    @BeforeEach
    void start() throws IOException {
        hazards = new Hazards();
        logs = LogDirs.open(List.of(DATA), storage, time, LogDirsConfig.defaults(new Random(1)), LogMetrics.NONE);
        kept = new KeptRecords(logs, storage, hazards);
    }

    @AfterEach
    void stop() {
        logs.abandon();
    }

    /// Three batches to a segment, each larger than half of the buffer they are copied with.
    private PartitionLog write(Uuid topicId) {
        PartitionLog log = logs.getOrCreate(
                new TopicIdPartition(topicId, new TopicPartition("t", 0)),
                LogConfig.DEFAULTS.toBuilder().segmentBytes(1 << 20).build());
        for (int i = 0; i < RECORDS; i++) {
            var batch = new BatchBuilder()
                    .append(time.milliseconds(), null, new byte[300_000])
                    .build();
            log.appendAsLeader(batch, 0, AppendOrigin.CLIENT, time.milliseconds());
        }
        return log;
    }

    private PartitionLog write() {
        return write(new Uuid(1, 1));
    }

    private List<Long> copiedOffsets(Path copy) throws IOException {
        var offsets = new ArrayList<Long>();
        storage.files(copy).forEach((name, bytes) -> {
            if (name.endsWith(".log")) {
                var batches = new RecordBatches(ByteBuffer.wrap(bytes));
                while (batches.tryNext() == RecordBatches.Step.BATCH) {
                    offsets.add(batches.batch().nextOffset() - 1);
                }
            }
        });
        return offsets;
    }

    private void leaveFree(long bytes) {
        storage.capacity(storage.totalBytes(DATA) - storage.usableBytes(DATA) + bytes);
    }

    @Test
    void theCopyHasEveryBatchFromTheOffsetAndSurvivesAPowerLoss() throws IOException {
        kept.keep(write(), 4, TERM);
        logs.abandon();
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        assertThat(copiedOffsets(COPY))
                .isEqualTo(LongStream.range(4, RECORDS).boxed().toList());
    }

    @Test
    void aRetryCopiesWhatWasLostSinceTheFirstAttempt() throws IOException {
        PartitionLog log = write();
        kept.keep(log, 4, 6, TERM);

        kept.keep(log, 4, 9, TERM);
        kept.keep(log, 4, 9, TERM);

        Path second = DATA.resolve("t-0.truncated-6-5-stray");
        assertThat(new TruncatedCopies(storage).list(DATA)).containsExactlyInAnyOrder(COPY, second);
        assertThat(copiedOffsets(COPY)).containsExactly(4L, 5L);
        assertThat(copiedOffsets(second)).containsExactly(6L, 7L, 8L);
    }

    @Test
    void theHazardLastsAcrossRestartsUntilTheCopyIsRemoved() throws IOException {
        kept.keep(write(), 4, TERM);
        List<Hazards.Raised> raised = hazards.all();
        assertThat(raised).singleElement().satisfies(it -> {
            assertThat(it.kind()).isEqualTo(Hazard.COMMITTED_RECORDS_AT_RISK);
            assertThat(it.text()).contains(COPY.toString(), "moldau log dump");
        });

        logs.close();
        start();
        kept.check();
        assertThat(hazards.all()).isEqualTo(raised);

        storage.deleteTree(COPY);
        kept.check();
        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void withoutSpaceItRefusesAndLeavesNoPartialCopy() {
        PartitionLog log = write();
        List<String> before = storage.list(DATA);
        leaveFree(2_000_000);
        assertThatThrownBy(() -> kept.keep(log, 4, TERM)).isInstanceOf(ApiException.class);
        kept.check();
        assertThat(storage.list(DATA)).isEqualTo(before);
        assertThat(hazards.all()).singleElement().satisfies(it -> {
            assertThat(it.kind()).isEqualTo(Hazard.COMMITTED_RECORDS_AT_RISK);
            assertThat(it.text()).contains("Broker 2 leads t-0", "from offset 4", "Free space in " + DATA);
        });

        leaveFree(10_000_000);
        kept.keep(log, 4, TERM);
        assertThat(hazards.all())
                .singleElement()
                .satisfies(it -> assertThat(it.text()).contains(COPY.toString()));
    }

    @Test
    void aRefusalThatExceededTheLimitOfHazardsIsRaisedByALaterAttempt() {
        PartitionLog log = write();
        leaveFree(2_000_000);
        for (int i = 0; i < 1000; i++) {
            hazards.raise(Hazard.COMMITTED_RECORDS_AT_RISK, "other-" + i, "refused");
        }
        assertThatThrownBy(() -> kept.keep(log, 4, TERM)).isInstanceOf(ApiException.class);
        hazards.all().forEach(it -> hazards.clear(it.kind(), it.subject()));

        assertThatThrownBy(() -> kept.keep(log, 4, TERM)).isInstanceOf(ApiException.class);
        assertThat(hazards.all()).extracting(Hazards.Raised::subject).containsExactly("t-0");
    }

    @Test
    void theCopyOfAnEarlierTopicOfTheSameNameDoesNotCount() {
        PartitionLog earlier = write();
        kept.keep(earlier, 4, TERM);
        logs.delete(earlier.topicPartition());
        PartitionLog log = write(new Uuid(2, 2));
        assertThatThrownBy(() -> kept.keep(log, 4, TERM)).hasMessageContaining("earlier topic");
    }
}
