package io.moldau.log.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A tiered log is emptied, and the process is killed at each disk operation of that. Producer N wrote offset N.
class EmptiedLogCrashTest {

    private static final int START = 1;

    private final MockTime time = new MockTime();

    /// The log has the offsets 1 to 3. It is truncated to its start, or starts again at a tier's end.
    @ParameterizedTest
    @ValueSource(ints = {START, 2, 4, 7})
    void theLogKnowsTheProducersBelowItsEnd(int offset) throws IOException {
        byte[] snapshot = snapshotAt(offset);
        killAtEachOperation(
                4,
                log -> {
                    log.setHighWatermark(START);
                    log.advanceLogStartOffset(START);
                    log.deleteOldSegments(time.milliseconds());
                },
                log -> {
                    if (offset == START) {
                        log.truncateTo(offset);
                    } else {
                        log.truncateFullyAndStartAt(offset, snapshot);
                    }
                },
                fixture -> assertKnowsAllProducers(fixture));
    }

    @Test
    void aLogThatEndsWithTheTierKeepsItsProducers() throws IOException {
        byte[] snapshot = snapshotAt(1);
        killAtEachOperation(
                1,
                _ -> {},
                log -> log.truncateFullyAndStartAt(1, snapshot),
                fixture -> assertKnowsAllProducers(fixture));
    }

    /// The kill can leave the start inside a segment that was to be deleted.
    @Test
    void aSecondTruncationToTheStartKeepsTheProducers() throws IOException {
        killAtEachOperation(
                2,
                log -> {
                    log.setHighWatermark(START);
                    log.advanceLogStartOffset(START);
                },
                log -> log.truncateTo(START),
                fixture -> {
                    fixture.log().truncateTo(START);
                    fixture.append(fixture.producerBatch(START, 0, 0, 1));
                    fixture.dirs().close();
                    fixture.reopen().truncateTo(START);

                    assertKnowsAllProducers(fixture);
                });
    }

    /// With such a snapshot a leader would acknowledge the retry of a batch that it does not have.
    @Test
    void noSnapshotOfTruncatedRecordsPassesForThatOfLaterOnes() throws IOException {
        killAtEachOperation(3, _ -> {}, log -> log.truncateTo(0), fixture -> {
            fixture.log().truncateTo(0);
            for (int producer = 10; producer < 14; producer++) {
                fixture.append(fixture.producerBatch(producer, 0, 0, 1));
            }
            fixture.log().truncateTo(3);

            assertThat(producers(fixture)).containsExactlyInAnyOrder(10L, 11L, 12L);
        });
    }

    @Test
    void aNewReplicaKeepsTheProducersOfTheTierThroughAPowerLoss() throws IOException {
        var storage = new SimulatedStorage(time, new Random(0));
        var fixture = new LogFixture(storage, Path.of("/data"), time);
        fixture.log().truncateFullyAndStartAt(3, snapshotAt(3));

        storage.cutPower(SimulatedStorage.Unforced.LOST);
        fixture.reopen().open();

        assertThat(producers(fixture)).containsExactlyInAnyOrder(0L, 1L, 2L);
    }

    private interface Check {
        void run(LogFixture fixture) throws IOException;
    }

    private void killAtEachOperation(
            int batches, Consumer<PartitionLog> prepare, Consumer<PartitionLog> change, Check check) {
        boolean crashed = true;
        for (int operation = 1; crashed; operation++) {
            var storage = new SimulatedStorage(time, new Random(operation));
            LogFixture fixture = logWith(batches, storage);
            prepare.accept(fixture.log());

            storage.crashAt(operation);
            Throwable failure = catchThrowable(() -> change.accept(fixture.log()));
            crashed = storage.hasCrashed();
            assertThat(crashed || failure == null).as("%s", failure).isTrue();
            storage.killProcess();
            storage.crashAt(Integer.MAX_VALUE);
            fixture.reopen().open();

            assertThatCode(() -> check.run(fixture))
                    .as("killed at operation %d", operation)
                    .doesNotThrowAnyException();
        }
    }

    private static void assertKnowsAllProducers(LogFixture fixture) {
        assertThat(producers(fixture))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(0, fixture.log().logEndOffset())
                                .boxed()
                                .toList());
    }

    private static List<Long> producers(LogFixture fixture) {
        return fixture.log().activeProducers().stream()
                .map(ActiveProducer::producerId)
                .toList();
    }

    private byte[] snapshotAt(int offset) throws IOException {
        PartitionLog log =
                logWith(offset + 1, new SimulatedStorage(time, new Random(0))).log();
        try (var segments = Objects.requireNonNull(log.pinSegments())) {
            return Objects.requireNonNull(segments.producerSnapshotBefore(offset));
        }
    }

    /// A segment for each batch.
    private LogFixture logWith(int batches, SimulatedStorage storage) {
        var fixture = new LogFixture(storage, Path.of("/data"), time);
        for (int producer = 0; producer < batches; producer++) {
            fixture.log().roll();
            fixture.append(fixture.producerBatch(producer, 0, 0, 1));
        }
        fixture.log().flush();
        return fixture;
    }
}
