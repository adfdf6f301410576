package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.HeaderFilter;
import io.moldau.broker.share.QueuedRecord.Stage;
import io.moldau.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PackedRecordsTest {
    private static final int BACKOFF_MS = 60_000;

    private final ModelQueue queue = new ModelQueue(
            new QueueSettings(
                    true, new QueueSettings.Backoff(BACKOFF_MS, BACKOFF_MS, 1, 0), 0, false, true, HeaderFilter.ALL),
            0,
            1L << 30);

    private static String describe(QueuedRecord it) {
        return List.of(it.facts, it.delayed, it.stage, it.deliveries, it.loadedDeliveries, it.notBeforeNanos)
                .toString();
    }

    private static QueuedRecord randomRecord(long offset, Random random) {
        var facts = new RecordFacts(
                offset,
                random.nextInt(1 << 20),
                random.nextBoolean() ? 0 : random.nextInt(-100, 100),
                random.nextLong(),
                random.nextBoolean() ? -1 : random.nextLong(Long.MAX_VALUE),
                random.nextBoolean() ? RecordFacts.NEVER : random.nextLong(Long.MAX_VALUE));
        var record = new QueuedRecord(facts, random.nextBoolean(), random.nextInt(5));
        record.deliveries += random.nextInt(5);
        if (random.nextBoolean()) {
            record.stage = Stage.HELD;
            record.notBeforeNanos = random.nextInt() * 1_000_000L;
        }
        return record;
    }

    @Seeds
    void recordsComeBackUnchanged(long seed) {
        var random = new Random(seed);
        var packed = new PackedRecords();
        var model = new TreeMap<Long, QueuedRecord>();
        for (int step = 0; step < 300; step++) {
            var added = new TreeMap<Long, QueuedRecord>();
            random.longs(random.nextInt(10) == 0 ? 100 : 1, 0, 3_000)
                    .filter(it -> !model.containsKey(it))
                    .forEach(it -> added.put(it, randomRecord(it, random)));
            packed.addAll(List.copyOf(added.values()));
            model.putAll(added);
            for (int i = 0;
                    i < 3 && model.ceilingEntry(random.nextLong(3_000)) instanceof Map.Entry<Long, QueuedRecord> entry;
                    i++) {
                QueuedRecord chosen = entry.getValue();
                int key = chosen.facts.key();
                List<Long> expected = model.values().stream()
                        .filter(it -> key == 0 ? it.offset() == chosen.offset() : it.facts.key() == key)
                        .map(QueuedRecord::offset)
                        .toList();
                assertThat(packed.removeWithKey(chosen))
                        .map(QueuedRecord::offset)
                        .isEqualTo(expected);
                expected.forEach(model::remove);
            }

            long first = random.nextLong(3_000);
            assertThat(packed.between(first, first + 200))
                    .map(PackedRecordsTest::describe)
                    .isEqualTo(model.subMap(first, first + 201).values().stream()
                            .map(PackedRecordsTest::describe)
                            .toList());
            assertThat(packed.size()).isEqualTo(model.size());
            assertThat(packed.nanosUntilRetry(0))
                    .isEqualTo(model.values().stream()
                            .filter(it -> it.stage == Stage.HELD)
                            .mapToLong(it -> it.notBeforeNanos)
                            .min()
                            .orElse(Long.MAX_VALUE));
        }
    }

    private List<Long> run(int rounds, byte type) {
        var delivered = new ArrayList<Long>();
        for (int round = 0; round < rounds; round++) {
            queue.step(0);
            List<RecordFacts> taken = queue.take();
            queue.acknowledge(taken, _ -> type);
            taken.forEach(it -> delivered.add(it.offset()));
        }
        return delivered;
    }

    private void failRecords(int count, long expiresMs) {
        for (int i = 0; i < count; i++) {
            queue.append(0, -1, expiresMs);
        }
        run(200, Acknowledgement.RELEASE);
        assertThat(queue.figures().retrying()).isGreaterThanOrEqualTo(1_000);
    }

    @Test
    void retriesComeOnTimeAndWithinBoundsWhenPackedRecordsTakeAllTheMemory() {
        failRecords(5_000, RecordFacts.NEVER);
        assertThat(queue.records.intake().stalledAt(5_000, 0)).isEqualTo(WindowStall.Limit.MEMORY);
        queue.nowMs = BACKOFF_MS - 1;
        assertThat(queue.records.nanosUntilTick(queue.now())).isEqualTo(1_000_000);
        assertThat(run(1, Acknowledgement.ACCEPT)).isEmpty();

        queue.nowMs++;
        queue.step(0);
        queue.step(0);

        assertThat(queue.records.nanosUntilTick(queue.now())).isPositive();
        assertThat(queue.windows.used()).isLessThanOrEqualTo((128 + 16) * WindowMemory.RECORD_BYTES);
        assertThat(run(200, Acknowledgement.ACCEPT)).hasSize(5_000).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"false, 2000, 2500", "true, 1000, 1500"})
    void thePlacesThatAPartitionAlwaysHasHoldOverAThousandRetries(boolean scattered, int least, int most) {
        var random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            long writtenMs = scattered ? random.nextInt(1_000_000) : 0;
            queue.log.add(
                    scattered
                            ? new RecordFacts(i, 1_000, 1 + i, writtenMs, -1, writtenMs + 1_000_000)
                            : new RecordFacts(i, 1_000, 0, writtenMs, -1, RecordFacts.NEVER));
        }

        assertThat(run(200, Acknowledgement.RELEASE)).hasSizeBetween(least, most);
    }

    @Test
    void aBacklogDoesNotKeepRetriesOut() {
        failRecords(1_000, RecordFacts.NEVER);
        queue.append(0, 50_000);
        queue.nowMs = BACKOFF_MS;

        assertThat(run(50, Acknowledgement.ACCEPT)).contains(0L, 999L, 1_000L);
    }

    @Test
    void packedRecordsAreStoredAsUnfinished() {
        failRecords(1_000, RecordFacts.NEVER);
        queue.store(queue.records.wholeSnapshot());
        queue.reload();
        assertThat(run(100, Acknowledgement.ACCEPT)).isEmpty();
        queue.nowMs = BACKOFF_MS;

        assertThat(run(100, Acknowledgement.ACCEPT)).hasSize(1_000);
    }

    @Test
    void packedRecordsAreDeletedAndExpire() {
        failRecords(1_000, 1_000);

        queue.records.advanceTo(300, 0);
        for (int step = 0; step < 10; step++) {
            queue.nowMs += 1_000;
            queue.step(0);
        }

        assertThat(List.of(queue.counters.deleted(), queue.counters.expired())).containsExactly(300L, 700L);
        assertThat(queue.windows.used()).isZero();
    }
}
