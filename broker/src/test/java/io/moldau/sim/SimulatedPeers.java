package io.moldau.sim;

import io.moldau.broker.component.share.ShareStartsService;
import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerClients;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.broker.peer.Reachability;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.controller.op.QueueCalls;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A broker's connections to brokers over the simulated network.
record SimulatedPeers(SimulatedCluster cluster, SimulatedNode node) implements PeerClients {
    @Override
    public PeerClient connect(String host, int port, String purpose) {
        return new Client(host, purpose);
    }

    @Override
    public CompletableFuture<Reachability> probe(String host, int port, long timeoutMs) {
        return cluster.network()
                .probe(node, cluster.nodeOf(host), timeoutMs)
                .thenApply(gone -> gone ? Reachability.REFUSED : Reachability.UNKNOWN);
    }

    private final class Client implements PeerClient {
        private final String host;
        private final SimulatedExecutor thread;
        private SimulatedNetwork.@Nullable Connection connection;
        private boolean closed;

        Client(String host, String purpose) {
            this.host = host;
            this.thread = SimulatedExecutor.thread(node, purpose);
        }

        @Override
        public CompletableFuture<PeerResponse> send(short version, Message request, long timeoutMs) {
            if (closed) {
                return CompletableFuture.failedFuture(
                        new ApiException(Errors.NETWORK_EXCEPTION, "the client is closed"));
            }
            if (connection == null || !connection.isOpen()) {
                connection = cluster.network().connect(node, thread, cluster.nodeOf(host));
            }
            int to = connection.to();
            ApiKey api = Objects.requireNonNull(ApiKey.forId(request.apiKey()));
            ByteBuffer bytes = Encoded.of(request, version);
            return connection
                    .<ByteBuffer>call(
                            api.name(),
                            timeoutMs,
                            (exchange, answer) -> Objects.requireNonNull(cluster.processAt(to))
                                    .serve(exchange, api, version, bytes, node.name(), answer))
                    .thenApply(answer ->
                            new PeerResponse(Encoded.response(api, version, answer), answer.remaining(), () -> {}));
        }

        @Override
        public CompletableFuture<ByteBuffer> call(short apiKey, ByteBuffer body, long timeoutMs) {
            if (closed) {
                return CompletableFuture.failedFuture(
                        new ApiException(Errors.NETWORK_EXCEPTION, "the client is closed"));
            }
            if (connection == null || !connection.isOpen()) {
                connection = cluster.network().connect(node, thread, cluster.nodeOf(host));
            }
            int to = connection.to();
            return connection.<ByteBuffer>call(
                    apiKey == QueueCalls.STATUS.key()
                            ? "QUEUE_STATUS"
                            : apiKey == ShareStartsService.KEY ? "SHARE_STARTS" : "CUT",
                    timeoutMs,
                    (exchange, answer) ->
                            Objects.requireNonNull(cluster.processAt(to)).serveOwn(exchange, apiKey, body, answer));
        }

        @Override
        public void close() {
            closed = true;
            if (connection != null) {
                connection.close();
            }
        }
    }
}
