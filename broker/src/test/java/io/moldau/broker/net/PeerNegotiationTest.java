package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.broker.request.RequestRouter;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.time.SystemTime;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.message.ApiVersionsResponseData.ApiVersion;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.HeartbeatRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A client that negotiates, and a server that claims to be of level 0 with Fetch up to version 12.
class PeerNegotiationTest {

    private static final long TIMEOUT_MS = 20_000;

    private final EventLoops loops = new EventLoops(1, new SystemTime());
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final NettyServer server = new NettyServer(
            NetworkConfig.DEFAULTS,
            loops,
            RequestRouter.builder()
                    .on(ApiKey.API_VERSIONS, ApiVersionsRequestData.class, (context, _) -> {
                        received.add("ApiVersions");
                        context.respond(new ApiVersionsResponseData()
                                .setApiKeys(List.of(new ApiVersion()
                                        .setApiKey(ApiKey.FETCH.id())
                                        .setMinVersion((short) 11)
                                        .setMaxVersion((short) 12))));
                    })
                    .on(ApiKey.FETCH, FetchRequestData.class, (context, request) -> {
                        received.add("Fetch v" + context.apiVersion());
                        context.respond(new FetchResponseData().setSessionId(request.sessionId()));
                    })
                    .build(),
            RequestMetrics.NONE);
    private final PeerClient client;

    PeerNegotiationTest() throws IOException {
        client = new NettyPeers(loops, Runnable::run, "test", PeerLimits.DEFAULTS)
                .negotiating()
                .connect(
                        "127.0.0.1",
                        server.bind(new ListenerConfig("ONE", "PLAINTEXT", "127.0.0.1", 0))
                                .getPort(),
                        "test");
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        server.close();
        loops.close();
    }

    private int fetch(int version, int session) {
        try (PeerResponse response = client.send(
                        (short) version, new FetchRequestData().setSessionId(session), TIMEOUT_MS)
                .join()) {
            return response.as(FetchResponseData.class).sessionId();
        }
    }

    private static void assertUnsupported(CompletableFuture<?> response, String reason) {
        assertThatThrownBy(response::join)
                .cause()
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(Errors.UNSUPPORTED_VERSION))
                .hasMessageContaining(reason);
    }

    @Test
    void aRequestGoesInTheHighestVersionThatBothHave() {
        assertThat(fetch(17, 5)).isEqualTo(5);
        assertThat(fetch(11, 6)).isEqualTo(6);
        assertThat(received).containsExactly("ApiVersions", "Fetch v12", "Fetch v11");
    }

    @Test
    void whatThePeerCannotServeFailsAloneAndKeepsTheConnection() {
        assertUnsupported(client.send((short) 4, new HeartbeatRequestData(), TIMEOUT_MS), "does not serve HEARTBEAT");
        assertUnsupported(client.send((short) 10, new FetchRequestData(), TIMEOUT_MS), "versions 11 to 12");
        var ofFollower = new FetchRequestData().setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(1));
        assertUnsupported(client.send((short) 17, ofFollower, TIMEOUT_MS), "replicaState");
        assertUnsupported(
                client.call((short) 20_099, MoldauVersion.LEVEL_1, ByteBuffer.allocate(0), TIMEOUT_MS),
                "needs level 1");

        assertThat(fetch(12, 7)).isEqualTo(7);
        assertThat(received).containsExactly("ApiVersions", "Fetch v12");
    }

    @Test
    void aRequestOfLevelZeroDoesNotWaitForNegotiation() {
        assertThatThrownBy(client.call((short) 20_099, ByteBuffer.allocate(0), TIMEOUT_MS)::join)
                .hasCauseInstanceOf(ApiException.class);
        assertThat(received).isEmpty();
    }

    @Test
    void eachConnectionNegotiatesAgain() {
        assertThat(fetch(12, 6)).isEqualTo(6);
        // A key that the server does not know, at a level that it claims: it closes the connection.
        assertThatThrownBy(client.call((short) 20_099, ByteBuffer.allocate(0), TIMEOUT_MS)::join)
                .hasCauseInstanceOf(ApiException.class);
        assertThat(fetch(12, 7)).isEqualTo(7);
        assertThat(received).containsExactly("ApiVersions", "Fetch v12", "ApiVersions", "Fetch v12");
    }
}
