package io.moldau.broker.controller;

import com.google.protobuf.ByteString;
import io.moldau.broker.request.NodeRequest;
import io.moldau.broker.request.NodeRequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerOperations;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.controller.op.ChangeBroker;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.OperateRequest;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Authorizes [OperatorCalls] on any listener and passes them to the active controller. Event loops call it.
///
/// @param others serves the listener's other keys
public record OperatorRequests(NodeToController controller, Supplier<MetadataImage> image, NodeRequestHandler others)
        implements NodeRequestHandler {

    private static final int MAX_BYTES = 1 << 20;

    @Override
    public boolean serves(short key) {
        return others.serves(key) || ControllerOperations.operatorRight(key) != null;
    }

    @Override
    public CompletableFuture<ByteBuffer> handle(NodeRequest request) {
        if (others.serves(request.key())) {
            return others.handle(request);
        }
        AclOperation right = Objects.requireNonNull(ControllerOperations.operatorRight(request.key()));
        try {
            request.rights().demandCluster(right);
            if (request.body().remaining() > MAX_BYTES) {
                throw new ApiException(
                        Errors.INVALID_REQUEST, "An operator's request may have at most " + MAX_BYTES + " bytes.");
            }
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
        if (request.key() == ChangeBroker.DESCRIBE.key()) {
            // Listing the brokers must work without a quorum.
            return CompletableFuture.completedFuture(
                    ByteBuffer.wrap(ChangeBroker.describe(image.get()).toByteArray()));
        }
        OperateRequest authorized = OperateRequest.newBuilder()
                .setCall(request.key())
                .setBody(ByteString.copyFrom(request.body()))
                .setPrincipal(request.principal())
                .setClientAddress(request.clientAddress())
                .build();
        return controller
                .call(OperatorCalls.OPERATE, authorized)
                .thenApply(response -> ByteBuffer.wrap(response.getBody().toByteArray()));
    }
}
