package io.moldau.broker.request;

import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.protocol.Message;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Closes the connections of producers, consumers and group members, which makes them request metadata, usually from
/// another broker. An error code would not: a client prefers a broker to which it is connected. A client that returns
/// is served, except as [#reject] says. Thread-safe; it holds one entry for each such connection.
public final class ClientRedirects {

    /// Guarded by itself.
    private final Set<Runnable> connections = new LinkedHashSet<>();

    private volatile @Nullable Predicate<Message> rejected;

    /// @param close ends the connection's waiting requests and closes it; called on any thread
    /// @return to be run when the connection has closed
    public Runnable add(Runnable close) {
        synchronized (connections) {
            connections.add(close);
        }
        return () -> {
            synchronized (connections) {
                connections.remove(close);
            }
        };
    }

    public void closeAll() {
        List<Runnable> open;
        synchronized (connections) {
            open = List.copyOf(connections);
        }
        open.forEach(Runnable::run);
    }

    /// Closes the connection of each such request, without handling it.
    ///
    /// A Java producer that returns at once sends its metadata request behind a produce request that waits here for
    /// ever. While such requests are rejected it has no connection to this broker, and asks another.
    ///
    /// @param which null for none
    public void reject(@Nullable Predicate<Message> which) {
        rejected = which;
    }

    boolean rejects(Message request) {
        Predicate<Message> which = rejected;
        return which != null && which.test(request);
    }

    /// On the connection's event loop, before the request is handled.
    void onRequest(RequestContext context, Message request) {
        if (isOfClient(context, request)) {
            context.allowRedirect(this);
        }
    }

    /// Other brokers, and admin clients that only describe, chose this broker on purpose.
    private static boolean isOfClient(RequestContext context, Message request) {
        return switch (context.apiKey()) {
            case FETCH ->
                request instanceof FetchRequestData fetch
                        && fetch.replicaId() == -1
                        && fetch.replicaState().replicaId() == -1;
            // Later versions are for brokers.
            case ADD_PARTITIONS_TO_TXN -> context.apiVersion() <= 3;
            case PRODUCE,
                    INIT_PRODUCER_ID,
                    ADD_OFFSETS_TO_TXN,
                    TXN_OFFSET_COMMIT,
                    END_TXN,
                    OFFSET_COMMIT,
                    OFFSET_FETCH,
                    SHARE_FETCH,
                    JOIN_GROUP,
                    HEARTBEAT,
                    CONSUMER_GROUP_HEARTBEAT,
                    SHARE_GROUP_HEARTBEAT,
                    STREAMS_GROUP_HEARTBEAT -> true;
            default -> false;
        };
    }
}
