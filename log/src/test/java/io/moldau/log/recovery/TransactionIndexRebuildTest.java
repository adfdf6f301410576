package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.log.LogFixture;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Recovery builds the state of transactions again. No aborted or open one may be forgotten.
@StagesFaults
class TransactionIndexRebuildTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FOLDER = DIRECTORY.resolve("topic-0");

    private final MockTime time = new MockTime();

    /// An aborted transaction in a flushed segment, and a torn index in the next one.
    private SimulatedStorage afterPowerCut() throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        fixture.append(fixture.producerBatch(9, 0, 0, 1, true));
        var abort = new ControlRecord.EndTransaction(false, 1);
        fixture.log()
                .appendAsLeader(
                        ControlRecord.endTransactionBatch(9, (short) 0, time.milliseconds(), abort),
                        LogFixture.EPOCH,
                        AppendOrigin.TRANSACTION_MARKER,
                        time.milliseconds());
        fixture.log().roll();
        fixture.log().flush();
        fixture.append(fixture.batch(1));
        fixture.dirs().checkpoint();
        storage.cutPower(Unforced.LOST);
        storage.replace(FOLDER.resolve("00000000000000000002.txnindex"), new byte[20], true);
        return storage;
    }

    @Test
    void aCrashAtAnyStepOfTheRebuildForgetsNoAbort() throws Exception {
        boolean crashed = true;
        for (int step = 1; crashed; step++) {
            var storage = afterPowerCut();
            storage.crashAt(step);
            var failure = catchThrowable(
                    () -> new LogFixture(storage, DIRECTORY, time).log().open());
            crashed = storage.hasCrashed();
            assertThat(crashed || failure == null).as("%s", failure).isTrue();
            storage.killProcess();

            new LogFixture(storage, DIRECTORY, time).log().open();

            assertThat(storage.files(FOLDER).get("00000000000000000000.txnindex"))
                    .as("after a crash at step %d", step)
                    .isNotEmpty();
        }
    }

    @Test
    void anOpenTransactionAfterACorruptHeaderIsNotForgotten() throws Exception {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        fixture.append(fixture.batch(1));
        long second = fixture.log().view().sizeInBytes();
        fixture.append(fixture.batch(1_000));
        fixture.append(fixture.producerBatch(9, 0, 0, 1, true));
        fixture.log().flush();
        fixture.dirs().checkpoint();
        fixture.append(fixture.batch(1));
        storage.killProcess();
        storage.flipBit(FOLDER.resolve("00000000000000000000.log"), 8L * (second + RecordBatch.MAGIC_OFFSET));

        assertThatThrownBy(() -> fixture.reopen().open()).hasMessageContaining("state of its producers");
    }

    @Test
    void anOpenTransactionAfterADeletedCorruptHeaderStaysOpen() throws Exception {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        fixture.append(fixture.batch(1));
        long second = fixture.log().view().sizeInBytes();
        fixture.append(fixture.batch(1));
        fixture.append(fixture.producerBatch(9, 0, 0, 1, true));
        fixture.append(fixture.batch(1_000));
        fixture.append(fixture.batch(1));
        fixture.log().setHighWatermark(2);
        fixture.log().advanceLogStartOffset(2);
        fixture.log().flush();
        fixture.dirs().checkpoint();
        fixture.append(fixture.batch(1));
        storage.killProcess();
        storage.flipBit(FOLDER.resolve("00000000000000000000.log"), 8L * (second + RecordBatch.LENGTH_OFFSET) + 6);

        assertThat(fixture.reopen().view().firstUnstableOffset()).isEqualTo(2);
    }

    private static int markerPosition(SimulatedStorage storage) throws IOException {
        return RecordBatch.at(ByteBuffer.wrap(storage.readAll(FOLDER.resolve("00000000000000000000.log"))))
                .sizeInBytes();
    }

    @Test
    void aCorruptValueInATransactionDoesNotRefuseTheLog() throws Exception {
        var storage = afterPowerCut();
        storage.flipBit(FOLDER.resolve("00000000000000000000.log"), 8L * (markerPosition(storage) - 2));

        assertThat(new LogFixture(storage, DIRECTORY, time).log().logEndOffset())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {RecordBatch.MAGIC_OFFSET, RecordBatch.PRODUCER_ID_OFFSET + 7})
    void aRebuildFromACorruptMarkerRefusesTheLog(int corruptByte) throws Exception {
        var storage = afterPowerCut();
        storage.flipBit(FOLDER.resolve("00000000000000000000.log"), 8L * (markerPosition(storage) + corruptByte));

        assertThatThrownBy(() -> new LogFixture(storage, DIRECTORY, time).log().open())
                .hasMessageContaining("corrupt");
    }
}
