package io.moldau.ops.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.moldau.broker.NodeView;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.message.OperateRequest;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/// Sends an operator's request in this node's own name, and waits. The caller has authorized it.
record OwnOperations(NodeView node) {

    private static final long TIMEOUT_MS = 4_000;

    /// @throws ApiException if the controller refuses it or does not respond
    <Q extends MessageLite, R extends MessageLite> R call(NodeCall<Q, R> call, Q request) {
        OperateRequest envelope = OperateRequest.newBuilder()
                .setCall(call.key())
                .setBody(request.toByteString())
                .setPrincipal("Node:" + node.config().nodeId())
                .setClientAddress("local")
                .build();
        try {
            return call.parseResponse(node.controller()
                    .call(OperatorCalls.OPERATE, envelope)
                    .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .join()
                    .getBody()
                    .asReadOnlyByteBuffer());
        } catch (CompletionException e) {
            throw e.getCause() instanceof ApiException refusal
                    ? refusal
                    : new ApiException(Errors.REQUEST_TIMED_OUT, "no active controller responds");
        } catch (InvalidProtocolBufferException e) {
            throw new ApiException(
                    Errors.UNKNOWN_SERVER_ERROR, "the controller's response cannot be read: " + e.getMessage());
        }
    }
}
