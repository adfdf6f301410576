package io.moldau.broker.component.health;

import static io.moldau.broker.component.health.PartitionHazards.GRACE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.component.health.PartitionHazards.CorruptRange;
import io.moldau.broker.component.health.PartitionHazards.OpenTransaction;
import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.scrub.Damage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartitionHazardsTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long MAX_TRANSACTION_MS = 900_000;
    private static final long HANGING_MS = MAX_TRANSACTION_MS + GRACE_MS;

    private final Hazards hazards = new Hazards();
    private final PartitionHazards checks = new PartitionHazards(hazards, MAX_TRANSACTION_MS);

    @Test
    void corruptRecordsAreReportedIfTheirRepairTakesTooLong() {
        checks.checkCorruption(corrupt(false), at(0));
        checks.checkCorruption(corrupt(false), at(GRACE_MS - 1));
        assertThat(hazards.all()).isEmpty();

        checks.checkCorruption(corrupt(false), at(GRACE_MS));
        assertThat(text(Hazard.CORRUPT_RECORDS)).contains("orders-0 offsets 10 to 19 (wrong checksum)");

        checks.checkCorruption(List.of(), at(GRACE_MS + 1));
        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void recordsThatNoReplicaHasAreReportedAtOnceAndOnlyOnce() {
        checks.checkCorruption(corrupt(true), at(0));
        String first = text(Hazard.CORRUPT_RECORDS);

        for (boolean lost : List.of(true, false)) {
            checks.checkCorruption(corrupt(lost), at(GRACE_MS));
            assertThat(text(Hazard.CORRUPT_RECORDS)).isEqualTo(first);
        }
    }

    @Test
    void aTransactionIndexThatIsNotRepairedHasItsOwnRemedy() {
        var index = List.of(new CorruptRange(ORDERS, Damage.ofIndex(7, "read error")));
        checks.checkCorruption(index, at(0));
        checks.checkCorruption(index, at(GRACE_MS));

        assertThat(text(Hazard.CORRUPT_RECORDS))
                .contains("orders-0 segment 7", "restart the broker")
                .doesNotContain("reset-offsets");
    }

    @Test
    void aTransactionIsReportedAfterItsLongestTimeout() {
        List<OpenTransaction> open = List.of(new OpenTransaction(ORDERS, 7));
        checks.checkTransactions(open, at(0));
        checks.checkTransactions(open, at(HANGING_MS - 1));
        assertThat(hazards.all()).isEmpty();

        checks.checkTransactions(open, at(HANGING_MS));
        assertThat(text(Hazard.HANGING_TRANSACTION)).contains("orders-0 offset 7");

        checks.checkTransactions(List.of(), at(HANGING_MS + 1));
        checks.checkTransactions(open, at(HANGING_MS + 2));
        assertThat(hazards.all()).as("the time begins again").isEmpty();
    }

    @Test
    void overlappingTransactionsThatEndAreNotReported() {
        for (int i = 0; i < 5; i++) {
            checks.checkTransactions(List.of(new OpenTransaction(ORDERS, i)), at(i * HANGING_MS));
            assertThat(hazards.all()).isEmpty();
        }
    }

    @Test
    void manyPartitionsShareOneBoundedText() {
        List<OpenTransaction> open = IntStream.range(0, 1000)
                .mapToObj(i -> new OpenTransaction(new TopicPartition("orders", i), 7))
                .toList();
        checks.checkTransactions(open, at(0));
        checks.checkTransactions(open, at(HANGING_MS));

        assertThat(text(Hazard.HANGING_TRANSACTION)).contains("and 995 more").hasSizeLessThan(600);
    }

    private String text(Hazard kind) {
        assertThat(hazards.all()).extracting(Hazards.Raised::kind).containsExactly(kind);
        return hazards.all().getFirst().text();
    }

    private static List<CorruptRange> corrupt(boolean lost) {
        return List.of(new CorruptRange(ORDERS, new Damage(0, 100, 200, 10, 20, "wrong checksum", lost)));
    }

    private static long at(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }
}
