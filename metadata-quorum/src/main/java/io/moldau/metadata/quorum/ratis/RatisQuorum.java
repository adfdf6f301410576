package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Endpoint;
import io.moldau.common.FaultHandler;
import io.moldau.common.FullDisk;
import io.moldau.common.MoldauVersion;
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
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The metadata quorum on Apache Ratis: one Raft group, one division of it in this process.
///
/// This class opens and closes the log as the node becomes a voter or ceases to be one. [BatchAppends],
/// [QuorumReads], [SnapshotScheduler], [CommitMarking] and [LeaderHandover] do the rest on its [RaftMember].
///
/// Owns a maintenance thread that once a second stores the commit mark, looks whether a snapshot is due and whether
/// the division is still alive (Ratis closes it silently in several cases while the server claims to run).
public final class RatisQuorum implements MetadataQuorum {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private static final long TICK_MS = 1000;
    private static final long TRANSFER_TIMEOUT_MS = 2000;
    private static final long OPENING_TIMEOUT_SECONDS = 10;

    /// Longer than a leader waits for a new voter to catch up, see `raft.server.staging.timeout`.
    private static final long INVITATION_NANOS = TimeUnit.SECONDS.toNanos(40);

    private static final long STRAGGLERS_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RatisQuorumConfig config;
    private final QuorumDirectory directory;
    private final RaftTransport transport;
    private final VoteSealing sealing;
    private final Admission admission;
    private final Hazards hazards;
    private final DiskWatch diskWatch;
    private final LogFileWatch logFileWatch;
    private final QuorumWatch quorumWatch;
    private final JoinWatch joinWatch;
    private final ElectionWatch electionWatch;
    private final FullDiskPause fullDisk;
    private final PeerAddresses addresses;
    private final RatisRequests requests;
    private final Time time;
    private final QuorumMetrics metrics;
    private final FaultHandler faults;
    private final AppliedMetadata applied = new AppliedMetadata();
    private final LogEntries entries;
    private final RaftNames names;
    private final RatisSnapshots snapshots;
    private final CommitMark commitMark;
    private final RaftFiles files;
    private final RaftMember member;
    private final BatchAppends appends;
    private final QuorumReads reads;
    private final SnapshotScheduler snapshotScheduler;
    private final CommitMarking commitMarking;
    private final LeaderHandover handover;
    private final ScheduledExecutorService maintenance;
    private final ScheduledExecutorService watching;
    private final LeaderWatch leaderWatch;
    private final RatisThreads threads;
    private final Membership membership;
    private volatile @Nullable QuorumListener listener;

    /// The log had all that was committed: the mark may follow it. One that had not must be refused again.
    private volatile boolean whole;

    /// A log has been opened since the start.
    private volatile boolean opened;

    private volatile boolean started;
    /// The open log has met a full disk.
    private volatile boolean writeFailed;

    /// A leader has removed this voter while it ran, and has not invited it since.
    private volatile boolean dismissed;

    private volatile @Nullable UnconfirmedRemoval removal;

    /// Why the last request to become a voter failed, or empty; null if this controller does not join by itself.
    private volatile @Nullable String joinRefusal;

    private final CompletableFuture<Void> retired = new CompletableFuture<>();

    // Maintenance thread only.
    /// A leader that removed this node may invite it again before it has seen its removal: it stays until it is sure
    /// that nothing comes of the invitation.
    private boolean invited;

    private long invitedNanos;

    /// Until then, messages to this voter were sent before its removal.
    private long stragglersUntilNanos;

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
                fixedVoters(config),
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

