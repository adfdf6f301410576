package io.moldau.broker.request;

import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.protocol.Message;
import java.util.OptionalLong;

/// Closes the connections of producers, consumers and group members, which makes them request metadata, usually from
/// another broker. An error code would not: a client prefers a broker to which it is connected. Each connection is
/// closed after the response to its next request, and a client that returns is served. Thread-safe.
public final class ClientRedirects {

    private volatile OptionalLong connectedBeforeNanos = OptionalLong.empty();

    /// Applies to the connections that are open now.
    public void begin(long nowNanos) {
        connectedBeforeNanos = OptionalLong.of(nowNanos);
    }

    public void end() {
        connectedBeforeNanos = OptionalLong.empty();
    }

    /// On the connection's event loop, before the request is handled.
    void onRequest(RequestContext context, Message request) {
        OptionalLong before = connectedBeforeNanos;
        if (before.isPresent() && context.connectedNanos() - before.getAsLong() < 0 && isOfClient(context, request)) {
            context.closeAfterResponse("this broker is isolated, and others may have taken over its partitions");
        }
    }

    /// Brokers and admin tools chose this broker on purpose.
    private static boolean isOfClient(RequestContext context, Message request) {
        return switch (context.apiKey()) {
            case FETCH ->
                request instanceof FetchRequestData fetch
                        && fetch.replicaId() == -1
                        && fetch.replicaState().replicaId() == -1;
            case PRODUCE,
                    SHARE_FETCH,
                    HEARTBEAT,
                    CONSUMER_GROUP_HEARTBEAT,
                    SHARE_GROUP_HEARTBEAT,
                    STREAMS_GROUP_HEARTBEAT -> true;
            default -> false;
        };
    }
}
