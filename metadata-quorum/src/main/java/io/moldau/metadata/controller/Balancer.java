package io.moldau.metadata.controller;

import io.moldau.common.MoldauVersion;
import io.moldau.common.time.Time;
import io.moldau.metadata.balance.BalanceGauges;
import io.moldau.metadata.balance.BalanceMode;
import io.moldau.metadata.balance.BalancePlan;
import io.moldau.metadata.balance.BalancePlanner;
import io.moldau.metadata.balance.BalancePlanner.Scope;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.balance.BalanceSnapshot;
import io.moldau.metadata.balance.CopyAllowance;
import io.moldau.metadata.balance.CopyRate;
import io.moldau.metadata.balance.LoadReports;
import io.moldau.metadata.balance.Move;
import io.moldau.metadata.balance.PartitionKey;
import io.moldau.metadata.balance.PlanInput;
import io.moldau.metadata.balance.PlanQueue;
import io.moldau.metadata.balance.RunningMoves;
import io.moldau.metadata.balance.Settling;
import io.moldau.metadata.balance.SlowBrokers;
import io.moldau.metadata.controller.op.ApplyMoves;
import io.moldau.metadata.event.EventLoop;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashImage;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.LoadReportResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The balancer during one activation of the controller: it takes load reports, has plans made on another
/// thread, and starts and watches their moves. Owned by the controller's thread.
final class Balancer {

