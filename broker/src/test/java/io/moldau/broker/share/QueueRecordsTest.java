package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.moldau.broker.config.HeaderFilter;
import io.moldau.broker.replica.HeapMemory;
import io.moldau.broker.share.InFlightRecords.AcknowledgeTerms;
import io.moldau.broker.share.InFlightRecords.DeliveryTerms;
import io.moldau.broker.share.InFlightRecords.Snapshot;
import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.InFlightRecords.UnlockTerms;
import io.moldau.broker.share.InFlightRecords.Verdict;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A work queue on a log of facts, with the coordinator's state beside it.
class QueueRecordsTest {

    private static final UnlockTerms UNLOCK = new UnlockTerms(5, false);
    private static final QueueSettings DELAYS =
            new QueueSettings(true, QueueSettings.Backoff.NONE, 0, false, false, HeaderFilter.ALL);

    private static final QueueSettings ORDERED_DELAYS =
            new QueueSettings(true, QueueSettings.Backoff.NONE, 0, false, true, HeaderFilter.ALL);

    private final List<RecordFacts> log = new ArrayList<>();
    private final TreeMap<Long, RecordRun> storedRuns = new TreeMap<>();
    private MemoryShare windows = MemoryShare.unlimited(MemoryUse.QUEUE_WINDOWS);
    private MemoryShare reserveMemory = new MemoryShare(MemoryUse.QUEUE_RESERVE, 0);
    private WindowReserve reserve = new WindowReserve(reserveMemory);
    private String groupId = "g";
    private final ShareCounters counters = new ShareCounters();
    private MemoryShare waiting = MemoryShare.unlimited(MemoryUse.DELAYED_RECORDS);
    private Snapshot stored = new Snapshot(0, 0, List.of());
    private long nowMs;

    private QueueRecords.Now now() {
        return new QueueRecords.Now(nowMs, nowMs * 1_000_000);
    }

    private void append(int key, long dueMs, long expiresMs) {
        log.add(new RecordFacts(log.size(), 10, key, 0, dueMs, expiresMs));
    }

    private QueueRecords load(QueueSettings settings) throws IOException {
        return load(settings, null);
    }

    private QueueRecords load(QueueSettings settings, @Nullable DelayedRecords known) throws IOException {
        var services =
                new QueuePartition.Services(windows, reserve, waiting, new HeapMemory(), new Random(1), counters);
        var loaded = new QueueRecords.Loaded(
                stored.startOffset(), List.copyOf(storedRuns.values()), QueueState.decode(stored.queue()), log.size());
        return new QueueRecords(groupId, settings, services, loaded, known, now().nanos());
    }

    private void store(QueueRecords queue, Verdict.Accepted change) {
        store(queue.snapshot(change.spans()));
        queue.complete(change, true, now().nanos());
    }

    private void store(Snapshot snapshot) {
        stored = snapshot;
        for (RecordRun run : stored.runs()) {
            for (long offset = run.first(); offset <= run.last(); offset++) {
                storedRuns.merge(
                        offset,
                        run.between(offset, offset),
                        (old, young) -> old.state().isFinal() ? old : young);
            }
        }
    }

    private RecordFacts.Scan scan(long from, long end, boolean onlyDelayed) {
        return new RecordFacts.Scan(
                from,
                end,
                log.subList((int) from, (int) end).stream()
                        .filter(it -> !onlyDelayed || it.isDelayed())
                        .toList());
    }

    /// One background step, and one fetch.
    private List<Long> fetch(QueueRecords queue) {
        long end =
                Math.min(log.size(), queue.intake().position() + queue.intake().scanBudget());
        queue.scanned(scan(queue.intake().position(), end, false), now());
        Span rescan = queue.intake().rescan();
        if (rescan != null) {
            queue.rescanned(scan(rescan.first(), Math.min(rescan.last() + 1, rescan.first() + 1_500), true));
        }
        Verdict.Accepted ended = queue.tick(UNLOCK, now());
        if (ended != null) {
            store(queue, ended);
        }
        return queue.take("m", new DeliveryTerms(500, 500, true, 2_000, 5, 1L << 50), 1 << 20, now()).records().stream()
                .map(QueuedRecord::offset)
                .toList();
    }

    private void acknowledge(QueueRecords queue, List<Long> offsets, byte type) {
        var all = offsets.stream()
                .map(it -> new Acknowledgement(it, it, List.of(type)))
                .toList();
        if (!all.isEmpty()) {
            store(queue, (Verdict.Accepted)
                    queue.acknowledge("m", all, new AcknowledgeTerms(true, 5, 1L << 50, false), now().nanos()));
        }
    }

