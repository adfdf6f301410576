package io.moldau.broker.request;

import io.moldau.common.TopicPartition;
import io.moldau.wire.message.ConsumerGroupDescribeRequestData;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.message.DescribeGroupsRequestData;
import io.moldau.wire.message.DescribeProducersRequestData;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData;
import io.moldau.wire.message.DescribeTransactionsRequestData;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.message.OffsetFetchRequestData;
import io.moldau.wire.message.ShareGroupDescribeRequestData;
import io.moldau.wire.message.StreamsGroupDescribeRequestData;
import io.moldau.wire.protocol.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Removes repeats from the requests that describe a resource of any size, so that a response is never larger than
/// the state it describes.
final class RepeatedResources {
    private RepeatedResources() {}

    static void remove(Message request) {
        switch (request) {
            case MetadataRequestData it -> distinct(it.topics(), t -> t.topicId() + " " + t.name());
            case DescribeConfigsRequestData it ->
                distinct(it.resources(), r -> r.resourceType() + " " + r.resourceName() + " " + r.configurationKeys());
            case DescribeGroupsRequestData it -> distinct(it.groups(), id -> id);
            case ConsumerGroupDescribeRequestData it -> distinct(it.groupIds(), id -> id);
            case ShareGroupDescribeRequestData it -> distinct(it.groupIds(), id -> id);
            case StreamsGroupDescribeRequestData it -> distinct(it.groupIds(), id -> id);
            case DescribeTransactionsRequestData it -> distinct(it.transactionalIds(), id -> id);
            // With a list of topics the response has a row for each row of the request.
            case OffsetFetchRequestData it -> distinct(it.groups(), g -> g.topics() == null ? g.groupId() : null);
            case DescribeShareGroupOffsetsRequestData it ->
                distinct(it.groups(), g -> g.topics() == null ? g.groupId() : null);
            case DescribeProducersRequestData it -> {
                Set<TopicPartition> seen = new HashSet<>();
                for (var topic : it.topics()) {
                    topic.partitionIndexes().removeIf(index -> !seen.add(new TopicPartition(topic.name(), index)));
                }
            }
            default -> {}
        }
    }

    /// @param key null keeps the element. A string, because a hash set orders colliding ones instead of scanning them
    private static <T> void distinct(@Nullable List<T> elements, Function<T, @Nullable String> key) {
        if (elements != null && elements.size() > 1) {
            Set<String> seen = new HashSet<>();
            elements.removeIf(element -> {
                String name = key.apply(element);
                return name != null && !seen.add(name);
            });
        }
    }
}
