package io.moldau.metadata.quorum.admission;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.disk.DurableDirectories;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.metadata.message.ControllerAddress;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.transport.RaftTransport;
import io.moldau.metadata.record.MetadataRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A controller's right to found a cluster and to vote.
///
/// A controller with an empty directory is either new or has lost its disk, and cannot tell which. It waits until all
/// listed controllers are known to be empty, a leader has brought it up to date, or an operator decides
/// ([AdmissionRules]). This exists before the quorum does, because the cluster's id depends on the same decision.
///
/// State changes under this object's monitor, mostly on its own thread. What Raft's messages ask takes no lock.
public final class Admission implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    private static final String SUBJECT = "controller";
    private static final long WAITING_TICK_MS = 50;
    private static final long TICK_MS = 250;
    private static final long WAITING_SURVEY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SURVEY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /// Controllers that start together wait for each other for a moment; that is no hazard.
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int MAX_OPEN_REQUESTS = 64;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    /// This controller's member of the quorum.
    public interface Member {
        MemberState state() throws IOException;
    }

    /// @param key its name in the quorum
    /// @param applied the last entry that was applied from its own log since the start
    /// @param hasMetadata whether it has any, from its log or fetched from others
    /// @param voters how many there are, as far as it knows
    /// @param others where the other voters are believed to be
    public record MemberState(
            String key,
            Uuid incarnation,
            long currentTerm,
            LogPosition last,
            LogPosition committed,
            LogPosition applied,
            boolean hasMetadata,
            boolean hasLeader,
            boolean leading,
            int voters,
            List<PeerAddress> others) {}

    private enum Phase {
        /// Without a log, and without a decision.
        EMPTY,
        /// Its log is open and is filled by a leader.
        RECOVERING,
        /// Votes although its log may be empty.
        FOUNDER,
        /// Its log speaks for itself; or it has none, and joins a dynamic quorum as a new voter.
        ADMITTED
    }

    private final AdmissionSettings settings;
    private final AdmissionFiles files;
    private final Peers peers;
    private final RecentLogs recentLogs = new RecentLogs();
    private final Time time;
    private final Hazards hazards;
    private final FaultHandler faults;
    private final ScheduledThreadPoolExecutor loop;
    private final Semaphore openRequests = new Semaphore(MAX_OPEN_REQUESTS);
    private final CompletableFuture<Optional<Uuid>> founding = new CompletableFuture<>();
    private final CompletableFuture<Void> admitted = new CompletableFuture<>();
    private final boolean hadLog;
    private final long startNanos;

    private volatile Phase phase;
    private volatile String evidence;
    private volatile @Nullable Uuid clusterId;
    private volatile @Nullable Member member;
    private volatile Uuid incarnation = Uuid.ZERO;
    /// The other voters have been asked since the log was opened.
    private volatile boolean surveyed;

    private volatile boolean heardEnough;
    private volatile boolean resumed;
    private volatile Survey survey = Survey.NOBODY;
    /// What a leader had committed when this controller first heard from it, in that leader's term.
    private volatile @Nullable LogPosition target;

    private boolean listens;
    private long listenUntilNanos;
    private boolean foundingOrdered;
    private boolean opened;
    private boolean gotLog;
    private boolean asking;
    private boolean surveyDue = true;
    private long surveyedNanos;
    private @Nullable Hazard raised;

    private Admission(
            AdmissionSettings settings, RaftTransport transport, Time time, Hazards hazards, FaultHandler faults)
            throws IOException {
        this.settings = settings;
        this.files = new AdmissionFiles(settings.directory());
        this.peers = new Peers(transport);
        this.time = time;
        this.hazards = hazards;
        this.faults = faults;
        this.evidence = settings.evidence();
        this.startNanos = time.nanoseconds();
        this.hadLog = files.hasLog();
        if (files.isFounder()) {
            phase = Phase.FOUNDER;
        } else if (hadLog) {
            phase = files.isRecovering() ? Phase.RECOVERING : Phase.ADMITTED;
        } else {
            phase = settings.mayFound() ? Phase.EMPTY : Phase.ADMITTED;
        }
        this.loop = new ScheduledThreadPoolExecutor(
                1,
                Thread.ofPlatform()
                        .name("metadata-quorum-" + settings.nodeId() + "-admission")
                        .daemon(true)
                        .factory());
        loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /// Reads the directory and starts to ask the others. A controller that has nobody to ask or to listen for has
    /// decided on return.
    public static Admission start(
            AdmissionSettings settings, RaftTransport transport, Time time, Hazards hazards, FaultHandler faults)
            throws IOException {
        var admission = new Admission(settings, transport, time, hazards, faults);
        admission.begin();
        return admission;
    }

    private synchronized void begin() throws IOException {
        if (!isWaiting()) {
            discardOrder();
            admitted.complete(null);
        } else if (phase == Phase.EMPTY && settings.listed().isEmpty()) {
            decide(status(null));
        }
        later(0, this::tick);
    }

    // ---- What the node reports.

    /// The controller's listener accepts connections.
    public void listening() {
        later(0, () -> {
            listens = true;
            listenUntilNanos = time.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(settings.listenMs());
        });
    }

    public void clusterIdKnown(Uuid id) {
        clusterId = id;
    }

    /// A node that has seen a cluster asks for metadata. Never blocks.
    public void askedForMetadata(int nodeId, Uuid theirIncarnation) {
        if (!theirIncarnation.equals(Uuid.ZERO)) {
            witnessed("node " + nodeId + " has seen incarnation " + theirIncarnation);
        }
    }

    /// A message of Raft has arrived while no log is open. Never blocks.
    public void addressedAsVoter() {
        if (settings.listed().isEmpty()) {
            witnessed("the voters of an existing quorum send it messages");
        }
    }

    private void witnessed(String what) {
        if (evidence.isEmpty()) {
            evidence = what;
        }
    }

    /// Responds to another controller's STATUS. Never blocks.
    public CompletableFuture<ByteBuffer> onStatus(ByteBuffer request) {
        ControllerStatus theirs;
        try {
            theirs = ControllerStatus.parseFrom(request);
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
        if (loop.isShutdown() || !openRequests.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new ApiException(Errors.BROKER_NOT_AVAILABLE, "This controller is busy or stopping."));
        }
        var response = new CompletableFuture<ByteBuffer>();
        later(0, () -> {
            openRequests.release();
            if (theirs.getHasLog()) {
                addressedAsVoter();
            }
            ControllerStatus own = status(memberState());
            surveyDue |= peers.learn(theirs, own);
            response.complete(ByteBuffer.wrap(own.toByteArray()));
        });
        return response;
    }

    // ---- What the quorum reports.

    /// The quorum has started, with or without a log.
    public void attach(Member started) {
        member = started;
        later(0, () -> {
            surveyDue = true;
            step();
        });
    }

    /// The log is about to be opened: stores what must not be forgotten once it has an entry or a vote.
    public synchronized void opening() throws IOException {
        opened = true;
        if (phase == Phase.FOUNDER) {
            files.markFounder();
        } else if (isWaiting()) {
            files.markRecovering();
            phase = Phase.RECOVERING;
        } else {
            files.clear();
        }
    }

    /// A leader adds this controller to a dynamic quorum as a new voter, which has promised nothing.
    public synchronized void invited() {
        if (phase == Phase.EMPTY) {
            admit(Phase.ADMITTED);
        }
    }

    /// A leader of a dynamic quorum counts this controller as a voter, but its log is gone.
    public synchronized void lostLog() {
        phase = Phase.RECOVERING;
    }

    /// A leader's message is about to be accepted.
    public void heardFromLeader(long term, long committedIndex) {
        LogPosition known = target;
        if (phase == Phase.RECOVERING && (known == null || term > known.term())) {
            target = new LogPosition(term, committedIndex);
        }
    }

    // ---- Questions.

    /// Completes if this controller is to found a cluster, with the id that another founder already has.
    public CompletableFuture<Optional<Uuid>> founding() {
        return founding.copy();
    }

    /// Completes when this controller no longer waits.
    public CompletableFuture<Void> whenAdmitted() {
        return admitted.copy();
    }

    public boolean isWaiting() {
        Phase now = phase;
        return now == Phase.EMPTY || now == Phase.RECOVERING;
    }

    public boolean isRecovering() {
        return phase == Phase.RECOVERING;
    }

    public boolean isFounder() {
        return phase == Phase.FOUNDER;
    }

    /// Whether the directory held a log at the start.
    public boolean hadLog() {
        return hadLog;
    }

    /// Whether this controller may vote for a candidate whose log ends there; for itself, whether it may stand.
    public boolean mayVoteFor(LogPosition candidate) {
        boolean entitled = !isWaiting()
                || (resumed
                        && AdmissionRules.isBest(candidate, survey.statuses().values()));
        return entitled && surveyed && AdmissionRules.holdsAllCommitted(candidate, incarnation, peers.latest());
    }

    /// Whether this controller may take entries from a leader. One that lost its log has also forgotten which leaders
    /// it helped to depose.
    ///
    /// @param leaderIncarnation null if the leader does not say
    public boolean mayFollow(long leaderTerm, @Nullable Uuid leaderIncarnation) {
        return !isWaiting()
                || ((heardEnough || resumed)
                        && AdmissionRules.isCurrent(
                                leaderTerm,
                                leaderIncarnation == null ? Uuid.ZERO : leaderIncarnation,
                                survey.statuses().values()));
    }

    /// Where this voter of a dynamic quorum has responded in person; null if it has not.
    public @Nullable PeerAddress addressOf(String key) {
        return peers.addressOf(key);
    }

    // ---- Its own thread.

    private interface Task {
        void run() throws IOException;
    }

    private void later(long delayMs, Task task) {
        try {
            var _ = loop.schedule(() -> run(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the controller is stopping", e);
        }
    }

    private synchronized void run(Task task) {
        try {
            if (!loop.isShutdown()) {
                task.run();
            }
        } catch (IOException | RuntimeException e) {
            faults.handle("deciding whether this controller may vote", e);
        }
    }

    private void tick() throws IOException {
        later(isWaiting() ? WAITING_TICK_MS : TICK_MS, this::tick);
        step();
    }

    private void step() throws IOException {
        MemberState state = memberState();
        if (state != null) {
            advance(state);
        }
        long sinceSurvey = time.nanoseconds() - surveyedNanos;
        boolean wanted = isWaiting()
                ? surveyDue || sinceSurvey >= WAITING_SURVEY_NANOS
                : state != null && (surveyDue || (!state.hasLeader() && sinceSurvey >= SURVEY_NANOS));
        if (wanted && !asking) {
            ask(state);
        }
    }

    private @Nullable MemberState memberState() throws IOException {
        Member started = member;
        return started == null ? null : started.state();
    }

    private void advance(MemberState state) throws IOException {
        incarnation = state.incarnation();
        LogPosition needed = target;
        boolean caughtUp = state.leading()
                ? state.applied().term() == state.currentTerm()
                // An entry of the leader's own term is committed only after those of all earlier terms.
                : needed != null
                        && state.applied().term() >= needed.term()
                        && state.applied().index() >= needed.index();
        if (phase == Phase.RECOVERING && caughtUp) {
            files.clear();
            LOG.info(
                    "this controller is up to date and votes from now on: offset={}",
                    state.applied().index());
            admit(Phase.ADMITTED);
        } else if (phase == Phase.FOUNDER && !state.committed().isEmpty()) {
            files.clear();
            phase = Phase.ADMITTED;
        } else if (phase == Phase.EMPTY && state.hasMetadata()) {
            // It follows an existing dynamic quorum.
            admit(Phase.ADMITTED);
        }
    }

    private void ask(@Nullable MemberState state) {
        asking = true;
        surveyDue = false;
        Set<PeerAddress> addresses = new LinkedHashSet<>(settings.listed());
        addresses.addAll(peers.hints());
        if (state != null) {
            addresses.addAll(state.others());
        }
        var _ = peers.ask(addresses, status(state))
                .thenAccept(result -> later(0, () -> responded(result, state != null)));
    }

    private void responded(Survey result, boolean afterStart) throws IOException {
        asking = false;
        surveyedNanos = time.nanoseconds();
        MemberState state = memberState();
        ControllerStatus own = status(state);
        peers.learn(result, own);
        survey = recentLogs.complete(result, surveyedNanos);
        surveyed |= afterStart;
        if (!isWaiting()) {
            discardOrder();
            return;
        }
        int voters = settings.isFixed() ? settings.fixedVoters().size() : state == null ? 0 : state.voters();
        long heard = result.statuses().values().stream()
                        .map(status -> status.getController().getControllerId())
                        .distinct()
                        .count()
                + result.older().size();
        heardEnough |= AdmissionRules.hasHeardEnough(voters, (int) heard);
        decide(own);
    }

    private void decide(ControllerStatus own) throws IOException {
        OperatorOrder order = OperatorOrder.take(settings.directory());
        switch (AdmissionRules.decide(settings, own, survey, order)) {
            case AdmissionRules.Found(Optional<Uuid> id) -> found(id, order == OperatorOrder.FOUND);
            case AdmissionRules.Resume() -> {
                LOG.warn("this controller votes without a complete log, as an operator has ordered");
                resumed = true;
            }
            case AdmissionRules.Wait(Hazard hazard, String text) -> {
                if (order != null) {
                    LOG.error("'moldau quorum {}' does not apply and is ignored: {}", order.command(), text);
                }
                if (order != null || time.nanoseconds() - startNanos >= QUIET_NANOS) {
                    // The command that the text names needs the directory.
                    DurableDirectories.create(settings.directory());
                    report(hazard, text);
                }
            }
            case AdmissionRules.Undecided() -> report(null, "");
        }
    }

    private void found(Optional<Uuid> id, boolean ordered) throws IOException {
        if (opened) {
            files.markFounder();
        }
        foundingOrdered = ordered;
        LOG.info("founding a new cluster: {}", ordered ? "an operator has ordered it" : "no controller has a log");
        admit(Phase.FOUNDER);
        founding.complete(id);
    }

    private void admit(Phase next) {
        phase = next;
        resumed = false;
        report(null, "");
        admitted.complete(null);
    }

    private void report(@Nullable Hazard hazard, String text) {
        if (hazard != null) {
            hazards.raise(hazard, SUBJECT, text);
        }
        if (raised != null && raised != hazard) {
            hazards.clear(raised, SUBJECT);
        }
        raised = hazard;
    }

    private void discardOrder() throws IOException {
        OperatorOrder order = OperatorOrder.take(settings.directory());
        if (order != null) {
            LOG.warn("'moldau quorum {}' is ignored: this controller does not wait for a decision", order.command());
        }
    }

    private ControllerStatus status(@Nullable MemberState state) {
        var self = ControllerAddress.newBuilder().setControllerId(settings.nodeId());
        PeerAddress address = settings.address();
        if (address != null) {
            self.setHost(address.host()).setPort(address.port());
        }
        gotLog |= state != null && (state.hasMetadata() || !state.last().isEmpty());
        // A dynamic quorum has one founder, and its voters never become founders again.
        boolean ofDynamicQuorum = !settings.isFixed() && (phase == Phase.FOUNDER || phase == Phase.RECOVERING);
        var status = ControllerStatus.newBuilder()
                .setController(self)
                .addAllFixedVoters(settings.fixedIds())
                .setHasLog(hadLog || gotLog || ofDynamicQuorum)
                .setEvidence(evidence)
                .setListening(settings.listenMs() > 0 && (!listens || time.nanoseconds() - listenUntilNanos < 0))
                .setMayFound(settings.mayFound())
                .setFoundingOrdered(foundingOrdered)
                .addAllOthers(peers.found());
        Uuid cluster = clusterId;
        if (cluster != null) {
            status.setClusterId(MetadataRecords.id(cluster));
        }
        if (state != null) {
            status.setKey(state.key())
                    .setIncarnation(MetadataRecords.id(state.incarnation()))
                    .setCurrentTerm(state.currentTerm())
                    .setLastTerm(state.last().term())
                    .setLastIndex(state.last().index())
                    .setCommittedTerm(state.committed().term())
                    .setCommittedIndex(state.committed().index());
        }
        return status.build();
    }

    /// Nothing is written to the directory after this has returned, unless its disk hangs.
    @Override
    public void close() {
        loop.shutdown();
        try {
            if (!loop.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the admission of this controller did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
