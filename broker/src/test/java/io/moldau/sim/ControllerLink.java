package io.moldau.sim;

import com.google.protobuf.MessageLite;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.channel.ControllerChannels;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.op.AlterPartition;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.message.FetchMetadataRequest;
import io.moldau.metadata.message.FetchMetadataResponse;
import io.moldau.wire.protocol.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A process's way to the controllers over the simulated network: asks the one it takes for the active one, and another
/// after an error. One connection to each for requests, one for the long poll of metadata.
final class ControllerLink implements NodeToController, ControllerChannels {

    static final String ALTER_PARTITION = AlterPartition.CALL.name();

    private static final long TIMEOUT_MS = 2_000;
    private static final long FETCH_TIMEOUT_MS = 12_000;
    private static final int BRIEF_POLL_MS = 1_000;

    private final SimulatedNetwork network;
    private final Machine machine;
    private final SimulatedExecutor thread;
    private final int controllers;
    private final IntFunction<@Nullable NodeToController> local;
    private final Map<Integer, SimulatedNetwork.Connection> connections = new HashMap<>();
    private final Supplier<MetadataPosition> seen;
    private int maxWaitMs = Integer.MAX_VALUE;
    private long fetchTimeoutMs = FETCH_TIMEOUT_MS;
    private int active;
    private int followed;

    /// @param local the controller of a node, at the node; null if it is none
    /// @param seen goes with every request, so that a controller with other metadata refuses it
    ControllerLink(
            SimulatedNetwork network,
            Machine machine,
            int controllers,
            IntFunction<@Nullable NodeToController> local,
            Supplier<MetadataPosition> seen) {
        this.seen = seen;
        this.network = network;
        this.machine = machine;
        this.thread = SimulatedExecutor.thread(machine, "controller link");
        this.controllers = controllers;
        this.local = local;
        this.active = machine.id() % controllers;
        this.followed = machine.id() % controllers;
    }

    /// Limits the long poll as a real node does, so that a controller that stays behind or hangs is left as soon.
    void pollBriefly() {
        maxWaitMs = BRIEF_POLL_MS;
        fetchTimeoutMs = 2 * BRIEF_POLL_MS;
    }

    private <R> CompletableFuture<R> ask(
            int node, boolean poll, String what, Function<NodeToController, CompletableFuture<R>> request) {
        int key = poll ? -1 - node : node;
        SimulatedNetwork.Connection connection = connections.get(key);
        long heldUntil = network.heldUntil(machine.id(), what);
        if (heldUntil > machine.scheduler().now()) {
            connection = network.connect(machine, thread, node);
            connection.stallUntil(heldUntil);
        } else if (connection == null || !connection.isOpen()) {
            connection = network.connect(machine, thread, node);
            connections.put(key, connection);
        }
        return connection.call(what, poll ? fetchTimeoutMs : TIMEOUT_MS, (exchange, answer) -> {
            NodeToController controller = local.apply(node);
            if (controller == null) {
                answer.accept(null, new ApiException(Errors.NOT_CONTROLLER, "no controller"));
            } else {
                request.apply(controller)
                        .whenComplete((response, failure) -> answer.accept(
                                response,
                                failure instanceof CompletionException && failure.getCause() != null
                                        ? failure.getCause()
                                        : failure));
            }
        });
    }

    private <R> CompletableFuture<R> askActive(String what, Function<NodeToController, CompletableFuture<R>> request) {
        int asked = active;
        return this.<R>ask(asked, false, what, request).whenComplete((response, failure) -> {
            if (failure != null && asked == active) {
                active = (active + 1) % controllers;
            }
        });
    }

    @Override
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(NodeCall<Q, R> call, Q request) {
        if (request instanceof FetchMetadataRequest fetch) {
            return fetch(fetch).thenApply(call::asResponse);
        }
        if (call.lane() == NodeCall.Lane.METADATA) {
            return ask(followed, true, call.name(), controller -> controller.call(call, request));
        }
        Q stamped = call.withSeen(request, seen.get());
        return askActive(call.name(), controller -> controller.call(call, stamped));
    }

    private CompletableFuture<FetchMetadataResponse> fetch(FetchMetadataRequest request) {
        var bounded = request.toBuilder()
                .setMaxWaitMs(Math.min(request.getMaxWaitMs(), maxWaitMs))
                .build();
        return this.<FetchMetadataResponse>ask(
                        followed, true, "fetch metadata", controller -> controller.fetchMetadata(bounded))
                .whenComplete((response, failure) -> {
                    if (response != null && response.getLeaderId() >= 0) {
                        active = response.getLeaderId();
                    }
                });
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request) {
        MetadataPosition position = seen.get();
        // Nanoseconds mean nothing on another machine.
        return askActive("forward", controller -> {
            var there = new ControllerContext(
                    context.principal(), context.clientAddress(), context.apiVersion(), deadline(controller));
            return controller.forward(there, request, position);
        });
    }

    private static long deadline(NodeToController controller) {
        return controller instanceof SimulatedNode.LocalController it ? it.deadline(TIMEOUT_MS) : 0;
    }

    @Override
    public NodeToController current() {
        return this;
    }

    @Override
    public void failed(NodeToController channel) {
        followed = (followed + 1) % controllers;
    }
}
