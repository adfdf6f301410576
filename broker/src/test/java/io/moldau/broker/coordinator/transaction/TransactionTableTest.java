package io.moldau.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.runtime.Timeline;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import io.moldau.testing.Seeds;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TransactionTableTest {
    private final MemoryBudget budget = MemoryBudget.unlimited();
    private final Timeline timeline = new Timeline();
    private final TransactionTable table =
            new TransactionTable(timeline, new CoordinatorMemory(budget, MemoryUse.TRANSACTIONS));

    @Seeds(count = 30)
    void statesSurvivePackingCommitsAndRollbacks(long seed) {
        var random = new SplittableRandom(seed);
        Map<String, TransactionState> committed = new HashMap<>();
        for (int batch = 1; batch <= 60; batch++) {
            timeline.writeAt(batch);
            var latest = new HashMap<>(committed);
            for (int i = 0; i < 30; i++) {
                String id = "sink-\u00e4\u6f22\ud83d\ude00-" + random.nextInt(200);
                if (random.nextInt(4) == 0) {
                    table.remove(id);
                    latest.remove(id);
                } else {
                    var state = state(random);
                    table.put(id, state);
                    latest.put(id, state);
                }
                assertThat(table.get(id)).isEqualTo(latest.get(id));
                assertThat(table.committed(id)).isEqualTo(committed.get(id));
            }
            assertThat(map(table.latest())).isEqualTo(latest);
            assertThat(map(table.committedEntries(true))).isEqualTo(committed);
            assertThat(map(busy(table.committedEntries(false)))).isEqualTo(map(busy(committed.entrySet().stream())));
            if (random.nextBoolean()) {
                timeline.commitUpTo(batch);
                committed = latest;
            } else {
                timeline.revertTo(batch - 1);
            }
            assertThat(map(table.latest())).isEqualTo(committed);
            assertThat(table.size()).isEqualTo(committed.size());
        }
        committed.keySet().forEach(table::remove);
        assertThat(countedBytes()).isZero();
    }

    @Test
    void lastEpochsAreCountedAndGoWithTheirIds() {
        table.put("a", TransactionState.first(7, 1_000, 0));
        long without = countedBytes();

        table.setLastEpoch("a", (short) 300);
        assertThat(table.lastEpoch("a")).isEqualTo((short) 300);
        assertThat(countedBytes()).isGreaterThan(without);

        table.remove("a");
        assertThat(table.lastEpoch("a")).isNull();
        assertThat(countedBytes()).isZero();
    }

    private long countedBytes() {
        table.publishMemory();
        return budget.share(MemoryUse.TRANSACTIONS).used();
    }

    private static TransactionState state(SplittableRandom random) {
        return new TransactionState(
                number(random),
                number(random),
                number(random),
                (short) number(random),
                (int) number(random),
                TransactionStatus.values()[random.nextInt(6)],
                random.nextInt(4) == 0 ? Set.of(TransactionHarness.A0) : Set.of(),
                number(random),
                number(random),
                (short) number(random));
    }

    private static long number(SplittableRandom random) {
        return new long[] {-1, 0, Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong()}[random.nextInt(5)];
    }

    private static Stream<Map.Entry<String, TransactionState>> busy(Stream<Map.Entry<String, TransactionState>> all) {
        return all.filter(entry -> !entry.getValue().status().isIdle());
    }

    /// Fails if an id comes twice.
    private static Map<String, TransactionState> map(Stream<Map.Entry<String, TransactionState>> entries) {
        return entries.collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
