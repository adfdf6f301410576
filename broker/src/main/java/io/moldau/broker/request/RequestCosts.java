package io.moldau.broker.request;

import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.DescribeConfigsRequestData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;

/// Estimates the heap that a request takes until its response is sent. Pure.
public final class RequestCosts {
    /// An element of an array: its object, its counterpart in the response, and an error message.
    public static final int ELEMENT_BYTES = 256;

    /// The settings of one resource in a response.
    private static final int SETTINGS_BYTES = 4096;

    private RequestCosts() {}

    /// Heap for each byte of a string or byte array.
    public static int weightOfBytes(ApiKey api) {
        // The subscriptions inside a JoinGroup are decoded later, to a string for each topic.
        return api == ApiKey.JOIN_GROUP ? 8 : 2;
    }

    /// What the response takes beyond [#ELEMENT_BYTES] for each element of the request.
    public static long extraBytes(Message request) {
        return switch (request) {
            case DescribeConfigsRequestData it -> (long) it.resources().size() * SETTINGS_BYTES;
            case CreateTopicsRequestData it -> (long) it.topics().size() * SETTINGS_BYTES;
            default -> 0;
        };
    }

    /// Whether a waiting request counts as state of its group instead. It waits for other members' requests, which
    /// must not wait for its memory.
    public static boolean waitsInGroup(ApiKey api) {
        return api == ApiKey.JOIN_GROUP || api == ApiKey.SYNC_GROUP;
    }
}
