package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.log.AbortedTransaction;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.producer.ActiveProducer;
import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Recovery builds the state of transactions again. No aborted or open one may be forgotten.
@StagesFaults
class TransactionIndexRebuildTest {

    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FOLDER = DIRECTORY.resolve("topic-0");
    private static final Path SEGMENT = FOLDER.resolve("00000000000000000000.log");
    private static final Path INDEX = FOLDER.resolve("00000000000000000000.txnindex");

    private final MockTime time = new MockTime();

    private void appendAborted(LogFixture fixture) {
        appendAborted(fixture, 9);
    }

    private void appendAborted(LogFixture fixture, long producerId) {
        fixture.append(fixture.producerBatch(producerId, 0, 0, 1, true));
        var abort = new ControlRecord.EndTransaction(false, 1);
        fixture.log()
                .appendAsLeader(
                        ControlRecord.endTransactionBatch(producerId, (short) 0, time.milliseconds(), abort),
                        LogFixture.EPOCH,
                        AppendOrigin.TRANSACTION_MARKER,
                        time.milliseconds());
    }

    /// An aborted transaction in a flushed segment, and a torn index in the next one.
    private SimulatedStorage afterPowerCut() throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        appendAborted(fixture);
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

    @ParameterizedTest
    @ValueSource(strings = {"txnindex", "index", "timeindex"})
    void aStartRebuildsAnIndexWithABadSector(String kind) throws Exception {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        appendAborted(fixture);
        fixture.append(fixture.batch(1_000));
        fixture.append(fixture.batch(1));
        fixture.dirs().close();
        Path index = FOLDER.resolve("00000000000000000000." + kind);
        byte[] intact = storage.readAll(index);
        assertThat(intact).isNotEmpty();
        storage.failReadsAt(index, 0);

        var log = fixture.reopen();
        log.open();

        assertThat(log.abortedTransactions(0, Long.MAX_VALUE)).hasSize(1);
        assertThat(storage.readAll(index)).isEqualTo(intact);
    }

    @ParameterizedTest
    @ValueSource(strings = {"index", "timeindex", "snapshot"})
    void aBadSectorBesideAClosedSegmentFailsNeitherRetentionNorAnUpload(String kind) throws Exception {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        appendAborted(fixture);
        fixture.append(fixture.batch(1_000));
        fixture.append(fixture.batch(1));
        fixture.log().roll();
        fixture.append(fixture.batch(1));
        long newest;
        try (var view = Objects.requireNonNull(fixture.log().pinSegments())) {
            newest = view.segments().getFirst().maxTimestamp();
        }
        fixture.dirs().close();
        Path file = FOLDER.resolve(SegmentFiles.name(kind.equals("snapshot") ? 1_003 : 0, "." + kind));
        boolean afterOpening = kind.equals("snapshot");
        var log = fixture.reopen();
        if (afterOpening) {
            log.open();
        }
        storage.failReadsAt(file, storage.size(file) - 1);

        try (var view = Objects.requireNonNull(log.pinSegments())) {
            assertThat(view.segments().getFirst().peekMaxTimestamp()).isEqualTo(newest);
            assertThat(view.producerSnapshotBefore(1) == null).isEqualTo(afterOpening);
        }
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
        storage.flipBit(SEGMENT, 8L * (second + RecordBatch.LENGTH_OFFSET) + 6);

        assertThat(fixture.reopen().view().firstUnstableOffset()).isEqualTo(2);
    }

    /// An aborted and an open transaction, flushed but in no producer snapshot, and the transaction index is lost.
    private record Killed(SimulatedStorage storage, long transactionBytes) {}

