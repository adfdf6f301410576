package io.moldau.broker.peer;

import io.moldau.wire.protocol.Message;
import java.util.concurrent.CompletableFuture;

/// Sends requests of the Kafka protocol to brokers by their ids, always over the network. Callable from any thread.
@FunctionalInterface
public interface BrokerConnections {
    /// As [PeerClient#send]; fails with `BROKER_NOT_AVAILABLE` if the metadata shows no way to that broker.
    CompletableFuture<PeerResponse> send(int brokerId, short apiVersion, Message request, long timeoutMs);
}
