package io.moldau.broker.net;

import io.moldau.broker.quota.ClientAllowances;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.request.ErrorResponses;
import io.moldau.broker.request.NodeRequest;
import io.moldau.broker.request.NodeRequestHandler;
import io.moldau.broker.request.RequestCosts;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.broker.request.RequestMetrics.Closed;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.request.Rights;
import io.moldau.broker.sasl.LoginState;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.wire.netty.ByteBufReadable;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.protocol.WireFormat;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a request of each frame of one connection: reads its header, gives it its place in the order of answers, and
/// hands it to whoever serves it, on this very thread.
///
/// Owned by the connection's event loop.
final class RequestDispatcher {

    private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);

    /// The shortest header: key, version, correlation id, and the length of a client id.
    static final int SHORTEST_HEADER_BYTES = 2 + 2 + 4 + 2;

    /// Why the connection cannot go on behind a frame.
    ///
    /// @param atOnce whether it closes now; else what came before is answered first
    record Refusal(Closed cause, String reason, boolean atOnce) {}

    /// The request cannot be decoded before others have released memory. Nothing has happened to it.
    static final Refusal NO_MEMORY_YET = new Refusal(Closed.MEMORY, "no memory to decode the request", false);

    private final ConnectionHandler connection;
    private final DecodedMemory decoded;
    private final ConnectionClient client;
    private final ConnectionMemory memory;
    private final ResponseSequencer<ServerRequest> sequencer;
    private final RequestRouter router;
    private final NodeRequestHandler nodeRequests;
    private final RequestMetrics metrics;
    private final ConnectionQuota quota;

    private @Nullable String lastClientId;
    private byte[] lastClientIdBytes = {};
    private @Nullable Runnable whenEnded;

    /// @param connection where the answers go
    /// @param memory in which frames are reserved
    RequestDispatcher(
            ConnectionHandler connection,
            ConnectionClient client,
            ConnectionMemory memory,
            DecodedMemory decoded,
            ResponseSequencer<ServerRequest> sequencer,
            ConnectionSurroundings shared) {
        this.connection = connection;
        this.client = client;
        this.memory = memory;
        this.decoded = decoded;
        this.sequencer = sequencer;
        this.router = shared.router();
        this.nodeRequests = shared.nodeRequests();
        this.metrics = shared.metrics();
        this.quota = new ConnectionQuota(shared.quotas());
    }

    /// The connection is gone.
    void connectionEnded() {
        quota.connectionEnded();
        if (whenEnded != null) {
            whenEnded.run();
        }
    }

    /// How short a frame may be now.
    int leastBytes() {
        return client.login().takesBareMessages() ? 0 : SHORTEST_HEADER_BYTES;
    }

    /// Serves the frame of `length` bytes that begins at `start`.
    ///
    /// @param receivedNanos when its last byte came
    /// @param reserved what was reserved for it; released here, or by its request
    /// @return null if the connection can go on
    @Nullable
    Refusal serve(ByteBuf buffer, int start, int length, int reserved, long receivedNanos) {
        LoginState login = client.login();
        if (login.takesBareMessages()) {
            serveBareMessage(buffer, start, length, reserved, receivedNanos);
            return null;
        }
        short apiKey = buffer.getShort(start);
        short apiVersion = buffer.getShort(start + Short.BYTES);
        ApiKey api = router.find(apiKey, apiVersion);
        LoginState.Verdict verdict = login.judge(api, receivedNanos);
        if (verdict != LoginState.Verdict.SERVE) {
            memory.release(reserved);
            return verdict == LoginState.Verdict.EXPIRED
                    ? refusal(Closed.SESSION_ENDED, "API key " + apiKey + " after the end of the session")
                    : refusal(Closed.NOT_LOGGED_IN, "API key " + apiKey + " before authentication");
        }
        if (api != null) {
            return serve(api, apiVersion, buffer, start, length, reserved, receivedNanos);
        }
        if (apiVersion == 0 && nodeRequests.serves(apiKey)) {
            return serveNode(buffer, start, length, reserved, receivedNanos);
        }
        memory.release(reserved);
        return refusal(Closed.BAD_REQUEST, "API key " + apiKey + " version " + apiVersion + " is not served here");
    }

    private static Refusal refusal(Closed cause, String reason) {
        return new Refusal(cause, reason, false);
    }

    private @Nullable Refusal serve(
            ApiKey api, short apiVersion, ByteBuf buffer, int start, int length, int reserved, long receivedNanos) {
        var body = new ByteBufReadable(buffer.slice(start, length), decoded);
        ServerRequest request = null;
        try {
            decoded.begin(api);
            body.skip(Short.BYTES + Short.BYTES);
            int correlationId = body.readInt();
            String clientId = readClientId(buffer, start, body);
            if (api.requestHeaderVersion(apiVersion) >= 2) {
                body.skipTaggedFields();
            }
            // A node's negotiation is exempt, as the replication that follows it is.
            ClientAllowances allowances = api == ApiKey.API_VERSIONS && memory.isNodes()
                    ? ClientAllowances.NONE
                    : quota.of(client.principal(), clientId);
            long startedNanos =
                    allowances.request() == null ? 0 : connection.deadlines().nowNanos();
            decoded.beginBody();
            Message message = RequestRouter.decode(api, apiVersion, body);
            long extraBytes = api == ApiKey.PRODUCE || api == ApiKey.FETCH
                    ? 0
                    : RequestCosts.extraBytes(message) + memory.descriptionBytes(RequestCosts.describedState(message));
            boolean affordable = decoded.couldCharge(extraBytes);
            decoded.charge(affordable ? extraBytes : 0);
            request = new ServerRequest(
                    connection, api, apiVersion, correlationId, clientId, receivedNanos, length, reserved);
            request.addDecodedBytes(decoded.end());
            if (!allowances.isNone()) {
                request.draw(allowances, startedNanos);
            }
            sequencer.add(request);
            metrics.requestReceived(api, apiVersion, length);
            if (api == ApiKey.API_VERSIONS && RequestRouter.isVersionKnown(api, apiVersion)) {
                client.login().versionsTold();
            }
            if (affordable) {
                router.handle(request, message);
            } else {
                router.refuse(request, message, new ApiException(Errors.INVALID_REQUEST, countTooLarge(api)));
            }
            if (!request.isAnswered()) {
                request.handled(connection.deadlines().nowNanos());
                if (RequestCosts.waitsInGroup(api)) {
                    decoded.release(request.takeDecodedBytes());
                }
            }
            return null;
        } catch (DecodedMemory.Exceeded e) {
            giveUp(null, reserved);
            return e.tooLarge
                    ? refuseAsTooLarge(api, apiVersion, buffer.getInt(start + Integer.BYTES), receivedNanos)
                    : NO_MEMORY_YET;
        } catch (MalformedMessageException e) {
            giveUp(request, reserved);
            return refusal(
                    Closed.BAD_REQUEST, "malformed " + api + " request version " + apiVersion + ": " + e.getMessage());
        } catch (RuntimeException e) {
            if (request == null) {
                giveUp(null, reserved);
            }
            LOG.error(
                    "Handler failed apiKey={} version={} listener={} peer={}",
                    api,
                    apiVersion,
                    client.listenerName(),
                    client.address(),
                    e);
            return new Refusal(Closed.ERROR, "handler of " + api + " failed: " + e, true);
        }
    }

    /// @return the cause and the remedy
    private String countTooLarge(ApiKey api) {
        memory.decoded().share().countRefusal();
        return "The " + api + " request needs more than the " + memory.largestDecodedBytes()
                + " bytes of heap that this node has for one request. Name fewer items in each request, or restart"
                + " the node with a larger MOLDAU_HEAP.";
    }

    /// With an error where the API's response has a place for one; otherwise only by closing the connection.
    private @Nullable Refusal refuseAsTooLarge(ApiKey api, short apiVersion, int correlationId, long receivedNanos) {
        String reason = countTooLarge(api);
        Message response = memory.isStrangers()
                ? null
                : ErrorResponses.of(api, apiVersion, new ApiException(Errors.INVALID_REQUEST, reason));
        if (response == null) {
            return refusal(Closed.MEMORY, reason);
        }
        var request = new ServerRequest(connection, api, apiVersion, correlationId, null, receivedNanos, 0, 0);
        sequencer.add(request);
        metrics.requestFailed(api, apiVersion, Errors.INVALID_REQUEST);
        request.respond(response);
        return null;
    }

    private void giveUp(@Nullable ServerRequest request, int reserved) {
        if (request == null) {
            memory.release(reserved);
            decoded.release(0);
        } else {
            request.abandon();
        }
    }

    /// The client id, which hardly ever changes within a connection, without making the string anew.
    private @Nullable String readClientId(ByteBuf buffer, int start, ByteBufReadable body) {
        int length = body.readShort();
        if (length < 0) {
            return null;
        }
        if (length > body.remaining()) {
            throw new MalformedMessageException("client id of " + length + " bytes in a frame that ends before it");
        }
        int at = start + SHORTEST_HEADER_BYTES;
        if (length == lastClientIdBytes.length && equalBytes(buffer, at, lastClientIdBytes)) {
            body.skip(length);
            return lastClientId;
        }
        byte[] bytes = body.readBytes(length);
        String clientId = WireFormat.checkEncodable(new String(bytes, StandardCharsets.UTF_8), "clientId");
        if (length <= ClientQuotas.LONGEST_KEPT_CLIENT_ID) {
            lastClientId = clientId;
            lastClientIdBytes = bytes;
        }
        return clientId;
    }

    private static boolean equalBytes(ByteBuf buffer, int at, byte[] expected) {
        for (int i = 0; i < expected.length; i++) {
            if (buffer.getByte(at + i) != expected[i]) {
                return false;
            }
        }
        return true;
    }

    /// A message of a SASL mechanism without a request around it, as clients send them after SaslHandshake version 0.
    /// Length and bytes are just what the body of SaslAuthenticate version 0 is.
    private void serveBareMessage(ByteBuf buffer, int start, int length, int reserved, long receivedNanos) {
        var request = new ServerRequest(
                connection, ApiKey.SASL_AUTHENTICATE, (short) 0, 0, null, receivedNanos, length, reserved);
        request.comesBare();
        sequencer.add(request);
        int lengthBytes = FrameReceiver.LENGTH_BYTES;
        router.dispatch(request, new ByteBufReadable(buffer.slice(start - lengthBytes, lengthBytes + length)));
    }

    // --- nodes' own requests ---

    /// Hands on one of the nodes' own requests. Its bytes are copied: it may be worked on long after the connection has
    /// gone, and some of them are never answered.
    private @Nullable Refusal serveNode(ByteBuf buffer, int start, int length, int reserved, long receivedNanos) {
        var in = new ByteBufReadable(buffer.slice(start, length));
        ServerRequest place = null;
        try {
            short key = in.readShort();
            in.skip(Short.BYTES);
            int correlationId = in.readInt();
            in.skip(Math.max(0, in.readShort()));
            in.skipTaggedFields();
            place = new ServerRequest(
                    connection, null, (short) 0, correlationId, null, receivedNanos, length, reserved);
            sequencer.add(place);
            ServerRequest answered = place;
            ByteBuffer body = ByteBuffer.wrap(in.readBytes(in.remaining()));
            nodeRequests
                    .handle(new OwnRequest(key, body))
                    .whenComplete((answer, failure) -> answered.respond(
                            failure == null ? NodeAnswer.of(answer) : NodeAnswer.of(asApiException(key, failure))));
            return null;
        } catch (MalformedMessageException e) {
            giveUp(place, reserved);
            return refusal(Closed.BAD_REQUEST, "malformed request of a node: " + e.getMessage());
        } catch (RuntimeException e) {
            LOG.error(
                    "Handler of nodes' requests failed listener={} peer={}",
                    client.listenerName(),
                    client.address(),
                    e);
            return new Refusal(Closed.ERROR, "handler of nodes' requests failed: " + e, true);
        }
    }

    private static ApiException asApiException(short key, Throwable failure) {
        Throwable cause = Failures.cause(failure);
        if (cause instanceof ApiException api) {
            return api;
        }
        LOG.error("request of a node failed key={}", key, cause);
        return new ApiException(Errors.UNKNOWN_SERVER_ERROR, String.valueOf(cause.getMessage()));
    }

    private final class OwnRequest implements NodeRequest {
        private final short key;
        private final ByteBuffer body;

        OwnRequest(short key, ByteBuffer body) {
            this.key = key;
            this.body = body;
        }

        @Override
        public short key() {
            return key;
        }

        @Override
        public ByteBuffer body() {
            return body;
        }

        @Override
        public String principal() {
            return client.principal();
        }

        @Override
        public Rights rights() {
            return (operation, type, name) -> client.allow("node request " + key, operation, type, name);
        }

        @Override
        public String clientAddress() {
            return client.address();
        }

        @Override
        public void whenConnectionEnds(Runnable action) {
            whenEnded = action;
        }
    }
}
