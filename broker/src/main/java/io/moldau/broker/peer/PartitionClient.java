package io.moldau.broker.peer;

import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchRequestData.FetchPartition;
import io.moldau.wire.message.FetchRequestData.FetchTopic;
import io.moldau.wire.message.ListOffsetsRequestData;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsPartition;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsTopic;
import io.moldau.wire.message.ListOffsetsResponseData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// Writes and reads partitions as a client does, for the node's own features: Produce, Fetch and ListOffsets, sent to
/// the leader that the metadata names. Thread-safe.
///
/// A call is one attempt; whether and when to repeat it is the caller's decision. Futures never fail: every error is
/// in their result. They complete on any thread, so do not block there.
public final class PartitionClient {
    /// For [#listOffsets]: the high watermark.
    public static final long LATEST = -1;

    /// For [#listOffsets]: the log start offset.
    public static final long EARLIEST = -2;

    /// The ListOffsets timestamp for where a replica's last compaction ended. Only brokers send it. Apache Kafka and
    /// releases up to 62373bb4 respond with `UNSUPPORTED_VERSION`.
    public static final long COMPACTED = -20_000;

    /// Kafka's replica id for a consumer that inspects a log. It also gets every batch that compaction has emptied.
    public static final int DEBUGGING_REPLICA_ID = -2;

    /// The newest that names topics by their names.
    private static final short PRODUCE_VERSION = 12;

    private static final short FETCH_VERSION = 17;
    private static final short LIST_OFFSETS_VERSION = 7;
    private static final int CONSUMER = -1;
    private static final int NO_EPOCH = -1;
    private static final byte READ_UNCOMMITTED = 0;
    private static final byte READ_COMMITTED = 1;
    private static final short ALL_REPLICAS = -1;

    /// @param offset -1 after an error, or if no record is at or after the time asked for
    public record ListedOffset(Errors error, long offset) {}

    private final BrokerConnections brokers;
    private final Supplier<MetadataImage> image;
    private final int timeoutMs;

    /// @param timeoutMs how long a broker may take
    public PartitionClient(BrokerConnections brokers, Supplier<MetadataImage> image, int timeoutMs) {
        this.brokers = brokers;
        this.image = image;
        this.timeoutMs = timeoutMs;
    }

