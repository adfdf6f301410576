package io.moldau.broker.controller;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.moldau.broker.peer.NodeApi;
import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerClients;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.time.Time;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.message.ClusterIdentityRequest;
import io.moldau.metadata.message.ClusterIdentityResponse;
import io.moldau.metadata.message.FetchMetadataRequest;
import io.moldau.metadata.message.ForwardRequest;
import io.moldau.metadata.message.ForwardResponse;
import io.moldau.metadata.record.FormatLevels;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// One controller in another process. One try each: who asks decides whether to try again, and whom.
///
/// It has several connections, since answers come in the order of requests: heartbeats must not wait for the
/// creation of ten thousand partitions, and nothing at all behind a wait for new metadata. Any thread.
final class RemoteController implements NodeToController, AutoCloseable {

    /// Longest wait for news at another process: after it and [#METADATA_GRACE_MS] a controller that hangs is left.
    static final int METADATA_WAIT_MS = 1000;

    private static final int METADATA_GRACE_MS = 1000;
    private static final int REQUEST_TIMEOUT_MS = 3000;

    private final ControllerAddress address;
    private final PeerClients peers;
    private final Time time;
    private final PeerClient metadata;
    private volatile Connections active;

    /// Those for what only the active controller answers.
    private record Connections(PeerClient heartbeats, PeerClient partitions, PeerClient forwarding, PeerClient voters) {

        static Connections to(ControllerAddress address, PeerClients peers) {
            return new Connections(
                    peers.connect(address.host(), address.port(), "heartbeats"),
                    peers.connect(address.host(), address.port(), "partitions"),
                    peers.connect(address.host(), address.port(), "forwarding"),
                    peers.connect(address.host(), address.port(), "voters"));
        }

        void close() {
            heartbeats.close();
            partitions.close();
            forwarding.close();
            voters.close();
        }
    }

    RemoteController(ControllerAddress address, PeerClients peers, Time time) {
        this.address = address;
        this.peers = peers;
        this.time = time;
        this.metadata = peers.connect(address.host(), address.port(), "metadata");
        this.active = Connections.to(address, peers);
    }

    ControllerAddress address() {
        return address;
    }

    /// It is not the active controller any more: what it was asked as such fails now, for it may hang and never say so.
    synchronized void deposed() {
        Connections old = active;
        active = Connections.to(address, peers);
        old.close();
    }

    @Override
    public synchronized void close() {
        metadata.close();
        active.close();
    }

    @Override
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(NodeCall<Q, R> call, Q request) {
        if (request instanceof FetchMetadataRequest fetch) {
            int waitMs = Math.min(fetch.getMaxWaitMs(), METADATA_WAIT_MS);
            return send(
                    metadata,
                    call.key(),
                    fetch.toBuilder().setMaxWaitMs(waitMs).build(),
                    waitMs + METADATA_GRACE_MS,
                    call::parseResponse);
        }
        PeerClient connection = switch (call.lane()) {
            case HEARTBEATS -> active.heartbeats();
            case PARTITIONS -> active.partitions();
            case FORWARDING -> active.forwarding();
            case METADATA -> metadata;
        };
        long timeoutMs =
                call.lane() == NodeCall.Lane.METADATA ? METADATA_WAIT_MS + METADATA_GRACE_MS : REQUEST_TIMEOUT_MS;
        return send(connection, call.key(), request, timeoutMs, call::parseResponse);
    }

    CompletableFuture<ClusterIdentityResponse> identity(int nodeId) {
        return send(
                metadata,
                NodeApi.CLUSTER_IDENTITY.key(),
                ClusterIdentityRequest.newBuilder().setNodeId(nodeId).build(),
                METADATA_GRACE_MS,
                ClusterIdentityResponse::parseFrom);
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request) {
        return forward(context, request, MetadataPosition.NONE);
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request, MetadataPosition seen) {
        ApiKey api = ApiKey.forId(request.apiKey());
        if (api == null) {
            throw new IllegalArgumentException("no request: " + request.getClass());
        }
        long leftMs = TimeUnit.NANOSECONDS.toMillis(context.deadlineNanos() - time.nanoseconds());
        if (leftMs <= 0) {
            return CompletableFuture.failedFuture(new ApiException(Errors.REQUEST_TIMED_OUT));
        }
        short version = context.apiVersion();
        var body = new ByteBufferWritable(256);
        request.write(body, version);
        if (body.size() > ControllerRequests.MAX_FORWARDED_BYTES) {
            // The controller would close the connection, which the requests of other clients share.
            return CompletableFuture.failedFuture(new ApiException(
                    Errors.POLICY_VIOLATION,
                    "The request has " + body.size() + " bytes, and at most " + ControllerRequests.MAX_FORWARDED_BYTES
                            + " are passed to the controller. Split it."));
        }
        ForwardRequest.Builder forwarded = ForwardRequest.newBuilder()
                .setPrincipal(context.principal())
                .setClientAddress(context.clientAddress())
                .setTimeoutMs((int) Math.min(leftMs, Integer.MAX_VALUE))
                .setSeen(seen.toRecord())
                .setApiKey(api.id())
                .setApiVersion(version)
                .setBody(UnsafeByteOperations.unsafeWrap(body.toByteBuffer()));
        String clientId = context.clientId();
        if (clientId != null) {
            forwarded.setClientId(clientId);
        }
        // A new voter takes seconds to catch up, and a reassignment can wait for heartbeats. Every other change of the
        // metadata would wait behind them.
        boolean slow = api == ApiKey.ADD_RAFT_VOTER
                || api == ApiKey.REMOVE_RAFT_VOTER
                || api == ApiKey.ALTER_PARTITION_REASSIGNMENTS;
        return send(
                        slow ? active.voters() : active.forwarding(),
                        NodeApi.FORWARD.key(),
                        forwarded.build(),
                        leftMs,
                        ForwardResponse::parseFrom)
                .thenApply(answer -> response(api, version, answer));
    }

    private static Message response(ApiKey api, short version, ForwardResponse answer) {
        try {
            Message response = api.newResponse();
            response.read(new ByteBufferReadable(answer.getBody().asReadOnlyByteBuffer()), version);
            return response;
        } catch (MalformedMessageException e) {
            throw new ApiException(
                    Errors.UNKNOWN_SERVER_ERROR,
                    "The controller's response to " + api + " cannot be read: " + e.getMessage());
        }
    }

    private interface ResponseParser<T> {
        T parseFrom(ByteBuffer bytes) throws InvalidProtocolBufferException;
    }

    private static <T> CompletableFuture<T> send(
            PeerClient connection, short key, MessageLite request, long timeoutMs, ResponseParser<T> parser) {
        return connection
                .call(key, FormatLevels.CURRENT.needed(request), ByteBuffer.wrap(request.toByteArray()), timeoutMs)
                .thenApply(bytes -> {
                    try {
                        return parser.parseFrom(bytes);
                    } catch (InvalidProtocolBufferException e) {
                        throw new ApiException(
                                Errors.UNKNOWN_SERVER_ERROR,
                                "The controller's response to "
                                        + request.getClass().getSimpleName() + " cannot be read: " + e.getMessage());
                    }
                });
    }
}
