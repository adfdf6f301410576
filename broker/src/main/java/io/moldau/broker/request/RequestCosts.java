package io.moldau.broker.request;

import io.moldau.common.memory.MemoryUse;
import io.moldau.wire.message.ConsumerGroupDescribeRequestData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.message.DescribeGroupsRequestData;
import io.moldau.wire.message.DescribeLogDirsRequestData;
import io.moldau.wire.message.DescribeProducersRequestData;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData;
import io.moldau.wire.message.DescribeTransactionsRequestData;
import io.moldau.wire.message.ElectLeadersRequestData;
import io.moldau.wire.message.ListGroupsRequestData;
import io.moldau.wire.message.ListPartitionReassignmentsRequestData;
import io.moldau.wire.message.ListTransactionsRequestData;
import io.moldau.wire.message.OffsetFetchRequestData;
import io.moldau.wire.message.ShareGroupDescribeRequestData;
import io.moldau.wire.message.StreamsGroupDescribeRequestData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import org.jspecify.annotations.Nullable;

/// Estimates the heap that a request takes until its response is sent. Pure.
public final class RequestCosts {
    /// An element of an array: its object, its counterpart in the response, and an error message.
    public static final int ELEMENT_BYTES = 256;

    /// One setting in a response, and its synonyms.
    private static final int SETTING_BYTES = 80;

    private static final int SYNONYMS_BYTES = 80;

    /// Upper bounds on the number of settings of a topic or group, and of a broker or its loggers.
    private static final int SETTINGS_OF_TOPIC = 40;

    private static final int SETTINGS_OF_BROKER = 1000;

    private static final byte BROKER = 4;
    private static final byte BROKER_LOGGER = 8;

    private RequestCosts() {}

    /// What an element costs beyond [#ELEMENT_BYTES] if it belongs to a name of that length. Error messages, keys and
    /// records repeat the name for each element; no valid topic name is long enough to matter.
    public static long repeatedBytes(int nameLength) {
        return nameLength <= ELEMENT_BYTES ? 0 : 2L * Math.min(nameLength, Short.MAX_VALUE);
    }

    /// Heap for each byte of a string or byte array.
    public static int weightOfBytes(ApiKey api) {
        // The subscriptions inside a JoinGroup are decoded later, to a string for each topic.
        return api == ApiKey.JOIN_GROUP ? 8 : 2;
    }

    /// What the response takes beyond [#ELEMENT_BYTES] for each element of the request.
    public static long extraBytes(Message request) {
        return switch (request) {
            case DescribeConfigsRequestData it ->
                it.resources().stream().mapToLong(RequestCosts::settingsOf).sum()
                        * (SETTING_BYTES + (it.includeSynonyms() ? SYNONYMS_BYTES : 0));
            case CreateTopicsRequestData it -> (long) it.topics().size() * SETTINGS_OF_TOPIC * SETTING_BYTES;
            default -> 0;
        };
    }

    private static int settingsOf(DescribeConfigsRequestData.DescribeConfigsResource resource) {
        boolean ofBroker = resource.resourceType() == BROKER || resource.resourceType() == BROKER_LOGGER;
        int all = ofBroker ? SETTINGS_OF_BROKER : SETTINGS_OF_TOPIC;
        var keys = resource.configurationKeys();
        return keys == null || keys.isEmpty() ? all : Math.min(all, keys.size());
    }

    /// The state whose size a response follows, whatever the size of the request, if it may be built on another thread.
    /// Many such requests can be under way before the first response is there to be counted.
    public static @Nullable MemoryUse describedState(Message request) {
        return switch (request) {
            case ListGroupsRequestData _,
                    DescribeGroupsRequestData _,
                    ConsumerGroupDescribeRequestData _,
                    ShareGroupDescribeRequestData _,
                    StreamsGroupDescribeRequestData _,
                    DescribeShareGroupOffsetsRequestData _ -> MemoryUse.GROUPS;
            case OffsetFetchRequestData it
            when it.topics() == null || it.groups().stream().anyMatch(group -> group.topics() == null) ->
                MemoryUse.OFFSETS;
            case ListTransactionsRequestData _, DescribeTransactionsRequestData _ -> MemoryUse.TRANSACTIONS;
            case DescribeProducersRequestData _ -> MemoryUse.PRODUCER_STATES;
            case DescribeLogDirsRequestData _, ListPartitionReassignmentsRequestData _, ElectLeadersRequestData _ ->
                MemoryUse.PARTITIONS;
            default -> null;
        };
    }

    /// Whether a waiting request counts as state of its group instead. It waits for other members' requests, which
    /// must not wait for its memory.
    public static boolean waitsInGroup(ApiKey api) {
        return api == ApiKey.JOIN_GROUP || api == ApiKey.SYNC_GROUP;
    }
}
