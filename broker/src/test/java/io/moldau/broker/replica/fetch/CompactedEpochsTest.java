package io.moldau.broker.replica.fetch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.fetch.ReplicaCluster.Broker;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.LogFixture;
import io.moldau.wire.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replicas that copy a log in which the first batches of leader epochs are gone.
class CompactedEpochsTest {

    private final ReplicaCluster cluster = new ReplicaCluster(1, 1, 1, 2, 3);

    @AfterEach
    void noFaults() {
        cluster.close();
        assertThat(cluster.faults.faults()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aReturningReplicaTruncatesDivergentRecordsInAGap(int logStart) {
        theFirstLeaderWritesOneRecordToBoth();
        List.of("x1", "x2", "x3").forEach(broker(1)::produce);
        theSecondLeadsWithAGapOfFiveOffsets();
        broker(2).partition().deleteRecordsBefore(logStart);

        aNewReplicaLeadsAndTheFirstReturns();

        assertThat(broker(3).values()).endsWith("kept", "last");
        assertThat(broker(1).entries()).isEqualTo(broker(3).entries());
    }

    @Test
    void itKeepsTheRecordsBeforeTheGap() {
        theFirstLeaderWritesOneRecordToBoth();
        int epoch = broker(1).partition().leaderEpoch();
        broker(1).produce("in the gap");
        theSecondLeadsWithAGapOfFiveOffsets();
        broker(3).restart();
        cluster.pass(2000);
        broker(2).crash(false);
        // The next leader cannot supply the first record any more.
        var log = broker(3).partition().log();
        ByteBuffer rest = LogFixture.bytes(log, 1, log.logEndOffset());
        log.truncateTo(0);
        log.appendAsFollower(
                new BatchBuilder().baseOffset(0).partitionLeaderEpoch(epoch).build());
        log.appendAsFollower(rest);
        lead(3);

        broker(1).restart();
        cluster.pass(2000);

        assertThat(broker(1).values()).containsExactly("committed", "kept", "last");
    }

    @Test
    void itCopiesNothingAsideIfNoRecordInTheGapWasCommitted() {
        theFirstLeaderWritesOneRecordToBoth();
        broker(1).produce("uncommitted");
        theSecondLeadsWithAGapOfFiveOffsets();

        aNewReplicaLeadsAndTheFirstReturns();

        assertThat(broker(1).values()).containsExactly("committed", "kept", "last");
        assertThat(broker(1).hazards.all()).isEmpty();
    }

    @Test
    void afterAnUncleanElectionItTruncatesAndCopiesAsideWhatIsInTheGap() {
        theFirstLeaderWritesOneRecordToBoth();
        broker(1).produce("lost in the election");
        broker(1).partition().log().setHighWatermark(2);
        theSecondLeadsWithAGapOfFiveOffsets();

        aNewReplicaLeadsAndTheFirstReturns();

        assertThat(broker(1).values()).containsExactly("committed", "kept", "last");
        assertThat(broker(1).hazards.all()).singleElement().asString().contains("t-0.truncated-1-");
    }

    @Test
    void aFollowerThatNeverRestartedAlsoCopiesAsideWhatIsInTheGap() {
        theFirstLeaderWritesOneRecordToBoth();
        broker(1).produce("lost in the election");
        cluster.pass(2000);
        broker(3).restart();
        cluster.pass(600);
        assertThat(broker(3).partition().highWatermark()).isEqualTo(2);
        broker(1).crash(false);
        broker(2).restart();
        // The gap must end in an epoch before the next leader's own.
        lead(1);
        appendAfterGap(broker(2), 5);

        lead(2);
        cluster.pass(2000);

        assertThat(broker(3).values()).containsExactly("committed", "kept");
        assertThat(broker(3).hazards.all()).singleElement().asString().contains("t-0.truncated-1-");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterAnUncleanElectionItCopiesAsideAndTruncatesWhatIsInAGapAtTheLogStart(boolean nextLeaderHadThemToo) {
        theFirstLeaderWritesOneRecordToBoth();
        lead(1);
        List.of("x1", "x2", "x3").forEach(broker(1)::produce);
        cluster.settle();
        assertThat(broker(1).partition().highWatermark()).isEqualTo(4);
        if (nextLeaderHadThemToo) {
            broker(3).restart();
            cluster.pass(600);
            broker(3).crash(false);
        }
        theSecondLeadsWithAGapOfFiveOffsets();
        broker(2).partition().deleteRecordsBefore(2);

        aNewReplicaLeadsAndTheFirstReturns();

        assertThat(broker(1).values()).containsExactly("kept", "last");
        assertThat(broker(1).hazards.count(Hazard.COMMITTED_RECORDS_AT_RISK)).isOne();
    }

    private void theFirstLeaderWritesOneRecordToBoth() {
        broker(3).crash(false);
        cluster.lead(1, List.of(1, 2));
        cluster.pass(600);
        broker(1).produce("committed");
        cluster.pass(600);
        broker(2).crash(false);
    }

    private void theSecondLeadsWithAGapOfFiveOffsets() {
        broker(1).flush();
        broker(1).checkpoint();
        broker(1).crash(false);
        broker(2).restart();
        lead(2);
        appendAfterGap(broker(2), 5);
        broker(2).produce("last");
        cluster.settle();
    }

    private void aNewReplicaLeadsAndTheFirstReturns() {
        broker(3).restart();
        cluster.pass(2000);
        broker(2).crash(false);
        lead(3);
        broker(1).restart();
        cluster.pass(2000);
    }

    private void lead(int id) {
        cluster.lead(id, List.of(id));
        cluster.settle();
    }

    /// What Apache Kafka's compaction leaves of several batches.
    private static void appendAfterGap(Broker broker, int gap) {
        Partition partition = broker.partition();
        partition
                .log()
                .appendAsFollower(new BatchBuilder()
                        .baseOffset(partition.logEndOffset() + gap)
                        .partitionLeaderEpoch(partition.leaderEpoch())
                        .append(1, null, "kept".getBytes(UTF_8))
                        .build());
    }

    private Broker broker(int id) {
        return Objects.requireNonNull(cluster.brokers.get(id));
    }
}
