package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Endpoint;
import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.quorum.Applied;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.LogRange;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.metadata.quorum.OwnMetrics;
import io.moldau.metadata.quorum.QuorumDescription;
import io.moldau.metadata.quorum.QuorumListener;
import io.moldau.metadata.quorum.QuorumMetrics;
import io.moldau.metadata.quorum.QuorumState;
import io.moldau.metadata.quorum.SnapshotSource;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission;
import io.moldau.metadata.quorum.admission.AdmissionSettings;
import io.moldau.metadata.quorum.admission.PeerAddress;
import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.metadata.quorum.transport.RaftRequests;
import io.moldau.metadata.quorum.transport.RaftTransport;
import io.moldau.metadata.record.MetadataBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The metadata quorum on Apache Ratis: one Raft group, one division of it in this process.
///
/// This class connects the parts. [VoterRole] decides when the log is open, and [RatisLifecycle] starts and stops
/// Ratis. [BatchAppends], [QuorumReads], [SnapshotScheduler] and [LeaderHandover] do the rest on its [RaftMember].
///
/// Owns a maintenance thread that once a second stores the commit mark, looks whether a snapshot is due and whether
/// the division is still alive (Ratis closes it silently in several cases while the server claims to run).
public final class RatisQuorum implements MetadataQuorum {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private static final long TICK_MS = 1000;
    private static final long TRANSFER_TIMEOUT_MS = 2000;

    private final RatisQuorumConfig config;
    private final QuorumDirectory directory;
    private final Admission admission;
    private final Time time;
    private final FaultHandler faults;
    private final AppliedMetadata applied = new AppliedMetadata();
    private final RaftMember member;
    private final QuorumParts parts;
    private final VoterRole role;
    private final RatisLifecycle lifecycle;
    private final RatisRequests requests;
    private final BatchAppends appends;
    private final QuorumReads reads;
    private final SnapshotScheduler snapshotScheduler;
    private final LeaderHandover handover;
    private final Membership membership;
    private final ScheduledExecutorService maintenance;
    private final ScheduledExecutorService watching;
    private final ScheduledExecutorService probing;
    private final DiskWatch diskWatch;
    private final QuorumWatch quorumWatch;
    private final JoinWatch joinWatch;
    private final ElectionWatch electionWatch;
    private final LeaderWatch leaderWatch;

    /// Why the last request to become a voter failed, or empty; null if this controller does not join by itself.
    private volatile @Nullable String joinRefusal;

    /// A member that founds its quorum without listening for nodes of an earlier one, and reports no hazards.
    ///
    /// @throws UncheckedIOException if the directory cannot be read
    public RatisQuorum(
            RatisQuorumConfig config,
            QuorumDirectory directory,
            RaftTransport transport,
            Time time,
            QuorumMetrics metrics,
            FaultHandler faults) {
        this(
                config,
                directory,
                transport,
                time,
                metrics,
                faults,
                plainAdmission(config, directory, transport, time, faults),
                new Hazards());
    }

