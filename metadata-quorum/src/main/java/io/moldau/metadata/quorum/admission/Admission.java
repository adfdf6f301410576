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
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Standing.Phase;
import io.moldau.metadata.quorum.transport.RaftTransport;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.recovery.Rehearsal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A controller's right to found a cluster and to vote.
///
/// A controller with an empty directory is either new or has lost its disk, and cannot tell which. It waits until all
/// listed controllers are known to be empty, a leader has brought it up to date, or an operator decides
/// ([AdmissionRules]). This exists before the quorum does, because the cluster's id depends on the same decision.
///
/// It connects the parts that keep state ([Standing], [OwnStatus], [CloneSearch]) with the directory, the other
/// controllers and the hazards. State changes under this object's monitor, mostly on its own thread.
/// What Raft's messages ask takes no lock.
public final class Admission implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    private static final String SUBJECT = "controller";
    private static final long WAITING_TICK_MS = 50;
    private static final long TICK_MS = 250;
    /// While there is a leader and nothing to do. What is due by the clock alone then has no shorter interval.
    private static final long RESTING_TICK_MS = 5_000;
    /// Controllers that start together wait for each other for a moment; that is no hazard.
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int MAX_OPEN_REQUESTS = 64;
    private static final long LEVELS_TIMEOUT_MS = 3000;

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
            List<PeerAddress> others,
            VoterSet voterSet) {

        /// Without the voters' keys.
        public MemberState(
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
                List<PeerAddress> others) {
            this(
                    key,
                    incarnation,
                    currentTerm,
                    last,
                    committed,
                    applied,
                    hasMetadata,
                    hasLeader,
                    leading,
                    voters,
                    others,
                    VoterSet.UNKNOWN);
        }
    }

    private final AdmissionSettings settings;
    private final AdmissionFiles files;
    private final Adoption adoption;
    private final Succession succession;
    private final FormerQuorum formerQuorum;
    private final QuorumService service = new QuorumService();
    private final boolean wasKafkaVoter;
    private final Peers peers;
    private final Standing standing;
    private final OwnStatus ownStatus;
    private final CloneSearch clones;
    private final SecondCluster secondCluster;
    private final SurveySchedule surveys = new SurveySchedule();
    private final RecentLogs recentLogs = new RecentLogs();
    private final FoundingWitness witness;
    private final Time time;
    private final Hazards hazards;
    private final AdmissionThread thread;
    private final Semaphore openRequests = new Semaphore(MAX_OPEN_REQUESTS);
    private final CompletableFuture<Optional<Uuid>> founding = new CompletableFuture<>();
    private final CompletableFuture<Void> admitted = new CompletableFuture<>();
    private final boolean hadLog;
    private final long startNanos;

    private volatile @Nullable Member member;
    private volatile Supplier<MetadataImage> image = () -> MetadataImage.EMPTY;
    /// Whether the next tick is far away. Who clears it starts another series of ticks.
    private final AtomicBoolean resting = new AtomicBoolean();

    private long tickSeries;
    private boolean opened;
    private @Nullable Hazard raised;

    private Admission(
            AdmissionSettings settings, RaftTransport transport, Time time, Hazards hazards, FaultHandler faults)
            throws IOException {
        this.settings = settings;
        this.files = new AdmissionFiles(settings.directory());
        this.peers = new Peers(transport);
        this.time = time;
        this.hazards = hazards;
        this.startNanos = time.nanoseconds();
        this.hadLog = files.hasLog();
        this.standing = new Standing(firstPhase(settings, files, hadLog));
        this.ownStatus = new OwnStatus(settings, time, hadLog);
        this.adoption = new Adoption(settings.directory(), files);
        this.succession = new Succession(settings.directory(), files, hazards);
        this.formerQuorum = new FormerQuorum(hazards, startNanos);
        AdoptedCopy copy = adoption.copy();
        this.wasKafkaVoter = copy != null && copy.voters().contains(settings.nodeId());
        if (copy != null) {
            ownStatus.adopted(copy);
        }
        this.witness = new FoundingWitness(settings.fixedIds());
        this.clones = new CloneSearch(settings, hazards, faults);
        this.secondCluster = new SecondCluster(settings, hazards, faults, startNanos);
        this.thread = new AdmissionThread(settings.nodeId(), this, faults);
    }

    private static Phase firstPhase(AdmissionSettings settings, AdmissionFiles files, boolean hadLog)
            throws IOException {
        if (files.isFounder()) {
            return Phase.FOUNDER;
        }
        if (hadLog) {
            return files.isRecovering() ? Phase.RECOVERING : Phase.ADMITTED;
        }
        return settings.mayFound() ? Phase.EMPTY : Phase.ADMITTED;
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
        witness.observe(status(null));
        if (!isWaiting()) {
            discardOrder();
            admitted.complete(null);
        } else if (standing.phase() == Phase.EMPTY && settings.listed().isEmpty()) {
            decide(status(null));
        }
        startTicks(0);
    }

    // ---- What the node reports.

    /// The controller's listener accepts connections.
    public void listening() {
        thread.later(0, ownStatus::listening);
    }

    public void clusterIdKnown(Uuid id) {
        ownStatus.clusterIdKnown(id);
    }

    /// A node that has seen a cluster asks for metadata. Never blocks.
    public void askedForMetadata(int nodeId, Uuid theirIncarnation) {
        if (!theirIncarnation.equals(Uuid.ZERO)) {
            ownStatus.witnessed("node " + nodeId + " has seen incarnation " + theirIncarnation);
        }
    }

    /// A message of Raft has arrived while no log is open. Never blocks.
    public void addressedAsVoter() {
        if (settings.listed().isEmpty()) {
            ownStatus.witnessed("the voters of an existing quorum send it messages");
        }
    }

    /// A voter of another cluster has sent a message of Raft to the voter with this key. Never blocks.
    ///
    /// @param ownKey whether this voter has that key, as one that was recovered from the addressee's directory has
    public void addressedByAnotherCluster(String key, boolean ownKey) {
        String id = Integer.toString(settings.nodeId());
        if ((key.equals(id) || key.startsWith(id + ".")) && openRequests.tryAcquire()) {
            thread.later(0, () -> {
                openRequests.release();
                MemberState state = memberState();
                MetadataImage applied = image.get();
                if (Rehearsal.isRehearsal(applied.cluster().clusterId())) {
                    secondCluster.addressedAsRehearsal();
                } else if (state != null && !ownKey) {
                    boolean hasTopics = !applied.topics().topics().isEmpty()
                            || !applied.trash().isEmpty();
                    secondCluster.addressed(state.voters(), hasTopics, time.nanoseconds());
                }
            });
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
        if (thread.isClosed() || !openRequests.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new ApiException(Errors.BROKER_NOT_AVAILABLE, "This controller is busy or stopping."));
        }
        var response = new CompletableFuture<ByteBuffer>();
        thread.later(0, () -> {
            openRequests.release();
            if (theirs.getHasLog()) {
                addressedAsVoter();
            }
            if (FormerQuorum.isProbe(theirs)) {
                ownStatus.witnessed("the recovered controller "
                        + theirs.getController().getControllerId() + " looks for a former voter at its address");
            }
            learnOfRecovery(theirs, /* compared= */ true, memberState());
            ControllerStatus own = status(memberState());
            if (!isSuperseded()
                    && service.isInService(time.nanoseconds())
                    && FormerQuorum.isProbeOfSuccessor(theirs, own)) {
                succession.contacted(time.nanoseconds());
            }
            witness.observe(theirs);
            if (!FormerQuorum.isProbe(theirs) && peers.learn(theirs, own)) {
                surveys.request();
            }
            endRest();
            List<Uuid> replaced = formerQuorum.replaced(image.get(), List.of(theirs), time.nanoseconds());
            response.complete(ByteBuffer.wrap(fencing(own, replaced).toByteArray()));
            clones.meet(own, theirs, time.nanoseconds());
        });
        return response;
    }

    /// A broker reports the incarnations that a recovery has replaced. Never blocks.
    public void superseded(List<Uuid> incarnations) {
        if (openRequests.tryAcquire()) {
            thread.later(0, () -> {
                openRequests.release();
                reportOfRecovery(incarnations);
            });
        }
    }

    // ---- What the quorum reports.

    /// [#attach(Member)] with the applied metadata.
    public void attach(Member started, Supplier<MetadataImage> applied) {
        image = applied;
        attach(started);
    }

    /// The quorum has started, with or without a log.
    public void attach(Member started) {
        member = started;
        thread.later(0, () -> {
            surveys.request();
            step(memberState());
        });
    }

    /// The log is about to be opened: stores what must not be forgotten once it has an entry or a vote.
    public synchronized void opening() throws IOException {
        opened = true;
        endRest();
        if (standing.phase() == Phase.FOUNDER) {
            files.markFounder();
        } else if (isWaiting()) {
            files.markRecovering();
            standing.enter(Phase.RECOVERING);
        } else {
            files.clear();
        }
    }

    /// A leader adds this controller to a dynamic quorum as a new voter, which has promised nothing.
    public synchronized void invited() {
        if (standing.phase() == Phase.EMPTY) {
            admit(Phase.ADMITTED);
        }
    }

    /// A leader of a dynamic quorum counts this controller as a voter, but its log is gone.
    public synchronized void lostLog() {
        standing.enter(Phase.RECOVERING);
        endRest();
    }

    /// An election has begun, or the leader has changed or is unknown. Never blocks.
    public void leadershipInDoubt() {
        endRest();
    }

    /// A leader's message is about to be accepted.
    public void heardFromLeader(long term, long committedIndex) {
        standing.heardFromLeader(term, committedIndex);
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
        return standing.isWaiting();
    }

    /// Whether a recovered quorum has replaced the one that this controller's log belongs to.
    public boolean isSuperseded() {
        return succession.isSuperseded();
    }

    /// Whether this voter is fenced, and its log is of that incarnation.
    public boolean isSuperseded(Uuid incarnation) {
        return isSuperseded() && !incarnation.equals(Uuid.ZERO) && incarnation.equals(standing.incarnation());
    }

    public boolean isRecovering() {
        return standing.phase() == Phase.RECOVERING;
    }

    public boolean isFounder() {
        return standing.phase() == Phase.FOUNDER;
    }

    /// Whether the directory held a log at the start.
    public boolean hadLog() {
        return hadLog;
    }

    /// Whether this controller may vote for a candidate whose log ends there; for itself, whether it may stand.
    public boolean mayVoteFor(LogPosition candidate) {
        return !isSuperseded() && clones.isCleared() && standing.mayVoteFor(candidate, peers.latest());
    }

    /// Whether it still looks for a second process of this voter, and so does not vote.
    public boolean isSearchingForClones() {
        return !clones.isCleared();
    }

    /// Whether this controller, whose log ends there, may stand for election.
    public boolean mayStand(LogPosition last) {
        return !adoption.isOutdated() && mayVoteFor(last);
    }

    /// What a new cluster begins with, if it is adopted from Apache Kafka. For the leader of an empty quorum.
    public @Nullable MetadataImage adoptedImage() {
        return adoption.image();
    }

    /// Whether this is the first run of a controller that voted in the adopted Kafka quorum.
    public boolean wasKafkaVoter() {
        return wasKafkaVoter;
    }

    /// Whether this controller may take entries from a leader. One that lost its log has also forgotten which leaders
    /// it helped to depose.
    ///
    /// @param leaderIncarnation null if the leader does not say
    public boolean mayFollow(long leaderTerm, @Nullable Uuid leaderIncarnation) {
        return !isSuperseded()
                && standing.mayFollow(leaderTerm, leaderIncarnation == null ? Uuid.ZERO : leaderIncarnation);
    }

    /// Where this voter of a dynamic quorum has responded in person; null if it has not.
    public @Nullable PeerAddress addressOf(String key) {
        return peers.addressOf(key);
    }

    /// The highest level of `moldau.version` that the controllers which found a cluster with this one support.
    public int foundingLevel() {
        return PeerLevels.founding(settings.nodeId(), settings.fixedIds(), peers.latest());
    }

    /// Asks these controllers now for the highest level that each supports. One that does not respond has no
    /// entry.
    public CompletableFuture<Map<Integer, Integer>> highestLevels(List<Voter> controllers) {
        if (controllers.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        var levels = new CompletableFuture<Map<Integer, Integer>>();
        thread.later(0, () -> {
            ControllerStatus own = status(memberState());
            var _ = peers.ask(PeerLevels.addresses(controllers), own)
                    .thenAccept(survey -> levels.complete(PeerLevels.highest(controllers, survey, own)));
        });
        // The thread may have ended, or wait for a disk.
        return levels.completeOnTimeout(Map.of(), LEVELS_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    /// Asks these controllers now for their status. Never fails; one that does not respond is left out.
    public CompletableFuture<List<ControllerStatus>> statuses(List<Voter> controllers) {
        var statuses = new CompletableFuture<List<ControllerStatus>>();
        thread.later(0, () -> {
            var _ = peers.ask(PeerLevels.addresses(controllers), status(memberState()))
                    .thenAccept(survey ->
                            statuses.complete(List.copyOf(survey.statuses().values())));
        });
        return statuses.completeOnTimeout(List.of(), LEVELS_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    /// Whether a leader has reported that this voter was removed.
    public boolean isRemoved(MemberState own) {
        return MembershipRules.isRemoved(own, peers.latest());
    }

    // ---- Its own thread.

    /// Under the monitor, since a tick sets the flag before it has decided.
    synchronized boolean isResting() {
        return resting.get();
    }

    private void endRest() {
        if (resting.compareAndSet(true, false)) {
            startTicks(WAITING_TICK_MS);
        }
    }

    private void startTicks(long delayMs) {
        thread.later(0, () -> {
            long series = ++tickSeries;
            thread.later(delayMs, () -> tick(series));
        });
    }

    private void tick(long series) throws IOException {
        if (series != tickSeries) {
            return;
        }
        // Before the state is read, so that a change which this tick misses ends the rest.
        resting.set(true);
        boolean settled = false;
        try {
            MemberState state = memberState();
            step(state);
            settled = state != null && isSettled(state);
        } finally {
            if (!settled) {
                resting.set(false);
            }
            thread.later(settled ? RESTING_TICK_MS : isWaiting() ? WAITING_TICK_MS : TICK_MS, () -> tick(series));
        }
    }

    private boolean isSettled(MemberState state) {
        return standing.phase() == Phase.ADMITTED
                && !isSuperseded()
                && state.hasLeader()
                && state.hasMetadata()
                && surveys.isIdle()
                && clones.isIdle()
                && !recovery().unfinished()
                && !(state.leading() && FormerQuorum.isRecent(recovery(), time.milliseconds()));
    }

    private void step(@Nullable MemberState state) throws IOException {
        if (state != null) {
            advance(state);
            service.observe(
                    state.hasLeader() && state.hasMetadata() && state.applied().reaches(state.committed()),
                    time.nanoseconds());
            askFormerVoters(state);
        }
        if (surveys.begin(isWaiting(), isSuperseded(), state, time.nanoseconds())) {
            ask(state);
        }
        secondCluster.poll(time.nanoseconds());
        formerQuorum.poll(time.nanoseconds());
        succession.poll(time.nanoseconds());
        searchClones(state);
    }

    /// @param compared whether a recovered controller with this status has seen the brokers of this quorum, if any
    private void learnOfRecovery(ControllerStatus theirs, boolean compared, @Nullable MemberState state)
            throws IOException {
        List<Uuid> replaced = MetadataRecords.uuids(theirs.getSupersededIncarnationsList());
        // A voter that still lists brokers was fenced in service, which only such a comparison does.
        if (Succession.isFenced(theirs) ? theirs.getBrokersCount() > 0 : compared) {
            succession.learn(replaced, state);
        } else {
            reportOfRecovery(replaced);
        }
    }

    private void reportOfRecovery(List<Uuid> replaced) throws IOException {
        MemberState state = memberState();
        if (isSuperseded() || state == null || !replaced.contains(state.incarnation())) {
            return;
        }
        if (service.isInService(time.nanoseconds())) {
            succession.contacted(time.nanoseconds());
        } else {
            succession.report(replaced);
            surveys.request();
            endRest();
        }
    }

    private MetadataRecovery recovery() {
        return image.get().history().recovery();
    }

    private void askFormerVoters(MemberState state) {
        List<PeerAddress> former =
                formerQuorum.due(recovery(), state, settings, time.nanoseconds(), time.milliseconds());
        if (former.isEmpty()) {
            return;
        }
        ControllerStatus own = status(state);
        var _ = peers.ask(former, FormerQuorum.probe(own))
                .thenAccept(result -> thread.later(0, () -> {
                    List<Uuid> replaced =
                            formerQuorum.replaced(image.get(), result.statuses().values(), time.nanoseconds());
                    var _ = peers.ask(formerQuorum.recipients(result, replaced), fencing(own, replaced));
                }));
    }

    private static ControllerStatus fencing(ControllerStatus own, List<Uuid> replaced) {
        return own.toBuilder()
                .addAllSupersededIncarnations(MetadataRecords.ids(replaced))
                .build();
    }

    private @Nullable MemberState memberState() throws IOException {
        Member started = member;
        return started == null ? null : started.state();
    }

    private void advance(MemberState state) throws IOException {
        standing.ownLogIsOf(state.incarnation());
        if (state.hasMetadata()) {
            adoption.finish();
        }
        if (standing.phase() == Phase.RECOVERING && standing.isCaughtUp(state)) {
            files.clear();
            LOG.info(
                    "this controller is up to date and votes from now on: offset={}",
                    state.applied().index());
            admit(Phase.ADMITTED);
        } else if (standing.phase() == Phase.FOUNDER && !state.committed().isEmpty()) {
            files.clear();
            standing.enter(Phase.ADMITTED);
        } else if (standing.phase() == Phase.EMPTY && state.hasMetadata()) {
            // It follows an existing dynamic quorum.
            admit(Phase.ADMITTED);
        }
    }

    private void ask(@Nullable MemberState state) {
        Set<PeerAddress> addresses = new LinkedHashSet<>(settings.listed());
        addresses.addAll(peers.hints());
        if (state != null) {
            addresses.addAll(state.others());
        }
        ControllerStatus sent = status(state);
        var _ = peers.ask(addresses, sent)
                .thenAccept(result -> thread.later(0, () -> responded(result, sent, state != null)));
    }

    private void responded(Survey result, ControllerStatus sent, boolean afterStart) throws IOException {
        long now = time.nanoseconds();
        surveys.ended(now);
        endRest();
        MemberState state = memberState();
        ControllerStatus own = status(state);
        boolean othersInService = !isSuperseded()
                && result.statuses().values().stream()
                        .anyMatch(it ->
                                it.getBrokersCount() > 0 && it.getIncarnation().equals(own.getIncarnation()));
        if (othersInService) {
            service.inherit(now);
        }
        for (ControllerStatus theirs : result.statuses().values()) {
            learnOfRecovery(theirs, /* compared= */ sent.getBrokersCount() > 0, state);
            witness.observe(theirs);
        }
        succession.surveyed(othersInService || service.isInService(now), state);
        peers.learn(result, own);
        standing.surveyed(recentLogs.complete(result, now));
        int voters = settings.isFixed() ? settings.fixedVoters().size() : state == null ? 0 : state.voters();
        if (afterStart) {
            clones.surveyed(result, voters);
            searchClones(state);
        }
        if (isWaiting()) {
            standing.count(result, voters);
            decide(own);
        } else {
            discardOrder();
        }
    }

    private void searchClones(@Nullable MemberState state) {
        boolean wasSearching = clones.isSearching();
        Set<PeerAddress> addresses = clones.poll(time.nanoseconds());
        if (!addresses.isEmpty()) {
            ControllerStatus own = status(state).toBuilder()
                    .setToOwnAddress(clones.isOwnAddress(addresses))
                    .build();
            var _ = peers.ask(addresses, own)
                    .thenAccept(result -> thread.later(0, () -> {
                        clones.responded(result, own, time.nanoseconds());
                        endRest();
                        searchClones(memberState());
                    }));
        } else if (wasSearching && clones.isCleared() && !settings.isFixed()) {
            // The others take a new address of this voter only now.
            surveys.request();
        }
    }

    private void decide(ControllerStatus own) throws IOException {
        OperatorOrder order = OperatorOrder.take(settings.directory());
        switch (AdmissionRules.decide(settings, own, standing.survey(), order, witness.sawAllEmpty())) {
            case AdmissionRules.Found(Optional<Uuid> id) -> found(id, order == OperatorOrder.FOUND);
            case AdmissionRules.Second(Uuid id) -> {
                adoption.markOutdated();
                LOG.info(
                        "another controller has adopted newer metadata of Apache Kafka; this one waits for it to lead");
                found(Optional.of(id), order == OperatorOrder.FOUND);
            }
            case AdmissionRules.Resume() -> {
                LOG.warn("this controller votes without a complete log, as an operator has ordered");
                standing.resume();
            }
            case AdmissionRules.Wait(Hazard hazard, String text) -> {
                if (hazard == Hazard.VOTER_RECOVERING && isLateForAdoption(own)) {
                    adoption.markOutdated();
                }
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

    /// Others have begun to found an adopted cluster. Their log may not hold its metadata yet.
    private boolean isLateForAdoption(ControllerStatus own) {
        return !own.getHasLog()
                && (adoption.copy() != null
                        || !AdoptionRules.copies(standing.survey().statuses().values())
                                .isEmpty());
    }

    private void found(Optional<Uuid> id, boolean ordered) throws IOException {
        if (opened) {
            files.markFounder();
        }
        ownStatus.founded(ordered);
        LOG.info("founding a new cluster: {}", ordered ? "an operator has ordered it" : "no controller has a log");
        admit(Phase.FOUNDER);
        founding.complete(id);
    }

    private void admit(Phase next) {
        standing.enter(next);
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
        return ownStatus
                .describe(standing.phase(), state)
                .setSearching(clones.isSearching())
                .addAllSupersededIncarnations(MetadataRecords.ids(succession.known(state)))
                .addAllBrokers(service.brokers(image.get().cluster(), time.nanoseconds()))
                .addAllOthers(settings.isFixed() ? settings.fixedAddresses() : peers.found())
                .build();
    }

    /// Nothing is written to the directory after this has returned, unless its disk hangs.
    @Override
    public void close() {
        thread.close();
    }
}
