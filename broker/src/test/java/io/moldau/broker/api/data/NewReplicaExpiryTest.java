package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replica.FollowerOutcome;
import io.moldau.broker.replica.FollowerTerm;
import io.moldau.broker.replica.Partition;
import io.moldau.common.Uuid;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Broker 1 has copied the first 3 of 100 records from broker 2 when it learns of dropped tombstones.
class NewReplicaExpiryTest {

    private static final int EPOCH = 5;

    @TempDir
    private Path directory;

    private DataNode node;
    private Partition partition;

    @BeforeEach
    void beginCopy() throws Exception {
        node = new DataNode(directory);
        node.createTopic("t", 1);
        partition = node.partition("t", 0);
        append(follow(2, EPOCH), 0, batch(0, 1, 3));
    }

    @AfterEach
    void stop() {
        node.close();
        assertThat(node.faults.faults()).isEmpty();
    }

    @Test
    void theCopyContinuesFromTheSameLeader() throws Exception {
        followExpiry(follow(2, EPOCH + 1));

        assertThat(partition.log().isOutdated()).isFalse();
        assertThat(partition.log().expiredBelow()).isEqualTo(50);
    }

    @Test
    void itBeginsAgainFromAnotherLeaderBecauseTheFirstMayHaveBeenRestored() throws Exception {
        followExpiry(follow(3, EPOCH + 1));

        assertThat(partition.log().isOutdated()).isTrue();
    }

    @Test
    void theCompleteCopyIsRolledSoThatItCanBeCompacted() throws Exception {
        FollowerTerm term = followCompacted(0);

        append(term, 3, batch(3, 1, 97));

        assertThat(partition.log().view().activeSegmentBaseOffset()).isEqualTo(100);
    }

    @Test
    void itIsRolledAlsoIfItsLeaderHasChanged() throws Exception {
        followCompacted(0);

        append(follow(3, EPOCH + 1), 3, batch(3, 1, 97));

        assertThat(partition.log().view().activeSegmentBaseOffset()).isEqualTo(100);
    }

    @Test
    void recordsWithinTheCompactionLagBeginASegment() throws Exception {
        FollowerTerm term = followCompacted(60_000);
        append(term, 3, oldAndYoung(3, 7));
        assertThat(partition.logEndOffset()).isEqualTo(10);

        // Its first batch has become old meanwhile.
        append(term, 10, oldAndYoung(10, 5));

        assertThat(partition.logEndOffset()).isEqualTo(20);
        assertThat(partition.log().view().activeSegmentBaseOffset()).isEqualTo(10);
    }

    private static ByteBuffer oldAndYoung(long offset, int oldRecords) {
        ByteBuffer old = batch(offset, 1, oldRecords);
        ByteBuffer young = batch(offset + oldRecords, Long.MAX_VALUE / 2, 5);
        return ByteBuffer.allocate(old.remaining() + young.remaining())
                .put(old)
                .put(young)
                .flip();
    }

    private FollowerTerm followCompacted(long lagMs) throws Exception {
        FollowerTerm term = follow(2, EPOCH);
        followExpiry(term);
        var config = partition.log().config().toBuilder();
        partition
                .log()
                .updateConfig(config.compact(true)
                        .minCompactionLagMs(lagMs)
                        .segmentMs(Long.MAX_VALUE)
                        .build());
        return term;
    }

    private static ByteBuffer batch(long offset, long timestamp, int count) {
        ByteBuffer batch = DataApisTest.batch(timestamp, count);
        RecordBatch.at(batch).setBaseOffset(offset);
        RecordBatch.at(batch).setPartitionLeaderEpoch(EPOCH);
        return batch;
    }

    private void append(FollowerTerm term, long offset, ByteBuffer batches) throws Exception {
        var appended = new CompletableFuture<FollowerOutcome>();
        partition.appendAsFollower(term, offset, HeapRecords.of(batches), 100, appended::complete);
        assertThat(appended.get()).isInstanceOf(FollowerOutcome.Position.class);
    }

    private void followExpiry(FollowerTerm term) throws Exception {
        var done = new CompletableFuture<FollowerOutcome>();
        partition.followExpiry(term, 50, done::complete);
        done.get();
    }

    private FollowerTerm follow(int leader, int epoch) {
        List<Integer> none = List.of();
        node.change(
                "t",
                0,
                new PartitionRegistration(
                        List.of(1, 2, 3),
                        List.of(Uuid.ZERO, Uuid.ZERO, Uuid.ZERO),
                        List.of(2, 3),
                        none,
                        none,
                        none,
                        none,
                        leader,
                        LeaderRecoveryState.RECOVERED,
                        epoch,
                        epoch));
        return new FollowerTerm(leader, epoch);
    }
}
