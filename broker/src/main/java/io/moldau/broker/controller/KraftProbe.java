package io.moldau.broker.controller;

import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerClients;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out whether an address that should be a controller of ours is one of Apache Kafka, or a broker's
/// listener. Both close the connection at each of our requests, and so look like a controller that is down.
public final class KraftProbe {

    private static final Logger LOG = LoggerFactory.getLogger(KraftProbe.class);
    private static final long TIMEOUT_MS = 3000;

    private KraftProbe() {}

    /// Completes with cause and remedy as soon as one is a KRaft controller or a broker, and otherwise never.
    public static CompletableFuture<String> find(List<ControllerAddress> addresses, PeerClients peers) {
        var found = new CompletableFuture<String>();
        for (ControllerAddress address : addresses) {
            PeerClient client = peers.connect(address.host(), address.port(), "kraft-probe");
            var _ = client.send((short) 0, new ApiVersionsRequestData(), TIMEOUT_MS)
                    .whenComplete((response, failure) -> {
                        try (client;
                                response) {
                            if (response == null) {
                                LOG.debug("no ApiVersions response from {}", address.hostAndPort(), failure);
                            } else if (serves(response.as(ApiVersionsResponseData.class), ApiKey.VOTE)) {
                                found.complete(address.hostAndPort() + " is a KRaft controller of Apache Kafka."
                                        + " Moldau and Kafka nodes cannot form one cluster. Stop all Kafka nodes and"
                                        + " run 'moldau adopt' on each, or copy the topics with MirrorMaker 2.");
                            } else if (serves(response.as(ApiVersionsResponseData.class), ApiKey.PRODUCE)) {
                                found.complete(address.hostAndPort() + " is a broker's listener for clients. Name a"
                                        + " controller listener instead; by default its port is 9093.");
                            }
                        }
                    });
        }
        return found;
    }

    private static boolean serves(ApiVersionsResponseData response, ApiKey key) {
        return response.apiKeys().stream().anyMatch(api -> api.apiKey() == key.id());
    }
}
