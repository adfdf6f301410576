package io.moldau.broker.coordinator.transaction;

import static io.moldau.broker.Heap.reachableBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.runtime.Timeline;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import java.util.Base64;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What an idle transactional id costs, here and in Apache Kafka.
class TransactionMemoryTest {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionMemoryTest.class);

    private static final int IDS = 5_000;
    private static final long NOW_MS = 1_800_000_000_000L;

    enum Names {
        NUMBERED,
        PREFIXED_UUID,
        RANDOM_36,
        RANDOM_100;

        String of(int number) {
            var random = new Random(number);
            byte[] bytes = new byte[this == RANDOM_36 ? 27 : 75];
            random.nextBytes(bytes);
            return switch (this) {
                case NUMBERED -> "orders-enrichment-sink-" + number % 3 + "-" + number / 3;
                case PREFIXED_UUID -> "orders-enrichment-sink-" + new UUID(random.nextLong(), random.nextLong());
                case RANDOM_36, RANDOM_100 -> Base64.getUrlEncoder().encodeToString(bytes);
            };
        }
    }

    @ParameterizedTest
    @CsvSource({"NUMBERED, 32", "PREFIXED_UUID, 68", "RANDOM_36, 68", "RANDOM_100, 140"})
    void anIdleIdIsSmallAndCountedAsWhatItTakes(Names names, long mostBytes) {
        var budget = MemoryBudget.unlimited();
        var shard = new TransactionShard(
                0,
                TransactionCoordinatorConfig.DEFAULTS,
                () -> 2,
                new TransactionShard.Outlets(markers -> {}, wanted -> {}, term -> {}),
                TransactionMetrics.NONE,
                new CoordinatorMemory(budget, MemoryUse.TRANSACTIONS));
        shard.timeline().writeAt(Timeline.COMMITTED);
        long before = reachableBytes(shard);
        for (int i = 0; i < IDS; i++) {
            var state = TransactionState.first(5_000_000 + i, 3_600_000, NOW_MS)
                    .with(Set.of(TransactionHarness.A0), (short) 2, NOW_MS)
                    .prepared(true, (short) 2, -1, NOW_MS + 10_000)
                    .completed(NOW_MS + 10_000);
            shard.replay(-1L, (short) -1, TransactionRecords.state(names.of(i), state, 2));
        }
        shard.settle();

        long bytes = reachableBytes(shard) - before;
        LOG.warn(
                "an idle id like {} takes {} bytes, and {} in Apache Kafka",
                names.of(IDS),
                bytes / IDS,
                inKafka(names));
        assertThat(shard.census().ids()).isEqualTo(IDS);
        assertThat(bytes / IDS).isLessThanOrEqualTo(mostBytes);
        assertThat(budget.share(MemoryUse.TRANSACTIONS).used()).isCloseTo(bytes, withinPercentage(3));
    }

    private static long inKafka(Names names) {
        var ids = new ConcurrentHashMap<String, TransactionMetadata>();
        for (int i = 0; i < IDS; i++) {
            ids.computeIfAbsent(
                    names.of(i),
                    id -> new TransactionMetadata(
                            id,
                            7,
                            7,
                            -1,
                            (short) 1,
                            (short) 0,
                            3_600_000,
                            org.apache.kafka.coordinator.transaction.TransactionState.COMPLETE_COMMIT,
                            Set.of(),
                            NOW_MS,
                            NOW_MS,
                            TransactionVersion.TV_2));
        }
        return reachableBytes(ids) / IDS;
    }
}
