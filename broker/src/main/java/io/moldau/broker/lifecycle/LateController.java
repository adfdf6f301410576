package io.moldau.broker.lifecycle;

import com.google.protobuf.MessageLite;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.message.FetchMetadataRequest;
import io.moldau.wire.protocol.Message;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A controller that is still starting: what it is asked waits until it is there. So the rest of a node can be put
/// together in the meantime.
public final class LateController implements NodeToController {

    private final CompletableFuture<NodeToController> controller;
    private final Consumer<FetchMetadataRequest> onFetch;

    public LateController(CompletableFuture<? extends NodeToController> controller) {
        this(controller, request -> {});
    }

    /// @param onFetch sees each request for metadata as it arrives; must not block
    public LateController(
            CompletableFuture<? extends NodeToController> controller, Consumer<FetchMetadataRequest> onFetch) {
        // The node reports the cause once as it exits. A stack trace for each waiting request would bury that.
        this.controller = controller.handle((started, failure) -> {
            if (failure != null) {
                throw new ApiException(Errors.NOT_CONTROLLER, "The controller failed to start. See its log.");
            }
            return started;
        });
        this.onFetch = onFetch;
    }

    @Override
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(NodeCall<Q, R> call, Q request) {
        if (request instanceof FetchMetadataRequest fetch) {
            onFetch.accept(fetch);
        }
        return controller.thenCompose(it -> it.call(call, request));
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request, MetadataPosition seen) {
        return controller.thenCompose(it -> it.forward(context, request, seen));
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request) {
        return controller.thenCompose(it -> it.forward(context, request));
    }
}
