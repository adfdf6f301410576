package io.moldau.metadata.controller;

import io.moldau.common.Endpoint;
import io.moldau.metadata.controller.op.AlterPartition;
import io.moldau.metadata.controller.op.BrokerHeartbeat;
import io.moldau.metadata.controller.op.RegisterBroker;
import io.moldau.metadata.message.AlterPartitionRequest;
import io.moldau.metadata.message.AlterPartitionResponse;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.BrokerHeartbeatResponse;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.RegisterBrokerResponse;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsResponseData;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The active controller, which does what [ControllerOperations] lists. Responses come when what they say is
/// committed.
///
/// Callable from any thread; requests must not be changed afterwards. A future completes on the controller's
/// thread, so do not block in it. It fails with [io.moldau.common.ApiException]: NOT_CONTROLLER when this node
/// is not active or stops being it before the outcome is known, REQUEST_TIMED_OUT when the deadline passed or
/// the queue is full, UNKNOWN_SERVER_ERROR for a fault. Errors of single topics, partitions or resources are
/// inside the answer.
///
/// Authorization is the caller's job.
public interface Controller extends ControllerCalls {

    /// A voter is reached elsewhere than it registered.
    CompletableFuture<Boolean> controllerMoved(ControllerContext context, int controllerId, List<Endpoint> listeners);

    /// The connection over which a broker's heartbeats came has ended. If the process of this registration turns out
    /// to be gone, the broker is fenced at once. Returns at once; nothing happens unless this controller is active.
    void brokerConnectionEnded(int brokerId, long brokerEpoch);

    /// Whether this controller is active right now, by its own knowledge.
    boolean isActive();

    // ---- Shorthand. A new operation needs none.

    default CompletableFuture<CreateTopicsResponseData> createTopics(
            ControllerContext context, CreateTopicsRequestData request) {
        return forward(context, request).thenApply(CreateTopicsResponseData.class::cast);
    }

    default CompletableFuture<RegisterBrokerResponse> registerBroker(
            ControllerContext context, RegisterBrokerRequest request) {
        return call(context, RegisterBroker.CALL, request);
    }

    default CompletableFuture<BrokerHeartbeatResponse> brokerHeartbeat(
            ControllerContext context, BrokerHeartbeatRequest request) {
        return call(context, BrokerHeartbeat.CALL, request);
    }

    default CompletableFuture<AlterPartitionResponse> alterPartition(
            ControllerContext context, AlterPartitionRequest request) {
        return call(context, AlterPartition.CALL, request);
    }
}
