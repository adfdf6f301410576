package io.moldau.metadata.controller;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.metadata.controller.ControllerReachability.Decision;
import io.moldau.metadata.controller.op.BrokerHeartbeat;
import io.moldau.metadata.controller.op.DisconnectedFollowers;
import io.moldau.metadata.controller.op.FenceBroker;
import io.moldau.metadata.controller.op.LostDirectories;
import io.moldau.metadata.controller.op.RegisterBroker;
import io.moldau.metadata.controller.op.UnregisterBroker;
import io.moldau.metadata.event.EventLoop;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.BrokerHeartbeatResponse;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.RegisterBrokerResponse;
import io.moldau.metadata.message.ReportSilenceRequest;
import io.moldau.metadata.message.ReportSilenceResponse;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.wire.message.UnregisterBrokerRequestData;
import io.moldau.wire.message.UnregisterBrokerResponseData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which brokers run: their sessions, the probes of those that may have crashed, and fencing. Owned by the
/// controller's thread, unless a method says otherwise.
final class BrokerLiveness {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumController.class);
    private static final String BROKERS_SILENT = "Most brokers are silent, so this controller may be unreachable";
    private static final long HANDOVER_TIMEOUT_MS = 2_000;

    private final int nodeId;
    private final ControllerSettings settings;
    private final OperationQueue queue;
    private final MetadataQuorum quorum;
    private final EventLoop loop;
    private final Time time;
    private final ControllerMetrics metrics;
    private final FenceBroker fenceBroker;
    private final BrokerHeartbeats heartbeats;
    private final CrashDetector crashes;
    private final BrokerWatch watch;
    private final BrokerProcesses processes = new BrokerProcesses();
    private final SilenceReports silences = new SilenceReports();
    private final UnreachableBrokers unreachable = new UnreachableBrokers();
    private final LinkReports workingLinks = new LinkReports();
    private final HeartbeatWaits waits = new HeartbeatWaits();
    private final UnheardBrokers unheard = new UnheardBrokers();
    private final ControllerReachability reachability;
    private final AtomicReference<ClusterImage> watched = new AtomicReference<>();

    private EventLoop.@Nullable Timer probeTimer;
    private EventLoop.@Nullable Timer watchTimer;
    private boolean handingOver;
    private boolean closed;

    BrokerLiveness(
            int nodeId,
            ControllerSettings settings,
            OperationQueue queue,
            MetadataQuorum quorum,
            EventLoop loop,
            Time time,
            ControllerMetrics metrics,
            LivenessProbe probe,
            Hazards hazards) {
        this.nodeId = nodeId;
        this.settings = settings;
        this.queue = queue;
        this.quorum = quorum;
        this.loop = loop;
        this.time = time;
        this.metrics = metrics;
        this.fenceBroker = new FenceBroker(settings);
        long sessionNanos = TimeUnit.MILLISECONDS.toNanos(settings.brokerSessionTimeoutMs());
        this.heartbeats = new BrokerHeartbeats(sessionNanos);
        this.reachability = new ControllerReachability(sessionNanos);
        this.crashes = new CrashDetector(sessionNanos);
        this.watch = new BrokerWatch(nodeId, settings.interBrokerListener(), probe, queue::signal, time, hazards);
    }

    void activated(long nowNanos) {
        MetadataImage image = queue.image();
        reachability.reached(nowNanos);
        unheard.activated(image.cluster().brokerMap().keySet(), nowNanos);
        for (BrokerRegistration broker : image.cluster().brokers()) {
            // Nobody knows what the last controller heard: everyone starts with a full session, and has caught up when
            // it has seen what is known now.
            heartbeats.register(broker.id(), broker.epoch(), image.offset(), nowNanos);
            // A broker that went down together with the last controller will not be heard of: no need to wait a
            // session.
            if (!broker.fenced() && broker.id() != nodeId) {
                crashes.suspect(broker.id(), broker.epoch(), nowNanos);
                processes.expect(broker.id(), broker.epoch());
            }
        }
        probeSuspects();
    }

    void deactivated() {
        if (probeTimer != null) {
            probeTimer.cancel();
            probeTimer = null;
        }
        heartbeats.clear();
        crashes.clear();
        processes.clear();
        silences.clear();
        waits.release(_ -> true);
    }

    void close() {
        closed = true;
        waits.release(_ -> true);
    }

    BrokerProcesses processes() {
        return processes;
    }

    /// Fences the brokers whose session has ended.
    void tick(long now) {
        waits.release(id -> !queue.image().cluster().isUnfenced(id));
        List<BrokerHeartbeats.Expired> ended = heartbeats.expired(now);
        if (handingOver) {
            return;
        }
        probeListeners(now);
        if (isUnreached(now)) {
            handOver("Neither a voter nor a broker connects to this controller, so it may be unreachable");
            return;
        }
        Decision decision = ended.stream().anyMatch(it -> isUnfenced(it.brokerId(), it.brokerEpoch()))
                ? judgeSilence(now)
                : Decision.FENCE;
        if (decision == Decision.HAND_OVER) {
            handOver(BROKERS_SILENT);
            return;
        }
        var epochs = new TreeMap<Integer, Long>();
        ended.forEach(expired -> epochs.put(expired.brokerId(), expired.brokerEpoch()));
        epochs.keySet().forEach(crashes::forget);
        if (epochs.size() > 1 && queue.image().features().hasEligibleLeaderReplicas()) {
            fence(epochs, "its session ended");
        } else {
            epochs.forEach((id, epoch) -> fence(id, epoch, "its session ended"));
        }
        if (decision == Decision.FENCE_AND_HAND_OVER) {
            // Behind the fencing, or the successor would begin another round.
            queue.internal("handOver", _ -> ControllerResult.answer(true), _ -> handOver(BROKERS_SILENT));
        }
    }

    private Decision judgeSilence(long now) {
        List<Integer> others = queue.image().cluster().brokers().stream()
                .filter(broker -> !broker.fenced() && broker.id() != nodeId)
                .map(BrokerRegistration::id)
                .toList();
        return quorum.state().voters().size() > 1
                ? reachability.decide(
                        others, id -> isOverdue(id, now), unheard::contains, quorum.isReachedByVoter(), now)
                : Decision.FENCE;
    }

    /// A heartbeat interval is at most half a session.
    private boolean isOverdue(int brokerId, long now) {
        return heartbeats.ageNanos(brokerId, now)
                >= TimeUnit.MILLISECONDS.toNanos(settings.brokerSessionTimeoutMs()) / 2;
    }

    /// While another broker is unfenced, its session decides.
    private boolean isUnreached(long now) {
        if (quorum.isReachedByVoter()
                || quorum.state().voters().size() <= 1
                || queue.image().cluster().brokers().stream().anyMatch(it -> !it.fenced() && it.id() != nodeId)) {
            reachability.reached(now);
        }
        return reachability.isUnreached(now);
    }

    private void handOver(String reason) {
        LOG.warn("{} and hands over: node={}", reason, nodeId);
        handingOver = true;
        var _ = CompletableFuture.runAsync(() -> quorum.resign(HANDOVER_TIMEOUT_MS), loop.worker())
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        LOG.warn("The handover failed: node={}", nodeId, failure);
                    }
                    queue.signal(() -> handingOver = false);
                });
    }

    /// Whether this controller has had a heartbeat under the registration, and its session has not ended.
    boolean isHeard(BrokerRegistration broker) {
        return heartbeats.hasValidSession(broker.id(), broker.epoch(), time.nanoseconds())
                && heartbeats.isCaughtUp(broker.id());
    }

    /// Completes when each of the brokers has sent another heartbeat or is fenced, or this controller is not active.
    /// Until then an unfenced broker may have been dead for most of a session. Any thread.
    ///
    /// @param brokers runs on the controller's thread
    CompletableFuture<Void> whenHeardOrFenced(Function<MetadataImage, Set<Integer>> brokers) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> waits.add(queue.isOpen() && !closed ? brokers.apply(queue.image()) : Set.of()),
                            loop::execute)
                    .thenCompose(wait -> wait);
        } catch (RejectedExecutionException e) {
            // The queue refuses the request.
            return CompletableFuture.completedFuture(null);
        }
    }

    /// Any thread.
    void connectionEnded(int brokerId, long brokerEpoch) {
        queue.signal(() -> {
            processes.connectionEnded(brokerId, brokerEpoch);
            if (queue.isOpen() && isUnfenced(brokerId, brokerEpoch)) {
                crashes.suspect(brokerId, brokerEpoch, time.nanoseconds());
                probeSuspects();
            }
        });
    }

    private void fence(int brokerId, long brokerEpoch, String why) {
        fence(Map.of(brokerId, brokerEpoch), why);
    }

    private void fence(Map<Integer, Long> brokerEpochs, String why) {
        brokerEpochs.keySet().forEach(heartbeats::remove);
        queue.internal("fenceBroker", image -> fenceBroker.plan(image, brokerEpochs), fenced -> {
            for (int id : fenced) {
                metrics.brokerFenced(id);
                LOG.info("broker fenced: broker={} brokerEpoch={} reason=\"{}\"", id, brokerEpochs.get(id), why);
            }
        });
    }

    // ---- The operations that begin, extend and end sessions.

    ControllerOperation<RegisterBrokerRequest, RegisterBrokerResponse> registration() {
        var register = new RegisterBroker(settings, processes);
        return new ControllerOperation<>() {
            @Override
            public ControllerResult<RegisterBrokerResponse> plan(
                    MetadataImage image, ControllerContext context, RegisterBrokerRequest request) {
                BrokerRegistration existing = image.cluster().broker(request.getBrokerId());
                boolean live = existing != null
                        && heartbeats.hasValidSession(existing.id(), existing.epoch(), time.nanoseconds());
                if (existing != null && isOverdue(existing.id(), time.nanoseconds())) {
                    processes.overdue(existing.id(), existing.epoch());
                }
                try {
                    ControllerResult<RegisterBrokerResponse> result =
                            register.plan(image, request, live, unheard.awaited(time.nanoseconds()));
                    unheard.heard(request.getBrokerId());
                    var records = new ArrayList<>(LostDirectories.marked(image, request, time.milliseconds()));
                    records.addAll(result.records());
                    return ControllerResult.of(records, result.response());
                } catch (ApiException e) {
                    if (existing != null && e.error() == Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE) {
                        // Its previous registration has to outlast those of the absent brokers.
                        unheard.heard(existing.id());
                        heartbeats.touch(existing.id(), existing.epoch(), -1, time.nanoseconds());
                    }
                    throw e;
                } finally {
                    processes.takeRefusedClones().forEach(BrokerLiveness.this::cloneRefused);
                }
            }

            /// The later fields are evidence that protects data, and no other node reads them.
            @Override
            public boolean needsFinalizedLevel() {
                return false;
            }

            @Override
            public RegisterBrokerResponse applied(
                    RegisterBrokerRequest request, RegisterBrokerResponse response, long index) {
                heartbeats.register(request.getBrokerId(), response.getBrokerEpoch(), index, time.nanoseconds());
                return response.toBuilder()
                        .setRegistrationIndex(quorum.applied().position().index())
                        .build();
            }
        };
    }

    ControllerOperation<BrokerHeartbeatRequest, BrokerHeartbeatResponse> heartbeat(ReplicaReports reports) {
        var heartbeat = new BrokerHeartbeat(settings, reports);
        return new ControllerOperation<>() {
            @Override
            public CompletableFuture<ControllerOperation<BrokerHeartbeatRequest, BrokerHeartbeatResponse>> prepare(
                    BrokerHeartbeatRequest request) {
                // Ahead of the queue: a heartbeat that waits there may have come before the broker's connection ended.
                queue.signal(() -> {
                    crashes.heard(request.getBrokerId(), request.getBrokerEpoch());
                    if (isUnfenced(request.getBrokerId(), request.getBrokerEpoch())) {
                        waits.release(id -> id == request.getBrokerId());
                    }
                });
                return CompletableFuture.completedFuture(this);
            }

            @Override
            public ControllerResult<BrokerHeartbeatResponse> plan(
                    MetadataImage image, ControllerContext context, BrokerHeartbeatRequest request) {
                heard(image, request);
                ControllerResult<BrokerHeartbeatResponse> result = heartbeat.plan(image, request, heartbeats);
                long challenge = processes.challenge(request.getBrokerId(), request.getBrokerEpoch());
                return challenge == 0
                        ? result
                        : ControllerResult.of(
                                result.records(),
                                result.response().toBuilder()
                                        .setChallenge(challenge)
                                        .build());
            }

            @Override
            public BrokerHeartbeatResponse applied(
                    BrokerHeartbeatRequest request, BrokerHeartbeatResponse response, long index) {
                if (request.getWantShutDown()) {
                    heartbeats.shuttingDown(request.getBrokerId(), index);
                }
                return response;
            }
        };
    }

    private void heard(MetadataImage image, BrokerHeartbeatRequest request) {
        int brokerId = request.getBrokerId();
        long now = time.nanoseconds();
        BrokerRegistration broker = image.cluster().broker(brokerId);
        if (broker != null && broker.epoch() == request.getBrokerEpoch() && !heartbeats.knows(brokerId)) {
            // Its session had ended; it is back.
            heartbeats.register(brokerId, broker.epoch(), queue.image().offset(), now);
        }
        if (broker != null && broker.epoch() == request.getBrokerEpoch()) {
            unheard.heard(brokerId);
            processes.heard(brokerId, broker.epoch(), request.getWriteCount(), request.getChallenge());
        }
        heartbeats.touch(brokerId, request.getBrokerEpoch(), request.getCurrentMetadataIndex(), now);
    }

    ControllerOperation<UnregisterBrokerRequestData, UnregisterBrokerResponseData> unregistration() {
        var unregister = new UnregisterBroker(settings);
        return new ControllerOperation<>() {
            @Override
            public ControllerResult<UnregisterBrokerResponseData> plan(
                    MetadataImage image, ControllerContext context, UnregisterBrokerRequestData request) {
                return unregister.plan(image, request);
            }

            @Override
            public UnregisterBrokerResponseData applied(
                    UnregisterBrokerRequestData request, UnregisterBrokerResponseData response, long index) {
                heartbeats.remove(request.brokerId());
                processes.retain(id -> queue.image().cluster().broker(id) != null);
                return response;
            }
        };
    }

    ControllerOperation<ReportSilenceRequest, ReportSilenceResponse> silence() {
        return (image, _, request) -> {
            BrokerRegistration sender = image.cluster().broker(request.getBrokerId());
            if (sender != null && sender.epoch() == request.getBrokerEpoch()) {
                long now = time.nanoseconds();
                int reportedIn = queue.epoch();
                unreachable.add(request, now);
                workingLinks.add(request.getBrokerId(), request.getResponsiveLeadersList(), now);
                for (SilenceReports.Hung hung : silences.add(
                        image,
                        request,
                        id -> TimeUnit.NANOSECONDS.toMillis(heartbeats.ageNanos(id, now)),
                        id -> fenceBroker.needsFollowers(image, id),
                        now)) {
                    queue.signal(() -> fenceHung(hung, reportedIn));
                }
            }
            return ControllerResult.of(List.of(), ReportSilenceResponse.getDefaultInstance());
        };
    }

    private void fenceHung(SilenceReports.Hung hung, int reportedIn) {
        if (queue.isOpen() && queue.epoch() == reportedIn && isUnfenced(hung.brokerId(), hung.brokerEpoch())) {
            metrics.silentBrokerFenced(hung.brokerId());
            fence(hung.brokerId(), hung.brokerEpoch(), "it does not respond to brokers " + hung.witnesses());
        }
    }

    private void probeListeners(long now) {
        if (unreachable.beginRound(queue.image().cluster(), now)) {
            var _ = watch.connectToAll(queue.image().cluster())
                    .thenAccept(accepted -> queue.signal(() -> listenersProbed(accepted)));
        }
    }

    private void listenersProbed(Map<Integer, Boolean> accepted) {
        unreachable.probed(time.nanoseconds());
        if (!queue.isOpen()) {
            return;
        }
        queue.internal(
                "markUnreachable",
                image -> {
                    List<MetadataRecord> records = unreachable.plan(image.cluster(), accepted, time.nanoseconds());
                    return ControllerResult.of(records, records);
                },
                records -> records.forEach(record -> LOG.warn(
                        "the reachability of a broker has changed: broker={} reachable={}",
                        record.getBrokerMode().getBrokerId(),
                        !record.getBrokerMode().getUnreachable())));
    }

    LinkReports brokenLinks() {
        return unreachable.links();
    }

    DisconnectedFollowers disconnectedFollowers() {
        return new DisconnectedFollowers(Set.copyOf(brokenLinks().recent(time.nanoseconds())));
    }

    LinkReports workingLinks() {
        return workingLinks;
    }

    /// As [UnreachableBrokers#mayTakeOver].
    boolean mayTakeOver(PartitionRegistration partition, int replica) {
        return unreachable.mayTakeOver(queue.image().cluster(), partition, replica, time.nanoseconds());
    }

    // ---- Brokers that may have crashed.

    private boolean isUnfenced(int brokerId, long brokerEpoch) {
        BrokerRegistration broker = queue.image().cluster().broker(brokerId);
        return broker != null && !broker.fenced() && broker.epoch() == brokerEpoch;
    }

    private void probeSuspects() {
        long now = time.nanoseconds();
        int probedIn = queue.epoch();
        for (CrashDetector.Probe due : crashes.due(now)) {
            if (!isUnfenced(due.brokerId(), due.brokerEpoch())) {
                crashes.forget(due.brokerId());
                crashes.probed(due, false, now);
                continue;
            }
            var _ = watch.isGone(Objects.requireNonNull(queue.image().cluster().broker(due.brokerId())))
                    .whenComplete((gone, failure) ->
                            queue.signal(() -> probed(due, failure == null && Boolean.TRUE.equals(gone), probedIn)));
        }
        if (probeTimer != null) {
            probeTimer.cancel();
            probeTimer = null;
        }
        Long next = crashes.nextDeadlineNanos();
        if (next != null) {
            probeTimer = loop.schedule(next, () -> {
                probeTimer = null;
                probeSuspects();
            });
        }
    }

    /// On the thread that applies metadata, also in a standby.
    @SuppressWarnings("ReferenceEquality") // An unchanged image is the same object, and equals is slow.
    void onApplied() {
        ClusterImage cluster = quorum.applied().image().cluster();
        if (watched.getAndSet(cluster) != cluster) {
            queue.signal(this::watchBrokers);
        }
    }

    private void watchBrokers() {
        if (watchTimer != null) {
            watchTimer.cancel();
            watchTimer = null;
        }
        if (!closed && watch.check(quorum.applied().image().cluster())) {
            watchTimer = loop.schedule(time.nanoseconds() + ReachableListeners.FIRST_RETRY_NANOS, this::watchBrokers);
        }
    }

    private void cloneRefused(int brokerId, String message) {
        watch.cloneRefused(brokerId, message);
        watchBrokers();
    }

    private void probed(CrashDetector.Probe done, boolean gone, int probedIn) {
        boolean crashed = crashes.probed(done, gone, time.nanoseconds());
        if (!queue.isOpen() || queue.epoch() != probedIn) {
            return;
        }
        if (crashed) {
            fence(done.brokerId(), done.brokerEpoch(), "its process is gone");
        }
        probeSuspects();
    }
}