    @Seeds
    void everyRecordIsAcceptedOnceAndNoneEarlyWithLittleMemoryAndNewLeaders(long seed) throws IOException {
        var random = new Random(seed);
        waiting = new MemoryShare(MemoryUse.DELAYED_RECORDS, 3L * DueIndex.CHUNK_BYTES);
        for (int i = 0; i < 5_000; i++) {
            append(0, random.nextInt(5) == 0 ? -1 : random.nextInt(10_000), RecordFacts.NEVER);
        }
        var accepted = new HashSet<Long>();
        QueueRecords queue = load(DELAYS);
        for (int step = 0; step < 2_000 && accepted.size() < log.size(); step++) {
            nowMs += random.nextInt(60);
            List<Long> offsets = fetch(queue);
            assertThat(offsets).allMatch(it -> log.get(it.intValue()).dueMs() <= nowMs && !accepted.contains(it));
            List<Long> done =
                    offsets.stream().filter(_ -> random.nextInt(50) > 0).toList();
            acknowledge(queue, done, Acknowledgement.ACCEPT);
            accepted.addAll(done);
            var _ = queue.release("m", UNLOCK, now().nanos());
            assertThat(waiting.used()).isLessThanOrEqualTo(waiting.limit());
            if (random.nextInt(30) == 0) {
                queue.close();
                queue = load(DELAYS);
            }
        }
        assertThat(accepted).hasSize(log.size());
        assertThat(waiting.evictions()).isPositive();
        queue.close();
        assertThat(waiting.used() + windows.used()).isZero();
    }

    @Seeds
    void everyRecordIsAcceptedOnceAndNoneEarlyWhenStandbysTakeOver(long seed) throws IOException {
        var random = new Random(seed);
        var followerMemory =
                new MemoryShare(MemoryUse.DELAYED_RECORDS, (seed % 2 == 0 ? 4L : 100L) * DueIndex.CHUNK_BYTES);
        var accepted = new HashSet<Long>();
        QueueRecords queue = load(DELAYS);
        DelayedRecords standby = null;
        int takeovers = 0;
        for (int step = 0; step < 300 || (step < 2_000 && accepted.size() < log.size()); step++) {
            nowMs += random.nextInt(60);
            for (int i = 0; i < 30 && step < 300; i++) {
                // Some are due before the cursor.
                append(
                        0,
                        random.nextInt(5) == 0 ? -1 : Math.max(0, nowMs - 500 + random.nextInt(5_000)),
                        RecordFacts.NEVER);
            }
            List<Long> offsets = fetch(queue);
            assertThat(offsets).allMatch(it -> log.get(it.intValue()).dueMs() <= nowMs && !accepted.contains(it));
            List<Long> done =
                    offsets.stream().filter(_ -> random.nextInt(50) > 0).toList();
            acknowledge(queue, done, Acknowledgement.ACCEPT);
            accepted.addAll(done);
            var _ = queue.release("m", UNLOCK, now().nanos());

            if (random.nextInt(3) == 0) {
                standby = refresh(standby, followerMemory, random.nextInt(2_000));
            }
            if (random.nextInt(20) == 0) {
                standby = follow(standby, log.size());
                takeovers += standby == null ? 0 : 1;
                queue.close();
                queue = load(DELAYS, standby);
                standby = null;
            }
        }
        assertThat(accepted).hasSize(log.size());
        assertThat(takeovers).isPositive();
    }

    /// @return null if the standby cannot follow the stored state
    private @Nullable DelayedRecords follow(@Nullable DelayedRecords standby, long logEnd) throws IOException {
        QueueState.Delays state = QueueState.decode(stored.queue()).delays();
        if (standby != null && (state == null || !standby.follow(state, stored.startOffset(), logEnd))) {
            standby.close();
            return null;
        }
        return standby;
    }

    /// As a follower does, which reads so many offsets at most.
    private @Nullable DelayedRecords refresh(@Nullable DelayedRecords before, MemoryShare memory, int offsets)
            throws IOException {
        QueueState.Delays state = QueueState.decode(stored.queue()).delays();
        DelayedRecords standby = follow(before, Long.MAX_VALUE);
        if (standby == null && state != null) {
            standby = new DelayedRecords(state, stored.startOffset(), Long.MAX_VALUE, memory);
            standby.setStandby(true);
        }
        if (standby != null && standby.isRescanning()) {
            long from = standby.rescanPosition();
            standby.rescanned(scan(from, Math.min(standby.rescanEnd(), from + offsets), true));
        }
        return standby;
    }

    @Test
    void theStartIsStoredWhenARescanHasFoundNoWaitingRecord() throws IOException {
        for (int i = 0; i < 2_000; i++) {
            append(0, -1, RecordFacts.NEVER);
        }
        var delays = new QueueState.Delays(0, 2_000, 0, 0, -1, new TreeMap<>());
        var finished = RecordRun.settled(0, 1_999, RecordState.ARCHIVED, 0);
        store(new Snapshot(0, 0, List.of(finished), new QueueState(1, 0, 0, delays).encode()));
        QueueRecords queue = load(DELAYS);

        assertThat(fetch(queue)).isEmpty();
        assertThat(fetch(queue)).isEmpty();

        assertThat(queue.hasProgress()).isTrue();
        assertThat(queue.snapshot(List.of()).startOffset()).isEqualTo(2_000);
        assertThat(queue.hasUnsavedStart()).isFalse();
    }