    /// Appends a batch with acks=all. After a timeout or a broken connection it may have been appended all the same.
    public CompletableFuture<ApiError> produce(TopicPartition partition, ByteBuffer batch) {
        var request = new ProduceRequestData()
                .setAcks(ALL_REPLICAS)
                .setTimeoutMs(timeoutMs)
                .setTopicData(List.of(new TopicProduceData()
                        .setName(partition.topic())
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(partition.partition())
                                .setRecords(HeapRecords.of(batch))))));
        // The leader's own timeout comes first, and leaves the connection open.
        return send(leader(partition), PRODUCE_VERSION, request, 2L * timeoutMs)
                .thenApply(response -> {
                    try (response) {
                        var result = response.as(ProduceResponseData.class)
                                .responses()
                                .getFirst()
                                .partitionResponses()
                                .getFirst();
                        return new ApiError(Errors.forCode(result.errorCode()), result.errorMessage());
                    }
                })
                .exceptionally(PartitionClient::error);
    }

    /// Committed batches from the leader, at least one if there is one, without waiting for more.
    public CompletableFuture<FetchResult> fetch(TopicPartition partition, long offset, int maxBytes) {
        return fetch(partition, offset, maxBytes, 0);
    }

    /// The same, but the leader waits up to `waitMs` for the first batch.
    public CompletableFuture<FetchResult> fetch(TopicPartition partition, long offset, int maxBytes, int waitMs) {
        TopicImage topic = image.get().topics().topic(partition.topic());
        return topic == null
                ? CompletableFuture.completedFuture(FetchResult.failed(ApiError.of(Errors.UNKNOWN_TOPIC_OR_PARTITION)))
                : fetchFrom(
                        leader(partition),
                        new TopicIdPartition(topic.id(), partition),
                        offset,
                        maxBytes,
                        waitMs,
                        CONSUMER,
                        READ_UNCOMMITTED);
    }

    /// The same from any replica (KIP-392), and with the empty batches that a repair needs.
    public CompletableFuture<FetchResult> fetchFrom(int broker, TopicIdPartition partition, long offset, int maxBytes) {
        return fetchFrom(broker, partition, offset, maxBytes, 0);
    }

    /// @param waitMs for the offset to be committed there
    public CompletableFuture<FetchResult> fetchFrom(
            int broker, TopicIdPartition partition, long offset, int maxBytes, int waitMs) {
        return fetchFrom(broker, partition, offset, maxBytes, waitMs, DEBUGGING_REPLICA_ID, READ_UNCOMMITTED);
    }

    /// The same below the last stable offset, with the aborted transactions, and without waiting.
    public CompletableFuture<FetchResult> fetchStableFrom(
            int broker, TopicIdPartition partition, long offset, int maxBytes) {
        return fetchFrom(broker, partition, offset, maxBytes, 0, DEBUGGING_REPLICA_ID, READ_COMMITTED);
    }

    private CompletableFuture<FetchResult> fetchFrom(
            int broker,
            TopicIdPartition partition,
            long offset,
            int maxBytes,
            int waitMs,
            int replicaId,
            byte isolation) {
        var request = new FetchRequestData()
                .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(replicaId))
                .setIsolationLevel(isolation)
                .setMaxWaitMs(waitMs)
                .setMinBytes(waitMs > 0 ? 1 : 0)
                .setMaxBytes(maxBytes)
                .setTopics(List.of(new FetchTopic()
                        .setTopicId(partition.topicId())
                        .setPartitions(List.of(new FetchPartition()
                                .setPartition(partition.partition())
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(maxBytes)))));
        var result = new CompletableFuture<FetchResult>();
        var _ = send(broker, FETCH_VERSION, request, timeoutMs)
                .thenApply(FetchResult::of)
                .exceptionally(failure -> FetchResult.failed(error(failure)))
                .thenAccept(fetched -> {
                    if (!result.complete(fetched)) {
                        // The caller has stopped waiting.
                        fetched.close();
                    }
                });
        return result;
    }

    /// An entry for each partition, by one request to each leader.
    ///
    /// @param timestampMs of the first record wanted, [#LATEST] or [#EARLIEST]
    public CompletableFuture<Map<TopicPartition, ListedOffset>> listOffsets(
            Collection<TopicPartition> partitions, long timestampMs) {
        Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
        partitions.forEach(partition -> byLeader.computeIfAbsent(leader(partition), _ -> new ArrayList<>())
                .add(partition));
        CompletableFuture<Map<TopicPartition, ListedOffset>> all = CompletableFuture.completedFuture(new HashMap<>());
        for (var led : byLeader.entrySet()) {
            all = all.thenCombine(
                    listOffsets(led.getKey(), led.getValue(), timestampMs, CONSUMER, _ -> NO_EPOCH), (known, more) -> {
                        known.putAll(more);
                        return known;
                    });
        }
        return all;
    }

    /// How far the broker has compacted its replicas.
    ///
    /// @param leaderEpochs the partitions, each with the leader epoch that the broker must be in
    public CompletableFuture<Map<TopicPartition, ListedOffset>> compactedUpTo(
            int broker, Map<TopicPartition, Integer> leaderEpochs) {
        return listOffsets(
                broker,
                leaderEpochs.keySet(),
                COMPACTED,
                DEBUGGING_REPLICA_ID,
                partition -> leaderEpochs.getOrDefault(partition, NO_EPOCH));
    }

    private CompletableFuture<Map<TopicPartition, ListedOffset>> listOffsets(
            int broker,
            Collection<TopicPartition> partitions,
            long timestampMs,
            int replicaId,
            ToIntFunction<TopicPartition> leaderEpoch) {
        Map<String, ListOffsetsTopic> topics = new TreeMap<>();
        for (TopicPartition partition : partitions) {
            topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(new ListOffsetsPartition()
                            .setPartitionIndex(partition.partition())
                            .setCurrentLeaderEpoch(leaderEpoch.applyAsInt(partition))
                            .setTimestamp(timestampMs));
        }
        var request = new ListOffsetsRequestData().setReplicaId(replicaId).setTopics(List.copyOf(topics.values()));
        return send(broker, LIST_OFFSETS_VERSION, request, timeoutMs)
                .thenApply(PartitionClient::offsets)
                .exceptionally(failure -> {
                    Map<TopicPartition, ListedOffset> failed = new HashMap<>();
                    var none = new ListedOffset(error(failure).error(), -1);
                    partitions.forEach(partition -> failed.put(partition, none));
                    return failed;
                });
    }

    private static Map<TopicPartition, ListedOffset> offsets(PeerResponse response) {
        try (response) {
            Map<TopicPartition, ListedOffset> offsets = new HashMap<>();
            for (var topic : response.as(ListOffsetsResponseData.class).topics()) {
                for (var partition : topic.partitions()) {
                    offsets.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            new ListedOffset(Errors.forCode(partition.errorCode()), partition.offset()));
                }
            }
            return offsets;
        }
    }

    private int leader(TopicPartition partition) {
        PartitionRegistration registration = image.get().topics().partition(partition);
        return registration == null ? PartitionRegistration.NO_LEADER : registration.leader();
    }

    private CompletableFuture<PeerResponse> send(int broker, short version, Message request, long waitMs) {
        return broker == PartitionRegistration.NO_LEADER
                ? CompletableFuture.failedFuture(
                        new ApiException(Errors.LEADER_NOT_AVAILABLE, "the partition has no leader"))
                : brokers.send(broker, version, request, waitMs);
    }

    private static ApiError error(Throwable failure) {
        Throwable cause = Failures.cause(failure);
        return cause instanceof ApiException refused
                ? new ApiError(refused.error(), refused.getMessage())
                : new ApiError(Errors.UNKNOWN_SERVER_ERROR, cause.toString());
    }
}
