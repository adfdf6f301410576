package io.moldau.broker.replica.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.FetchResponseData.FetchableTopicResponse;
import io.moldau.wire.message.FetchResponseData.PartitionData;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A follower has two fetches in flight, and discards the first response for a partition whose leader epoch has
/// changed.
/// The leader counts the high watermark in it as sent.
class DiscardedResponseTest implements LeaderEndpoint {

    private static final List<Integer> ISR = List.of(1, 2);

    private final ReplicaCluster cluster = new ReplicaCluster(1, 1, 1, 2);
    private final List<FetchRequestData> requests = new ArrayList<>();
    private final List<CompletableFuture<Answer>> inFlight = new ArrayList<>();

    private record Response(FetchResponseData response) implements Answer {
        @Override
        public void close() {}
    }

    @Override
    public CompletableFuture<Answer> fetch(FetchRequestData request, long timeoutMs) {
        requests.add(request);
        inFlight.add(new CompletableFuture<>());
        return inFlight.getLast();
    }

    @Override
    public void close() {}

    private void respond(PartitionData... partitions) {
        deliver(partitions);
        cluster.settle();
    }

    /// Runs none of the follower's work on its disk.
    private void deliver(PartitionData... partitions) {
        var response = new FetchResponseData().setSessionId(7);
        response.responses()
                .add(new FetchableTopicResponse()
                        .setTopicId(ReplicaCluster.TOPIC_ID)
                        .setPartitions(List.of(partitions)));
        inFlight.removeFirst().complete(new Response(response));
    }

    private void newLeaderEpoch(int partition) {
        cluster.lead(partition, 1, ISR);
        cluster.settle();
    }

    private List<Integer> partitionsOfLastRequest() {
        return requests.getLast().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(it -> it.partition())
                .toList();
    }

    private void discardAResponse(long highWatermark) {
        cluster.scriptedLeader = this;
        newLeaderEpoch(0);
        newLeaderEpoch(1);
        respond();
        respond();
        newLeaderEpoch(0);
        assertThat(inFlight).hasSize(2);
        respond(new PartitionData().setPartitionIndex(0).setHighWatermark(highWatermark));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /// Also for the follower's own high watermark: until it has the leader's, it does not know that it has caught up.
    @ParameterizedTest
    @ValueSource(longs = {0, 5})
    void theNextRequestRepeatsThePositionOnce(long highWatermark) {
        discardAResponse(highWatermark);
        respond();
        assertThat(partitionsOfLastRequest()).containsExactly(0);

        respond();
        assertThat(partitionsOfLastRequest()).isEmpty();
    }

    @Test
    void theRepeatDoesNotDiscardTheRecordsInFlight() {
        discardAResponse(5);
        newLeaderEpoch(1);
        assertThat(partitionsOfLastRequest()).containsExactlyInAnyOrder(0, 1);
        var batch = new BatchBuilder().append(1, null, new byte[] {'a'}).build();
        RecordBatch.at(batch).setPartitionLeaderEpoch(1);

        respond(new PartitionData().setPartitionIndex(0).setHighWatermark(5).setRecords(HeapRecords.of(batch)));

        assertThat(Objects.requireNonNull(cluster.brokers.get(2)).values()).containsExactly("a");
    }

    @Test
    void aLogStartThatArrivesDuringADeletionIsNotDiscarded() {
        discardAResponse(5);
        var batch = new BatchBuilder()
                .append(1, null, new byte[] {'a'})
                .append(1, null, new byte[] {'b'})
                .build();
        RecordBatch.at(batch).setPartitionLeaderEpoch(1);
        respond(new PartitionData().setHighWatermark(2).setRecords(HeapRecords.of(batch)));

        deliver(new PartitionData().setHighWatermark(2).setLogStartOffset(1));
        respond(new PartitionData().setHighWatermark(2).setLogStartOffset(2));

        assertThat(Objects.requireNonNull(cluster.brokers.get(2)).partition().logStartOffset())
                .isEqualTo(2);
    }
}
