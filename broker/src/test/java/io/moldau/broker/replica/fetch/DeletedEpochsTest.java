package io.moldau.broker.replica.fetch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.TierSettings;
import io.moldau.broker.replica.AppendTerms;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.RemoteLog;
import io.moldau.broker.replica.fetch.ReplicaCluster.Broker;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.producer.TransactionTerms;
import io.moldau.log.retention.RetentionPolicy;
import io.moldau.log.segment.SegmentSet;
import io.moldau.metadata.image.TierPointer;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.ControlRecord.EndTransaction;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A former leader returns after the new one has deleted the offset at which their logs diverge.
class DeletedEpochsTest {

    private static final long PRODUCER = 7;

    private final ReplicaCluster cluster = new ReplicaCluster(1, 1, 1, 2);
    private long timestamp = 1;

    @AfterEach
    void noFaults() {
        cluster.close();
        assertThat(cluster.faults.faults()).isEmpty();
    }

    /// The returning log ends at the new log start, or after it.
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aTransactionOfItsDivergentRecordsDoesNotStayOpen(int laterRecords) {
        theFirstLeadsAloneAfterOneRecord();
        produce(1, true, "in a transaction");
        for (int i = 0; i < laterRecords; i++) {
            broker(1).produce("uncommitted");
        }
        theSecondTakesOver();
        produce(2, true, "in a transaction");
        commit(2);

        theFirstReturnsAfterADeletionAndLeads();
        broker(1).produce("later");
        cluster.pass(1_000);

        assertThat(broker(1).partition().lastStableOffset()).isEqualTo(4);
        assertThat(broker(1).hazards.all()).isEmpty();
    }

    @Test
    void theRetryOfADivergentBatchIsStored() {
        theFirstLeadsAloneAfterOneRecord();
        produce(1, false, "retried");
        theSecondTakesOver();
        broker(2).produce("of another producer");

        theFirstReturnsAfterADeletionAndLeads();
        produce(1, false, "retried");
        cluster.pass(1_000);

        assertThat(broker(1).values()).containsExactly("retried");
    }

