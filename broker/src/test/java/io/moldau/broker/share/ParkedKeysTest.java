package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.HeaderFilter;
import io.moldau.broker.share.InFlightRecords.Snapshot;
import io.moldau.testing.Seeds;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Failing keys hold up only themselves.
class ParkedKeysTest {
    private static final long PLENTY = 1L << 30;
    private static final QueueSettings ORDERED = settings(true);

    private ModelQueue queue = new ModelQueue(ORDERED, PLENTY, PLENTY);

    private static QueueSettings settings(boolean keyOrder) {
        return new QueueSettings(true, new QueueSettings.Backoff(300, 300, 1, 0), 0, false, keyOrder, HeaderFilter.ALL);
    }

    /// @return the accepted offsets
    private List<Long> run(int rounds, IntPredicate failing) {
        var accepted = new ArrayList<Long>();
        for (int round = 0; round < rounds; round++) {
            queue.nowMs += 100;
            for (int pass = 0; pass < 4; pass++) {
                queue.step(pass);
            }
            List<RecordFacts> taken = queue.take();
            queue.acknowledge(taken, it -> failing.test(it.key()) ? Acknowledgement.RELEASE : Acknowledgement.ACCEPT);
            taken.stream().filter(it -> !failing.test(it.key())).forEach(it -> accepted.add(it.offset()));
        }
        queue.save();
        return accepted;
    }

    private static List<Long> offsets(long from, long end) {
        return LongStream.range(from, end).boxed().toList();
    }

    @ParameterizedTest
    @CsvSource({"100000, -1", "100000, 0", "0, -1", "0, 0"})
    void aFailingKeyWith100000JobsHoldsUpOnlyItself(long windowRecords, long dueMs) {
        queue = new ModelQueue(ORDERED, windowRecords, PLENTY);
        for (int i = 0; i < 100_000; i++) {
            queue.append(1, dueMs, RecordFacts.NEVER);
            if (i % 1_000 == 999) {
                queue.append(2 + i, 1);
            }
        }

        assertThat(run(1_000, key -> key == 1)).hasSize(100);
        for (int load = 0; load < 2; load++) {
            assertThat(queue.figures().blocked()).isEqualTo(99_999);
            assertThat(queue.stored.startOffset()).isZero();
            assertThat(queue.stored.queue().size()).isLessThan(100);
            assertThat(queue.windows.used()).isEqualTo(2L * WindowMemory.RECORD_BYTES);
            queue.reload();
            assertThat(run(100, key -> key == 1)).isEmpty();
        }
        assertThat(run(300, _ -> false)).startsWith(offsets(0, 290).toArray(Long[]::new));
    }

