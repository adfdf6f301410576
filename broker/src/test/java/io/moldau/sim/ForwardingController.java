package io.moldau.sim;

import com.google.protobuf.MessageLite;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.wire.protocol.Message;
import java.util.concurrent.CompletableFuture;

/// Hands everything to another one.
class ForwardingController implements NodeToController {

    private final NodeToController controller;

    ForwardingController(NodeToController controller) {
        this.controller = controller;
    }

    @Override
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(NodeCall<Q, R> call, Q request) {
        return controller.call(call, request);
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request) {
        return controller.forward(context, request);
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request, MetadataPosition seen) {
        return controller.forward(context, request, seen);
    }
}
