package io.moldau.broker.coordinator.log;

import io.moldau.broker.coordinator.group.EndOffsets;
import io.moldau.broker.coordinator.runtime.Gather;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.peer.BrokerRequests;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.ListOffsetsRequestData;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsPartition;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsTopic;
import io.moldau.wire.message.ListOffsetsResponseData;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asks the leaders of partitions for their high watermarks: each broker once, by ListOffsets, and itself without.
/// Thread-safe.
public final class LeaderEndOffsets implements EndOffsets {

    /// The first version with leader epochs; later ones know more places, which nobody asks for here.
    private static final short VERSION = 4;

    private static final int CONSUMER = -1;
    private static final long LATEST = -1L;

    private final int localId;
    private final PartitionRegistry partitions;
    private final BrokerRequests requests;
    private final Supplier<MetadataImage> image;
    private final long timeoutMs;

    /// @param timeoutMs how long another broker may take
    public LeaderEndOffsets(
            int localId,
            PartitionRegistry partitions,
            BrokerRequests requests,
            Supplier<MetadataImage> image,
            long timeoutMs) {
        this.localId = localId;
        this.partitions = partitions;
        this.requests = requests;
        this.image = image;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public void ask(Collection<TopicPartition> asked, Consumer<Map<TopicPartition, End>> reply) {
        var known = new HashMap<TopicPartition, End>();
        var elsewhere = new TreeMap<Integer, Map<String, ListOffsetsTopic>>();
        for (var name : asked) {
            var partition = image.get().topics().partition(name);
            int leader = partition == null ? PartitionRegistration.NO_LEADER : partition.leader();
            if (leader == localId) {
                known.put(name, here(name));
            } else if (leader == PartitionRegistration.NO_LEADER) {
                known.put(name, new End(Errors.LEADER_NOT_AVAILABLE, 0));
            } else {
                elsewhere
                        .computeIfAbsent(leader, id -> new TreeMap<>())
                        .computeIfAbsent(name.topic(), topic -> new ListOffsetsTopic().setName(topic))
                        .partitions()
                        .add(new ListOffsetsPartition()
                                .setPartitionIndex(name.partition())
                                .setTimestamp(LATEST));
            }
        }
        Gather.<Integer, Map<TopicPartition, End>>all(
                List.copyOf(elsewhere.keySet()),
                (leader, answer) -> ask(
                        leader,
                        List.copyOf(elsewhere.getOrDefault(leader, Map.of()).values()),
                        answer),
                answers -> {
                    answers.forEach(known::putAll);
                    reply.accept(known);
                });
    }

    private End here(TopicPartition name) {
        try {
            var partition = partitions.online(name);
            var refused = partition.checkLeader(partition.leaderEpoch());
            return new End(refused, partition.highWatermark());
        } catch (ApiException unavailable) {
            return new End(unavailable.error(), 0);
        }
    }

    private void ask(int leader, List<ListOffsetsTopic> topics, Reply<Map<TopicPartition, End>> reply) {
        var request = new ListOffsetsRequestData().setReplicaId(CONSUMER).setTopics(topics);
        requests.send(leader, VERSION, request, ListOffsetsResponseData.class, timeoutMs)
                .whenComplete((response, failure) ->
                        reply.complete(response == null ? failed(topics, error(failure)) : ends(response)));
    }

    private static Map<TopicPartition, End> ends(ListOffsetsResponseData response) {
        var ends = new HashMap<TopicPartition, End>();
        response.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> ends.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                new End(Errors.forCode(partition.errorCode()), partition.offset()))));
        return ends;
    }

    private static Map<TopicPartition, End> failed(List<ListOffsetsTopic> topics, Errors error) {
        var ends = new HashMap<TopicPartition, End>();
        topics.forEach(topic -> topic.partitions()
                .forEach(partition ->
                        ends.put(new TopicPartition(topic.name(), partition.partitionIndex()), new End(error, 0))));
        return ends;
    }

    private static Errors error(@Nullable Throwable failure) {
        var cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof ApiException refused ? refused.error() : Errors.UNKNOWN_SERVER_ERROR;
    }
}