    private static List<Voter> fixedVoters(RatisQuorumConfig config) {
        return config.fixed() ? config.voters() : List.of();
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
        this.admission = admission;
        this.hazards = hazards;
        this.diskWatch = new DiskWatch(hazards, directory.path());
        this.logFileWatch = new LogFileWatch(directory.path());
        this.electionWatch = new ElectionWatch(this::electionFailed, directory.path());
        this.fullDisk = new FullDiskPause(hazards, directory.path(), directory::usableBytes);
        this.quorumWatch = new QuorumWatch(hazards, time.nanoseconds());
        this.joinWatch = new JoinWatch(hazards);
        this.addresses = new PeerAddresses(
                Stream.concat(config.voters().stream(), Stream.of(config.self()))
                        .distinct()
                        .toList(),
                admission::addressOf,
                this::registeredAddress);
        this.directory = directory;
        this.commitMark = directory.commitMark();
        var voteMark = directory.voteMark();
        this.files = new RaftFiles(
                directory.path(),
                directory.groupDirectory(),
                directory.clusterId(),
                directory.directoryId(),
                commitMark,
                voteMark);
        this.sealing = new VoteSealing(transport, voteMark);
        this.transport = sealing;
        this.time = time;
        this.stragglersUntilNanos = time.nanoseconds();
        this.metrics = metrics;
        this.faults = faults;
        this.names = new RaftNames(
                directory.raftDirectory(),
                directory.groupDirectory(),
                DurableFiles::syncDirectory,
                logFileWatch::follow);
        this.snapshots = new RatisSnapshots(names, directory);
        this.member = new RaftMember(
                RaftGroupId.valueOf(directory.groupId()),
                RaftPeerId.valueOf(config.self().key()));
        this.appends = new BatchAppends(member, time, metrics);
        this.entries = new LogEntries(applied, directory.path());
        this.reads = new QuorumReads(member, config, applied, entries, addresses, time);
        this.snapshotScheduler = new SnapshotScheduler(member, config, applied, entries, snapshots, time, metrics);
        this.commitMarking = new CommitMarking(member, commitMark, directory, faults);
        this.handover = new LeaderHandover(member, time);
        String name = "metadata-quorum-" + config.self().nodeId();
        this.watching = scheduler(name + "-watch");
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
                        (kind, request) -> prepareToJoin(request),
                        RaftMessage.REMOVED,
                        (kind, request) -> removed(request),
                        RaftMessage.STATUS,
                        (kind, request) -> admission.onStatus(request)),
                this::unserved);
        this.threads = new RatisThreads(config.self().nodeId());
        this.maintenance = scheduler(name + "-maintenance");
        this.membership = new Membership(
                member,
                config.fixed(),
                reads,
                admission,
                transport,
                time,
                maintenance,
                () -> resign(TRANSFER_TIMEOUT_MS));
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
        listener = toTell;
        admission.clusterIdKnown(directory.clusterId());
        try {
            checkStoredVoters();
            openAtStart(toTell);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
        started = true;
        snapshotScheduler.start();
        admission.attach(reads::memberState, applied::image);
        var _ = admission.founding().thenRun(() -> inMaintenance(this::openLater));
        maintenance.scheduleWithFixedDelay(() -> tick(this::maintain), TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
        watching.scheduleWithFixedDelay(() -> tick(this::watch), TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    /// Ratis would go by the stored voters in silence, and those of the new list could elect each other.
    private void checkStoredVoters() throws IOException {
        boolean early = !config.fixed() && directory.isVoter() && !directory.isAtLeast(MoldauVersion.LEVEL_2);
        Optional<String> mismatch = early
                ? StoredVoters.tooEarlyToConvert(
                        files.storedVoters(), config.self().nodeId())
                : StoredVoters.mismatch(files.storedVoters(), fixedVoters(config));
        if (mismatch.isPresent()) {
            throw new IOException(mismatch.get() + " The log in " + directory.path() + " is unchanged.");
        }
        if (config.fixed()) {
            directory.markFixedKey(true);
        }
    }

    private void openAtStart(QuorumListener toTell) throws IOException {
        // A lone voter elects itself without a message that could be held back, so its log stays closed while it waits.
        boolean opens = admission.isWaiting()
                ? admission.isRecovering() || fixedVoters(config).size() > 1
                : admission.isFounder() || !config.voters().isEmpty() || directory.isVoter();
        if (!opens) {
            LOG.info("this controller is not a voter yet: {}", member.selfId);
        } else {
            // Ratis registers a bean for JMX on its way to start, which sets up the whole platform bean server: a good
            // part of the start, spent on another thread.
            var beans = new Thread(ManagementFactory::getPlatformMBeanServer, "platform-mbean-server");
            beans.setDaemon(true);
            beans.start();
            if (admission.isRecovering() && fixedVoters(config).isEmpty()) {
                expectLeader();
            }
            open(toTell);
        }
    }

    /// On the maintenance thread.
    private void openLater() {
        QuorumListener told = listener;
        if (member.server == null && !opened && told != null && !member.closing) {
            try {
                open(told);
            } catch (IOException e) {
                faults.handle("opening the metadata log", e);
            }
        }
    }

    private void expectLeader() {
        invited = true;
        invitedNanos = time.nanoseconds();
    }

    /// A message of Raft has come while no log is open. On a network thread.
    private void unserved(RaftMessage kind, ByteBuffer request) {
        admission.addressedAsVoter();
        boolean needed = kind == RaftMessage.HEARTBEAT || (kind == RaftMessage.VOTE && !reads.hasLeader());
        if (needed && started && !config.fixed() && isForSelf(kind, request)) {
            inMaintenance(() -> countedAsVoter(kind));
        }
    }

    /// Others count this controller as a voter, but its log is closed. On the maintenance thread.
    private void countedAsVoter(RaftMessage kind) {
        QuorumListener told = listener;
        if (told == null || member.server != null || member.closing || member.paused || admission.isFounder()) {
            return;
        }
        if (!opened && !admission.hadLog()) {
            // The directory's id outlives the metadata log where only that was lost, and with it the voter's name.
            if (kind == RaftMessage.HEARTBEAT) {
                admission.lostLog();
                expectLeader();
                openLater();
            }
        } else if (time.nanoseconds() - stragglersUntilNanos >= 0) {
            // It stopped while it was being added, or took itself for removed.
            LOG.info("other voters count on this controller, so it opens its log: {}", member.selfId);
            expectLeader();
            try {
                open(told);
            } catch (IOException e) {
                faults.handle("opening the metadata log", e);
            }
        }
    }

    private boolean isForSelf(RaftMessage kind, ByteBuffer request) {
        try {
            RaftRpcRequestProto header = kind == RaftMessage.VOTE
                    ? RaftBytes.parse(RequestVoteRequestProto.parser(), request).getServerRequest()
                    : RaftBytes.parse(AppendEntriesRequestProto.parser(), request)
                            .getServerRequest();
            return header.getReplyId().equals(member.selfId.toByteString())
                    && header.getRaftGroupId().getId().equals(member.groupId.toByteString());
        } catch (IOException e) {
            LOG.debug("a message of Raft cannot be read", e);
            return false;
        }
    }

    /// The voters of a log that names none yet. Only the founder of a dynamic quorum is a voter by its own word.
    private List<Voter> firstVoters() {
        if (admission.isFounder() && config.voters().isEmpty()) {
            return List.of(config.self());
        }
        boolean asConfigured = !fixedVoters(config).isEmpty() || admission.isFounder() || !invited;
        return asConfigured ? config.voters() : List.of();
    }

    private void open(QuorumListener toTell) throws IOException {
        opened = true;
        // Also when the log is opened again, a concurrent close either is seen here or waits for this thread.
        whole = false;
        if (member.closing) {
            return;
        }
        var machine = new RatisStateMachine(
                applied,
                snapshots,
                names,
                toTell,
                metrics,
                this::pauseOrFail,
                this::resetChannels,
                this::leaderChanged,
                () -> inMaintenance(this::divisionClosed),
                this::votersNoted);
        member.stateMachine = machine;
        try {
            threads.inOwnThreadGroup(() -> startServer(machine));
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    "the metadata log in " + directory.path() + " cannot be opened: " + e.getMessage(), e);
        }
    }

    private void inMaintenance(Runnable task) {
        try {
            maintenance.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the quorum is closing", e);
        }
    }

    private void startServer(RatisStateMachine machine) throws IOException {
        names.settle();
        snapshots.found(files.check());
        List<Voter> first = firstVoters();
        boolean alone = first.size() == 1 && files.storedVoters().size() <= 1;
        LOG.debug("metadata quorum settings: {}", RatisProperties.settings(config, invited, alone));
        admission.opening();
        RaftServer started = RaftServer.newBuilder()
                .setServerId(member.selfId)
                .setGroup(RaftGroup.valueOf(
                        member.groupId, first.stream().map(RatisQuorum::peer).toList()))
                // The default formats; this takes what is there.
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(machine)
                .setProperties(RatisProperties.of(config, invited, alone))
                .setParameters(TransportRpcType.parameters(transport, addresses, time))
                .setThreadGroup(threads.group())
                .build();
        member.server = started;
        RaftServer.Division own = started.getDivision(member.groupId);
        member.division = own;
        machine.division(own);
        var log = new OwnLog(own, applied, entries, commitMark.read());
        var guarded =
                new GuardedServer(own, log, new LogGuard(log, hazards, directory.path()), admission, names, sealing);
        ((TransportRpc) started.getServerRpc()).guardedBy(guarded);
        started.start();
        names.made();
        directory.markOpened();
        commitMarking.opened(own);
        whole = true;
        member.serving = guarded;
        if (!first.isEmpty()) {
            directory.markVoter(true);
        }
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
            return Optional.ofNullable(dismissed ? null : joinRefusal)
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

    /// This controller requests to become a voter whenever it is none.
    ///
    /// @param lastRefusal empty if there was none
    public void joinsByItself(String lastRefusal) {
        joinRefusal = lastRefusal;
    }

    /// Whether this controller follows the log by fetching it, because it is no voter.
    public boolean isObserver() {
        return !member.isVoter();
    }

    /// What the log had committed when this controller concluded that it was removed; none once that is stored.
    public MetadataPosition committedAsVoter() {
        return removal instanceof UnconfirmedRemoval open ? open.committed() : MetadataPosition.NONE;
    }

    /// An observer has accepted the metadata of a quorum that has a leader and does not list it.
    public void confirmRemoval() {
        inMaintenance(() -> {
            if (retired.isDone() && member.server == null && !member.closing && directory.isVoter()) {
                storeRemoval();
            }
        });
    }

    /// What an observer learned from those it fetches from.
    public void observed(int leaderId, int epoch) {
        reads.observed(leaderId, epoch);
        QuorumListener told = listener;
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

    /// The leader is about to make this controller a voter: open a log for what it will send.
    private CompletableFuture<ByteBuffer> prepareToJoin(ByteBuffer request) {
        var answer = new CompletableFuture<ByteBuffer>();
        inMaintenance(() -> {
            try {
                PeerNote note = PeerNote.decode(request);
                QuorumListener told = listener;
                String key = new Voter(directory.nodeId(), directory.directoryId(), "", 0).key();
                boolean ready = !config.fixed()
                        && note.sender().equals(key)
                        && told != null
                        && !member.closing
                        && !member.paused
                        && !isSuperseded();
                if (ready) {
                    takeKey(key, note.leader());
                    dismissed = false;
                    expectLeader();
                    admission.invited();
                }
                if (ready && member.server == null && told != null) {
                    LOG.info("getting ready to become a voter: {}", member.selfId);
                    open(told);
                }
                answer.complete(
                        ByteBuffer.allocate(1).put((byte) (ready ? 1 : 0)).flip());
            } catch (IOException | RuntimeException e) {
                LOG.warn("this controller cannot become a voter", e);
                if (member.serving == null && !member.paused) {
                    closeLog();
                }
                // The leader would report an exception as a timeout.
                answer.complete(ByteBuffer.allocate(1));
            }
        });
        return answer;
    }

    /// A leader adds no node id that votes, so a key from `controller.quorum.voters` has been removed by now.
    private void takeKey(String key, String leaderKey) throws IOException {
        if (!key.equals(member.selfId.toString())) {
            leaveVoters(leaderKey);
            storeRemoval();
            directory.markFixedKey(false);
            member.selfId = RaftPeerId.valueOf(key);
        }
    }

    /// The leader has removed this voter.
    private CompletableFuture<ByteBuffer> removed(ByteBuffer request) {
        try {
            PeerNote note = PeerNote.decode(request);
            inMaintenance(() -> {
                // The survivor of a recovery has its old key, which the old voters may remove.
                boolean leadsRecovered = state().leading()
                        && !applied.image().history().recovery().isNone();
                if (started
                        && !config.fixed()
                        && !member.closing
                        && !leadsRecovered
                        && note.sender().equals(member.selfId.toString())) {
                    dismissed = true;
                    invited = false;
                    try {
                        leaveVoters(note.leader());
                    } catch (IOException e) {
                        LOG.warn("Could not close the log of this removed voter cause=\"{}\"", e.getMessage());
                    }
                }
            });
            return CompletableFuture.completedFuture(ByteBuffer.allocate(0));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Whether a leader has removed this voter while it ran. It must not join again by itself then.
    public boolean isDismissed() {
        return dismissed && isObserver();
    }

    /// Completes when this controller has ceased to be a voter for the first time since its start.
    public CompletableFuture<Void> whenRetired() {
        return retired.copy();
    }

    @Override
    public boolean hasFixedVoters() {
        return config.fixed();
    }

    /// A voter that was removed while it was down lacks committed entries, so it may not stand for election, which is
    /// how Ratis would find out.
    private boolean stepsAsideAsRemoved() {
        try {
            if (member.serving == null
                    || config.fixed()
                    || invited
                    || !directory.isVoter()
                    || reads.hasLeader()
                    || !admission.isRemoved(reads.memberState())) {
                return false;
            }
            stepAside();
            return true;
        } catch (IOException e) {
            LOG.warn("Could not check whether this voter was removed cause=\"{}\"", e.getMessage());
            return false;
        }
    }

    /// The leader that removed this voter may have another history, unless the voter follows it.
    private void leaveVoters(String leaderKey) throws IOException {
        boolean follows = member.serving instanceof GuardedServer serving
                && serving.guard().isFollowing(leaderKey);
        if (directory.isVoter() && !follows) {
            stepAside();
        } else {
            retire();
        }
    }

    private void stepAside() throws IOException {
        if (member.serving instanceof GuardedServer serving) {
            removal = new UnconfirmedRemoval(serving.guard().beforeRemoval(), time.nanoseconds());
            closeLog();
        }
    }

    private void reopenIfExpired(UnconfirmedRemoval unconfirmed) {
        try {
            if (admission.isRemoved(reads.memberState())) {
                removal = unconfirmed.reportedAt(time.nanoseconds());
            } else if (unconfirmed.hasExpired(time.nanoseconds())) {
                LOG.info("No leader confirms this voter's removal, so it opens its log again voter={}", member.selfId);
                open(Objects.requireNonNull(listener));
            }
        } catch (IOException e) {
            faults.handle("opening the metadata log", e);
        }
    }

    /// On the applying thread.
    private void votersNoted(long term, long index, RaftConfigurationProto voters) {
        try {
            files.sealVoters(term, index, voters);
        } catch (IOException e) {
            pauseOrFail("storing the voters", e);
        }
        inMaintenance(this::votersChanged);
    }

    /// On the maintenance thread.
    private void votersChanged() {
        RaftServer.Division own = member.division;
        if (own == null || member.closing) {
            return;
        }
        boolean isMember = own.getRaftConf().getPeer(member.selfId) != null;
        quorumWatch.votersAre(StoredVoters.mismatch(state().voters(), fixedVoters(config)));
        try {
            if (isMember && own.getRaftConf().getPreviousPeers().isEmpty() && !directory.isVoter()) {
                LOG.info("this controller is a voter now: {}", member.selfId);
                directory.markVoter(true);
            } else if (!isMember
                    && !invited
                    && directory.isVoter()
                    && own.getRaftConf().getPreviousPeers().isEmpty()
                    && own.getInfo().getLastAppliedIndex() >= own.getRaftConf().getLogEntryIndex()) {
                retire();
            }
        } catch (IOException e) {
            faults.handle("storing whether this node is a voter", e);
        }
    }

    /// On the maintenance thread.
    private void divisionClosed() {
        if (member.closing || member.paused || member.division == null) {
            return;
        }
        if (config.fixed()) {
            faults.handle(
                    "metadata quorum",
                    new IllegalStateException(
                            "Ratis closed the metadata group by itself: an entry could not be applied,"
                                    + " or the JVM was paused for very long"));
        } else if (member.isVoter() && member.serving instanceof GuardedServer closed) {
            // Only a leader's response to a vote request says that it was removed, and that leader may be restored.
            removal = new UnconfirmedRemoval(closed.committedAtShutdown(), time.nanoseconds());
            closeLog();
        } else {
            retire();
        }
    }

    /// This node is no voter any more. What it has applied stays, and goes on by fetching; its log stays too, for the
    /// case that it becomes a voter again.
    private void retire() {
        storeRemoval();
        closeLog();
    }

    private void storeRemoval() {
        removal = null;
        try {
            directory.markVoter(false);
        } catch (IOException e) {
            faults.handle("storing that this node is not a voter", e);
        }
    }

    private void closeLog() {
        if (member.server != null) {
            LOG.info("this controller is no longer a voter: {}", member.selfId);
        }
        try {
            if (!stopAndVerify()) {
                return;
            }
        } catch (IOException e) {
            LOG.warn("Could not verify or repair the metadata files of this removed voter", e);
        }
        member.division = null;
        member.stateMachine = null;
        endPause();
        stragglersUntilNanos = time.nanoseconds() + STRAGGLERS_NANOS;
        retired.complete(null);
    }

    /// Stops Ratis, and repairs its files while the metadata in memory still matches them.
    ///
    /// @return false if the quorum is closing, which does both
    private boolean stopAndVerify() throws IOException {
        RaftServer current = member.server;
        RaftLog log = member.log();
        boolean wasWhole = whole;
        // Before the check, so that a concurrent close either is seen here or waits for this thread.
        whole = false;
        if (member.closing) {
            whole = wasWhole;
            return false;
        }
        // The division stays, or this node would fetch entries as an observer, which prevents a repair.
        member.server = null;
        member.serving = null;
        stop(current, log);
        if (listener instanceof QuorumListener notified) {
            notified.onLeadershipLost();
        }
        if (wasWhole && log != null && commitMarking.committed() instanceof CommitMark.Mark mark) {
            var check = new ShutdownCheck(files, snapshots, applied);
            var committed = mark.withEnd(log.getFlushIndex());
            if (!check.sealIfIntact(committed)) {
                check.repair(committed);
            }
        }
        return true;
    }

    private void stop(@Nullable RaftServer current, @Nullable RaftLog log) {
        if (member.stateMachine instanceof RatisStateMachine machine) {
            machine.closing();
        }
        if (log != null) {
            logFileWatch.checkNow(log);
        }
        if (current != null) {
            threads.closeServer(current);
        }
        if (!requests.awaitInstallation()) {
            LOG.warn("a metadata snapshot is still being installed while the log closes");
        }
        logFileWatch.restore();
    }

    @Override
    public QuorumDescription describe() {
        QuorumDescription description = reads.describe();
        return description == null ? MetadataQuorum.super.describe() : description;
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
        return snapshots;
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
            pauseIfWriteFailed();
            raiseStamp();
            if (member.server == null && !member.paused && removal instanceof UnconfirmedRemoval unconfirmed) {
                reopenIfExpired(unconfirmed);
            }
        }
        RaftServer.Division own = member.division;
        RatisStateMachine machine = member.stateMachine;
        if (own == null || machine == null || member.closing) {
            return;
        }
        if (member.paused) {
            resumeIfDue(own);
            return;
        }
        LifeCycle.State state = own.getInfo().getLifeCycleState();
        if (state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION) {
            divisionClosed();
            return;
        }
        if (invited && time.nanoseconds() - invitedNanos >= INVITATION_NANOS) {
            invited = false;
            votersChanged();
            if (member.division == null) {
                return;
            }
        }
        if (stepsAsideAsRemoved()) {
            return;
        }
        if (!commitMarking.advance()) {
            return;
        }
        RaftLog log = member.log();
        if (log != null && logFileWatch.isRestoreDue(log)) {
            restoreLogFile();
        } else {
            snapshotScheduler.snapshotIfDue(machine, logFileWatch.lastLostIndex());
        }
    }

    /// Ratis cannot change to another file while it runs, so it is restarted.
    private void restoreLogFile() {
        try {
            if (stopAndVerify()) {
                open(Objects.requireNonNull(listener));
            }
        } catch (IOException | RuntimeException e) {
            faults.handle("restoring a deleted file of the metadata log", e);
        }
    }

    /// Ends the process, unless the cause is a full disk. Any thread.
    private void pauseOrFail(String where, Throwable cause) {
        if (!FullDisk.isCauseOf(cause)) {
            faults.handle(where, cause);
            return;
        }
        writeFailed = true;
        // The start opens the log on another thread, so the first tick pauses instead.
        if (started) {
            inMaintenance(this::pauseIfWriteFailed);
        }
    }

    private void pauseIfWriteFailed() {
        if (writeFailed) {
            pause();
            writeFailed = false;
        }
    }

    /// Ratis only logs why an election failed.
    private void electionFailed(String where, Throwable cause) {
        inMaintenance(() -> {
            if (fullDisk.lacksSpace()) {
                pause();
            } else {
                faults.handle(where, cause);
            }
        });
    }

    /// The files stay as a crash would leave them: a repair needs space, and the next opening checks them.
    private void pause() {
        RaftServer current = member.server;
        RaftLog log = member.log();
        // Before the check, so that a concurrent close either is seen here or waits for this thread.
        whole = false;
        if (current == null || member.closing) {
            return;
        }
        member.paused = true;
        member.server = null;
        member.serving = null;
        fullDisk.writeFailed(time.nanoseconds());
        if (listener instanceof QuorumListener notified) {
            notified.onLeadershipLost();
            notified.onLeaderChanged(-1);
        }
        stop(current, log);
        appends.abandon();
    }

    private void resumeIfDue(RaftServer.Division stopped) {
        if (!fullDisk.isRetryDue(time.nanoseconds())) {
            return;
        }
        // Before Ratis starts, since a lone voter is elected at once.
        member.paused = false;
        try {
            open(Objects.requireNonNull(listener));
            endPause();
        } catch (IOException | RuntimeException e) {
            if (!FullDisk.isCauseOf(e)) {
                faults.handle("opening the metadata log", e);
            }
            pause();
            member.paused = true;
            member.division = stopped;
            fullDisk.writeFailed(time.nanoseconds());
        }
    }

    private void endPause() {
        member.paused = false;
        fullDisk.ended();
    }

    private void raiseStamp() {
        directory.tryRaiseStamp(applied.image().features().moldauVersion());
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

    /// Ratis' connections back off while a peer is away, and then even vote requests fail at once: without a reset a
    /// returned voter can wait minutes for a leader. It also has names resolved again.
    ///
    /// Runs inside Ratis' lock, just before an election. On another thread it could abort that election's requests.
    private void resetChannels() {
        RaftServer current = member.server;
        RaftServer.Division own = member.division;
        if (current == null || own == null || member.closing) {
            return;
        }
        if (current.getServerRpc() instanceof TransportRpc rpc) {
            for (RaftPeer peer : own.getRaftConf().getAllPeers()) {
                if (!peer.getId().equals(member.selfId)) {
                    rpc.reset(peer.getId());
                }
            }
            metrics.channelsReset();
        }
    }

    // ---- Noticing the end of the leader.

    /// On a thread of Ratis, inside its locks.
    private void leaderChanged() {
        admission.leadershipInDoubt();
        if (member.log() instanceof RaftLog log) {
            logFileWatch.checkNow(log);
        }
        RaftServer.Division own = member.division;
        if (!member.closing
                && own != null
                && own.getRaftConf().getCurrentPeers().size() > 1) {
            leaderWatch.onLeaderChanged();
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
        awaitOpening();
        watching.execute(leaderWatch::close);
        watching.shutdown();
        requests.close();
        RaftServer current = member.server;
        stop(current, log);
        raiseStamp();
        CommitMark.Mark committed = commitMarking.committed();
        if (current != null && whole && log != null && committed != null) {
            sealFiles(committed.withEnd(log.getFlushIndex()));
        }
    }

    private void sealFiles(CommitMark.Mark committed) {
        var check = new ShutdownCheck(files, snapshots, applied);
        try {
            // The maintenance thread may be writing the same snapshot.
            if (!check.sealIfIntact(committed)
                    && maintenance.awaitTermination(OPENING_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                check.repair(committed);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.warn("the commit mark or the last snapshot of the metadata log could not be stored", e);
        }
    }

    /// A log that the maintenance thread is opening must be closed too.
    private void awaitOpening() {
        try {
            if (opened && !whole && !maintenance.awaitTermination(OPENING_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the metadata log is still being opened while the quorum closes");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    RaftServer server() {
        return Objects.requireNonNull(member.server, "not started");
    }
}
