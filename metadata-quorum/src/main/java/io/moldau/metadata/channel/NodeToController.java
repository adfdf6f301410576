package io.moldau.metadata.channel;

import com.google.protobuf.MessageLite;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.op.AllocateProducerIds;
import io.moldau.metadata.controller.op.AlterPartition;
import io.moldau.metadata.controller.op.BrokerHeartbeat;
import io.moldau.metadata.controller.op.RegisterBroker;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.message.AllocateProducerIdsRequest;
import io.moldau.metadata.message.AllocateProducerIdsResponse;
import io.moldau.metadata.message.AlterPartitionRequest;
import io.moldau.metadata.message.AlterPartitionResponse;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.BrokerHeartbeatResponse;
import io.moldau.metadata.message.FetchMetadataRequest;
import io.moldau.metadata.message.FetchMetadataResponse;
import io.moldau.metadata.message.FetchSnapshotRequest;
import io.moldau.metadata.message.FetchSnapshotResponse;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.RegisterBrokerResponse;
import io.moldau.wire.protocol.Message;
import java.util.concurrent.CompletableFuture;

/// What a broker asks of a controller: directly in the same process, or over the network.
///
/// Callable from any thread. A future completes on a thread of the controller or of the network: do not block
/// in it. It fails with [io.moldau.common.ApiException] (NOT_CONTROLLER, REQUEST_TIMED_OUT and the like) when
/// there is no answer; an answer may carry an error code of its own.
public interface NodeToController {

    /// To any controller: waits up to `max_wait_ms` for entries from `next_index` on.
    NodeCall<FetchMetadataRequest, FetchMetadataResponse> FETCH_METADATA = NodeCall.toAnyController(
            "fetchMetadata",
            20_004,
            FetchMetadataRequest.getDefaultInstance(),
            FetchMetadataResponse.getDefaultInstance());

    /// To the controller that offered the snapshot.
    NodeCall<FetchSnapshotRequest, FetchSnapshotResponse> FETCH_SNAPSHOT = NodeCall.toAnyController(
            "fetchSnapshot",
            20_005,
            FetchSnapshotRequest.getDefaultInstance(),
            FetchSnapshotResponse.getDefaultInstance());

    /// Sends one of the nodes' own requests: one of the two above, or the `CALL` of a controller operation.
    <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(NodeCall<Q, R> call, Q request);

    /// Hands a request of the Kafka protocol to the active controller: a client's, or one about the quorum. The
    /// response
    /// is that API's, in `context.apiVersion()`.
    CompletableFuture<Message> forward(ControllerContext context, Message request);

    /// The same for a node that has seen this metadata. A controller whose metadata lacks it responds with
    /// NOT_CONTROLLER, as it does to the other requests, which carry the position themselves.
    default CompletableFuture<Message> forward(ControllerContext context, Message request, MetadataPosition seen) {
        return forward(context, request);
    }

    // ---- Shorthand for calls. A new call needs none.

    default CompletableFuture<RegisterBrokerResponse> register(RegisterBrokerRequest request) {
        return call(RegisterBroker.CALL, request);
    }

    default CompletableFuture<BrokerHeartbeatResponse> heartbeat(BrokerHeartbeatRequest request) {
        return call(BrokerHeartbeat.CALL, request);
    }

    default CompletableFuture<AlterPartitionResponse> alterPartition(AlterPartitionRequest request) {
        return call(AlterPartition.CALL, request);
    }

    default CompletableFuture<AllocateProducerIdsResponse> allocateProducerIds(AllocateProducerIdsRequest request) {
        return call(AllocateProducerIds.CALL, request);
    }

    default CompletableFuture<FetchMetadataResponse> fetchMetadata(FetchMetadataRequest request) {
        return call(FETCH_METADATA, request);
    }

    default CompletableFuture<FetchSnapshotResponse> fetchSnapshot(FetchSnapshotRequest request) {
        return call(FETCH_SNAPSHOT, request);
    }
}
