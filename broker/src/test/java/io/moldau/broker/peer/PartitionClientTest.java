package io.moldau.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.TestMetadata;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.ListOffsetsResponseData;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PartitionClientTest {
    private static final TopicPartition AT_ONE = new TopicPartition("t", 0);
    private static final TopicPartition AT_TWO = new TopicPartition("t", 1);
    private static final TopicPartition LEADERLESS = new TopicPartition("t", 2);

    private final TestMetadata metadata = new TestMetadata()
            .broker(1, false, "PLAINTEXT")
            .broker(2, false, "PLAINTEXT")
            .topic("t")
            .partition("t", 0, 1, List.of(1), List.of(1))
            .partition("t", 1, 2, List.of(2), List.of(2))
            .partition("t", 2, -1, List.of(2), List.of(2))
            .publish();
    private final Map<Integer, CompletableFuture<PeerResponse>> open = new HashMap<>();
    private final PartitionClient client = new PartitionClient(
            (broker, _, _, _) -> open.computeIfAbsent(broker, _ -> new CompletableFuture<>()),
            metadata.cache()::image,
            1_000);
    private int released;

    private void respond(int broker, Message response) {
        Objects.requireNonNull(open.remove(broker)).complete(new PeerResponse(response, 0, () -> released++));
    }

    private static FetchResponseData fetched(Errors error) {
        var partition = new FetchResponseData.PartitionData()
                .setErrorCode(error.code())
                .setLogStartOffset(4)
                .setRecords(HeapRecords.of(ByteBuffer.allocate(9)));
        return new FetchResponseData()
                .setResponses(
                        List.of(new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(partition))));
    }

    @Test
    void eachPartitionHasTheOffsetOrTheErrorOfItsLeader() {
        var listed = client.listOffsets(List.of(AT_ONE, AT_TWO, LEADERLESS), PartitionClient.LATEST);
        respond(
                1,
                new ListOffsetsResponseData()
                        .setTopics(List.of(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                                .setName("t")
                                .setPartitions(List.of(
                                        new ListOffsetsResponseData.ListOffsetsPartitionResponse().setOffset(7))))));
        assertThat(listed).isNotDone();
        Objects.requireNonNull(open.get(2)).completeExceptionally(new ApiException(Errors.NETWORK_EXCEPTION));

        assertThat(listed)
                .isCompletedWithValue(Map.of(
                        AT_ONE, new PartitionClient.ListedOffset(Errors.NONE, 7),
                        AT_TWO, new PartitionClient.ListedOffset(Errors.NETWORK_EXCEPTION, -1),
                        LEADERLESS, new PartitionClient.ListedOffset(Errors.LEADER_NOT_AVAILABLE, -1)));
        assertThat(released).isOne();
    }

    @Test
    void nothingIsSentForAPartitionWithoutALeader() {
        assertThat(client.produce(LEADERLESS, ByteBuffer.allocate(0)).join().error())
                .isEqualTo(Errors.LEADER_NOT_AVAILABLE);
        assertThat(open).isEmpty();
    }

    @Test
    void onlyAFetchForARepairAsksForEmptyBatches() {
        var sent = new ArrayList<Message>();
        var recording = new PartitionClient(
                (_, _, request, _) -> {
                    sent.add(request);
                    return new CompletableFuture<>();
                },
                metadata.cache()::image,
                1_000);

        var _ = recording.fetchFrom(2, new TopicIdPartition(new Uuid(1, 2), AT_ONE), 5, 100);
        var _ = recording.fetch(AT_ONE, 5, 100);

        assertThat(sent)
                .extracting(it -> ((FetchRequestData) it).replicaState().replicaId())
                .containsExactly(-2, -1);
    }

    @Test
    void fetchedBatchesAreHeldUntilTheyAreClosed() {
        var fetch = client.fetch(AT_TWO, 5, 100);
        respond(2, fetched(Errors.NONE));

        try (FetchResult result = fetch.join()) {
            assertThat(result.logStartOffset()).isEqualTo(4);
            assertThat(result.batches().remaining()).isEqualTo(9);
            assertThat(released).isZero();
        }
        assertThat(released).isOne();
    }

    @Test
    void aResponseWithAnErrorOrAfterTheWaitIsReleased() {
        var refused = client.fetch(AT_ONE, 5, 100);
        respond(1, fetched(Errors.OFFSET_OUT_OF_RANGE));
        FetchResult late = FetchResult.await(client.fetch(AT_TWO, 5, 100), 1);
        respond(2, fetched(Errors.NONE));

        assertThat(refused.join().error().error()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(late.error().error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(released).isEqualTo(2);
    }
}
