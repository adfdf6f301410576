package io.moldau.broker.controller;

import com.google.protobuf.MessageLite;
import io.moldau.broker.controller.Controllers.Chosen;
import io.moldau.metadata.channel.ControllerChannels;
import io.moldau.metadata.channel.MetadataFetcher;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.message.FetchMetadataRequest;
import io.moldau.metadata.message.FetchMetadataResponse;
import io.moldau.wire.protocol.Message;
import java.util.concurrent.CompletableFuture;

/// Where a node gets its metadata: from any controller, and from another one when that fails or knows no leader. A
/// controller without a leader may be cut off from the majority, where things go on; what it has is old and not wrong.
final class MetadataSources implements ControllerChannels {

    private final Controllers controllers;

    MetadataSources(Controllers controllers) {
        this.controllers = controllers;
    }

    @Override
    public NodeToController current() {
        return new Source(controllers.chooseForMetadata());
    }

    @Override
    public void failed(NodeToController channel) {
        if (channel instanceof Source source) {
            controllers.badForMetadata(source.chosen);
        }
    }

    /// One controller, asked for metadata.
    private final class Source implements NodeToController {
        private final Chosen chosen;

        Source(Chosen chosen) {
            this.chosen = chosen;
        }

        @Override
        public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(
                NodeCall<Q, R> call, Q request) {
            return request instanceof FetchMetadataRequest fetch
                    ? fetch(fetch).thenApply(call::asResponse)
                    : chosen.channel().call(call, request);
        }

        private CompletableFuture<FetchMetadataResponse> fetch(FetchMetadataRequest request) {
            // The wait at the controller in this process is as short as at others when there are any: it may be cut
            // off.
            FetchMetadataRequest bounded = controllers.isChoice()
                    ? request.toBuilder()
                            .setMaxWaitMs(Math.min(request.getMaxWaitMs(), RemoteController.METADATA_WAIT_MS))
                            .build()
                    : request;
            return chosen.channel().fetchMetadata(bounded).whenComplete((response, failure) -> {
                if (failure == null && MetadataFetcher.isRefusal(response)) {
                    // Its leader and its addresses are not this cluster's.
                    controllers.refused(chosen, request);
                } else if (failure == null) {
                    controllers.learned(response);
                    if (response.getLeaderId() < 0 && controllers.isChoice()) {
                        controllers.badForMetadata(chosen);
                    }
                }
            });
        }

        @Override
        public CompletableFuture<Message> forward(ControllerContext context, Message request) {
            return chosen.channel().forward(context, request);
        }
    }
}