    @Test
    void theStartPassesAFinishedDelayedRecordWhileManyOthersWait() throws IOException {
        append(0, 10, RecordFacts.NEVER);
        for (int i = 0; i < 1_000; i++) {
            append(0, 1_000_000, RecordFacts.NEVER);
        }
        QueueRecords queue = load(DELAYS);
        assertThat(drain(queue)).isEmpty();
        nowMs = 10;
        assertThat(drain(queue)).containsExactly(0L);

        assertThat(queue.hasUnsavedStart()).isTrue();
        assertThat(queue.snapshot(List.of()).startOffset()).isEqualTo(1);
    }

    @Test
    void theStartFollowsTheFinishedRecordsWhileOthersStayEvicted() throws IOException {
        waiting = new MemoryShare(MemoryUse.DELAYED_RECORDS, 3L * DueIndex.CHUNK_BYTES);
        for (int i = 0; i < 10_000; i++) {
            append(0, 1 + i, RecordFacts.NEVER);
        }
        QueueRecords queue = load(DELAYS);
        nowMs = 3_000;
        int accepted = 0;
        for (int step = 0; step < 10; step++) {
            accepted += drain(queue).size();
        }

        assertThat(accepted).isEqualTo(3_000);
        assertThat(waiting.evictions()).isPositive();
        assertThat(queue.snapshot(List.of()).startOffset()).isEqualTo(3_000);
    }

    @Test
    void afterATakeoverNothingIsReadAgain() throws IOException {
        for (int i = 0; i < 5_000; i++) {
            append(0, 5_000 - i, RecordFacts.NEVER);
        }
        QueueRecords queue = load(DELAYS);
        assertThat(drain(queue)).isEmpty();
        nowMs = 1;
        assertThat(drain(queue)).containsExactly(4_999L);
        DelayedRecords standby = refresh(null, waiting, 5_000);
        nowMs = 3;
        assertThat(fetch(queue)).containsExactly(4_997L, 4_998L);
        acknowledge(queue, List.of(4_997L), Acknowledgement.ACCEPT);

        nowMs = 4;
        QueueRecords next = load(DELAYS, follow(standby, log.size()));
        assertThat(next.intake().rescan()).isNull();
        assertThat(fetch(next)).containsExactly(4_996L, 4_998L);
    }

    @Test
    void aStandbyDoesNotFollowAStateThatNeedsWhatItHasDropped() {
        var open = new TreeMap<>(Map.of(20L, 1));
        var state = new QueueState.Delays(0, 100, 10, 500, 7, new TreeMap<>());
        for (int i = 0; i < 100; i++) {
            append(0, i * 10, RecordFacts.NEVER);
        }
        for (var later : List.of(
                new QueueState.Delays(5, 100, 10, 500, 7, new TreeMap<>()),
                new QueueState.Delays(0, 99, 10, 500, 7, new TreeMap<>()),
                new QueueState.Delays(0, 100, 9, 500, 7, new TreeMap<>()),
                new QueueState.Delays(0, 100, 10, 499, 7, new TreeMap<>()),
                new QueueState.Delays(0, 100, 10, 500, 7, open),
                state)) {
            var standby = new DelayedRecords(state, 0, 100, waiting);
            standby.rescanned(scan(10, 100, true));
            assertThat(standby.follow(later, 0, 100)).as("%s", later).isEqualTo(later.equals(state));
        }
    }

    @Test
    void waitingRecordsTakeUnder32BytesAndHoldUpNothing() throws IOException {
        for (int i = 0; i < 50_000; i++) {
            append(0, 1_000_000 + i, RecordFacts.NEVER);
        }
        append(0, -1, RecordFacts.NEVER);
        QueueRecords queue = load(DELAYS);
        var delivered = new ArrayList<Long>();
        for (int step = 0; step < 30; step++) {
            delivered.addAll(fetch(queue));
        }
        assertThat(delivered).containsExactly(50_000L);
        assertThat(waiting.used() + windows.used()).isLessThan(32 * 50_000);
        acknowledge(queue, delivered, Acknowledgement.ACCEPT);
        assertThat(stored.runs()).hasSize(1);
        assertThat(stored.queue().size()).isLessThan(40);
        assertThat(stored.doneAboveStart()).isEqualTo(1);
    }

    private static QueueSettings backoff() {
        return new QueueSettings(true, new QueueSettings.Backoff(100, 100, 1, 0), 0, false, false, HeaderFilter.ALL);
    }

    /// Loads a queue that reads ahead and delivers nothing.
    private QueueRecords readAhead(boolean idle) throws IOException {
        QueueRecords queue = load(backoff());
        QueueIntake intake = queue.intake();
        intake.setIdle(idle);
        while (intake.scanBudget() > 0 && intake.position() < log.size()) {
            long end = Math.min(log.size(), intake.position() + intake.scanBudget());
            queue.scanned(scan(intake.position(), end, false), now());
        }
        assertThat(queue.tick(UNLOCK, now())).isNull();
        return queue;
    }

