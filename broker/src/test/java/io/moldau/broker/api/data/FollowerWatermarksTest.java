package io.moldau.broker.api.data;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.net.NetworkConfig;
import io.moldau.broker.replica.AppendTerms;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.common.Uuid;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchRequestData.FetchPartition;
import io.moldau.wire.message.FetchRequestData.FetchTopic;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which fetch sessions an append and a new high watermark wake, and how followers learn the high watermark.
class FollowerWatermarksTest {

    private static final int FOLLOWER = 2;

    @TempDir
    Path directory;

    private DataNode node;
    private RawClient client;
    private int sessionId;
    private int sessionEpoch;

    @BeforeEach
    void start() throws Exception {
        node = new DataNode(directory, NetworkConfig.DEFAULTS, 0, RequestMetrics.NONE, 3);
        node.createTopic("t", 2);
        var replicas = List.of(1, FOLLOWER);
        List<Integer> none = List.of();
        for (int partition = 0; partition < 2; partition++) {
            node.change(
                    "t",
                    partition,
                    new PartitionRegistration(
                            replicas,
                            List.of(Uuid.ZERO, Uuid.ZERO),
                            replicas,
                            none,
                            none,
                            none,
                            none,
                            1,
                            LeaderRecoveryState.RECOVERED,
                            1,
                            1));
        }
        client = new RawClient(node.address());
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
        assertThat(node.faults.faults()).isEmpty();
    }

    private Partition partition(int index) {
        return node.partition("t", index);
    }

    private void append(int index) {
        long end = partition(index).logEndOffset();
        partition(index)
                .appendAsLeader(HeapRecords.of(DataApisTest.batch(1, 1)), AppendTerms.ofClient(true, false), _ -> {});
        assertThat(partition(index).logEndOffset()).isGreaterThan(end);
    }

    private void confirm(int index) {
        long end = partition(index).logEndOffset();
        partition(index).readAsFollower(new Partition.FollowerFetch(FOLLOWER, -1, end, 0, -1, -1), 1, true);
        assertThat(partition(index).highWatermark()).isEqualTo(end);
    }

    private FetchSession session(boolean follower, boolean wokenByWatermark) {
        var session = new FetchSession(false, follower, wokenByWatermark, 0);
        session.put(new FetchedPartition.Key(Uuid.ZERO, "t", 0)).bind(partition(0), true);
        return session;
    }

    /// @return the high watermarks in the response, by partition
    private Map<Integer, Long> fetch(int maxWaitMs, Map<Integer, Long> offsets) {
        var partitions = new ArrayList<FetchPartition>();
        offsets.forEach((index, offset) -> partitions.add(new FetchPartition()
                .setPartition(index)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1 << 20)
                .setCurrentLeaderEpoch(-1)
                .setLastFetchedEpoch(-1)));
        var request = new FetchRequestData()
                .setReplicaId(FOLLOWER)
                .setMaxWaitMs(maxWaitMs)
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setSessionId(sessionId)
                .setSessionEpoch(sessionEpoch++)
                .setTopics(List.of(new FetchTopic().setTopic("t").setPartitions(partitions)));
        var response = client.call(ApiKey.FETCH, 11, request, FetchResponseData.class);
        assertThat(response.errorCode()).isZero();
        sessionId = response.sessionId();
        var watermarks = new HashMap<Integer, Long>();
        response.responses()
                .forEach(topic ->
                        topic.partitions().forEach(it -> watermarks.put(it.partitionIndex(), it.highWatermark())));
        return watermarks;
    }

    @Test
    void aConsumerReadsAfterTheHighWatermarkAndNotAfterTheAppend() {
        FetchSession session = session(false, true);

        append(0);
        assertThat(session.hasChanges()).isFalse();

        confirm(0);
        assertThat(session.hasChanges()).isTrue();
    }

    @Test
    void aFollowerReadsAfterBoth() {
        FetchSession session = session(true, false);

        append(0);
        assertThat(session.hasChanges()).isTrue();
        session.collectChanges();

        confirm(0);
        assertThat(session.hasChanges()).isTrue();
    }

    @Test
    void aFetchThatTimesOutCarriesTheHighWatermark() {
        fetch(0, Map.of(0, 0L, 1, 0L));
        for (int round = 0; round < 2; round++) {
            append(0);
            fetch(0, Map.of());
            long end = partition(0).logEndOffset();

            assertThat(fetch(1, Map.of(0, end))).containsExactly(Map.entry(0, end));
            assertThat(fetch(1, Map.of())).isEmpty();
        }
    }

    @Test
    void aFollowerThatRepeatsItsPositionGetsItAgain() {
        append(0);
        long end = partition(0).logEndOffset();
        assertThat(fetch(0, Map.of(0, end))).containsEntry(0, end);

        assertThat(fetch(1, Map.of(0, end))).containsExactly(Map.entry(0, end));
        assertThat(fetch(1, Map.of())).isEmpty();
    }

    @Test
    void theSessionRestatesAPositionThatALateFetchHasLowered() {
        append(0);
        long end = partition(0).logEndOffset();
        fetch(0, Map.of(0, end));
        fetch(0, Map.of());
        var position = requireNonNull(requireNonNull(partition(0).leaderState()).follower(FOLLOWER));

        partition(0).readAsFollower(new Partition.FollowerFetch(FOLLOWER, -1, 0, 0, -1, -1), 1, true);
        assertThat(position.logEndOffset()).isZero();

        assertThat(fetch(0, Map.of())).isEmpty();
        assertThat(position.logEndOffset()).isEqualTo(end);
    }

    /// A waiting fetch would otherwise read again without end.
    @Test
    void aLateFetchThatIsIgnoredCausesNoRead() {
        append(0);
        partition(0).readAsFollower(new Partition.FollowerFetch(FOLLOWER, 5, 1, 0, -1, -1), 1, true);
        assertThat(partition(0).highWatermark()).isOne();
        FetchSession session = session(true, false);

        partition(0).readAsFollower(new Partition.FollowerFetch(FOLLOWER, -1, 0, 0, -1, -1), 1, true);

        assertThat(session.hasChanges()).isFalse();
    }

    /// A follower that becomes the leader of too few replicas serves only what it knows to be committed.
    @Test
    void theNextResponseCarriesItForWhicheverPartition() {
        fetch(0, Map.of(0, 0L, 1, 0L));
        append(0);
        fetch(0, Map.of());
        append(1);
        long end = partition(0).logEndOffset();

        assertThat(fetch(60_000, Map.of(0, end))).containsEntry(0, end);
    }
}
