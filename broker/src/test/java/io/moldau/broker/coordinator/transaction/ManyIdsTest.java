package io.moldau.broker.coordinator.transaction;

import static io.moldau.broker.coordinator.transaction.TransactionHarness.A0;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.transaction.TransactionShard.ProducerRequest;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import java.util.Base64;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A shard whose clients use a new id for each transaction.
class ManyIdsTest {
    private static final TransactionCoordinatorConfig CONFIG = TransactionCoordinatorConfig.DEFAULTS;

    private final MemoryBudget budget = new MemoryBudget(1 << 20, 1 << 20);
    private final TransactionHarness it =
            new TransactionHarness(CONFIG, new CoordinatorMemory(budget, MemoryUse.TRANSACTIONS));

    @Test
    void randomIdsAreServedWeekAfterWeek() {
        var random = new Random(1);
        byte[] bytes = new byte[27];
        // Apache Kafka needs over 300 bytes for each, so these 1,600 a week would take 90 % of what the budget divides.
        for (int i = 0; i < 3 * 1_600; i++) {
            random.nextBytes(bytes);
            commit(init(Base64.getEncoder().encodeToString(bytes)));
            it.shell().advance(CONFIG.expirationMs() / 1_600);
        }

        assertThat(it.shard().census().ids()).isBetween(1_599, 1_611);
    }

    @Test
    void aFullShareRefusesOnlyNewIdsAndKeepsEveryOldOne() {
        var quiet = init("sink-quiet-0");
        var first = init("sink-0");
        int accepted = 2 + fill();

        for (int hours = 0; hours < 7 * 24 - 1; hours++) {
            it.shell().advance(TimeUnit.HOURS.toMillis(1));
            assertThat(it.init("sink-999999", null).get().error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        }

        assertThat(it.shard().census().ids()).isEqualTo(accepted);
        assertThat(budget.share(MemoryUse.TRANSACTIONS).evictions()).isZero();
        commit(first);
        var successor = init("sink-quiet-0");
        assertThat(successor.producerId()).isEqualTo(quiet.producerId());
        assertThat(it.add(quiet, 2, A0).get()).isEqualTo(Errors.PRODUCER_FENCED);
        commit(successor);

        it.shell().advance(TimeUnit.HOURS.toMillis(1));
        assertThat(it.shard().ids()).containsExactlyInAnyOrder("sink-0", "sink-quiet-0");
        commit(init("sink-999999"));
    }

    /// An open transaction takes ten times the heap of its idle id, also without a partition.
    @Test
    void emptyTransactionsOfExistingIdsAreBounded() {
        int ids = fill();

        for (int i = 1; i <= ids; i++) {
            var state = it.state("sink-" + i);
            it.add(new ProducerRequest("sink-" + i, state.producerId(), state.producerEpoch()), 2);
            it.shard().settle();
        }

        assertThat(it.shard().census().open()).isBetween(100, ids - 1);
        assertThat(budget.share(MemoryUse.TRANSACTIONS).used()).isLessThan(budget.heapBytes() / 3);
    }

    @Test
    void expiredIdsLockOutNoNewOneAfterALoad() {
        fill();
        it.shell().advance(CONFIG.expirationMs() - 1L);
        it.shell().restart(true);
        it.shard().settle();
        it.shell().advance(1);
        assertThat(it.init("the-next-sink", null).get().error()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);

        it.shell().advance(0);
        it.shard().settle();

        init("the-next-sink");
    }

    @Test
    void onlyMemoryBoundsTheIdsOfAShard() {
        var large = loadedWith(250_000);

        assertThat(large.init("another", null).get().error()).isEqualTo(Errors.NONE);
    }

    @Test
    void manyIdsExpireInStepsThatWaitForTheirCommit() {
        var large = loadedWith(20_000);
        large.shell().advance(CONFIG.expirationMs() - 1L);
        assertThat(large.shard().census().ids()).isEqualTo(20_000);

        large.shell().holdCommits();
        large.shell().advance(1);
        assertThat(large.shard().timeline().pending()).isBetween(1, 500);

        large.shell().commitAll();
        large.shell().advance(0);
        assertThat(large.shard().ids()).isEmpty();
    }

    @Test
    void anExpiryThatIsNotCommittedIsUndoneAndRepeated() {
        var large = loadedWith(2_000);
        var before = large.state("sink-0");
        large.shell().advance(CONFIG.expirationMs() - 1L);
        large.shell().holdCommits();
        large.shell().advance(1);
        assertThat(large.shard().state("sink-0")).isNull();
        assertThat(large.list()).hasSize(2_000);

        large.shell().rejectWrites(Errors.NOT_ENOUGH_REPLICAS);

        assertThat(large.state("sink-0")).isEqualTo(before);
        assertThat(large.shard().census().ids()).isEqualTo(2_000);
        large.shell().commitAll();
        large.shell().advance(2L * CONFIG.expirationCheckIntervalMs());
        assertThat(large.shard().ids()).isEmpty();
    }

    @Test
    void anIdleIdWhoseRecordListsPartitionsKeepsThemAndExpires() {
        var state = new TransactionState(
                7,
                7,
                -1,
                (short) 1,
                1_000,
                TransactionStatus.COMPLETE_COMMIT,
                Set.of(A0),
                1,
                it.shell().nowMs(),
                (short) 0);

        assertThat(it.given(state).state()).isEqualTo(state);

        it.shell().advance(CONFIG.expirationMs());
        assertThat(it.shard().ids()).isEmpty();
    }

    private static TransactionHarness loadedWith(int ids) {
        var harness = new TransactionHarness();
        for (int i = 0; i < ids; i++) {
            var state = TransactionState.first(i, 60_000, harness.shell().nowMs());
            harness.shell().log().add(TransactionRecords.state("sink-" + i, state, 2));
        }
        harness.shell().restart(true);
        return harness;
    }

    /// @return how many ids were accepted, from sink-1 on
    private int fill() {
        int accepted = 0;
        while (it.init("sink-" + (accepted + 1), null).get().error() == Errors.NONE) {
            it.shard().settle();
            accepted++;
        }
        return accepted;
    }

    private ProducerRequest init(String id) {
        var response = it.init(id, null).get();
        assertThat(response.error()).as(id).isEqualTo(Errors.NONE);
        return new ProducerRequest(id, response.producerId(), response.producerEpoch());
    }

    private void commit(ProducerRequest producer) {
        assertThat(it.add(producer, 2, A0).get()).isEqualTo(Errors.NONE);
        assertThat(it.end(producer, true, 2).get().error()).isEqualTo(Errors.NONE);
        it.writeMarkers();
        it.shard().settle();
    }
}