    @ParameterizedTest
    @CsvSource({"true, 100, -1", "true, 100, 0", "false, 8, -1", "false, 8, 0"})
    void theBacklogsOfOtherQueuesLeaveMemoryToReadPastFailingRecords(boolean idle, int others, long dueMs)
            throws IOException {
        windows = new MemoryShare(MemoryUse.QUEUE_WINDOWS, 1_500_000);
        for (int i = 0; i < 1_000; i++) {
            append(0, dueMs, RecordFacts.NEVER);
        }
        for (int i = 0; i < others; i++) {
            var _ = readAhead(idle);
        }

        QueueRecords queue = load(backoff());
        var delivered = new ArrayList<Long>();
        for (int step = 0; step < 20; step++) {
            List<Long> offsets = fetch(queue);
            acknowledge(queue, offsets, Acknowledgement.RELEASE);
            delivered.addAll(offsets);
        }

        assertThat(delivered).hasSize(1_000);
        assertThat(windows.used()).isLessThanOrEqualTo(windows.limit());
    }

    @Test
    void queuesThatReadAtTheSameTimeStayWithinTheShare() throws IOException {
        windows = new MemoryShare(MemoryUse.QUEUE_WINDOWS, 10_000L * WindowMemory.RECORD_BYTES);
        for (int i = 0; i < 3_000; i++) {
            append(0, -1, RecordFacts.NEVER);
        }
        var queues = new ArrayList<QueueRecords>();
        var scans = new ArrayList<RecordFacts.Scan>();
        for (int i = 0; i < 12; i++) {
            queues.add(load(backoff()));
            scans.add(scan(0, queues.getLast().intake().beginScan(log.size()), false));
        }
        queues.removeFirst().intake().endScan();
        scans.removeFirst();
        for (int i = 0; i < queues.size(); i++) {
            queues.get(i).scanned(scans.get(i), now());
        }

        assertThat(queues).allMatch(it -> it.runCount() >= WindowMemory.MIN_RECORDS);
        assertThat(windows.used())
                .isLessThanOrEqualTo(windows.limit())
                .isEqualTo(queues.stream().mapToLong(QueueRecords::runCount).sum() * WindowMemory.RECORD_BYTES);
    }

    @Test
    void recordsOfAnIdleQueueExpireWhileMemoryIsShort() throws IOException {
        windows.reserve(windows.limit());
        for (int i = 0; i < 100; i++) {
            append(0, -1, 0);
        }
        QueueRecords queue = load(DELAYS);
        queue.intake().setIdle(true);

        assertThat(drain(queue)).isEmpty();
        assertThat(counters.expired()).isEqualTo(100);
    }

    @Test
    void anIdleQueuePassesExpiredRecordsInLongScans() throws IOException {
        windows.reserve(windows.limit() / 4);
        for (int i = 0; i < 3_000; i++) {
            append(0, -1, 0);
        }
        QueueRecords queue = load(DELAYS);
        QueueIntake intake = queue.intake();
        intake.setIdle(true);

        queue.scanned(scan(0, intake.scanBudget(), false), now());

        assertThat(intake.position()).isEqualTo(128);
        assertThat(intake.scanBudget()).isGreaterThan(128);

        // Other queues take the memory while the next scan runs.
        var next = scan(128, 128 + intake.scanBudget(), false);
        windows.reserve(windows.limit() / 2);
        queue.scanned(next, now());
        assertThat(intake.position()).isLessThanOrEqualTo(128 + 8);
    }

    @Test
    void aBackOffIsRestartedForMemoryOnlyOnceBetweenDeliveries() throws IOException {
        for (int i = 0; i < 100; i++) {
            append(0, -1, RecordFacts.NEVER);
        }
        QueueRecords queue = load(backoff());
        acknowledge(queue, fetch(queue), Acknowledgement.RELEASE);
        assertThat(queue.intake().reclaimableBytes()).isPositive();

        queue = readAhead(true);
        assertThat(queue.intake().reclaimableBytes()).isZero();

        nowMs = 100;
        acknowledge(queue, fetch(queue), Acknowledgement.RELEASE);
        assertThat(queue.intake().reclaimableBytes()).isPositive();
    }

    private static QueueSettings orderedBackoff() {
        return new QueueSettings(true, backoff().backoff(), 0, false, true, HeaderFilter.ALL);
    }

    /// Fetches until the window is full or the log is read.
    ///
    /// @param fails whether the records are released; otherwise they stay locked
    private QueueRecords fill(QueueRecords queue, boolean fails) {
        for (int step = 0; step < 100; step++) {
            List<Long> offsets = fetch(queue);
            acknowledge(queue, fails ? offsets : List.of(), Acknowledgement.RELEASE);
        }
        return queue;
    }

