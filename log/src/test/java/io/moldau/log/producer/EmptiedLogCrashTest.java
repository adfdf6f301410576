package io.moldau.log.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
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
        boolean crashed = true;
        for (int operation = 1; crashed; operation++) {
            var storage = new SimulatedStorage(time, new Random(operation));
            LogFixture fixture = logWith(4, storage);
            PartitionLog log = fixture.log();
            log.setHighWatermark(START);
            log.advanceLogStartOffset(START);
            log.deleteOldSegments(time.milliseconds());

            storage.crashAt(operation);
            Throwable failure = catchThrowable(() -> {
                if (offset == START) {
                    log.truncateTo(offset);
                } else {
                    log.truncateFullyAndStartAt(offset, snapshot);
                }
            });
            crashed = storage.hasCrashed();
            assertThat(crashed || failure == null).as("%s", failure).isTrue();
            storage.killProcess();
            storage.crashAt(Integer.MAX_VALUE);
            fixture.reopen().open();

            assertThat(fixture.log().activeProducers().stream().map(it -> it.producerId()))
                    .as("killed at operation %d", operation)
                    .containsExactlyInAnyOrderElementsOf(
                            LongStream.range(0, fixture.log().logEndOffset())
                                    .boxed()
                                    .toList());
        }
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
