package io.moldau.broker.controller;

import com.google.protobuf.MessageLite;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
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
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A controller that answers only while it is the active one, and says who it takes for that.
final class FakeQuorumMember implements NodeToController {

    boolean active;
    int leaderId = -1;
    int epoch = 1;
    int asked;
    long brokerEpoch;
    final List<ControllerContext> forwarded = new ArrayList<>();
    final List<Message> requests = new ArrayList<>();

    private <T> CompletableFuture<T> ifActive(Supplier<T> answer) {
        asked++;
        return active
                ? CompletableFuture.completedFuture(answer.get())
                : CompletableFuture.failedFuture(new ApiException(Errors.NOT_CONTROLLER, "ask another"));
    }

    @Override
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(NodeCall<Q, R> call, Q request) {
        CompletableFuture<MessageLite> response = switch (request) {
            case RegisterBrokerRequest _ ->
                ifActive(() -> RegisterBrokerResponse.newBuilder()
                        .setBrokerEpoch(brokerEpoch)
                        .build());
            case BrokerHeartbeatRequest _ ->
                ifActive(() ->
                        BrokerHeartbeatResponse.newBuilder().setIsCaughtUp(true).build());
            case AlterPartitionRequest _ -> ifActive(AlterPartitionResponse::getDefaultInstance);
            case AllocateProducerIdsRequest _ -> ifActive(AllocateProducerIdsResponse::getDefaultInstance);
            case FetchMetadataRequest _ ->
                CompletableFuture.completedFuture(FetchMetadataResponse.newBuilder()
                        .setLeaderId(leaderId)
                        .setLeaderEpoch(epoch)
                        .build());
            case FetchSnapshotRequest _ ->
                CompletableFuture.completedFuture(FetchSnapshotResponse.getDefaultInstance());
            default -> throw new UnsupportedOperationException(call.name());
        };
        return response.thenApply(call::asResponse);
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request) {
        return ifActive(() -> {
            forwarded.add(context);
            requests.add(request);
            return new CreateTopicsResponseData().setThrottleTimeMs(7);
        });
    }
}