    @ParameterizedTest
    @CsvSource({
        "12000, 1, -1, true, 9000000, RECORDS",
        "12000, 0, -1, true, 9000000, RECORDS",
        "12000, 0, 0, true, 9000000, RECORDS",
        "12000, 1, -1, true, 100000, MEMORY",
        "12000, 0, 0, true, 100000, MEMORY",
        "9000, 1, -1, true, 9000000,",
        "12000, 1, -1, false, 9000000,",
        "12000, 0, -1, false, 9000000,",
        "12000, 0, -1, false, 100000,"
    })
    void aWindowIsStalledOnlyIfFailingRecordsKeepOthersOut(
            int count, int key, long dueMs, boolean fails, long shareBytes, WindowStall.@Nullable Limit expected)
            throws IOException {
        windows = new MemoryShare(MemoryUse.QUEUE_WINDOWS, shareBytes);
        for (int i = 0; i < count; i++) {
            append(key, dueMs, RecordFacts.NEVER);
        }
        QueueIntake intake = fill(load(orderedBackoff()), fails).intake();

        assertThat(intake.stalledAt(log.size(), nowMs)).isEqualTo(expected);
        intake.setIdle(true);
        assertThat(intake.stalledAt(log.size(), nowMs)).isNull();
    }

    /// The shares of a heap of 256 MiB.
    private void useSmallHeap() {
        var budget = new MemoryBudget(256 << 20, 256 << 20);
        windows = budget.share(MemoryUse.QUEUE_WINDOWS);
        reserveMemory = budget.share(MemoryUse.QUEUE_RESERVE);
        reserve = new WindowReserve(reserveMemory);
    }

    private QueueRecords newPartition(String group) throws IOException {
        groupId = group;
        log.clear();
        storedRuns.clear();
        stored = new Snapshot(0, 0, List.of());
        return load(orderedBackoff());
    }

    private QueueRecords failInNewPartition(String group, int count, int key, long dueMs) throws IOException {
        return failIn(newPartition(group), count, key, dueMs);
    }

    /// @param queue it has read nothing yet
    private QueueRecords failIn(QueueRecords queue, int count, int key, long dueMs) {
        log.clear();
        for (int i = 0; i < count; i++) {
            append(key, dueMs, RecordFacts.NEVER);
        }
        return fill(queue, true);
    }

    private List<Long> drainHealthyRecords(QueueRecords queue, long dueMs) {
        for (int i = 0; i < 1_000; i++) {
            append(0, dueMs, RecordFacts.NEVER);
        }
        return drain(queue);
    }

    @ParameterizedTest
    @CsvSource({"5, 0, -1", "5, 1, -1", "5, 0, 0", "30, 0, -1", "30, 1, -1", "30, 0, 0"})
    void stuckPartitionsDoNotStopAnotherOfTheirGroup(int stuck, int key, long dueMs) throws IOException {
        useSmallHeap();
        var all = new ArrayList<QueueRecords>();
        for (int i = 0; i <= stuck; i++) {
            all.add(newPartition("g"));
        }
        all.subList(0, stuck).forEach(it -> failIn(it, 10_000, key, dueMs));
        assertThat(windows.fits(WindowMemory.RECORD_BYTES)).isFalse();
        assertThat(reserve.availableBytes("g")).isLessThan(WindowMemory.RECORD_BYTES);

        assertThat(drainHealthyRecords(failIn(all.getLast(), 400, key, dueMs), dueMs))
                .hasSize(1_000);
        all.forEach(QueueRecords::close);
        assertThat(List.of(windows.used(), reserveMemory.used())).containsOnly(0L);
    }

    @Test
    void aPartitionThatJoinsStuckOnesOfItsGroupIsNotStopped() throws IOException {
        useSmallHeap();
        for (int i = 0; i < 16; i++) {
            failInNewPartition("g", 10_000, 0, -1);
        }

        assertThat(drainHealthyRecords(failInNewPartition("g", 400, 0, -1), -1)).hasSize(1_000);
    }

    @Test
    void idleAndClosedPartitionsDoNotReduceThePartsOfOthers() throws IOException {
        useSmallHeap();
        windows.reserve(windows.limit());
        failInNewPartition("g", 10_000, 0, -1);
        for (int i = 0; i < 100; i++) {
            newPartition("idle").intake().setIdle(true);
            QueueRecords closed = newPartition("closed");
            closed.close();
            closed.intake().setIdle(false);
        }

        assertThat(drainHealthyRecords(failInNewPartition("g", 700, 0, -1), -1)).hasSize(1_000);
    }

    @Test
    void theReserveIsNotOverdrawnByPartitionsThatKeepJoining() throws IOException {
        useSmallHeap();
        windows.reserve(windows.limit());
        for (int i = 0; i < 100; i++) {
            failInNewPartition("group-" + i, 2_000, 0, -1);
        }

        assertThat(reserveMemory.used()).isBetween(reserveMemory.limit() * 9 / 10, reserveMemory.limit());
    }