    /// An empty log has no epoch, and its start would later delete what the unclean leader has written below it.
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void anEmptiedLogIsCopiedAgainAfterAnUncleanElection(int leadersStart) {
        theFirstIsEmptiedAtOffset3AndTheSecondElected(true);
        List.of("a", "b", "c").forEach(broker(2)::produce);
        cluster.settle();
        broker(2).partition().deleteRecordsBefore(leadersStart);

        theFirstReturnsAndLeads();

        assertThat(broker(1).values())
                .isEqualTo(List.of("committed", "a", "b", "c").subList(leadersStart, 4));
        assertThat(broker(1).partition().lastStableOffset()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void anEmptiedLogKeepsNoTransactionBelowTheTiersEnd(int tierEnd) {
        theFirstIsEmptiedAtOffset3AndTheSecondElected(true);
        List.of("a", "b", "c").forEach(broker(2)::produce);
        theSecondUploadsUpTo(tierEnd);

        theFirstReturnsAndLeads();

        assertThat(broker(1).partition().lastStableOffset()).isEqualTo(4);
    }

    @Test
    void anEmptiedLogLearnsOfATransactionBelowItsStart() {
        theFirstIsEmptiedAtOffset3AndTheSecondElected(false);
        produce(2, true, "undecided");
        List.of("b", "c").forEach(broker(2)::produce);
        theSecondUploadsUpTo(4);

        theFirstReturnsAndLeads();

        assertThat(broker(1).partition().lastStableOffset()).isOne();
    }

    /// The usual states of an idle tiered partition. Neither broker has a store here.
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void anEmptiedLogNeedsNoStoreIfTheLeaderHasTheRest(int tierEnd) {
        theFirstIsEmptiedAtOffset3AndTheSecondElected(false);
        List.of("a", "b", "c").forEach(broker(2)::produce);
        theSecondUploadsUpTo(tierEnd);
        broker(2).partition().log().advanceLogStartOffset(3);

        theFirstReturnsAndLeads();

        assertThat(broker(1).values()).containsExactly("c");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void anEmptiedLogThatKeepsItsPlaceStoresTheRetryOfALostBatch(int tierEnd) {
        theFirstIsEmptiedAtOffset3AndTheSecondElected(false);
        List.of("a", "b", "c").forEach(broker(2)::produce);
        theSecondUploadsUpTo(tierEnd);
        broker(2).partition().log().advanceLogStartOffset(3);
        theFirstReturnsAndLeads();

        produce(1, false, "retried");

        assertThat(broker(1).values()).containsExactly("c", "retried");
    }

    @Test
    void anEmptiedLogRecognisesTheRetryOfARecentBatch() {
        theFirstLeadsAloneAfterOneRecord();
        cluster.leadUncleanly(1);
        broker(2).restart();
        cluster.pass(2_000);
        cluster.lead(2, List.of(1, 2));
        cluster.pass(600);
        timestamp = cluster.time.milliseconds();
        produce(2, false, "once");
        cluster.pass(1_100);
        broker(1).partition().log().roll();
        broker(1).partition().log().advanceLogStartOffset(2);
        broker(1).partition().log().deleteOldSegments(cluster.time.milliseconds());
        broker(1).flush();
        broker(1).checkpoint();
        broker(1).crash(false);
        // Loading drops the epoch.
        broker(1).restart();
        cluster.settle();
        assertThat(broker(1).partition().log().activeProducers()).hasSize(1);
        broker(1).crash(false);
        theSecondUploadsUpTo(2);
        theFirstReturnsAndLeads();

        produce(1, false, "once");

        assertThat(broker(1).partition().logEndOffset()).isEqualTo(2);
    }

    @Test
    void aLogThatRestartsAtTheTiersEndKeepsTheTiersProducers() throws Exception {
        theFirstLeadsAloneAfterOneRecord();
        broker(1).crash(false);
        broker(2).restart();
        cluster.leadUncleanly(2);
        cluster.settle();
        produce(2, false, "once");
        cluster.settle();
        PartitionLog log = broker(2).partition().log();
        log.roll();
        log.flush();
        byte[] producers;
        try (SegmentSet segments = Objects.requireNonNull(log.pinSegments())) {
            producers = Objects.requireNonNull(segments.producerSnapshotBefore(1));
        }
        theSecondUploadsUpTo(2);
        log.advanceLogStartOffset(2);
        broker(1).restart();
        broker(1).readTierFrom((RemoteLog) Proxy.newProxyInstance(
                RemoteLog.class.getClassLoader(),
                new Class<?>[] {RemoteLog.class},
                (_, _, _) ->
                        CompletableFuture.completedFuture(new RemoteLog.End(2, ByteBuffer.wrap(producers), null))));
        cluster.pass(3_000);
        cluster.lead(1, List.of(1, 2));
        cluster.pass(1_000);

        produce(1, false, "once");

        assertThat(broker(1).partition().log().view().localLogStartOffset()).isEqualTo(2);
        assertThat(broker(1).partition().logEndOffset()).isEqualTo(2);
    }

    @Test
    void aFollowerKeepsFetchingWhenItsLogIsEmptiedAfterAnUncleanElection() {
        theFirstLeadsAloneAfterOneRecord();
        cluster.leadUncleanly(1);
        broker(2).restart();
        cluster.pass(2_000);

        broker(1).partition().deleteRecordsBefore(1);
        cluster.pass(2_000);
        broker(1).produce("later");
        cluster.pass(600);

        assertThat(broker(2).values()).containsExactly("later");
    }

    @Test
    void aLogThatSharesNoBatchKeepsNoTransactionFromBelowItsStart() {
        theFirstLeadsAloneAfterOneRecord();
        cluster.lead(1, List.of(1));
        cluster.settle();
        produce(1, true, "in a transaction");
        broker(1).partition().log().roll();
        broker(1).produce("lost in the election");
        cluster.settle();
        broker(1).partition().deleteRecordsBefore(2);
        broker(1).flush();
        broker(1).checkpoint();
        broker(1).crash(false);
        broker(2).restart();
        cluster.leadUncleanly(2);
        cluster.settle();
        List.of("a", "b", "c").forEach(broker(2)::produce);
        cluster.settle();
        broker(2).partition().deleteRecordsBefore(2);

        theFirstReturnsAndLeads();

        assertThat(broker(1).values()).containsExactly("b", "c");
        assertThat(broker(1).partition().lastStableOffset()).isEqualTo(4);
    }

    /// A follower that has deleted its records is left with an empty log, and must not start again for ever.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTieredLogAlsoStartsAgain(boolean hasDeletedToo) {
        theFirstLeadsAloneAfterOneRecord();
        produce(1, false, "retried");
        if (hasDeletedToo) {
            broker(1).partition().log().setHighWatermark(2);
            broker(1).partition().log().advanceLogStartOffset(2);
        }
        theSecondTakesOver();
        broker(2).produce("of another producer");
        cluster.settle();
        broker(2).partition().log().advanceLogStartOffset(2);
        var forever = new RetentionPolicy(-1, -1, false, 0);
        var emptied = new TierPointer(1, 2, 2, -1, 0, "");
        cluster.tier = new TierSettings(true, true, false, forever, forever, Map.of(0, emptied));
        cluster.lead(2, List.of(2));

        broker(1).restart();
        cluster.pass(2_000);
        assertThat(cluster.partitionState().isr()).contains(1);
        cluster.lead(1, List.of(1, 2));
        cluster.pass(600);
        produce(1, false, "retried");

        assertThat(broker(1).values()).containsExactly("retried");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerWithoutDivergentRecordsKeepsItsProducers(boolean hasDeletedToo) {
        cluster.lead(2, List.of(1, 2));
        cluster.pass(600);
        produce(2, false, "once");
        cluster.pass(1_100);
        if (!hasDeletedToo) {
            broker(1).flush();
            broker(1).crash(false);
        }
        broker(2).partition().deleteRecordsBefore(Partition.UP_TO_HIGH_WATERMARK);
        cluster.pass(1_000);
        cluster.lead(2, hasDeletedToo ? List.of(2) : List.of(1, 2));
        cluster.settle();
        if (!hasDeletedToo) {
            broker(1).restart();
        }
        cluster.pass(1_000);

        cluster.lead(1, List.of(1, 2));
        cluster.pass(600);
        produce(1, false, "once");

        assertThat(broker(1).partition().logEndOffset()).isOne();
    }

    private void theSecondUploadsUpTo(long tierEnd) {
        cluster.settle();
        var forever = new RetentionPolicy(-1, -1, false, 0);
        var pointer = new TierPointer(1, 0, tierEnd, cluster.partitionState().leaderEpoch(), 100, "manifest");
        cluster.tier = new TierSettings(true, true, false, forever, forever, Map.of(0, pointer));
        cluster.lead(2, List.of(2));
        cluster.settle();
    }

    private void theFirstReturnsAndLeads() {
        broker(1).restart();
        cluster.pass(2_000);
        assertThat(cluster.partitionState().isr()).contains(1);
        cluster.lead(1, List.of(1, 2));
        cluster.pass(1_000);
    }

    private void theFirstIsEmptiedAtOffset3AndTheSecondElected(boolean inATransaction) {
        theFirstLeadsAloneAfterOneRecord();
        cluster.lead(1, List.of(1));
        cluster.settle();
        produce(1, inATransaction, "deleted");
        broker(1).produce("lost in the election");
        cluster.settle();
        broker(1).partition().log().roll();
        broker(1).partition().deleteRecordsBefore(Partition.UP_TO_HIGH_WATERMARK);
        broker(1).partition().log().deleteOldSegments(cluster.time.milliseconds());
        broker(1).flush();
        broker(1).checkpoint();
        broker(1).crash(false);
        // Loading drops the epoch.
        broker(1).restart();
        cluster.settle();
        assertThat(broker(1).partition().log().activeProducers()).hasSize(1);
        broker(1).crash(false);
        broker(2).restart();
        cluster.leadUncleanly(2);
        cluster.settle();
    }

    private void theFirstLeadsAloneAfterOneRecord() {
        cluster.lead(1, List.of(1, 2));
        cluster.pass(600);
        broker(1).produce("committed");
        cluster.pass(600);
        broker(2).crash(false);
    }

    private void theSecondTakesOver() {
        broker(1).flush();
        broker(1).checkpoint();
        broker(1).crash(false);
        broker(2).restart();
        cluster.lead(2, List.of(2));
        cluster.settle();
    }

    private void theFirstReturnsAfterADeletionAndLeads() {
        cluster.settle();
        broker(2).partition().deleteRecordsBefore(Partition.UP_TO_HIGH_WATERMARK);
        broker(1).restart();
        cluster.pass(2_000);
        cluster.lead(1, List.of(1, 2));
        cluster.pass(600);
    }

    private void produce(int id, boolean transactional, String value) {
        var batch = new BatchBuilder()
                .producer(PRODUCER, (short) 0, 0)
                .transactional(transactional)
                .append(timestamp, null, value.getBytes(UTF_8));
        broker(id).append(batch.build(), AppendTerms.CLIENT_ALL, () -> {});
    }

    private void commit(int id) {
        var marker = ControlRecord.endTransactionBatch(PRODUCER, (short) 1, 1L, new EndTransaction(true, 1));
        var terms = new AppendTerms(
                AppendOrigin.TRANSACTION_MARKER, AppendTerms.ANY_EPOCH, true, TransactionTerms.ofMarker(2));
        broker(id).append(marker, terms, () -> {});
    }

    private Broker broker(int id) {
        return Objects.requireNonNull(cluster.brokers.get(id));
    }
}
