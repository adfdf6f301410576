package io.moldau.broker.replica.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.AppendTerms;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.fetch.ReplicaCluster.Broker;
import io.moldau.common.Errors;
import io.moldau.log.AppendOutcome;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.producer.TransactionTerms;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.ControlRecord.EndTransaction;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A log with deleted records has only a marker of a producer, which continues at sequence 1.
class MarkerOnlyProducerTest {

    private static final long PRODUCER = 7;

    private final ReplicaCluster cluster = new ReplicaCluster(1, 1, 1, 2);

    @BeforeEach
    void deleteARecord() {
        cluster.lead(1, List.of(1, 2));
        cluster.pass(600);
        broker(1).produce("deleted");
        deleteAll(1);
    }

    @AfterEach
    void noFaults() {
        cluster.close();
        assertThat(cluster.faults.faults()).isEmpty();
    }

    @Test
    void afterACleanElectionTheEarlierBatchCountsAsDeleted() {
        abort(1);
        cluster.lead(2, List.of(1, 2));
        cluster.pass(600);

        assertThat(produce(2, 1)).isInstanceOf(AppendOutcome.Appended.class);
    }

    @Test
    void aBatchThatAnUncleanElectionLostIsMissed() {
        abort(1);
        broker(2).crash(false);
        cluster.lead(1, List.of(1));
        cluster.settle();
        assertThat(produce(1, 0)).isInstanceOf(AppendOutcome.Appended.class);
        broker(1).crash(false);
        broker(2).restart();
        cluster.leadUncleanly(2);
        cluster.settle();

        assertThat(produce(2, 1))
                .isInstanceOfSatisfying(
                        AppendOutcome.Rejected.class,
                        it -> assertThat(it.error()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER));
    }

    @Test
    void anUncleanElectionNoLongerCountsWhenItsEpochIsDeleted() {
        cluster.leadUncleanly(1);
        cluster.pass(600);
        broker(1).produce("of the unclean epoch");
        cluster.lead(1, List.of(1, 2));
        cluster.pass(600);
        broker(1).produce("of a later one");
        deleteAll(1);
        abort(1);

        assertThat(produce(1, 1)).isInstanceOf(AppendOutcome.Appended.class);
    }

    private void deleteAll(int id) {
        cluster.pass(600);
        broker(id).partition().deleteRecordsBefore(Partition.UP_TO_HIGH_WATERMARK);
        cluster.pass(1_100);
    }

    private void abort(int id) {
        var marker = ControlRecord.endTransactionBatch(PRODUCER, (short) 0, 1L, new EndTransaction(false, 1));
        var terms = new AppendTerms(
                AppendOrigin.TRANSACTION_MARKER, AppendTerms.ANY_EPOCH, true, TransactionTerms.ofMarker(1));
        broker(id).append(marker, terms, () -> {});
        cluster.pass(600);
    }

    private AppendOutcome produce(int id, int sequence) {
        var batch = new BatchBuilder()
                .producer(PRODUCER, (short) 0, sequence)
                .transactional(true)
                .append(1L, null, new byte[1]);
        return broker(id).append(batch.build(), AppendTerms.CLIENT_ALL, () -> {});
    }

    private Broker broker(int id) {
        return Objects.requireNonNull(cluster.brokers.get(id));
    }
}