    @ParameterizedTest
    @CsvSource({"1, 100, 0, -1", "1, 100, 1, -1", "1, 100, 0, 0", "8, 3, 0, -1", "8, 3, 1, -1", "8, 3, 0, 0"})
    void groupsThatFillTheShareWithWaitingRecordsDoNotStopAnother(int groups, int partitions, int key, long dueMs)
            throws IOException {
        useSmallHeap();
        var all = new ArrayList<QueueRecords>();
        for (int i = 0; i < groups * partitions; i++) {
            all.add(failInNewPartition("failing-" + i / partitions, 10_000, key, dueMs));
        }
        assertThat(windows.fits(WindowMemory.RECORD_BYTES)).isFalse();

        QueueRecords queue = failInNewPartition("other", 400, key, dueMs);
        all.add(queue);

        assertThat(drainHealthyRecords(queue, dueMs)).hasSize(1_000);
        assertThat(reserveMemory.used()).isBetween(1L, reserveMemory.limit());
        assertThat(windows.used())
                .isLessThanOrEqualTo(
                        windows.limit() + (long) all.size() * WindowMemory.MIN_RECORDS * WindowMemory.RECORD_BYTES);
        all.forEach(QueueRecords::close);
        assertThat(List.of(windows.used(), reserveMemory.used())).containsOnly(0L);
    }

    @Test
    void aLoanIsReturnedWhenTheShareHasSpaceAgain() throws IOException {
        useSmallHeap();
        windows.reserve(windows.limit());
        QueueRecords queue = failInNewPartition("g", 400, 0, -1);
        assertThat(reserveMemory.used()).isPositive();

        windows.release(windows.limit());
        assertThat(fetch(queue)).isEmpty();

        assertThat(reserveMemory.used()).isZero();
        assertThat(windows.used()).isEqualTo(400L * WindowMemory.RECORD_BYTES);
    }

    @Test
    void failedDelayedRecordsThatALoadBringsBackDoNotUseUpTheReserve() throws IOException {
        useSmallHeap();
        failInNewPartition("g", 10_000, 0, 0).close();
        windows.reserve(windows.limit());

        assertThat(fill(load(orderedBackoff()), true).runCount()).isEqualTo(10_000);

        assertThat(reserveMemory.used()).isLessThan(reserveMemory.limit() / 8);
    }

    @Test
    void aKeyInBackOffHoldsUpOnlyItself() throws IOException {
        List.of(1, 2, 1, 2).forEach(key -> append(key, -1, RecordFacts.NEVER));
        QueueRecords queue = load(
                new QueueSettings(false, new QueueSettings.Backoff(100, 250, 2, 0), 0, false, true, HeaderFilter.ALL));
        assertThat(fetch(queue)).containsExactly(0L, 1L);
        acknowledge(queue, List.of(0L), Acknowledgement.RELEASE);
        acknowledge(queue, List.of(1L), Acknowledgement.ACCEPT);
        assertThat(fetch(queue)).containsExactly(3L);
        for (int waitMs : List.of(100, 200, 250, 250)) {
            nowMs += waitMs - 1;
            assertThat(fetch(queue)).isEmpty();
            nowMs++;
            assertThat(fetch(queue)).containsExactly(0L);
            acknowledge(queue, List.of(0L), Acknowledgement.RELEASE);
        }
        assertThat(fetch(queue)).containsExactly(2L);
        assertThat(QueueState.decode(stored.queue()).dead()).isEqualTo(1);
    }

