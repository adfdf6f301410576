package io.moldau.metadata.channel;

import com.google.protobuf.MessageLite;
import io.moldau.common.ApiError;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.metadata.controller.Controller;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.ControllerMetrics;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.message.FetchMetadataRequest;
import io.moldau.metadata.message.FetchSnapshotRequest;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.protocol.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The controller in the same process: plain method calls. Answers NOT_CONTROLLER when another node's is active.
public final class LocalNodeToController implements NodeToController {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Uuid clusterId;
    private final MetadataQuorum quorum;
    private final Controller controller;
    private final MetadataFetchService fetches;
    private final QuorumRequests quorumRequests;
    private final Time time;

    public LocalNodeToController(
            Uuid clusterId, MetadataQuorum quorum, Controller controller, MetadataFetchService fetches, Time time) {
        this(clusterId, quorum, controller, fetches, time, ControllerMetrics.NONE);
    }

    /// @param events hears of changes of the voters
    public LocalNodeToController(
            Uuid clusterId,
            MetadataQuorum quorum,
            Controller controller,
            MetadataFetchService fetches,
            Time time,
            ControllerMetrics events) {
        this.quorumRequests = new QuorumRequests(clusterId, quorum, controller, fetches, time, events);
        this.clusterId = clusterId;
        this.quorum = quorum;
        this.controller = controller;
        this.fetches = fetches;
        this.time = time;
    }

    @Override
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(NodeCall<Q, R> call, Q request) {
        if (quorum.isSuperseded()) {
            // A node of the recovered quorum can still have this address in its settings.
            boolean sameQuorum = request instanceof FetchMetadataRequest fetch
                    && quorum.isSuperseded(MetadataRecords.uuid(fetch.getIncarnation()));
            return superseded(sameQuorum ? Errors.STALE_CONTROLLER_EPOCH : Errors.NOT_CONTROLLER);
        }
        if (request instanceof FetchMetadataRequest fetch) {
            if (fetch.getSupersededIncarnationsCount() > 0) {
                quorum.superseded(MetadataRecords.uuids(fetch.getSupersededIncarnationsList()));
            }
            return fetches.fetchMetadata(fetch).thenApply(call::asResponse);
        }
        if (request instanceof FetchSnapshotRequest fetch) {
            return fetches.fetchSnapshot(fetch).thenApply(call::asResponse);
        }
        // A broker of another cluster id gets the controller's own, final refusal.
        boolean foreign = request instanceof RegisterBrokerRequest registration
                && !MetadataRecords.uuid(registration.getClusterId()).equals(clusterId);
        return unlessRefused(
                foreign ? MetadataPosition.NONE : call.seen(request),
                () -> controller.call(ControllerContext.internal(time.nanoseconds() + TIMEOUT_NANOS), call, request));
    }

    /// A controller with other metadata than the node has seen must not acknowledge anything for it: the node's
    /// cluster would never learn of the change. To the node it is one more controller that is not the active one.
    private <T> CompletableFuture<T> unlessRefused(MetadataPosition seen, Supplier<CompletableFuture<T>> request) {
        ApiError refusal = PositionCheck.refusal(seen, quorum.applied().image(), quorum.state());
        return refusal == null
                ? request.get()
                : CompletableFuture.failedFuture(
                        new ApiException(Errors.NOT_CONTROLLER, String.valueOf(refusal.message())));
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request, MetadataPosition seen) {
        return unlessRefused(seen, () -> forward(context, request));
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request) {
        if (quorum.isSuperseded()) {
            return superseded(Errors.NOT_CONTROLLER);
        }
        CompletableFuture<Message> aboutTheQuorum = quorumRequests.handle(context, request);
        return aboutTheQuorum != null ? aboutTheQuorum : controller.forward(context, request);
    }

    private static <T> CompletableFuture<T> superseded(Errors error) {
        return CompletableFuture.failedFuture(new ApiException(
                error,
                "This controller belongs to a quorum that 'moldau quorum recover' has replaced. Name the recovered"
                        + " controller in controller.quorum.bootstrap.servers."));
    }
}