    private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);

    /// Who the audit trail names for the balancer's changes.
    private static final String PRINCIPAL = "Moldau:balancer";

    private static final long APPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// Of the moves that start or are cancelled together, so many are logged one by one.
    private static final int LOGGED_MOVES = 20;

    private final ControllerSettings controller;
    private final OperationQueue queue;
    private final EventLoop loop;
    private final Time time;
    private final long originNanos;
    private final ControllerMetrics metrics;
    private final CancellationWaits cancellations;
    private final BrokerLiveness liveness;

    private final LoadReports reports = new LoadReports();
    private final Settling settling = new Settling();
    private final SlowBrokers slowBrokers = new SlowBrokers();
    private final CopyRate rate = new CopyRate();
    private final RunningMoves running = new RunningMoves();
    private final PlanQueue plan = new PlanQueue();

    /// Brokers that are no longer slow, and have yet to get their leaders back.
    private final Set<Integer> recovered = new TreeSet<>();

    private BalanceSettings settings;
    private @Nullable String pause;
    private @Nullable String failure;

    /// Rises when the current plan, and one that is being made, no longer hold.
    private int generation;

    private boolean planning;
    private boolean applying;

    /// As of the last search for moves; null while the metadata may have moves that [#running] lacks.
    private @Nullable TrashImage trashAtSearch;

    private long quietFromMs;

    Balancer(
            ControllerSettings controller,
            OperationQueue queue,
            EventLoop loop,
            Time time,
            ControllerMetrics metrics,
            BrokerLiveness liveness) {
        this.cancellations = new CancellationWaits(liveness, queue);
        this.liveness = liveness;
        this.controller = controller;
        this.queue = queue;
        this.loop = loop;
        this.time = time;
        this.originNanos = time.nanoseconds();
        this.metrics = metrics;
        this.settings = controller.balance().balancer();
        this.quietFromMs = nowMs();
    }

    /// Since the activation: the clock may overflow, which only a difference of its readings survives.
    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(time.nanoseconds() - originNanos);
    }

    LoadReportResponse reported(LoadReportRequest report) {
        MetadataImage image = queue.image();
        int id = report.getBrokerId();
        observe(image);
        if (!reports.has(id)) {
            // A drain was planned without the sizes of its partitions.
            invalidate();
        }
        reports.put(report, nowMs());
        if (report.getDiskLatencyMicros() > 0) {
            slowBrokers.probed(id, report.getDiskLatencyMicros(), image.cluster());
        }
        var allowance = CopyAllowance.of(id, running.keys(), image, reports.all(), rate.bytesPerSecond(settings));
        rate.reported(id, report.getProduceLatencyMicros(), allowance.moving());
        return LoadReportResponse.newBuilder()
                .setCopyBytesPerSecond(allowance.bytesPerSecond())
                .setNextReportMs(running.isEmpty() ? settings.intervalMs() : settings.busyIntervalMs())
                .setProbeDisk(settings.mode() != BalanceMode.OFF)
                .setLacksProbe(!slowBrokers.knows(id))
                .build();
    }

    private void observe(MetadataImage image) {
        long now = nowMs();
        BalanceSettings current = controller.balance().balancer().in(image);
        if (settling.observe(image.cluster(), now) || !current.equals(settings)) {
            invalidate();
        }
        settings = current;
        reports.expire(image.cluster(), settings, now);
        pause = isHalted(image) ? "a recovery of the quorum is unfinished" : settling.pause(reports, settings, now);
        // An undeleted topic continues the moves that were forgotten at its deletion.
        if (!image.trash().equals(trashAtSearch)) {
            running.findIn(image, now);
            trashAtSearch = image.trash();
        }
    }

    /// Nothing moves, not even for a drain: the metadata may be older than the brokers' logs.
    private static boolean isHalted(MetadataImage image) {
        return image.isRecoveryUnfinished() || image.backups().isRestoring();
    }

    private void invalidate() {
        generation++;
        plan.invalidate();
    }

    void tick() {
        MetadataImage image = queue.image();
        if (!image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_2)) {
            return;
        }
        observe(image);
        if (!applying && !isHalted(image)) {
            act(image);
        }
        metrics.balancer(new BalanceGauges(
                settings.modeOrAdvise(),
                pause != null || failure != null,
                running.count(),
                plan.size(),
                plan.bytes(),
                plan.blockedReplicas(),
                (int) image.cluster().modeMap().values().stream()
                        .filter(BrokerMode::slow)
                        .count(),
                rate.bytesPerSecond(settings),
                running.totals()));
    }

    private void act(MetadataImage image) {
        long now = nowMs();
        if (!running.isEmpty()) {
            // Reports must show the result before the next plan, and removed replicas be deleted.
            quietFromMs = now + Math.max(settings.settleMs(), 2L * settings.intervalMs());
        }
        RunningMoves.Review review = running.review(image, reports, settings, now);
        rate.adjust(!running.isEmpty(), settings, now);
        boolean balances = pause == null && settings.modeOrAdvise().acts();
        Scope scope = now - quietFromMs < 0 ? Scope.DRAINS : repairsOnly(now) ? Scope.REPAIRS : widestScope(image);
        if (!planning && plan.isDue(scope, balances, !running.isEmpty(), settings, now)) {
            startPlanning(image, scope);
        }
        var work = new ApplyMoves.Work(
                planning || plan.size() == 0 ? List.of() : plan.take(balances, running.admission(image, reports)),
                cancellations.take(review.cancel().keySet()),
                controller.balance().enabled() ? review.completed() : List.of(),
                slowBrokers.changes(image.cluster(), settings.modeOrAdvise()),
                Set.copyOf(recovered));
        if (!work.isEmpty()) {
            apply(work, review.cancel());
        }
    }

    /// A new controller waits, because replicas that the last one has moved may not be deleted yet.
    private boolean repairsOnly(long now) {
        return pause != null && settings.mode() == BalanceMode.ON && now >= settings.settleMs();
    }

    private Scope widestScope(MetadataImage image) {
        if (pause != null
                || settings.mode() == BalanceMode.OFF
                || image.cluster().brokerMap().size() < 2) {
            return Scope.DRAINS;
        }
        return settings.mode() == BalanceMode.LEADERS ? Scope.LEADERS : Scope.ALL;
    }

    private void startPlanning(MetadataImage image, Scope scope) {
        long started = nowMs();
        boolean draining =
                image.cluster().modeMap().values().stream().anyMatch(mode -> mode.state() == BrokerMode.State.DRAINING);
        if (scope == Scope.DRAINS && !draining) {
            plan.set(BalancePlan.EMPTY, scope, started, started);
            return;
        }
        PlanInput input = input(image);
        int planned = generation;
        planning = true;
        var _ = CompletableFuture.supplyAsync(() -> drainsFirst(input, draining, scope), loop.worker())
                .whenComplete((made, error) -> queue.signal(() -> {
                    planning = false;
                    // The same input would stop every controller in turn, so this is no fault of the node.
                    failure = error == null ? null : "planning failed; see the log of the active controller";
                    if (error != null) {
                        LOG.error("the balancer could not make a plan", error);
                    }
                    if (planned == generation) {
                        plan.set(error == null ? made : BalancePlan.EMPTY, scope, started, nowMs());
                    }
                }));
    }

    private static BalancePlan drainsFirst(PlanInput input, boolean draining, Scope scope) {
        BalancePlan drains = draining ? BalancePlanner.plan(input, Scope.DRAINS) : BalancePlan.EMPTY;
        return scope == Scope.DRAINS || !drains.moves().isEmpty() ? drains : BalancePlanner.plan(input, scope);
    }

    private PlanInput input(MetadataImage image) {
        return new PlanInput(
                image,
                reports.all(),
                settings,
                time.milliseconds(),
                controller.balance().enabled(),
                Set.of(),
                running.avoidedBrokers(),
                settling.gone(settings, nowMs()));
    }

    private void apply(ApplyMoves.Work work, Map<PartitionKey, String> reasonsToCancel) {
        applying = true;
        var context = new ControllerContext(
                PRINCIPAL, "controller", Short.MAX_VALUE, time.nanoseconds() + APPLY_TIMEOUT_NANOS);
        var _ = queue.submit(
                        "applyMoves",
                        context,
                        image -> ApplyMoves.plan(
                                image, controller, work, liveness.disconnectedFollowers(), time.milliseconds()),
                        (done, _) -> {
                            applied(work, done, reasonsToCancel);
                            return done;
                        })
                .whenComplete((_, error) -> queue.signal(() -> {
                    applying = false;
                    if (error != null) {
                        LOG.debug("the balancer's changes may not have been written", error);
                        trashAtSearch = null;
                        invalidate();
                    }
                }));
    }

    private void applied(ApplyMoves.Work work, ApplyMoves.Done done, Map<PartitionKey, String> reasonsToCancel) {
        done.cancelled().forEach(running::cancelled);
        done.started().stream().filter(Move::copies).forEach(move -> running.started(move, reports, nowMs()));
        if (!done.cancelled().isEmpty()) {
            invalidate();
        }
        if (done.restored()) {
            recovered.removeAll(work.restore());
        }
        work.slow().forEach((id, slow) -> {
            if (slow) {
                LOG.warn("a broker has a slow disk and gives up its leaders: broker={}", id);
            } else {
                LOG.info("a broker no longer counts as slow and gets its leaders back: broker={}", id);
                recovered.add(id);
            }
        });
        log(done, reasonsToCancel);
    }

    private void log(ApplyMoves.Done done, Map<PartitionKey, String> reasonsToCancel) {
        for (Move move : done.started().stream().limit(LOGGED_MOVES).toList()) {
            LOG.info(
                    "move started: partition={} from={} to={} bytes={} reason=\"{}\"",
                    move.name(),
                    move.from(),
                    move.to(),
                    move.bytes(),
                    move.reason());
        }
        for (PartitionKey key : done.cancelled().stream().limit(LOGGED_MOVES).toList()) {
            TopicImage topic = queue.image().topics().topic(key.topicId());
            LOG.info(
                    "move cancelled: partition={}-{} reason=\"{}\"",
                    topic == null ? key.topicId() : topic.name(),
                    key.partition(),
                    reasonsToCancel.get(key));
        }
        if (Math.max(done.started().size(), done.cancelled().size()) > LOGGED_MOVES) {
            LOG.info(
                    "moves in all: started={} cancelled={}",
                    done.started().size(),
                    done.cancelled().size());
        }
    }

    BalanceSnapshot snapshot() {
        MetadataImage image = queue.image();
        observe(image);
        return new BalanceSnapshot(
                input(image),
                pause != null ? pause : failure,
                applying || (widestScope(image) != Scope.DRAINS && !plan.isEvenIn(widestScope(image))),
                plan.remaining(),
                running.reasons(),
                rate.bytesPerSecond(settings),
                running.totals());
    }
}