    @Test
    void afterALoadNoRecordPassesADueOneWithItsKey() throws IOException {
        append(1, 0, RecordFacts.NEVER);
        append(2, 0, RecordFacts.NEVER);
        QueueRecords queue = load(ORDERED_DELAYS);
        assertThat(fetch(queue)).containsExactly(0L, 1L);
        append(1, -1, RecordFacts.NEVER);
        append(2, -1, RecordFacts.NEVER);
        assertThat(fetch(queue)).isEmpty();
        acknowledge(queue, List.of(0L), Acknowledgement.RELEASE);

        assertThat(drain(load(ORDERED_DELAYS))).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void afterALoadNoDelayedRecordPassesAnEarlierOneWithItsKey() throws IOException {
        for (int i = 0; i < 2_500; i++) {
            append(0, -1, RecordFacts.NEVER);
        }
        append(1, -1, RecordFacts.NEVER);
        append(1, 1_000, RecordFacts.NEVER);
        append(0, -1, RecordFacts.NEVER);
        QueueRecords queue = load(new QueueSettings(
                true, new QueueSettings.Backoff(10_000, 10_000, 1, 0), 0, false, true, HeaderFilter.ALL));
        for (int step = 0; step < 6; step++) {
            acknowledge(queue, fetch(queue), Acknowledgement.RELEASE);
        }

        nowMs = 1_000;
        assertThat(drain(load(ORDERED_DELAYS))).hasSize(log.size()).containsSubsequence(2_500L, 2_501L);
    }

    @Test
    void afterALoadARecordThatWasWrittenLateKeepsItsTurn() throws IOException {
        append(1, 900, RecordFacts.NEVER);
        nowMs = 1_000;
        QueueRecords queue = load(ORDERED_DELAYS);
        assertThat(fetch(queue)).containsExactly(0L);
        append(1, -1, RecordFacts.NEVER);
        append(1, 800, RecordFacts.NEVER);
        assertThat(fetch(queue)).isEmpty();
        acknowledge(queue, List.of(0L), Acknowledgement.RELEASE);

        assertThat(drain(load(ORDERED_DELAYS))).containsExactly(0L, 1L, 2L);
    }

    @Test
    void inABacklogNoRecordPassesOneWithItsKeyThatWasDueBeforeIt() throws IOException {
        for (int i = 1; i <= 1_500; i++) {
            append(i, 0, RecordFacts.NEVER);
        }
        append(1_500, -1, RecordFacts.NEVER);
        append(1, 1_000, RecordFacts.NEVER);
        append(1, -1, RecordFacts.NEVER);

        assertThat(drain(load(ORDERED_DELAYS)))
                .hasSize(log.size() - 1)
                .containsSubsequence(1_499L, 1_500L)
                .containsSubsequence(0L, 1_502L);
    }

    @Test
    void duringARescanNoRecordPassesADueOneWithItsKey() throws IOException {
        for (int i = 0; i < 5_000; i++) {
            append(2, 1_000_000, RecordFacts.NEVER);
        }
        append(1, 1_000, RecordFacts.NEVER);
        append(0, -1, RecordFacts.NEVER);
        assertThat(drain(load(ORDERED_DELAYS))).containsExactly(5_001L);

        nowMs = 2_000;
        log.add(new RecordFacts(log.size(), 10, 1, nowMs, -1, RecordFacts.NEVER));
        assertThat(drain(load(ORDERED_DELAYS))).containsExactly(5_000L, 5_002L);
    }

    @Test
    void noRecordPassesADueOneWithItsKeyThatDidNotFitIntoMemory() throws IOException {
        waiting = new MemoryShare(MemoryUse.DELAYED_RECORDS, DueIndex.CHUNK_BYTES);
        for (int i = 1; i <= 600; i++) {
            append(i, i, RecordFacts.NEVER);
        }
        nowMs = 1_000;
        log.add(new RecordFacts(log.size(), 10, 600, nowMs, -1, RecordFacts.NEVER));

        assertThat(drain(load(ORDERED_DELAYS))).hasSize(log.size()).containsSubsequence(599L, 600L);
        assertThat(waiting.evictions()).isPositive();
    }

    private List<Long> drain(QueueRecords queue) {
        var delivered = new ArrayList<Long>();
        for (int step = 0; step < 20; step++) {
            List<Long> offsets = fetch(queue);
            acknowledge(queue, offsets, Acknowledgement.ACCEPT);
            delivered.addAll(offsets);
        }
        return delivered;
    }

    @Test
    void aLateAcknowledgementOfADeletedRecordDoesNotFinishItTwice() throws IOException {
        append(1, -1, RecordFacts.NEVER);
        QueueRecords queue = load(ORDERED_DELAYS);
        assertThat(fetch(queue)).containsExactly(0L);
        Verdict.Accepted exhausted = Objects.requireNonNull(
                queue.release("m", new UnlockTerms(1, false), now().nanos()).dead());
        queue.advanceTo(1, now().nanos());

        var late = (Verdict.Accepted) queue.acknowledge(
                "m",
                List.of(new Acknowledgement(0, 0, List.of(Acknowledgement.REJECT))),
                new AcknowledgeTerms(true, 1, 1L << 50, true),
                now().nanos());
        store(queue, exhausted);

        assertThat(late.spans()).isEmpty();
        assertThat(late.dead()).isEmpty();
        assertThat(QueueState.decode(stored.queue()).dead()).isEqualTo(1);
    }

    private Verdict.Accepted reject(QueueRecords queue, long offset) {
        var change = (Verdict.Accepted) queue.acknowledge(
                "m",
                List.of(new Acknowledgement(offset, offset, List.of(Acknowledgement.REJECT))),
                new AcknowledgeTerms(true, 5, 1L << 50, true),
                now().nanos());
        return change;
    }

    private Verdict.Accepted rejectWithALetter(QueueRecords queue, long offset) {
        return queue.archive(reject(queue, offset).dead());
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0})
    void aRejectionWaitsForItsDeadLetterThroughALoad(long dueMs) throws IOException {
        append(1, dueMs, RecordFacts.NEVER);
        QueueRecords queue = load(DELAYS);
        assertThat(fetch(queue)).containsExactly(0L);
        store(queue, reject(queue, 0));

        queue = load(DELAYS);
        assertThat(fetch(queue)).isEmpty();
        assertThat(stored.startOffset()).isZero();
        assertThat(QueueState.decode(stored.queue()).dead()).isZero();
        store(queue, queue.archive(List.of(new DeadRecords(0, 0, 1, true))));
        assertThat(stored.startOffset()).isOne();
        assertThat(QueueState.decode(stored.queue()).dead()).isOne();
    }