    private static Admission plainAdmission(
            RatisQuorumConfig config,
            QuorumDirectory directory,
            RaftTransport transport,
            Time time,
            FaultHandler faults) {
        Voter self = config.self();
        var settings = new AdmissionSettings(
                self.nodeId(),
                directory.path(),
                self.host().isEmpty() ? null : new PeerAddress(self.host(), self.port()),
                config.fixed() ? config.voters() : List.of(),
                List.of(),
                !config.voters().isEmpty(),
                0,
                "");
        try {
            return Admission.start(settings, transport, time, new Hazards(), faults);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// @param admission of this controller, on the same directory; closed with the quorum
    public RatisQuorum(
            RatisQuorumConfig config,
            QuorumDirectory directory,
            RaftTransport transport,
            Time time,
            QuorumMetrics metrics,
            FaultHandler faults,
            Admission admission,
            Hazards hazards) {
        this.config = config;
        this.directory = directory;
        this.admission = admission;
        this.time = time;
        this.faults = faults;
        String name = "metadata-quorum-" + config.self().nodeId();
        this.maintenance = scheduler(name + "-maintenance");
        this.watching = scheduler(name + "-watch");
        this.probing = scheduler(name + "-disk-probe");
        var disk = new VoterDiskProbe(directory.path(), directory::usableBytes, time, probing);
        this.member = new RaftMember(
                RaftGroupId.valueOf(directory.groupId()),
                RaftPeerId.valueOf(config.self().key()));
        this.parts = new QuorumParts(
                config, directory, member, admission, applied, maintenance, disk, time, hazards, metrics, faults);
        var addresses = new PeerAddresses(
                Stream.concat(config.voters().stream(), Stream.of(config.self()))
                        .distinct()
                        .toList(),
                admission::addressOf,
                this::registeredAddress);
        var entries = new LogEntries(applied, directory.path());
        var voteMark = directory.voteMark();
        var sealing = new VoteSealing(transport, voteMark);
        this.appends = new BatchAppends(member, time, metrics);
        this.reads = new QuorumReads(member, config, applied, entries, addresses, disk, time);
        this.handover = new LeaderHandover(member, time);
        this.diskWatch = new DiskWatch(hazards, directory.path());
        this.quorumWatch = new QuorumWatch(hazards, time.nanoseconds());
        this.joinWatch = new JoinWatch(hazards);
        this.leaderWatch =
                new LeaderWatch(new WatchedMember(member), transport, addresses, watching, config.rpcTimeoutMinMs());
        this.requests = new RatisRequests(
                name,
                () -> member.serving,
                Map.of(
                        RaftMessage.WATCH,
                        (kind, request) -> leaderWatch.onWatch(request),
                        RaftMessage.LEADER_GONE,
                        (kind, request) -> leaderWatch.onLeaderGone(request),
                        RaftMessage.PREPARE_TO_JOIN,
                        (kind, request) -> role().prepareToJoin(request),
                        RaftMessage.REMOVED,
                        (kind, request) -> role().removed(request),
                        RaftMessage.STATUS,
                        (kind, request) -> admission.onStatus(request)),
                (kind, request) -> role().unserved(kind, request));
        this.role = new VoterRole(
                parts,
                reads,
                quorumWatch,
                owner -> new RatisLifecycle(
                        parts, owner, sealing, voteMark, addresses, requests, leaderWatch, appends, entries));
        this.lifecycle = role.lifecycle();
        this.electionWatch = new ElectionWatch(lifecycle::electionFailed, directory.path());
        this.snapshotScheduler =
                new SnapshotScheduler(member, config, applied, entries, lifecycle.snapshots(), time, metrics);
        this.membership = new Membership(
                member,
                config.fixed(),
                reads,
                disk,
                admission,
                transport,
                time,
                maintenance,
                () -> resign(TRANSFER_TIMEOUT_MS));
    }

    /// For the handlers of messages, which are made before it.
    private VoterRole role() {
        return role;
    }

    /// One thread, that starts with the first task.
    private static ScheduledExecutorService scheduler(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> {
            var thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    /// What takes the messages of other voters. They can come before the start and after the end: then it refuses them.
    public RaftRequests requests() {
        return requests;
    }

    private PeerAddresses.@Nullable Address registeredAddress(int nodeId) {
        ControllerRegistration registration = applied.image().cluster().controller(nodeId);
        if (registration == null || registration.listeners().isEmpty()) {
            return null;
        }
        Endpoint endpoint = registration.listeners().getFirst();
        return new PeerAddresses.Address(endpoint.host(), endpoint.port());
    }

    @Override
    public void start(QuorumListener toTell) throws IOException {
        member.listener = toTell;
        admission.clusterIdKnown(directory.clusterId());
        try {
            role.checkStoredVoters();
            role.openAtStart();
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
        member.started = true;
        snapshotScheduler.start();
        admission.attach(reads::memberState, applied::image);
        var _ = admission.founding().thenRun(() -> parts.inMaintenance(role::openLater));
        maintenance.scheduleWithFixedDelay(() -> tick(this::maintain), TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
        watching.scheduleWithFixedDelay(() -> tick(this::watch), TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    static RaftPeer peer(Voter voter) {
        var builder = RaftPeer.newBuilder().setId(RaftPeerId.valueOf(voter.key()));
        if (!voter.host().isEmpty()) {
            builder.setAddress(voter.host() + ":" + voter.port());
        }
        return builder.build();
    }

    // ---- The write path.

    @Override
    public CompletableFuture<Applied> append(MetadataBatch batch) {
        return appends.append(batch);
    }

    @Override
    public int maxBatchBytes() {
        return appends.maxBatchBytes();
    }

    // ---- State.

    @Override
    public QuorumState state() {
        return reads.state();
    }

    static Voter voter(RaftPeer peer) {
        String key = peer.getId().toString();
        int dot = key.indexOf('.');
        Uuid directoryId = dot < 0 ? Uuid.ZERO : Uuid.fromString(key.substring(dot + 1));
        @Nullable String address = peer.getAddress();
        int colon = address == null ? -1 : address.lastIndexOf(':');
        return new Voter(
                Voter.nodeId(key),
                directoryId,
                address == null || colon < 0 ? "" : address.substring(0, colon),
                address == null || colon < 0 ? 0 : Integer.parseInt(address.substring(colon + 1)));
    }

    @Override
    public AppliedMetadata applied() {
        return applied;
    }

    @Override
    public @Nullable LogRange readLog(long from, int maxBytes) throws IOException {
        return reads.readLog(from, maxBytes);
    }

    @Override
    public int termAt(long index) {
        return reads.termAt(index);
    }

    @Override
    public boolean isSuperseded() {
        return admission.isSuperseded();
    }

    @Override
    public boolean isSuperseded(Uuid incarnation) {
        return admission.isSuperseded(incarnation)
                || (isSuperseded() && applied.image().history().recovery().supersedes(incarnation));
    }

    @Override
    public void superseded(List<Uuid> incarnations) {
        // Every fetch of a recovered cluster's brokers comes here.
        if (!applied.image().history().recovery().predecessors().containsAll(incarnations)) {
            admission.superseded(incarnations);
        }
    }

    @Override
    public boolean hasJoined() {
        return !admission.isWaiting() && quorumWatch.hasHadLeader(reads.hasLeader());
    }

    @Override
    public Optional<String> pendingVote() {
        if (isObserver() && !config.fixed()) {
            return Optional.ofNullable(role.isDismissed() ? null : joinRefusal)
                    .map(refusal -> "This controller joins the quorum by itself, and is not a voter yet"
                            + (refusal.isEmpty() ? "." : " (" + refusal + ")."));
        }
        if (!(member.serving instanceof GuardedServer serving && serving.hasCaughtUp())) {
            return Optional.of("This controller has not applied the committed metadata log yet.");
        }
        return admission.isSearchingForClones()
                ? Optional.of("This controller does not vote until it has checked for a second process with its id.")
                : Optional.empty();
    }

    @Override
    public boolean hasStartEnded() {
        return joinWatch.hasStartEnded(
                member.paused || (hasJoined() && pendingVote().isEmpty()));
    }

    // ---- Becoming a voter, and ceasing to be one.

    /// What the log had committed when this controller concluded that it was removed; none once that is stored.
    public MetadataPosition committedAsVoter() {
        return role.committedAsVoter();
    }

    /// An observer has accepted the metadata of a quorum that has a leader and does not list it.
    public void confirmRemoval() {
        role.confirmRemoval();
    }

    /// Whether a leader has removed this voter while it ran. It must not join again by itself then.
    public boolean isDismissed() {
        return role.isDismissed();
    }

    /// Completes when this controller has ceased to be a voter for the first time since its start.
    public CompletableFuture<Void> whenRetired() {
        return role.whenRetired();
    }

    /// This controller requests to become a voter whenever it is none.
    ///
    /// @param lastRefusal empty if there was none
    public void joinsByItself(String lastRefusal) {
        joinRefusal = lastRefusal;
    }

    /// Whether this controller follows the log by fetching it, because it is no voter.
    public boolean isObserver() {
        return !member.isVoter() && !member.pausedUnopened;
    }

    /// What an observer learned from those it fetches from.
    public void observed(int leaderId, int epoch) {
        reads.observed(leaderId, epoch);
        QuorumListener told = member.listener;
        if (told != null && isObserver()) {
            told.onLeaderChanged(leaderId);
        }
    }

    @Override
    public CompletableFuture<Void> addVoter(Voter voter, long timeoutMs) {
        return membership.add(voter, timeoutMs);
    }

    @Override
    public CompletableFuture<Void> removeVoter(int nodeId, Uuid directoryId, long timeoutMs) {
        return membership.remove(nodeId, directoryId, timeoutMs);
    }

    @Override
    public boolean hasFixedVoters() {
        return config.fixed();
    }

    @Override
    public QuorumDescription describe() {
        QuorumDescription description = reads.describe(VoterDiskProbe.VALID_MS);
        return description == null ? MetadataQuorum.super.describe() : description;
    }

    @Override
    public int electionTimeoutMs() {
        return config.rpcTimeoutMaxMs();
    }

    @Override
    public long leadingSinceMs() {
        return reads.leadingSinceMs();
    }

    @Override
    public int foundingLevel() {
        return admission.foundingLevel();
    }

    @Override
    public @Nullable MetadataImage adoptedImage() {
        return admission.adoptedImage();
    }

    @Override
    public CompletableFuture<Map<Integer, Integer>> highestLevels(List<Voter> controllers) {
        return admission.highestLevels(controllers);
    }

    @Override
    public OwnMetrics ownMetrics() {
        return RatisMetrics.all();
    }

    // ---- Snapshots.

    @Override
    public SnapshotSource snapshots() {
        return lifecycle.snapshots();
    }

    @Override
    public CompletableFuture<Long> takeSnapshot() {
        var done = new CompletableFuture<Long>();
        maintenance.execute(() -> snapshotScheduler.snapshotNow(done));
        return done;
    }

    // ---- Maintenance thread.

    /// An exception would cancel all later runs, and Ratis throws if it closes the log during one.
    private void tick(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.atLevel(member.closing ? Level.DEBUG : Level.WARN)
                    .setCause(e)
                    .log("A periodic check of the metadata log failed, and will be retried");
        } catch (Error e) {
            faults.handle("a periodic check of the metadata log", e);
        }
    }

    private void maintain() {
        if (!member.closing) {
            lifecycle.pauseIfWriteFailed();
            lifecycle.raiseStamp();
            role.retryVoterMark();
            role.reopenIfExpired();
        }
        RaftServer.Division own = member.division;
        RatisStateMachine machine = member.stateMachine;
        if (member.paused && !member.closing) {
            lifecycle.resumeIfDue();
            return;
        }
        if (own == null || machine == null || member.closing) {
            return;
        }
        LifeCycle.State state = own.getInfo().getLifeCycleState();
        if (state == LifeCycle.State.CLOSING && machine.hasUnappliedEntries()) {
            // The state machine is about to report why.
            return;
        }
        if (state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION) {
            // It may have reported that since the check above.
            lifecycle.pauseIfWriteFailed();
            role.divisionClosed();
        } else if (role.maintain()) {
            lifecycle.maintain(machine, snapshotScheduler);
        }
    }

    /// On the watching thread.
    private void watch() {
        long now = time.nanoseconds();
        QuorumState state = state();
        boolean hasLeader = reads.hasLeader(state);
        boolean explained = admission.isWaiting() || isSuperseded() || member.paused;
        quorumWatch.observe(hasLeader, explained, state.voters(), now);
        joinWatch.observe(hasLeader, explained ? Optional.empty() : pendingVote(), now);
        var _ = hasStartEnded();
        if (!hasLeader) {
            admission.leadershipInDoubt();
        }
        if (reads.probesDisk()) {
            parts.disk().request();
        }
        handOverWhatHangs();
        electionWatch.observe(member.closing ? null : member.division);
        GuardedServer current = member.serving;
        RaftLog log = member.log();
        if (current == null || log == null || !log.isOpened()) {
            return;
        }
        if (state.leading()) {
            current.guard().agreed();
        }
        try {
            diskWatch.observe(log.getFlushIndex(), log.getNextIndex() - 1, now);
        } catch (IllegalArgumentException | IllegalStateException e) {
            LOG.debug("the metadata log is being closed", e);
        }
    }

    /// On the watching thread: a disk that hangs holds up the maintenance thread too, at the commit mark.
    private void handOverWhatHangs() {
        if (appends.isHanging()) {
            resign(TICK_MS);
        }
    }

    // ---- End.

    @Override
    public boolean isReachedByVoter() {
        return leaderWatch.hasFollowerWatching();
    }

    @Override
    public void resign(long timeoutMs) {
        handover.resign(timeoutMs);
    }

    @Override
    public void close() {
        if (member.closing) {
            return;
        }
        member.closing = true;
        admission.close();
        RaftLog log = member.log();
        member.serving = null;
        maintenance.shutdown();
        lifecycle.awaitOpening();
        watching.execute(leaderWatch::close);
        watching.shutdown();
        requests.close();
        probing.shutdown();
        lifecycle.close(log);
        awaitProbe();
    }

    /// The caller may move the directory next.
    private void awaitProbe() {
        try {
            if (!probing.awaitTermination(TICK_MS, TimeUnit.MILLISECONDS)) {
                LOG.debug("a probe of the metadata disk still runs while the quorum closes");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    RaftServer server() {
        return Objects.requireNonNull(member.server, "not started");
    }
}
