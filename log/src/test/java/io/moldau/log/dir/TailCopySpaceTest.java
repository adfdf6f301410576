package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.space.DirectorySpace;
import io.moldau.log.space.MarkSettings;
import io.moldau.log.space.SpaceClaim;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.HeldStorage;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.Await;
import io.moldau.testing.MockTime;
import io.moldau.testing.StagesFaults;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The disk space that the copy of a log's tail uses until the log is truncated.
@StagesFaults
class TailCopySpaceTest {

    private static final Path DATA = Path.of("/data");
    private static final Path FILLER = Path.of("/filler");
    private static final TopicIdPartition FLUSHED = new TopicIdPartition(new Uuid(1, 1), new TopicPartition("f", 0));
    private static final TopicIdPartition OTHER = new TopicIdPartition(new Uuid(1, 2), new TopicPartition("o", 0));
    private static final int TAIL_BYTES = 1_500_000;
    private static final MarkSettings MARKS = new MarkSettings(3_000_000, 2_900_000, 0);

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(3));
    private final AtomicInteger copiesBegun = new AtomicInteger();
    private final HeldStorage held = new HeldStorage(
            storage,
            path -> path.toString().matches(".*(-stray|-delete|" + FolderNames.UNFINISHED_TAIL + ")/.*\\.log")
                    && copiesBegun.incrementAndGet() > 0);
    private final List<Runnable> steps = new ArrayList<>();
    private List<Path> directories = List.of(DATA);

    @AfterEach
    void releaseCopies() {
        held.letGo();
    }

    @ParameterizedTest
    @ValueSource(strings = {"flushed recovery", "recovery", "follower", "committed records"})
    void aCopyHasNoLastingEffect(String kind) throws Exception {
        LogDirs dirs = openWithTail(kind.startsWith("flushed") ? FLUSHED : OTHER, kind.endsWith("recovery"));
        DirectorySpace space = dirs.spaces().getFirst();
        var copy = new FutureTask<>(() -> {
            steps.getFirst().run();
            if (kind.equals("follower")) {
                dirs.keepDiscarded(dirs.getOrCreate(OTHER, LogConfig.DEFAULTS), 0);
            } else if (kind.equals("committed records")) {
                new TruncatedCopies(held.storage()).write(dirs.getOrCreate(OTHER, LogConfig.DEFAULTS), 0, 2);
            }
            return true;
        });
        Thread.ofPlatform().start(copy);
        held.awaitHeld();

        leaveFree(3_500_000 - TAIL_BYTES);
        assertThat(space.look(MARKS, 0).level()).isEqualTo(SpaceLevel.FULL);
        dirs.doomed()
                .deleteDue(dirs.directoryAt(dirs.directories().getFirst().path()), time.milliseconds(), () -> true);
        assertThat(space.isConfirmedShort()).isFalse();
        assertThat(dirs.doomed().copies()).isEqualTo(1);

        held.letGo();
        copy.get();
        // The truncated segments are not deleted yet.
        leaveFree(3_500_000 - TAIL_BYTES);
        space.look(MARKS, 1_000);
        space.look(MARKS, 5_000);
        assertThat(space.isConfirmedShort()).isFalse();
        leaveFree(3_500_000);
        assertThat(space.look(MARKS, 6_000).level()).isEqualTo(SpaceLevel.AMPLE);
        leaveFree(2_950_000);
        space.look(MARKS, 10_000);
        assertThat(space.isConfirmedShort()).isTrue();
    }

    @Test
    void aShortageThatDeletedLogsEndCostsNoCopy() throws IOException {
        LogDirs dirs = openWithTail(OTHER, false);
        DirectorySpace space = dirs.spaces().getFirst();
        steps.getFirst().run();
        dirs.delete(OTHER.topicPartition());
        var marks = new MarkSettings(2_000_000, 1_000_000, 0);
        leaveFree(1_900_000);

        assertThat(space.look(marks, 0).level()).isEqualTo(SpaceLevel.SHORT);
        dirs.doomed()
                .deleteDue(dirs.directoryAt(dirs.directories().getFirst().path()), time.milliseconds(), () -> true);

        assertThat(space.look(marks, 100).level()).isEqualTo(SpaceLevel.AMPLE);
        assertThat(dirs.doomed().copies()).isEqualTo(1);
    }

    @Test
    void eachShortageIsConfirmedAfterFiveSecondsBelowTheMarkOrWellBelowIt() throws IOException {
        DirectorySpace space = open(storage).spaces().getFirst();
        long[][] timesAndFreeBytes = {
            {0, 2_990_000},
            {4_999, 2_990_000},
            {5_000, 2_990_000},
            {5_100, 5_000_000},
            {60_000, 2_990_000},
            {64_900, 3_000_000},
            {65_000, 2_990_000},
            {65_100, 2_980_000},
            {65_200, 3_000_000}
        };
        var confirmed = new ArrayList<Boolean>();

        for (long[] check : timesAndFreeBytes) {
            leaveFree((int) check[1]);
            space.look(MARKS, check[0]);
            confirmed.add(space.isConfirmedShort());
        }

        assertThat(confirmed).containsExactly(false, false, true, false, false, false, false, true, true);
    }

    @ParameterizedTest
    @CsvSource({"400, AMPLE", "5000, SHORT"})
    void onlyABriefShortageEndsAtTheMark(long lastsMs, SpaceLevel afterwards) throws IOException {
        DirectorySpace space = open(storage).spaces().getFirst();
        leaveFree(2_990_000);
        space.look(MARKS, 0);
        space.look(MARKS, lastsMs);
        leaveFree(3_000_000);

        assertThat(space.look(MARKS, lastsMs + 100).level()).isEqualTo(afterwards);
        assertThat(space.isConfirmedShort()).isEqualTo(afterwards == SpaceLevel.SHORT);
    }

    @ParameterizedTest
    @CsvSource({"400, false", "900, true"})
    void repeatedShortagesAddUpIfTheyTakeMostOfTheTime(long shortMs, boolean confirmed) throws IOException {
        DirectorySpace space = open(storage).spaces().getFirst();

        for (long nowMs = 0; nowMs < 20_000; nowMs += 1_000) {
            leaveFree(2_990_000);
            space.look(MARKS, nowMs);
            space.look(MARKS, nowMs + shortMs - 1);
            leaveFree(3_000_000);
            space.look(MARKS, nowMs + shortMs);
        }

        assertThat(space.isConfirmedShort()).isEqualTo(confirmed);
    }

    @Test
    void aCopyDoesNotHideADiskThatIsFullWithoutIt() throws Exception {
        DirectorySpace space = openWithTail(FLUSHED, true).spaces().getFirst();
        Thread recovery = startRecovery();
        held.awaitHeld();
        leaveFree(1_000_000);

        space.look(MARKS, 0);

        assertThat(space.isConfirmedShort()).isTrue();
        held.letGo();
        recovery.join();
    }

    @Test
    void aFailedWriteDuringACopyIsNoEvidenceAfterIt() throws Exception {
        DirectorySpace space = openWithTail(FLUSHED, true).spaces().getFirst();
        Thread recovery = startRecovery();
        held.awaitHeld();
        var _ = space.ranOut(new IOException("No space left on device"));
        held.letGo();
        recovery.join();

        for (long nowMs = 0; nowMs < 1_000; nowMs += 100) {
            assertThat(space.look(MARKS, nowMs).level()).isEqualTo(SpaceLevel.FULL);
            assertThat(space.isConfirmedShort()).isFalse();
        }
        space.look(MARKS, 10_000);
        var _ = space.ranOut(new IOException("No space left on device"));
        assertThat(space.isConfirmedShort()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void twoCopiesNeedOnlyTheSpaceOfOne(int directoryCount) throws Exception {
        directories = List.of(DATA, Path.of("/second")).subList(0, directoryCount);
        LogDirs before = open(storage);
        List<PartitionLog> logs = List.of(write(before, FLUSHED), write(before, OTHER));
        assertThat(logs).extracting(PartitionLog::logDir).containsAll(directories);
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        for (PartitionLog log : logs) {
            corrupt(log);
        }
        leaveFree(4_000_000);
        LogDirs dirs = open(held.storage());

        Thread first = startRecovery();
        held.awaitHeld();
        Thread second = Thread.ofPlatform().start(steps.getLast());
        Await.whileTrue(() -> second.getState() == Thread.State.RUNNABLE);
        int begun = copiesBegun.get();
        held.letGo();
        first.join();
        second.join();

        assertThat(begun).isEqualTo(1);
        assertThat(dirs.logs()).extracting(PartitionLog::refusal).containsOnlyNulls();
        assertThat(directories.stream().flatMap(it -> storage.list(it).stream().map(it::resolve)))
                .filteredOn(folder -> folder.toString().endsWith("-stray"))
                .hasSize(2)
                .allSatisfy(
                        folder -> assertThat(storage.size(segmentIn(folder))).isGreaterThan(TAIL_BYTES));
    }

    @Test
    void aCopyInAnotherDirectoryOfTheVolumeHasNoLastingEffect() throws Exception {
        DirectorySpace space = openWithTail(FLUSHED, true).spaces().getFirst();
        var metadata = DirectorySpace.ofMetadata(storage, Path.of("/"));
        metadata.countTemporaryBytesOf(List.of(space, metadata));
        Thread recovery = startRecovery();
        held.awaitHeld();
        leaveFree(3_500_000 - TAIL_BYTES);
        assertThat(metadata.look(MARKS, 0).level()).isEqualTo(SpaceLevel.FULL);

        held.letGo();
        recovery.join();
        leaveFree(3_500_000);

        assertThat(metadata.look(MARKS, 0).level()).isEqualTo(SpaceLevel.AMPLE);
    }

    @Test
    void aRefusedCopyHidesNothing() throws IOException {
        LogDirs dirs = openWithTail(OTHER, false);
        DirectorySpace space = dirs.spaces().getFirst();
        steps.getFirst().run();
        leaveFree(2_950_000);
        space.look(MARKS, 0);

        dirs.keepDiscarded(dirs.getOrCreate(OTHER, LogConfig.DEFAULTS), 0);
        space.look(MARKS, 100);

        assertThat(space.isConfirmedShort()).isTrue();
    }

    @Test
    void marksThatTheMetadataMayLowerConfirmOnlyAnExhaustedDisk() throws IOException {
        DirectorySpace space = openWithTail(OTHER, false).spaces().getFirst();
        leaveFree(2_800_000);

        assertThat(space.look(MARKS, /* marksKnown= */ false, 0).level()).isEqualTo(SpaceLevel.FULL);
        assertThat(space.isConfirmedShort()).isFalse();
        assertThat(space.look(new MarkSettings(2_500_000, 0, 0), 100).level()).isEqualTo(SpaceLevel.AMPLE);

        leaveFree(1_000_000);
        space.look(MARKS, /* marksKnown= */ false, 200);
        assertThat(space.isConfirmedShort()).isTrue();
    }

    @Test
    void aStartFreesTheSpaceOfAnInterruptedCopy() throws IOException {
        Path unfinished = DATA.resolve("o-0.truncated-5-2-delete");
        Path finished = DATA.resolve("o-0.truncated-3-1-stray");
        storage.createDirectories(unfinished);
        storage.createDirectories(finished);

        open(storage);

        assertThat(List.of(unfinished, finished)).filteredOn(storage::exists).containsExactly(finished);
    }

    @Test
    void aCorruptLogDoesNotGiveUpItsSpaceToACopy() throws IOException {
        LogDirs dirs = open(storage);
        DirectorySpace space = write(dirs, OTHER).space();
        CorruptLog corrupt = Objects.requireNonNull(dirs.setAsideCorrupt(OTHER.topicPartition()));
        leaveFree(2_000_000);

        try (var claim = new SpaceClaim(space)) {
            claim.add(TAIL_BYTES);
        }

        space.look(MARKS, 0);
        assertThat(dirs.corruptLogs().isSpaceNeeded(corrupt)).isFalse();
        space.look(MARKS, 10_000);
        assertThat(dirs.corruptLogs().isSpaceNeeded(corrupt)).isTrue();
    }

    @Test
    void aCopyThatFailedUnderAQuotaHidesNothing() throws IOException {
        PartitionLog log = write(open(storage), OTHER);
        storage.quota(2_000_000);

        assertThatIOException().isThrownBy(() -> new TruncatedCopies(storage).write(log, 0, 2));
        var _ = log.space().ranOut(new IOException("Disk quota exceeded"));

        assertThat(log.space().isConfirmedShort()).isTrue();
    }

    @Test
    void aCopyOnAnotherVolumeHidesNothing() {
        var volumes = (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, args) -> {
                    try {
                        return method.getName().equals("deviceId") ? args[0].toString() : method.invoke(storage, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        var full = new DirectorySpace(volumes, DATA);
        var other = new DirectorySpace(volumes, Path.of("/second"));
        full.countTemporaryBytesOf(List.of(full, other));
        full.look(MARKS, 0);
        other.look(MARKS, 0);

        try (var claim = new SpaceClaim(other)) {
            claim.add(TAIL_BYTES);
            var _ = full.ranOut(new IOException("Disk quota exceeded"));
        }

        assertThat(full.isConfirmedShort()).isTrue();
    }

    /// With one older copy that expires.
    private LogDirs openWithTail(TopicIdPartition id, boolean corrupt) throws IOException {
        LogDirs before = open(storage);
        PartitionLog log = write(before, id);
        before.keepDiscarded(log, 2);
        storage.cutPower(SimulatedStorage.Unforced.LOST);
        if (corrupt) {
            corrupt(log);
        }
        leaveFree(6_000_000);
        return open(held.storage());
    }

    private PartitionLog write(LogDirs dirs, TopicIdPartition id) throws IOException {
        dirs.runMarks().registered(1);
        dirs.runMarks().flushedTopics().update(List.of(FLUSHED.topicId()), _ -> true);
        PartitionLog log = dirs.getOrCreate(id, LogConfig.DEFAULTS);
        for (int i = 0; i < 3; i++) {
            var batch = new BatchBuilder().append(time.milliseconds(), null, new byte[TAIL_BYTES / 3]);
            log.appendAsLeader(batch.build(), 1, AppendOrigin.CLIENT, time.milliseconds());
        }
        log.flushRecords();
        return log;
    }

    private void corrupt(PartitionLog log) throws IOException {
        storage.flipTwoBits(segmentIn(log.logDir().resolve(log.topicPartition().toString())), 1000);
    }

    private static Path segmentIn(Path folder) {
        return SegmentFiles.path(folder, 0, SegmentFiles.LOG);
    }

    private void leaveFree(int bytes) throws IOException {
        storage.capacity(10_000_000);
        storage.delete(FILLER);
        storage.replace(FILLER, new byte[(int) storage.usableBytes(DATA) - bytes], true);
    }

    private Thread startRecovery() {
        return Thread.ofPlatform().start(steps.getFirst());
    }

    private LogDirs open(LogStorage disk) throws IOException {
        var manual = new RecoveryRunner() {
            @Override
            public void start(BooleanSupplier step) {
                steps.add(() -> {
                    var _ = step.getAsBoolean();
                });
            }

            @Override
            public void await() {}
        };
        LogDirs dirs = LogDirs.openAtOnce(
                directories, Map.of(), disk, time, LogDirsConfig.defaults(new Random(1)), new LogMetrics() {}, manual);
        // The first steps only order the logs, and start those that recover them.
        List<Runnable> plans = List.copyOf(steps);
        steps.clear();
        plans.forEach(Runnable::run);
        return dirs;
    }
}