    @Test
    void endsThatAFailedWriteHasStoredStayCountedForTheNextLeader() throws IOException {
        append(0, -1, RecordFacts.NEVER);
        append(0, -1, RecordFacts.NEVER);
        QueueRecords queue = load(DELAYS);
        assertThat(fetch(queue)).containsExactly(0L, 1L);
        append(0, -1, 0);
        queue.scanned(scan(2, 3, false), now());
        for (var change : List.of(rejectWithALetter(queue, 1), Objects.requireNonNull(queue.tick(UNLOCK, now())))) {
            store(queue.snapshot(change.spans()));
            queue.complete(change, false, now().nanos());
        }
        store(queue.wholeSnapshot());

        assertThat(drain(load(DELAYS))).containsExactly(0L);
        assertThat(QueueState.decode(stored.queue()).dead()).isOne();
        assertThat(QueueState.decode(stored.queue()).expired()).isOne();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void anEndWhoseWriteFailsIsRepeatedAndBlocksItsKeyUntilItIsStored(long logStart) throws IOException {
        append(1, -1, RecordFacts.NEVER);
        append(1, -1, RecordFacts.NEVER);
        QueueRecords queue = load(ORDERED_DELAYS);
        assertThat(fetch(queue)).containsExactly(0L);
        Verdict.Accepted change = rejectWithALetter(queue, 0);
        for (int failures = 0; failures < 3; failures++) {
            queue.complete(change, false, now().nanos());
            queue.advanceTo(logStart, now().nanos());
            assertThat(queue.release("m", UNLOCK, now().nanos()).spans()).isEmpty();
            assertThat(fetch(queue)).isEmpty();
            nowMs += 1_000;
            change = Objects.requireNonNull(queue.tick(UNLOCK, now()));
            assertThat(change.dead()).as("more dead letters").isEmpty();
        }
        store(queue, change);

        assertThat(stored.doneAboveStart()).isZero();
        assertThat(drain(queue)).containsExactly(1L);
        assertThat(QueueState.decode(stored.queue()).dead()).isOne();
    }

    @Test
    void aWriteThatCountsAnEndAlsoStoresIt() throws IOException {
        append(0, -1, RecordFacts.NEVER);
        append(0, -1, RecordFacts.NEVER);
        QueueRecords queue = load(DELAYS);
        assertThat(fetch(queue)).containsExactly(0L, 1L);
        store(queue.wholeSnapshot());

        // Another thread writes before the rejection is queued for its own write.
        rejectWithALetter(queue, 1);
        store(queue.snapshot(List.of()));

        assertThat(QueueState.decode(stored.queue()).dead()).isOne();
        assertThat(drain(load(DELAYS))).containsExactly(0L);
    }

    @Test
    void recordsExpireWhereverTheyWait() throws IOException {
        append(1, -1, RecordFacts.NEVER);
        append(1, -1, 500);
        append(2, 1_000, 900);
        append(3, 1_000, 100 * 86_400_000L);
        QueueRecords queue = load(DELAYS);
        nowMs = 1_000;
        assertThat(fetch(queue)).containsExactly(0L, 3L);
        assertThat(counters.expired()).isEqualTo(2);
    }

    @Test
    void recordsKeepWaitingWhenTheTopicsSettingIsSwitchedOff() throws IOException {
        append(0, 1_000, RecordFacts.NEVER);
        append(0, -1, RecordFacts.NEVER);
        QueueRecords queue = load(DELAYS);
        acknowledge(queue, fetch(queue), Acknowledgement.ACCEPT);
        queue = load(QueueSettings.NONE);
        assertThat(fetch(queue)).isEmpty();
        nowMs = 1_000;
        assertThat(fetch(queue)).containsExactly(0L);
        acknowledge(queue, List.of(0L), Acknowledgement.ACCEPT);
        assertThat(fetch(queue)).isEmpty();
        assertThat(queue.intake().readsHeaders()).isFalse();
    }

    @Test
    void theStoredStateOfLevel4IsRead() throws IOException {
        var delays = new QueueState.Delays(1, 9, 2, 1_000, 3, new TreeMap<>(Map.of(2L, 1, 7L, 0)));
        assertThat(QueueState.decode(
                        ByteString.fromHex("01" + "0500000000000000" + "0607" + "021204d00f06" + "00010500")))
                .isEqualTo(new QueueState(5, 6, 7, delays));
        assertThatThrownBy(() -> QueueState.decode(ByteString.fromHex("05"))).hasMessageContaining("format version 5");
    }
}