    private Killed killedWithTransactions() throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        appendAborted(fixture);
        fixture.append(fixture.producerBatch(8, 0, 0, 1, true));
        long transactionBytes = fixture.log().view().sizeInBytes();
        fixture.append(fixture.batch(1_000));
        fixture.append(fixture.batch(1));
        fixture.log().flush();
        fixture.dirs().checkpoint();
        fixture.append(fixture.batch(1));
        storage.killProcess();
        storage.replace(INDEX, new byte[0], true);
        return new Killed(storage, transactionBytes);
    }

    @Test
    @RunsIn(Part.CI)
    void noCorruptByteChangesTheStateOfTransactions() throws Exception {
        var intact = killedWithTransactions();
        var expected = new LogFixture(intact.storage(), DIRECTORY, time).log().activeProducers();
        for (long bit = 0; bit < 8 * intact.transactionBytes(); bit++) {
            var storage = killedWithTransactions().storage();
            storage.flipBit(SEGMENT, bit);
            if (bit % 2 == 1) {
                storage.flipBit(SEGMENT, bit - 1);
            }

            var log = new LogFixture(storage, DIRECTORY, time).log();

            assertThat(log.activeProducers()).as("bit %d", bit).hasSize(2).hasSameElementsAs(expected);
            assertThat(storage.readAll(INDEX))
                    .as("bit %d", bit)
                    .isNotEmpty()
                    .isEqualTo(intact.storage().readAll(INDEX));
        }
    }

    @Test
    void aRebuildFromAnUnreadableMarkerRefusesTheLog() throws Exception {
        var storage = afterPowerCut();
        corruptFirstMarker(storage, SEGMENT);

        assertThatThrownBy(() -> new LogFixture(storage, DIRECTORY, time).log().open())
                .hasMessageContaining("state of its producers");
    }

    /// Flushed batches that no producer snapshot covers, of which the second one has lost its header. Producer 9 wrote
    /// the third.
    private LogFixture withLostHeader(boolean transactional, boolean killed) throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        fixture.append(fixture.batch(1));
        long second = fixture.log().view().sizeInBytes();
        fixture.append(fixture.batch(1_000));
        fixture.append(fixture.producerBatch(9, 0, 0, 1, transactional));
        fixture.append(fixture.batch(1_000));
        fixture.append(fixture.batch(1));
        fixture.log().flush();
        fixture.dirs().checkpoint();
        fixture.append(fixture.batch(1));
        if (killed) {
            storage.killProcess();
        }
        for (int i = 0; i < RecordBatch.HEADER_SIZE; i++) {
            storage.flipBit(SEGMENT, 8 * (second + i) + 6);
        }
        return fixture;
    }

    @Test
    void aLostHeaderRefusesALogWithTransactions() throws Exception {
        var fixture = withLostHeader(true, true);

        assertThatThrownBy(() -> fixture.reopen().open()).hasMessageContaining("state of its producers");
    }

    @Test
    void aLostHeaderDoesNotRefuseALogWithoutTransactions() throws Exception {
        var log = withLostHeader(false, true).reopen();

        assertThat(log.logEndOffset()).isEqualTo(2_004);
        assertThat(log.activeProducers()).extracting(ActiveProducer::producerId).containsExactly(9L);
    }

    @Test
    void aTruncationKeepsTheTransactionAfterALostHeaderOpen() throws Exception {
        var log = withLostHeader(true, false).log();

        log.truncateTo(2_003);

        assertThat(log.view().firstUnstableOffset()).isEqualTo(1_001);
    }

    /// As Kafka leaves it: without a journal, and so without a digest.
    private SimulatedStorage adopted() throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        appendAborted(fixture);
        fixture.log().roll();
        fixture.append(fixture.batch(1));
        fixture.dirs().close();
        storage.delete(DIRECTORY.resolve("moldau-log-checkpoint"));
        return storage;
    }

    @Test
    void aFlippedProducerIdInTheIndexOfAnAdoptedLogIsFound() throws Exception {
        var storage = adopted();
        byte[] intact = storage.readAll(INDEX);
        storage.flipBit(INDEX, 8L * (Short.BYTES + Long.BYTES - 1));

        new LogFixture(storage, DIRECTORY, time).log().open();

        assertThat(storage.readAll(INDEX)).isEqualTo(intact);
    }

    @Test
    void theLastStableOffsetOfAKafkaFollowerCausesNoRebuild() throws Exception {
        var storage = adopted();
        var index = ByteBuffer.wrap(storage.readAll(INDEX));
        storage.overwrite(INDEX, index.putLong(index.limit() - Long.BYTES, 3).array());

        new LogFixture(storage, DIRECTORY, time).log().open();

        assertThat(storage.readAll(INDEX)).isEqualTo(index.array());
    }

    @Test
    void theLastStableOffsetOfAKafkaFollowerHidesNoLaterAbort() throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        fixture.append(fixture.batch(1));
        try (var pinned = Objects.requireNonNull(fixture.log().pinSegments())) {
            var segment = pinned.segments().getFirst();
            segment.addAborted(new CompletedTransaction(1, 0, 1, true), 4);
            segment.addAborted(new CompletedTransaction(1, 2, 3, true), 4);
        }

        assertThat(fixture.log().abortedTransactions(0, 4))
                .extracting(AbortedTransaction::firstOffset)
                .containsExactly(0L, 2L);
    }

    /// Flushed aborts, and later ones that a power cut takes, in the same segment or the next.
    private LogFixture withManyAborts(SimulatedStorage storage, int flushed, int later, boolean rolled) {
        var fixture = new LogFixture(storage, DIRECTORY, time);
        for (int i = 0; i < flushed + later; i++) {
            if (i == flushed) {
                if (rolled) {
                    fixture.log().roll();
                }
                fixture.log().flush();
            }
            appendAborted(fixture, i);
        }
        fixture.dirs().checkpoint();
        return fixture;
    }

    @Seeds(count = 60)
    void anyFlippedBitOfAFlushedEntryIsFoundAfterAPowerCut(long seed) throws IOException {
        var random = new Random(seed);
        var storage = new SimulatedStorage(time, random);
        int flushed = 1 + random.nextInt(300);
        var fixture = withManyAborts(storage, flushed, 1 + random.nextInt(200), random.nextBoolean());
        storage.cutPower(Unforced.LOST);
        byte[] intact = storage.readAll(INDEX);
        storage.flipBit(INDEX, random.nextInt(8 * intact.length));

        assertThat(fixture.reopen().abortedTransactions(0, 2L * flushed)).hasSize(flushed);
        assertThat(storage.readAll(INDEX)).isEqualTo(intact);
    }

    /// A rebuild would refuse the log for this marker.
    private static void corruptFirstMarker(SimulatedStorage storage, Path segment) throws IOException {
        int marker = RecordBatch.at(ByteBuffer.wrap(storage.readAll(segment))).sizeInBytes();
        long producerId = 8L * (marker + RecordBatch.PRODUCER_ID_OFFSET + 7);
        storage.flipBit(segment, producerId);
        storage.flipBit(segment, producerId - 8);
    }

    @Seeds(count = 30)
    void intactEntriesAreNotRebuiltAfterAPowerCut(long seed) throws IOException {
        var random = new Random(seed);
        var storage = new SimulatedStorage(time, random);
        var fixture = new LogFixture(storage, DIRECTORY, time);
        appendAborted(fixture, 1_000);
        fixture.log().roll();
        int flushed = 1 + random.nextInt(300);
        int all = flushed + 1 + random.nextInt(200);
        for (int i = 0; i < all; i++) {
            if (i == flushed) {
                fixture.log().flush();
            }
            appendAborted(fixture, i);
        }
        fixture.dirs().checkpoint();
        storage.cutPower(Unforced.LOST);
        corruptFirstMarker(storage, SEGMENT);

        assertThat(fixture.reopen().abortedTransactions(0, 2L * flushed + 2)).hasSize(flushed + 1);
    }

    @Test
    void aKillAfterRetentionCausesNoRebuild() throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time)
                .config(LogConfig.DEFAULTS.toBuilder().retentionMs(60_000).build());
        appendAborted(fixture, 1);
        fixture.log().roll();
        time.advanceMillis(40_000);
        appendAborted(fixture, 2);
        fixture.log().roll();
        fixture.append(fixture.batch(1));
        fixture.log().setHighWatermark(5);
        time.advanceMillis(30_000);
        fixture.dirs().runMaintenance(time.milliseconds());
        storage.killProcess();
        assertThat(storage.exists(SEGMENT)).isFalse();
        corruptFirstMarker(storage, FOLDER.resolve("00000000000000000002.log"));

        assertThat(fixture.reopen().abortedTransactions(2, 5)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTruncatedAbortDoesNotComeBack(boolean writtenByEarlierRelease) throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        appendAborted(fixture);
        fixture.log().flush();
        fixture.dirs().checkpoint();
        byte[] before = storage.readAll(INDEX);
        fixture.log().truncateTo(1);
        fixture.log().roll();
        storage.cutPower(Unforced.LOST);
        assertThat(storage.readAll(INDEX)).isEmpty();
        if (writtenByEarlierRelease) {
            storage.overwrite(INDEX, before);
        }

        var log = fixture.reopen();
        log.open();

        assertThat(storage.readAll(INDEX)).isEmpty();
        assertThat(log.openTransactions()).isOne();
    }

    @Test
    void aMarkerWithACorruptOffsetBeforeTheSnapshotEndsNoLaterTransaction() throws IOException {
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, DIRECTORY, time);
        appendAborted(fixture);
        fixture.append(fixture.producerBatch(9, 0, 1, 1, true));
        assertThat(fixture.log().openTransactions()).isOne();
        fixture.dirs().close();
        fixture.reopen();
        fixture.append(fixture.batch(1));
        fixture.append(fixture.batch(1));
        fixture.log().flush();
        fixture.dirs().checkpoint();
        fixture.append(fixture.batch(1));
        storage.killProcess();
        int marker = RecordBatch.at(ByteBuffer.wrap(storage.readAll(SEGMENT))).sizeInBytes();
        storage.flipBit(SEGMENT, 8L * (marker + 6) + 4);

        var log = fixture.reopen();
        log.open();

        assertThat(log.openTransactions()).isOne();
        assertThat(log.abortedTransactions(0, 6)).hasSize(1);
    }
}
