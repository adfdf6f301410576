package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.share.InFlightRecords.AcknowledgeTerms;
import io.moldau.broker.share.InFlightRecords.DeliveryTerms;
import io.moldau.broker.share.InFlightRecords.Snapshot;
import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.InFlightRecords.UnlockTerms;
import io.moldau.broker.share.InFlightRecords.Unlocked;
import io.moldau.broker.share.InFlightRecords.Verdict;
import io.moldau.common.Errors;
import io.moldau.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InFlightRecordsTest {

    private static final int LIMIT = 5;
    private static final DeliveryTerms TERMS = new DeliveryTerms(500, 500, false, 2000, LIMIT, 30);
    private static final AcknowledgeTerms ACKNOWLEDGE = new AcknowledgeTerms(true, LIMIT, 30, false);

    private static final UnlockTerms UNLOCK = new UnlockTerms(LIMIT, false);

    private final InFlightRecords records = new InFlightRecords(0);

    private static FetchedBatches.Batch batch(long first, long last) {
        return new FetchedBatches.Batch(first, last, false);
    }

    private static FetchedBatches batches(FetchedBatches.Batch... batches) {
        return new FetchedBatches(List.of(batches));
    }

    private List<AcquiredRecords> acquire(String member, DeliveryTerms terms, FetchedBatches.Batch... batches) {
        return records.acquire(member, records.nextOffset(), batches(batches), terms, 0);
    }

    private static Acknowledgement all(long first, long last, int type) {
        return new Acknowledgement(first, last, List.of((byte) type));
    }

    /// Acknowledges, and has it written down.
    private void settle(String member, Acknowledgement... acknowledgements) {
        Verdict verdict = records.acknowledge(member, List.of(acknowledgements), ACKNOWLEDGE, 0);
        assertThat(verdict).isInstanceOf(Verdict.Accepted.class);
        records.complete((Verdict.Accepted) verdict, true, 0);
    }

    private Errors refusal(String member, Acknowledgement... acknowledgements) {
        return records.acknowledge(member, List.of(acknowledgements), ACKNOWLEDGE, 0) instanceof Verdict.Refused refused
                ? refused.error()
                : Errors.NONE;
    }

    @Test
    void eachRecordIsLockedForOneMember() {
        assertThat(acquire("a", TERMS, batch(0, 9))).containsExactly(new AcquiredRecords(0, 9, 1));
        assertThat(records.nextOffset()).isEqualTo(10);
        assertThat(records.acquire("b", 0, batches(batch(0, 9), batch(10, 14)), TERMS, 0))
                .containsExactly(new AcquiredRecords(10, 14, 1));
        assertThat(refusal("b", all(0, 9, 1))).isEqualTo(Errors.INVALID_RECORD_STATE);
        settle("a", all(0, 9, 1));
        assertThat(records.startOffset()).isEqualTo(10);
        assertThat(refusal("a", all(0, 9, 1)))
                .as("what is done with may be acknowledged again")
                .isEqualTo(Errors.NONE);
        assertThat(refusal("a", all(12, 20, 1))).isEqualTo(Errors.INVALID_REQUEST);
    }

    /// The most is soft at the end of a batch (KIP-932), and exact where the member says so (KIP-1206).
    @ParameterizedTest
    @CsvSource({"false, 7, 9", "false, 10, 9", "false, 11, 19", "true, 7, 6", "true, 13, 12", "false, 100, 29"})
    void takesWholeBatchesUnlessTheLimitIsExact(boolean exact, int most, long last) {
        var terms = new DeliveryTerms(most, 500, exact, 2000, LIMIT, 30);
        assertThat(acquire("a", terms, batch(0, 9), batch(10, 19), batch(20, 29)))
                .containsExactly(new AcquiredRecords(0, last, 1));
    }

    @Test
    void deliveriesAreCutWhereBatchesBegin() {
        var terms = new DeliveryTerms(500, 10, false, 2000, LIMIT, 30);
        assertThat(acquire("a", terms, batch(0, 5), batch(6, 11), batch(12, 40), batch(41, 42)))
                .containsExactly(
                        new AcquiredRecords(0, 11, 1), new AcquiredRecords(12, 40, 1), new AcquiredRecords(41, 42, 1));
        assertThat(records.runCount()).isOne();
    }

    @Test
    void locksAreBounded() {
        var terms = new DeliveryTerms(500, 500, false, 20, LIMIT, 30);
        assertThat(acquire("a", terms, batch(0, 14))).hasSize(1);
        assertThat(acquire("a", terms, batch(15, 24), batch(25, 34))).containsExactly(new AcquiredRecords(15, 24, 1));
        assertThat(records.hasRoom(20)).isFalse();
        settle("a", all(3, 3, 2));
        assertThat(records.hasRoom(20)).as("a released record needs no room").isTrue();
        assertThat(acquire("b", terms, batch(0, 14), batch(15, 24), batch(25, 34)))
                .containsExactly(new AcquiredRecords(3, 3, 2));
    }

    @Test
    void oneTypeForEachRecord() {
        acquire("a", TERMS, batch(0, 5));
        settle("a", new Acknowledgement(0, 5, List.of((byte) 1, (byte) 2, (byte) 2, (byte) 3, (byte) 0, (byte) 4)));
        assertThat(records.startOffset()).isOne();
        assertThat(records.runCount()).as("released, done with, renewed").isEqualTo(3);
        assertThat(acquire("b", TERMS, batch(0, 5))).containsExactly(new AcquiredRecords(1, 2, 2));
        settle("a", all(5, 5, 1));
    }

    @Test
    void nothingChangesBeforeItIsWrittenDown() {
        acquire("a", TERMS, batch(0, 9));
        var accepted = (Verdict.Accepted) records.acknowledge("a", List.of(all(0, 4, 1)), ACKNOWLEDGE, 0);
        assertThat(records.startOffset()).isZero();
        assertThat(refusal("a", all(4, 5, 1))).as("acknowledged before").isEqualTo(Errors.INVALID_RECORD_STATE);
        Snapshot snapshot = records.snapshot(accepted.spans());
        assertThat(snapshot.startOffset()).isEqualTo(5);
        assertThat(snapshot.runs()).isEmpty();
        records.complete(accepted, false, 0);
        assertThat(refusal("a", all(0, 9, 1))).as("still the member's").isEqualTo(Errors.NONE);
    }

    @Test
    void aWrongAcknowledgementChangesNothing() {
        acquire("a", TERMS, batch(0, 4));
        acquire("b", TERMS, batch(5, 9));
        assertThat(refusal("a", all(0, 4, 1), all(5, 9, 1))).isEqualTo(Errors.INVALID_RECORD_STATE);
        settle("a", all(0, 4, 2));
        settle("b", all(5, 9, 1));
    }

    @Test
    void locksRunOutUnlessTheyAreRenewed() {
        acquire("a", TERMS, batch(0, 9));
        assertThat(records.expire(UNLOCK, 29).spans()).isEmpty();
        records.acknowledge("a", List.of(all(5, 9, 4)), ACKNOWLEDGE, 20);
        assertThat(records.expire(UNLOCK, 30).spans()).containsExactly(new Span(0, 4));
        assertThat(acquire("b", TERMS, batch(0, 9))).containsExactly(new AcquiredRecords(0, 4, 2));
        assertThat(records.expire(UNLOCK, 50).spans()).containsExactly(new Span(0, 4), new Span(5, 9));
        var forbidden = new AcknowledgeTerms(false, LIMIT, 30, false);
        acquire("a", TERMS, batch(0, 9));
        assertThat(records.acknowledge("a", List.of(all(0, 0, 4)), forbidden, 0))
                .isInstanceOf(Verdict.Refused.class);
    }

    /// With five tries: after three the records come in halves, at the last one by one.
    @Test
    void recordsThatFailAreTriedInSmallerPortions() {
        var sizes = new ArrayList<Long>();
        var counts = new ArrayList<Integer>();
        while (records.startOffset() < 8) {
            AcquiredRecords got = acquire("a", TERMS, batch(0, 7)).getFirst();
            sizes.add(got.last() - got.first() + 1);
            counts.add(got.deliveryCount());
            settle("a", all(got.first(), got.last(), 2));
        }
        assertThat(sizes).containsExactly(8L, 8L, 8L, 4L, 1L, 1L, 1L, 1L, 4L, 1L, 1L, 1L, 1L);
        assertThat(counts.subList(0, 5)).containsExactly(1, 2, 3, 4, 5);
        assertThat(counts).filteredOn(it -> it == 5).hasSize(8);
        assertThat(counts).allMatch(it -> it <= LIMIT);
    }

    /// Where letters are kept nothing is given up before they are written, and nobody gets it meanwhile.
    @Test
    void whatIsGivenUpWaitsForItsLetters() {
        acquire("a", TERMS, batch(0, 9));
        var letters = new AcknowledgeTerms(true, 1, 30, true);
        var acknowledged = new Acknowledgement(0, 4, List.of((byte) 1, (byte) 3, (byte) 3, (byte) 2, (byte) 0));
        var accepted = (Verdict.Accepted) records.acknowledge("a", List.of(acknowledged), letters, 0);
        assertThat(accepted.dead()).containsExactly(new DeadRecords(1, 2, 1, true), new DeadRecords(3, 3, 1, false));
        Snapshot early = records.snapshot(accepted.spans());
        assertThat(early.startOffset()).isOne();
        assertThat(early.doneAboveStart()).isOne();
        records.complete(accepted, true, 0);
        records.advanceTo(3, 0);
        assertThat(records.startOffset()).isOne();
        Unlocked unlocked = records.expire(new UnlockTerms(1, true), 30);
        assertThat(unlocked.spans()).isEmpty();
        var expired = Objects.requireNonNull(unlocked.dead());
        assertThat(expired.dead()).containsExactly(new DeadRecords(5, 9, 1, false));
        assertThat(records.nextOffset()).isEqualTo(10);
        assertThat(records.snapshot(records.archive(accepted.dead()).spans()).startOffset())
                .isEqualTo(5);
        records.complete(records.archive(expired.dead()), false, 0);
        assertThat(records.startOffset()).isEqualTo(10);
    }

    @Test
    void hiddenRecordsAndGapsArePassedOver() {
        assertThat(acquire("a", TERMS, batch(5, 9), new FetchedBatches.Batch(10, 12, true), batch(13, 14)))
                .containsExactly(new AcquiredRecords(5, 9, 1), new AcquiredRecords(13, 14, 1));
        assertThat(records.startOffset()).isEqualTo(5);
        settle("a", all(5, 9, 1));
        assertThat(records.startOffset()).isEqualTo(13);
        settle("a", all(13, 14, 1));
        assertThat(acquire("a", TERMS, new FetchedBatches.Batch(15, 15, true))).isEmpty();
        assertThat(records.startOffset()).isEqualTo(16);
    }

    @Test
    void followsTheLogsStart() {
        acquire("a", TERMS, batch(0, 9));
        records.advanceTo(4, 0);
        settle("a", all(0, 9, 1));
        assertThat(records.startOffset()).isEqualTo(10);
        records.advanceTo(50, 0);
        assertThat(records.nextOffset()).isEqualTo(50);
        assertThat(acquire("a", TERMS, batch(50, 51))).containsExactly(new AcquiredRecords(50, 51, 1));
    }

    /// After an unclean election the log may end before the group's state does, or begin after it.
    @ParameterizedTest
    @CsvSource({"0, 100, 10", "12, 100, 12", "0, 8, 8", "0, 4, 4", "30, 100, 30"})
    void restoredStateFitsTheLog(long logStart, long logEnd, long next) {
        var known = List.of(
                RecordRun.settled(5, 7, RecordState.ACKNOWLEDGED, 1),
                RecordRun.settled(8, 9, RecordState.ARCHIVED, 1),
                RecordRun.settled(14, 19, RecordState.ACKNOWLEDGED, 1));
        InFlightRecords restored = InFlightRecords.restored(5, known, logStart, logEnd);
        assertThat(restored.nextOffset()).isEqualTo(next);
        assertThat(restored.startOffset()).isEqualTo(next);
    }

    /// The coordinator would keep "available after two deliveries" over "given up after one".
    @Test
    void whatIsGivenUpBesideOthersIsWrittenWithItsCount() {
        acquire("a", TERMS, batch(0, 2));
        settle("a", all(1, 1, 3), all(2, 2, 2));
        acquire("b", TERMS, batch(0, 2));
        settle("b", all(2, 2, 2));
        acquire("b", TERMS, batch(0, 2));
        var spans = records.release("b", new UnlockTerms(3, false), 0).spans();
        assertThat(records.snapshot(spans).runs()).containsExactly(RecordRun.settled(2, 2, RecordState.ARCHIVED, 3));
    }

    @Test
    void aDeliveryCountsThoughTheNextBeginsBeforeItIsWritten() {
        acquire("a", TERMS, batch(0, 4));
        var spans = records.expire(UNLOCK, 30).spans();
        acquire("b", TERMS, batch(0, 4));
        assertThat(records.snapshot(spans).runs()).containsExactly(RecordRun.settled(0, 4, RecordState.AVAILABLE, 2));
    }

    @ParameterizedTest
    @CsvSource({"0, AVAILABLE", "1, AVAILABLE", "2, ACKNOWLEDGED", "3, AVAILABLE", "4, ARCHIVED"})
    void everyStateThatKafkaStoresIsUnderstood(byte id, RecordState state) {
        assertThat(RecordState.restored(id)).isEqualTo(state);
    }

    @Test
    void recordsThatKafkaWasArchivingGetTheirDeadLetters() {
        var adopted = InFlightRecords.restored(0, List.of(RecordRun.restored(0, 1, (byte) 3, 2)), 0, 5);
        adopted.lockExhausted(5, new RecordRun.Lock("", 0));

        assertThat(adopted.release("", new InFlightRecords.UnlockTerms(5, true), 0)
                        .dead())
                .isNotNull()
                .extracting(InFlightRecords.Verdict.Accepted::dead)
                .isEqualTo(List.of(new DeadRecords(0, 1, 2, true)));
        assertThat(adopted.nextOffset()).isEqualTo(2);
    }

    // --- beside a list of records ---

    /// One record as the model has it.
    private static final class Expected {
        @Nullable
        String holder;

        int deliveries;
        boolean done;
    }

    /// What the share coordinator would keep.
    private static final class Store {
        long start;
        final Map<Long, RecordRun> byOffset = new TreeMap<>();

        void write(Snapshot snapshot) {
            start = snapshot.startOffset();
            for (RecordRun run : snapshot.runs()) {
                for (long offset = run.first(); offset <= run.last(); offset++) {
                    byOffset.put(offset, run.between(offset, offset));
                }
            }
            byOffset.keySet().removeIf(offset -> offset < start);
            long done = byOffset.values().stream()
                    .filter(it -> it.state().isFinal())
                    .count();
            // Records nobody was to see are done with and never written one by one.
            assertThat((long) snapshot.doneAboveStart()).isGreaterThanOrEqualTo(done);
        }
    }

    /// Members that take, acknowledge, forget and leave at random, with writes that fail: nothing is delivered to two
    /// at a time, or more often than allowed, or after it was accepted; and in the end everything was delivered.
    @Seeds(count = 200)
    void agreesWithAListOfRecords(long seed) {
        new Run(new Random(seed), false).run();
    }

    /// The same with new leaders, who know what was written down.
    @Seeds(count = 200)
    void whatWasAcceptedStaysSoUnderNewLeaders(long seed) {
        new Run(new Random(seed), true).run();
    }

    private static final class Run {
        private static final int RECORDS = 300;

        private final Random random;
        private final boolean leadersChange;
        private final List<FetchedBatches.Batch> log = new ArrayList<>();
        private final Expected[] expected = new Expected[RECORDS];
        private final Store store = new Store();
        private final Map<Verdict.Accepted, List<Acknowledgement>> open = new HashMap<>();
        private InFlightRecords records = new InFlightRecords(0);
        private long now;

        Run(Random random, boolean leadersChange) {
            this.random = random;
            this.leadersChange = leadersChange;
            for (int i = 0; i < RECORDS; i++) {
                expected[i] = new Expected();
            }
            for (long at = 0; at < RECORDS; ) {
                long last = Math.min(RECORDS - 1, at + random.nextInt(12));
                log.add(batch(at, last));
                at = last + 1;
            }
        }

        void run() {
            for (int step = 0; step < 400; step++) {
                step();
            }
            int rounds = 0;
            while (records.startOffset() < RECORDS) {
                assertThat(rounds++).as("rounds").isLessThan(10_000);
                finish(true);
                now += 100;
                expire();
                for (AcquiredRecords it : fetch("last")) {
                    acknowledge("last", it.first(), it.last(), Acknowledgement.ACCEPT);
                }
            }
            for (Expected it : expected) {
                assertThat(it.deliveries).isPositive();
            }
        }

        private void step() {
            String member = "m" + random.nextInt(3);
            switch (random.nextInt(leadersChange ? 12 : 11)) {
                case 0, 1, 2 -> fetch(member);
                case 3, 4, 5, 6 -> acknowledgeSome(member);
                case 7, 8 -> finish(random.nextInt(4) > 0);
                case 9 -> {
                    now += random.nextInt(40);
                    expire();
                }
                case 10 -> {
                    List<Span> spans = records.release(member, UNLOCK, 0).spans();
                    store.write(records.snapshot(spans));
                    freed(spans);
                }
                default -> {
                    open.clear();
                    records = InFlightRecords.restored(store.start, List.copyOf(store.byOffset.values()), 0, RECORDS);
                    for (Expected it : expected) {
                        it.holder = null;
                    }
                }
            }
        }

        private void expire() {
            List<Span> spans = records.expire(UNLOCK, now).spans();
            store.write(records.snapshot(spans));
            freed(spans);
        }

        private void freed(List<Span> spans) {
            for (Span span : spans) {
                for (long offset = span.first(); offset <= span.last(); offset++) {
                    Expected record = expected[(int) offset];
                    assertThat(record.holder).isNotNull();
                    record.holder = null;
                }
            }
        }

        private List<AcquiredRecords> fetch(String member) {
            long from = records.nextOffset();
            List<FetchedBatches.Batch> read = log.stream()
                    .filter(it -> it.last() >= from)
                    .limit(1 + random.nextInt(8))
                    .toList();
            if (read.isEmpty() || !records.hasRoom(100)) {
                return List.of();
            }
            var terms = new DeliveryTerms(
                    1 + random.nextInt(40), 1 + random.nextInt(20), random.nextBoolean(), 100, LIMIT, 50);
            List<AcquiredRecords> acquired = records.acquire(member, from, new FetchedBatches(read), terms, now);
            assertThat(acquired).as("there was something").isNotEmpty();
            long count = 0;
            for (AcquiredRecords it : acquired) {
                count += it.last() - it.first() + 1;
                for (long offset = it.first(); offset <= it.last(); offset++) {
                    Expected record = expected[(int) offset];
                    assertThat(record.holder).as("holder of %d", offset).isNull();
                    assertThat(record.done).as("%d is done with", offset).isFalse();
                    record.holder = member;
                    record.deliveries++;
                    if (!leadersChange) {
                        assertThat(record.deliveries)
                                .isEqualTo(it.deliveryCount())
                                .isLessThanOrEqualTo(LIMIT);
                    }
                }
            }
            if (terms.exact()) {
                assertThat(count).isLessThanOrEqualTo(terms.maxRecords());
            }
            return acquired;
        }

        private void acknowledgeSome(String member) {
            int first = random.nextInt(RECORDS);
            while (first < RECORDS && !member.equals(expected[first].holder)) {
                first++;
            }
            int last = first;
            while (last + 1 < RECORDS && member.equals(expected[last + 1].holder) && random.nextInt(10) > 0) {
                last++;
            }
            if (first < RECORDS) {
                acknowledge(member, first, last, random.nextInt(3) == 0 ? Acknowledgement.RELEASE : 1);
            }
        }

        private void acknowledge(String member, long first, long last, int type) {
            var acknowledgement = all(first, last, type);
            Verdict verdict = records.acknowledge(member, List.of(acknowledgement), ACKNOWLEDGE, now);
            boolean isOpen = open.values().stream()
                    .anyMatch(
                            it -> it.getFirst().first() <= last && it.getFirst().last() >= first);
            if (isOpen) {
                assertThat(verdict).isInstanceOf(Verdict.Refused.class);
            } else {
                assertThat(verdict).isInstanceOf(Verdict.Accepted.class);
                open.put((Verdict.Accepted) verdict, List.of(acknowledgement));
            }
        }

        /// Ends all writes that are under way.
        private void finish(boolean written) {
            if (written) {
                store.write(records.snapshot(open.keySet().stream()
                        .flatMap(it -> it.spans().stream())
                        .toList()));
            }
            open.forEach((accepted, acknowledgements) -> {
                records.complete(accepted, written, 0);
                if (written) {
                    Acknowledgement it = acknowledgements.getFirst();
                    for (long offset = it.first(); offset <= it.last(); offset++) {
                        expected[(int) offset].holder = null;
                        expected[(int) offset].done |= it.typeAt(offset) == Acknowledgement.ACCEPT;
                    }
                }
            });
            open.clear();
        }
    }
}
