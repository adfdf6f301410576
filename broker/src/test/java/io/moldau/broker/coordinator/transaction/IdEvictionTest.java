package io.moldau.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.common.Errors;
import io.moldau.common.memory.Claim;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IdEvictionTest {
    private static final int CHECKPOINTS = 2_000;
    private static final long CHECKPOINT_MS = 60_000;

    /// Holds about 400 ids.
    private final MemoryBudget budget = new MemoryBudget(1 << 20, 1 << 20);

    private final TransactionHarness shard = new TransactionHarness(
            TransactionCoordinatorConfig.DEFAULTS, new CoordinatorMemory(budget, MemoryUse.TRANSACTIONS));

    @Test
    void aSinkWithANewIdForEachCheckpointLosesOnlyItsOwnOldestIds() {
        init(shard, "billing-0");

        churn(shard, i -> "sink-" + i % 3 + "-" + i);

        assertThat(shard.shard().ids()).contains("billing-0", "sink-0-1800").doesNotContain("sink-0-0");
        assertThat(budget.share(MemoryUse.TRANSACTIONS).evictions())
                .isEqualTo(CHECKPOINTS + 1L - shard.shard().ids().size());
        assertThat(budget.admits(MemoryUse.GROUPS, Claim.NEW, 20_000))
                .as("groups can draw on the common pool")
                .isTrue();
    }

    @Test
    void idsWithAUuidAreOneFamily() {
        var random = new Random(1);
        init(shard, "billing-0");

        churn(shard, _ -> "tx" + new UUID(random.nextLong(), random.nextLong()));

        assertThat(shard.shard().ids()).contains("billing-0");
    }

    @Test
    void aLargeQuietApplicationKeepsItsIdsBesideSeveralSmallSinks() {
        var quiet = IntStream.range(0, 200).mapToObj(i -> "app-" + i).toList();
        quiet.forEach(id -> init(shard, id));
        init(shard, "b2b-0-0");
        init(shard, "sink-v9-0");

        churn(shard, i -> i % 6 == 0 ? "s3sink-0-" + i : "sink-v" + i % 6 + "-" + i);

        assertThat(shard.shard().ids()).containsAll(quiet).contains("b2b-0-0", "sink-v9-0");
    }

    @Test
    void anIdThatHasHadSeveralTransactionsIsNotReplaced() {
        init(shard, "sink-00");
        for (int i = 0; i < 3; i++) {
            var state = shard.state("sink-00");
            var producer = new TransactionShard.ProducerRequest("sink-00", state.producerId(), state.producerEpoch());
            shard.add(producer, 2, TransactionHarness.A0);
            shard.end(producer, true, 2);
            shard.writeMarkers();
        }

        churn(shard, i -> "sink-" + i);

        assertThat(shard.shard().ids()).contains("sink-00");
    }

    @Test
    void idsWithoutAFamilyDoNotPushOutAQuietApplication() {
        var quiet = IntStream.range(0, 100).mapToObj(i -> "app-" + i).toList();
        quiet.forEach(id -> init(shard, id));

        for (int i = 0; i < 600; i++) {
            init(shard, "job" + i + "x");
            shard.shell().advance(CHECKPOINT_MS);
        }

        assertThat(budget.share(MemoryUse.TRANSACTIONS).refusals()).isPositive();
        assertThat(shard.shard().ids()).containsAll(quiet);
    }

    @Test
    void theBoundOnAShardsIdsEvictsToo() {
        var bounded =
                new TransactionHarness(new TransactionCoordinatorConfig(900_000, 10_000, 604_800_000, 3_600_000, 200));

        churn(bounded, i -> "sink-" + i);

        assertThat(bounded.shard().ids()).hasSizeBetween(160, 200);
    }

    @Test
    void aFloodIsRefusedUntilItsOwnIdsAreIdle() {
        init(shard, "billing-0");
        shard.shell().advance(2 * IdEviction.MIN_IDLE_MS);
        int accepted = 0;
        while (init(shard, "flood-" + accepted) == Errors.NONE) {
            accepted++;
        }

        shard.shell().advance(IdEviction.MIN_IDLE_MS - IdEviction.INTERVAL_MS);
        assertThat(shard.shard().ids()).hasSize(accepted + 1);

        assertThat(init(shard, "another-application")).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        shard.shell().advance(IdEviction.INTERVAL_MS);
        assertThat(init(shard, "another-application")).isEqualTo(Errors.NONE);
        assertThat(shard.shard().ids()).contains("billing-0");
    }

    @Test
    void anUnfinishedTransactionStaysAndAnEvictedProducerCannotWrite() {
        var ending = producer("sink-00");
        shard.add(ending, 2, TransactionHarness.A0);
        shard.end(ending, true, 2);
        var idle = producer("sink-01");

        churn(shard, i -> "sink-" + i);

        assertThat(shard.state("sink-00").status()).isEqualTo(TransactionStatus.PREPARE_COMMIT);
        assertThat(producer("sink-01").producerId()).isNotEqualTo(idle.producerId());
        assertThat(shard.add(idle, 2, TransactionHarness.A0).get()).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    }

    private TransactionShard.ProducerRequest producer(String id) {
        var response = shard.init(id, null).get();
        return new TransactionShard.ProducerRequest(id, response.producerId(), response.producerEpoch());
    }

    private static void churn(TransactionHarness harness, IntFunction<String> ids) {
        for (int i = 0; i < CHECKPOINTS; i++) {
            assertThat(init(harness, ids.apply(i))).as("id %d", i).isEqualTo(Errors.NONE);
            harness.shell().advance(CHECKPOINT_MS);
            harness.shard().settle();
        }
    }

    private static Errors init(TransactionHarness harness, String id) {
        Errors error = harness.init(id, null).get().error();
        harness.shard().settle();
        return error;
    }
}
