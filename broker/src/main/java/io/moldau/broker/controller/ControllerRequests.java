package io.moldau.broker.controller;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.moldau.broker.peer.NodeApi;
import io.moldau.broker.request.NodeRequest;
import io.moldau.broker.request.NodeRequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.time.Time;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.ControllerOperations;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.ClusterIdentityResponse;
import io.moldau.metadata.message.ForwardRequest;
import io.moldau.metadata.message.ForwardResponse;
import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.metadata.quorum.transport.RaftRequests;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What other nodes ask of the controller in this process: the other end of [RemoteController]. Event loops call it.
///
/// A request is served for nodes only, which are those with the right to CLUSTER_ACTION. A forwarded one carries
/// the name of the client that the broker authenticated, and was allowed there.
public final class ControllerRequests implements NodeRequestHandler {

    /// The largest request that a node passes on: more than twice what one change of the metadata may take.
    static final int MAX_FORWARDED_BYTES = 8 << 20;

    /// A controller's listener takes frames of this size whatever `socket.request.max.bytes` says. It covers a
    /// forwarded request with its envelope, and a Raft entry or a chunk of a snapshot, of 4 MiB each. A voter that
    /// refused an entry could never catch up.
    public static final int MIN_FRAME_LIMIT_BYTES = MAX_FORWARDED_BYTES + (1 << 20);

    private final int nodeId;
    private final NodeToController local;
    private final RaftRequests raft;
    private final Supplier<@Nullable Uuid> clusterId;
    private final ConnectionsLost lost;
    private final Time time;

    /// Hears that a connection has ended over which a broker's heartbeats came.
    public interface ConnectionsLost {

        /// Called on an event loop; must not block.
        void onLost(int brokerId, long brokerEpoch);
    }

    /// @param local the controller in this process
    /// @param raft the quorum's member in this process
    /// @param clusterId null as long as this node does not know
    public ControllerRequests(
            int nodeId,
            NodeToController local,
            RaftRequests raft,
            Supplier<@Nullable Uuid> clusterId,
            ConnectionsLost lost,
            Time time) {
        this.nodeId = nodeId;
        this.local = local;
        this.raft = raft;
        this.clusterId = clusterId;
        this.lost = lost;
        this.time = time;
    }

    /// The keys of all requests that are served.
    public static List<Short> keys() {
        return Stream.concat(
                        Calls.BY_KEY.keySet().stream(),
                        Stream.of(NodeApi.values()).map(NodeApi::key))
                .sorted()
                .toList();
    }

    /// Loaded at the first request, which a node that runs alone never gets.
    private static final class Calls {
        static final Map<Short, NodeCall<?, ?>> BY_KEY = Stream.concat(
                        Stream.of(NodeToController.FETCH_METADATA, NodeToController.FETCH_SNAPSHOT),
                        ControllerOperations.calls().stream())
                .collect(Collectors.toUnmodifiableMap(NodeCall::key, call -> call));
    }

    @Override
    public boolean serves(short key) {
        return NodeApi.forKey(key) != null || Calls.BY_KEY.containsKey(key);
    }

    @Override
    public CompletableFuture<ByteBuffer> handle(NodeRequest request) {
        NodeApi api = NodeApi.forKey(request.key());
        NodeCall<?, ?> call = Calls.BY_KEY.get(request.key());
        if (!request.rights().allowCluster(AclOperation.CLUSTER_ACTION)) {
            return CompletableFuture.failedFuture(new ApiException(
                    Errors.CLUSTER_AUTHORIZATION_FAILED,
                    request.principal()
                            + " is not a node of this cluster: add the principals of brokers and controllers to"
                            + " super.users."));
        }
        try {
            if (call != null) {
                return serve(call, request);
            }
            return switch (api) {
                case FORWARD ->
                    forward(ForwardRequest.parseFrom(request.body())).thenApply(ControllerRequests::bytes);
                case CLUSTER_IDENTITY -> CompletableFuture.completedFuture(bytes(identity()));
                case RAFT -> raft(request.body());
                case null -> throw new IllegalArgumentException("key " + request.key() + " is not served");
            };
        } catch (InvalidProtocolBufferException | MalformedMessageException e) {
            return CompletableFuture.failedFuture(new ApiException(
                    Errors.INVALID_REQUEST, (call != null ? call : api) + " cannot be read: " + e.getMessage()));
        }
    }

    private <Q extends MessageLite, R extends MessageLite> CompletableFuture<ByteBuffer> serve(
            NodeCall<Q, R> call, NodeRequest request) throws InvalidProtocolBufferException {
        Q parsed = call.parseRequest(request.body());
        if (parsed instanceof BrokerHeartbeatRequest heartbeat) {
            request.whenConnectionEnds(() -> lost.onLost(heartbeat.getBrokerId(), heartbeat.getBrokerEpoch()));
        }
        return local.call(call, parsed).thenApply(ControllerRequests::bytes);
    }

    private static ByteBuffer bytes(MessageLite message) {
        return ByteBuffer.wrap(message.toByteArray());
    }

    private CompletableFuture<ByteBuffer> raft(ByteBuffer body) {
        if (!body.hasRemaining()) {
            throw new MalformedMessageException("a message between voters has a kind");
        }
        try {
            return raft.handle(RaftMessage.of(body.get()), body.slice());
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException(String.valueOf(e.getMessage()));
        }
    }

    private ClusterIdentityResponse identity() {
        ClusterIdentityResponse.Builder response =
                ClusterIdentityResponse.newBuilder().setControllerId(nodeId);
        Uuid known = clusterId.get();
        if (known != null) {
            response.setClusterId(MetadataRecords.id(known));
        }
        return response.build();
    }

    private CompletableFuture<ForwardResponse> forward(ForwardRequest forwarded) {
        ApiKey api = ApiKey.forId(forwarded.getApiKey());
        short version = (short) forwarded.getApiVersion();
        if (api == null || version < api.lowestVersion() || version > api.highestVersion()) {
            return CompletableFuture.failedFuture(new ApiException(
                    Errors.UNSUPPORTED_VERSION,
                    "API key " + forwarded.getApiKey() + " version " + version + " is not known to this controller."));
        }
        if (forwarded.getPrincipal().indexOf(':') <= 0) {
            return CompletableFuture.failedFuture(new ApiException(
                    Errors.INVALID_REQUEST,
                    "A forwarded request comes from '" + forwarded.getPrincipal()
                            + "', which is not a principal such as User:alice."));
        }
        Message message = api.newRequest();
        message.read(new ByteBufferReadable(forwarded.getBody().asReadOnlyByteBuffer()), version);
        ControllerContext context = new ControllerContext(
                forwarded.getPrincipal(),
                forwarded.hasClientId() ? forwarded.getClientId() : null,
                forwarded.getClientAddress(),
                version,
                time.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(forwarded.getTimeoutMs()));
        return local.forward(context, message, MetadataPosition.from(forwarded.getSeen()))
                .thenApply(response -> {
                    var body = new ByteBufferWritable(256);
                    response.write(body, version);
                    return ForwardResponse.newBuilder()
                            .setBody(UnsafeByteOperations.unsafeWrap(body.toByteBuffer()))
                            .build();
                });
    }
}