    @Test
    void aFailingKeyThatCannotBeParkedIsReportedUntilItsConsumersAreFixed() {
        for (int i = 0; i < 12_000; i++) {
            queue.append(1, 22_000 - i, RecordFacts.NEVER);
        }
        queue.append(2, 22_001, RecordFacts.NEVER);
        assertThat(run(10, _ -> false)).isEmpty();
        queue.nowMs = 22_001;
        assertThat(run(200, key -> key == 1)).isEmpty();
        assertThat(queue.records.intake().stalledAt(queue.log.size(), queue.nowMs))
                .isEqualTo(WindowStall.Limit.RECORDS);

        queue.settings =
                new QueueSettings(true, new QueueSettings.Backoff(1, 1, 1, 0), 0, false, true, HeaderFilter.ALL);
        queue.reload();

        assertThat(run(2_100, _ -> false)).contains(12_000L);
        assertThat(queue.records.intake().stalledAt(queue.log.size(), queue.nowMs))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({"100000, -1", "100000, 30000", "0, -1", "0, 30000"})
    void aParkedKeyThatRecoversIsNotStoppedByLaterFailingJobs(long windowRecords, long dueMs) {
        queue = new ModelQueue(ORDERED, windowRecords, PLENTY);
        queue.append(1, 11_000);
        queue.append(2, 1);
        assertThat(run(300, key -> key == 1)).containsExactly(11_000L);
        for (int key = 3; key < 12_000; key++) {
            queue.append(key, dueMs, RecordFacts.NEVER);
        }
        queue.settings = new QueueSettings(
                true, new QueueSettings.Backoff(60_000, 60_000, 1, 0), 0, false, true, HeaderFilter.ALL);
        queue.reload();
        assertThat(run(200, _ -> true)).isEmpty();

        assertThat(run(900, key -> key != 1)).startsWith(offsets(0, 200).toArray(Long[]::new));
    }

    @ParameterizedTest
    @CsvSource({"2000, 50, true", "0, 8, true", "100000, 1, false"})
    void parkedKeysThatCatchUpDoNotStopOthers(long windowRecords, int keys, boolean keyOrder) {
        queue = new ModelQueue(ORDERED, windowRecords, PLENTY);
        for (int i = 0; i < 40_000; i++) {
            queue.append(1 + i % keys, 1);
        }
        assertThat(run(400, _ -> true)).isEmpty();
        assertThat(queue.records.intake().parked().size()).isEqualTo(keys);
        queue.settings = settings(keyOrder);
        queue.reload();
        run(20, _ -> false);

        queue.append(1_000, 1);

        assertThat(run(40, _ -> false)).contains(40_000L);
    }

    @Test
    void aHealthyBacklogIsNotParked() {
        queue.append(1, 20_000);

        assertThat(run(50, _ -> false)).hasSize(50);
        assertThat(queue.state().parked()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"100000, -1, true", "100000, 0, true", "0, -1, true", "0, 0, true", "100000, -1, false"})
    void aSlowKeyHoldsUpOnlyItself(long windowRecords, long dueMs, boolean lockedMeanwhile) {
        queue = new ModelQueue(ORDERED, windowRecords, PLENTY);
        for (int i = 0; i < 20_000; i++) {
            queue.append(1, dueMs, RecordFacts.NEVER);
        }
        queue.append(2, dueMs, RecordFacts.NEVER);

        var accepted = new ArrayList<Long>();
        for (int second = 0; second < 100; second++) {
            List<RecordFacts> taken = lockedMeanwhile ? queue.take() : List.of();
            for (int step = 0; step < 40; step++) {
                queue.nowMs += 25;
                queue.step(step % 4);
            }
            taken = lockedMeanwhile ? taken : queue.take();
            queue.acknowledge(taken, _ -> Acknowledgement.ACCEPT);
            taken.forEach(it -> accepted.add(it.offset()));
        }

        assertThat(accepted.remove(20_000L)).as("the other key").isTrue();
        queue.reload();
        accepted.addAll(run(300, _ -> false));
        assertThat(accepted).hasSizeGreaterThan(350).isEqualTo(offsets(0, accepted.size()));
    }

    @Test
    void aLongBacklogIsNotParkedIfItsKeyIsFastOrItHasManyKeys() {
        queue = new ModelQueue(ORDERED, 0, PLENTY);
        queue.append(1, 2_000);
        assertThat(run(500, _ -> false)).hasSize(500);
        assertThat(queue.state().parked()).isNull();

        queue = new ModelQueue(ORDERED, PLENTY, PLENTY);
        for (int i = 0; i < 30_000; i++) {
            queue.append(1 + i % 50, 1);
        }
        for (int second = 0; second < 50; second++) {
            queue.nowMs += 900;
            run(1, _ -> false);
        }
        assertThat(queue.state().parked()).isNull();
    }

    @Test
    void aWindowThatNoLongerFitsIntoMemoryIsParkedAfterALoad() {
        queue = new ModelQueue(ORDERED, 10_000, PLENTY);
        for (int i = 0; i < 2_000; i++) {
            queue.append(1, 1);
            queue.append(2 + i, 1);
        }
        assertThat(run(50, key -> key == 1)).hasSize(2_000);
        assertThat(queue.state().parked()).isNull();
        queue.windows.reserve(queue.windows.limit());
        queue.append(2, 1);
        queue.reload();

        assertThat(run(100, key -> key == 1)).containsExactly(4_000L);
        assertThat(queue.figures().blocked()).isEqualTo(1_999);
    }

    @Test
    void theNumberOfParkedKeysIsBounded() {
        queue = new ModelQueue(ORDERED, 2_000, PLENTY);
        for (int key = 1; key <= 1_500; key++) {
            queue.append(key, 20);
        }

        assertThat(run(500, _ -> true)).isEmpty();
        assertThat(queue.records.intake().parked().size()).isBetween(900, ParkedKeys.MAX_KEYS);
        assertThat(queue.windows.used()).isLessThanOrEqualTo(queue.windows.limit());
        assertThat(queue.records.intake().stalledAt(queue.log.size(), queue.nowMs))
                .isNotNull();
        assertThat(run(2_000, _ -> false)).hasSize(30_000).doesNotHaveDuplicates();
    }

    private void parkOneKey() {
        queue = new ModelQueue(ORDERED, 0, PLENTY);
        queue.append(1, 1_000);
        queue.append(2, 1);
        assertThat(run(50, key -> key == 1)).containsExactly(1_000L);
    }

    @Test
    void parkedJobsComeAfterKeyOrderIsSwitchedOff() {
        parkOneKey();
        assertThat(StoredStart.of(0, queue.stored.queue()).delays()).isTrue();
        queue.settings = QueueSettings.NONE;
        queue.reload();

        assertThat(run(20, _ -> false)).containsExactlyInAnyOrderElementsOf(offsets(0, 1_000));
        assertThat(queue.state().parked()).isNull();
        assertThat(queue.stored.startOffset()).isEqualTo(1_001);
    }

    @Test
    void aParkedJobWaitsForADelayedOneThatWasDueWhenItWasWritten() {
        parkOneKey();
        queue.append(1, queue.nowMs, RecordFacts.NEVER);
        queue.append(1, 1);

        assertThat(run(1_020, _ -> false)).endsWith(999L, 1_001L, 1_002L);
    }

    @Test
    void aKeyContinuesAtTheLogStartAfterItsJobsWereDeleted() {
        parkOneKey();
        queue.records.advanceTo(990, queue.now().nanos());

        assertThat(run(20, _ -> false)).isEqualTo(offsets(990, 1_000));
        assertThat(queue.counters.deleted()).isBetween(989L, 990L);
        assertThat(queue.figures().blocked()).isZero();
    }

    @Test
    void afterAnUncleanElectionTheNewRecordsAtKnownOffsetsCome() {
        parkOneKey();
        queue.log.subList(10, queue.log.size()).clear();
        queue.reload();
        queue.append(2, 5);
        queue.append(1, 5);

        assertThat(run(30, _ -> false)).containsExactlyInAnyOrderElementsOf(offsets(0, 20));
        assertThat(queue.figures().blocked()).isZero();
    }

    @Test
    void aLateWriteOfAnEarlierInstanceFinishesNoParkedJob() {
        queue = new ModelQueue(ORDERED, 0, PLENTY);
        queue.append(1, 300);
        queue.step(0);
        queue.acknowledge(queue.take(), _ -> Acknowledgement.RELEASE);
        for (int step = 0; step < 20; step++) {
            queue.nowMs += 100;
            queue.step(step % 4);
        }
        assertThat(queue.records.intake().parked().size()).isOne();
        Snapshot late = queue.records.snapshot(List.of());
        queue.reload();
        queue.save();
        queue.store(late);
        queue.reload();

        assertThat(run(310, _ -> false)).isEqualTo(offsets(0, 300));
    }

    @Seeds(count = 60)
    void everyJobEndsOnceAndInItsTurnThroughLoadsAndShortMemory(long seed) {
        new Run(seed).check();
    }

    /// Three hot keys fail and recover, among healthy keys, delays, expiry and rejections.
    private static final class Run {
        private static final int HOT_KEYS = 3;

        private final Random random;
        private final ModelQueue queue;
        private final int delayedPercent;
        private final int expiringPercent;

        /// Whether due times follow the order of the log, so that any failing key can be parked.
        private final boolean oneDelay;

        private final BitSet ended = new BitSet();
        private final BitSet failing = new BitSet();
        private final List<RecordFacts> locked = new ArrayList<>();
        private long othersBytes;
        private boolean wasUnordered;
        private int mostParked;

        Run(long seed) {
            random = new Random(seed);
            random.nextLong();
            queue = new ModelQueue(ORDERED, 400, random.nextInt(4) == 0 ? DueIndex.CHUNK_BYTES : PLENTY);
            delayedPercent = List.of(0, 10, 50).get(random.nextInt(3));
            expiringPercent = List.of(0, 10).get(random.nextInt(2));
            oneDelay = random.nextBoolean();
        }

        void check() {
            failing.set(1, 1 + HOT_KEYS);
            for (int i = 0; i < 600; i++) {
                produce(-1);
            }
            for (int step = 0; step < 3_000; step++) {
                for (int i = step < 2_000 ? random.nextInt(4) : 0; i > 0; i--) {
                    produce(random.nextInt(100) < delayedPercent ? queue.nowMs + delayMs() : -1);
                }
                if (step > 300 && random.nextInt(100) == 0) {
                    failing.flip(1 + random.nextInt(HOT_KEYS));
                }
                disturb(step);
                step();
            }

            failing.set(1, 1 + HOT_KEYS);
            if (delayedPercent == 0 || (oneDelay && queue.dueTimes.limit() == PLENTY && !wasUnordered)) {
                for (int step = 0; step < 20_000 && !isDone(key -> !failing.get(key)); step++) {
                    step();
                }
                assertThat(isDone(key -> !failing.get(key)))
                        .as("the healthy keys")
                        .isTrue();
            }
            failing.clear();
            for (int step = 0; step < 40_000 && queue.stored.startOffset() < queue.log.size(); step++) {
                step();
            }

            assertThat(isDone(_ -> true)).isTrue();
            assertThat(queue.stored.startOffset()).isEqualTo(queue.log.size());
            assertThat(ended.cardinality() + queue.state().expired()).isEqualTo(queue.log.size());
            assertThat(mostParked).isPositive();
            queue.records.close();
            assertThat(queue.windows.used() - othersBytes + queue.dueTimes.used())
                    .isZero();
        }

        private long delayMs() {
            return oneDelay ? 20_000 : random.nextInt(40_000);
        }

        private void produce(long dueMs) {
            int key = random.nextInt(4) > 0 ? 1 + random.nextInt(HOT_KEYS) : random.nextInt(50);
            long expiresMs = Math.max(queue.nowMs, dueMs) + 1 + random.nextInt(60_000);
            queue.append(key, dueMs, random.nextInt(100) < expiringPercent ? expiresMs : RecordFacts.NEVER);
        }

        private void disturb(int step) {
            if (random.nextInt(200) == 0) {
                queue.windows.release(othersBytes);
                othersBytes = random.nextBoolean() ? 0 : queue.windows.limit();
                queue.windows.reserve(othersBytes);
            }
            boolean ordered = queue.settings.keyOrder();
            if (random.nextInt(ordered ? 150 : 10) == 0 || (!ordered && step == 2_999)) {
                queue.settings = settings(step < 1_000 || step > 2_500 || random.nextInt(30) > 0);
                wasUnordered |= !queue.settings.keyOrder();
                locked.clear();
                queue.reload();
            }
        }

        private void step() {
            queue.nowMs += random.nextInt(100);
            queue.readLength = 1 + random.nextInt(300);
            queue.step(random.nextInt(4));
            mostParked = Math.max(mostParked, queue.records.intake().parked().size());
            if (random.nextBoolean()) {
                queue.acknowledge(locked, this::process);
                locked.clear();
                locked.addAll(queue.take());
                locked.forEach(this::checkDelivery);
            }
            if (random.nextInt(10) == 0) {
                queue.save();
                checkFigures();
            }
        }

        private byte process(RecordFacts job) {
            boolean fails = failing.get(job.key());
            if (fails && random.nextInt(20) > 0) {
                return Acknowledgement.RELEASE;
            }
            ended.set((int) job.offset());
            return fails ? Acknowledgement.REJECT : Acknowledgement.ACCEPT;
        }

        private boolean mustCome(RecordFacts job) {
            return !ended.get((int) job.offset()) && job.expiresMs() > queue.nowMs;
        }

        private boolean isDone(IntPredicate keys) {
            return queue.log.stream().noneMatch(it -> keys.test(it.key()) && mustCome(it));
        }

        private void checkDelivery(RecordFacts job) {
            assertThat(mustCome(job) && job.dueMs() <= queue.nowMs)
                    .as("%s", job)
                    .isTrue();
            if (job.key() == 0 || wasUnordered) {
                return;
            }
            long turnMs = job.isDelayed() ? job.dueMs() : job.timestampMs();
            assertThat(queue.log.subList(0, (int) job.offset()).stream()
                            .filter(it -> it.key() == job.key() && it.dueMs() <= turnMs && mustCome(it))
                            .findFirst())
                    .as("what %s has passed", job)
                    .isEmpty();
        }

        private void checkFigures() {
            assertThat(queue.log.subList(0, (int) queue.stored.startOffset())).noneMatch(this::mustCome);
            QueueFigures figures = queue.figures();
            QueueIntake intake = queue.records.intake();
            DelayedRecords delays = intake.delays();
            long unfinished = queue.log.size() - ended.cardinality() - figures.expired();
            if (queue.dueTimes.evictions() == 0
                    && figures.complete()
                    && (delays == null || (intake.position() >= delays.storedEnd() && !delays.hasReopened()))) {
                assertThat(figures.ready()
                                + figures.delayed()
                                + figures.inFlight()
                                + figures.retrying()
                                + figures.blocked())
                        .as("%s", figures)
                        .isEqualTo(unfinished);
            }
        }
    }
}
