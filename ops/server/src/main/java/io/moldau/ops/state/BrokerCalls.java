package io.moldau.ops.state;

import io.moldau.broker.NodeView;
import io.moldau.broker.peer.BrokerConnections;
import io.moldau.broker.peer.BrokerLinks;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.common.ApiException;
import io.moldau.common.Endpoint;
import io.moldau.common.Errors;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.wire.protocol.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks brokers in Kafka's protocol, as a client would, on the listener they use among themselves. What does not
/// answer within a second has no answer. Thread-safe; there is one connection to each broker, made when it is first
/// asked.
public final class BrokerCalls implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerCalls.class);

    private static final int TIMEOUT_MS = 1_000;

    /// How long a caller blocks: connecting takes time too.
    static final long WAIT_MS = 2L * TIMEOUT_MS;

    private final NodeView node;

    /// As many as there are listeners of brokers.
    private final Map<Endpoint, PeerClient> clients = new HashMap<>();

    private final BrokerLinks slowLinks;

    private boolean closed;

    public BrokerCalls(NodeView node) {
        this.node = node;
        String listener = Objects.requireNonNullElse(node.config().interBrokerListener(), "");
        this.slowLinks = new BrokerLinks(broker -> broker.listener(listener), "admin", node.peers(), node.image());
    }

    /// Separate connections for requests that may take seconds, and would delay the others.
    public BrokerLinks slowLinks() {
        return slowLinks;
    }

    /// Asks without waiting. Whoever gets the answer closes it; [#await] waits for it.
    ///
    /// @return null if there is no such broker, or no way to it is known
    @Nullable
    CompletableFuture<PeerResponse> send(int broker, short version, Message request) {
        PeerClient client = client(broker);
        return client == null ? null : client.send(version, request, TIMEOUT_MS);
    }

    /// Asks and waits; null if there is no answer.
    @Nullable
    PeerResponse ask(int broker, short version, Message request) {
        return await(send(broker, version, request));
    }

    /// Asks without waiting, and takes the entries out of a response that holds no records. There are none if no
    /// response comes in time.
    <T> CompletableFuture<List<T>> entries(
            int broker, short version, Message request, Function<PeerResponse, List<T>> entries) {
        CompletableFuture<PeerResponse> sent = send(broker, version, request);
        if (sent == null) {
            return CompletableFuture.completedFuture(List.of());
        }
        return sent.thenApply(response -> {
                    try (response) {
                        return entries.apply(response);
                    }
                })
                .exceptionally(failure -> {
                    LOG.debug("no response broker={}", broker, failure);
                    return List.of();
                })
                .completeOnTimeout(List.of(), WAIT_MS, TimeUnit.MILLISECONDS);
    }

    /// For the records and offsets of partitions, on the same connections.
    PartitionClient partitions() {
        BrokerConnections connections = (broker, version, request, timeoutMs) -> {
            PeerClient client = client(broker);
            return client == null
                    ? CompletableFuture.failedFuture(new ApiException(Errors.BROKER_NOT_AVAILABLE))
                    : client.send(version, request, timeoutMs);
        };
        return new PartitionClient(connections, node.image(), TIMEOUT_MS);
    }

    private synchronized @Nullable PeerClient client(int id) {
        String listener = node.config().interBrokerListener();
        if (listener == null || closed) {
            return null;
        }
        BrokerRegistration broker = node.image().get().cluster().broker(id);
        Endpoint endpoint = broker == null ? null : broker.listener(listener);
        if (endpoint == null) {
            return null;
        }
        PeerClient known = clients.get(endpoint);
        if (known != null) {
            return known;
        }
        forgetOthers(listener);
        PeerClient made = node.peers().connect(endpoint.host(), endpoint.port(), "admin");
        clients.put(endpoint, made);
        return made;
    }

    /// Brokers move, and leave.
    private void forgetOthers(String listener) {
        var brokers = node.image().get().cluster().brokers();
        clients.entrySet().removeIf(entry -> {
            boolean gone = brokers.stream().noneMatch(broker -> entry.getKey().equals(broker.listener(listener)));
            if (gone) {
                entry.getValue().close();
            }
            return gone;
        });
    }

    static @Nullable PeerResponse await(@Nullable CompletableFuture<PeerResponse> answer) {
        if (answer == null) {
            return null;
        }
        try {
            return answer.orTimeout(WAIT_MS, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            // The broker is gone or cut off: that is the answer.
            return null;
        }
    }

    /// Asks nobody any more.
    @Override
    public synchronized void close() {
        closed = true;
        slowLinks.close();
        clients.values().forEach(PeerClient::close);
        clients.clear();
    }
}
