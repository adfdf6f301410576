package io.moldau.metadata.controller;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.moldau.common.ApiException;
import io.moldau.common.Endpoint;
import io.moldau.common.Errors;
import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.metadata.controller.op.Bootstrap;
import io.moldau.metadata.controller.op.RegisterController;
import io.moldau.metadata.event.EventLoop;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.OperateRequest;
import io.moldau.metadata.message.OperateResponse;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.metadata.quorum.QuorumListener;
import io.moldau.metadata.quorum.QuorumState;
import io.moldau.metadata.quota.MutationQuotas;
import io.moldau.metadata.record.FormatLevels;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The controller of one node. It is active only while its node leads the metadata quorum.
///
/// It activates and deactivates its parts: the [OperationQueue], which writes batches; [ControllerOperations],
/// which serves requests; the periodic [ControllerTasks]; and [BrokerLiveness]. All of them run on one event
/// loop. The quorum's callbacks only enqueue.
public final class QuorumController implements Controller, QuorumListener, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumController.class);

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Uuid clusterId;
    private final MetadataQuorum quorum;
    private final EventLoop loop;
    private final OperationQueue queue;
    private final ControllerParts parts;
    private final ControllerOperations operations;
    private final ControllerTasks tasks;

    private final CompletableFuture<Void> firstActive = new CompletableFuture<>();
    private volatile boolean active;

    // Event loop
    private EventLoop.@Nullable Timer tick;
    private boolean closed;

    /// One that takes no broker for dead before its session ends.
    public QuorumController(
            int nodeId,
            Uuid clusterId,
            ControllerSettings settings,
            MetadataQuorum quorum,
            EventLoop loop,
            Time time,
            RandomGenerator random,
            ConfigValidator validator,
            TopicConfigDescriber describer,
            ControllerMetrics metrics,
            FaultHandler faults) {
        this(
                nodeId,
                clusterId,
                settings,
                quorum,
                loop,
                time,
                random,
                validator,
                describer,
                metrics,
                faults,
                LivenessProbe.none());
    }

    public QuorumController(
            int nodeId,
            Uuid clusterId,
            ControllerSettings settings,
            MetadataQuorum quorum,
            EventLoop loop,
            Time time,
            RandomGenerator random,
            ConfigValidator validator,
            TopicConfigDescriber describer,
            ControllerMetrics metrics,
            FaultHandler faults,
            LivenessProbe probe) {
        this(
                nodeId,
                clusterId,
                settings,
                quorum,
                loop,
                time,
                random,
                validator,
                describer,
                metrics,
                faults,
                probe,
                new Hazards());
    }

    public QuorumController(
            int nodeId,
            Uuid clusterId,
            ControllerSettings settings,
            MetadataQuorum quorum,
            EventLoop loop,
            Time time,
            RandomGenerator random,
            ConfigValidator validator,
            TopicConfigDescriber describer,
            ControllerMetrics metrics,
            FaultHandler faults,
            LivenessProbe probe,
            Hazards hazards) {

        this.clusterId = clusterId;
        this.quorum = quorum;
        this.loop = loop;
        this.queue =
                new OperationQueue(nodeId, quorum, loop, time, metrics, faults, FormatLevels.CURRENT, this::deactivate);
        var liveness = new BrokerLiveness(nodeId, settings, queue, quorum, loop, time, metrics, probe, hazards);
        this.parts = new ControllerParts(
                nodeId,
                settings,
                time,
                random,
                validator,
                describer,
                metrics,
                quorum,
                new MetadataAdmission(nodeId, settings.metadataMemory()),
                new MutationQuotas(
                        settings.mutationQuota().samples(),
                        settings.mutationQuota().sampleSeconds()),
                new ReplicaReports(),
                new BalanceService(settings, queue, loop, time, metrics, liveness),
                liveness);
        this.operations = new ControllerOperations(parts);
        this.tasks = new ControllerTasks(parts, queue);
        quorum.applied().watch(parts.liveness()::onApplied);
    }

    // ---- Requests.

    @Override
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(
            ControllerContext context, NodeCall<Q, R> call, Q request) {
        return request instanceof OperateRequest operate
                ? operate(context, operate).thenApply(call::asResponse)
                : submit(context, request);
    }

    private CompletableFuture<OperateResponse> operate(ControllerContext context, OperateRequest envelope) {
        NodeCall<?, ?> call = ControllerOperations.operatorCall(envelope.getCall());
        if (call == null) {
            return CompletableFuture.failedFuture(new ApiException(
                    Errors.UNSUPPORTED_VERSION,
                    "The active controller has no operator request " + envelope.getCall() + ". Upgrade it."));
        }
        MessageLite request;
        try {
            request = call.parseRequest(envelope.getBody().asReadOnlyByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(
                    new ApiException(Errors.INVALID_REQUEST, call + " cannot be read: " + e.getMessage()));
        }
        var operator = new ControllerContext(
                envelope.getPrincipal(), envelope.getClientAddress(), (short) 0, context.deadlineNanos());
        return this.<MessageLite, MessageLite>submit(operator, request)
                .thenApply(response -> OperateResponse.newBuilder()
                        .setBody(response.toByteString())
                        .build());
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request) {
        return submit(context, request);
    }

    @Override
    public CompletableFuture<Boolean> controllerMoved(
            ControllerContext context, int controllerId, List<Endpoint> listeners) {
        return submit(context, new RegisterController.Moved(controllerId, listeners));
    }

    private <Q, R> CompletableFuture<R> submit(ControllerContext context, Q request) {
        ControllerOperations.Named<Q, R> found = operations.of(request);
        if (found == null) {
            String kind = request instanceof Message message
                    ? "API key " + message.apiKey()
                    : request.getClass().getSimpleName();
            return CompletableFuture.failedFuture(new ApiException(
                    Errors.UNSUPPORTED_VERSION, "The controller does not serve requests of " + kind + "."));
        }
        return found.operation()
                .prepare(request)
                .thenCompose(operation -> queue.submit(
                        found.name(),
                        context,
                        image -> {
                            if (request instanceof MessageLite own && operation.needsFinalizedLevel()) {
                                FormatLevels.CURRENT.require(image.features().moldauVersion(), own);
                            }
                            return operation.plan(image, context, request);
                        },
                        (response, index) -> operation.applied(request, response, index)));
    }

    @Override
    public void brokerConnectionEnded(int brokerId, long brokerEpoch) {
        parts.liveness().connectionEnded(brokerId, brokerEpoch);
    }

    @Override
    public boolean isActive() {
        return active;
    }

    /// Completes when this controller has been active once.
    public CompletableFuture<Void> whenFirstActive() {
        return firstActive;
    }

    // ---- What the quorum tells. Only enqueues.

    @Override
    public void onLeaderReady(int readyEpoch) {
        queue.signal(() -> activate(readyEpoch));
    }

    @Override
    public void onLeadershipLost() {
        queue.signal(() -> {
            // The news may be about an earlier epoch than the one we are active in by now.
            if (!leadsIn(queue.epoch())) {
                deactivate("leadership of the quorum is lost");
            }
        });
    }

    @Override
    public void onLeaderChanged(int newLeaderId) {
        queue.leaderChanged(newLeaderId);
    }

    /// The node that leads the quorum as far as this one knows, or -1.
    public int leaderId() {
        return queue.leaderId();
    }

    // ---- Event loop.

    private boolean leadsIn(int claimedEpoch) {
        QuorumState state = quorum.state();
        return claimedEpoch >= 0 && state.leading() && state.epoch() == claimedEpoch;
    }

    private void activate(int readyEpoch) {
        // The news may be old: leadership can have gone, or gone and come back, since.
        if (closed || readyEpoch == queue.epoch() || !leadsIn(readyEpoch)) {
            return;
        }
        deactivate("a new epoch begins");
        parts.admission().forget();
        MetadataImage image = quorum.applied().image();
        long now = parts.time().nanoseconds();
        queue.open(readyEpoch, image, firstRecords(image), this::opened);
        tasks.activated(now);
        parts.balance().activated();
        tick = loop.schedule(now + TICK_NANOS, this::tick);
        parts.liveness().activated(now);
    }

    private List<MetadataRecord> firstRecords(MetadataImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        if (!image.openTransaction().isEmpty()) {
            records.add(MetadataRecords.abortTransaction("controller " + parts.nodeId() + " took over"));
        }
        if (image.isEmpty()) {
            List<MetadataRecord> founding =
                    Bootstrap.records(clusterId, parts.settings(), quorum.foundingLevel(), parts.random());
            MetadataImage adopted = quorum.adoptedImage();
            records.addAll(adopted == null ? founding : Bootstrap.adopting(founding, adopted, image.openTransaction()));
        }
        records.add(MetadataHistory.activationAfter(image, parts.random()));
        return records;
    }

    private void opened() {
        active = true;
        parts.metrics().activated(queue.epoch());
        LOG.info(
                "controller is active: node={} epoch={} offset={}",
                parts.nodeId(),
                queue.epoch(),
                quorum.applied().position().index());
        firstActive.complete(null);
    }

    private void deactivate(String why) {
        if (!queue.isOpen()) {
            return;
        }
        LOG.info("controller is not active any more: node={} epoch={} reason={}", parts.nodeId(), queue.epoch(), why);
        active = false;
        if (tick != null) {
            tick.cancel();
            tick = null;
        }
        parts.liveness().deactivated();
        parts.reports().clear();
        parts.balance().deactivated();
        queue.close();
        parts.metrics().deactivated();
    }

    private void tick() {
        long now = parts.time().nanoseconds();
        if (!leadsIn(queue.epoch())) {
            deactivate("leadership was lost without notice");
            return;
        }
        parts.liveness().tick(now);
        queue.failOverdue(now);
        tasks.tick(now);
        if (active) {
            parts.balance().tick();
        }
        tick = loop.schedule(now + TICK_NANOS, this::tick);
    }

    /// Stops answering. The quorum is closed by its owner.
    @Override
    public void close() {
        queue.signal(() -> {
            deactivate("the node stops");
            parts.liveness().close();
            closed = true;
        });
        loop.close();
    }
}
