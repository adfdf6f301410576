package io.moldau.metadata.quorum.ratis;

import io.moldau.common.FaultHandler;
import io.moldau.common.FullDisk;
import io.moldau.common.MoldauVersion;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission;
import io.moldau.metadata.quorum.transport.RaftMessage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens and closes the log as this controller becomes a voter or ceases to be one.
///
/// After the start its state changes on the quorum's maintenance thread. Messages and questions come on any.
final class VoterRole implements RatisLifecycle.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    /// Longer than a leader waits for a new voter to catch up, see `raft.server.staging.timeout`.
    private static final long INVITATION_NANOS = TimeUnit.SECONDS.toNanos(40);

    private static final long STRAGGLERS_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final QuorumParts parts;
    private final RatisQuorumConfig config;
    private final QuorumDirectory directory;
    private final RaftMember member;
    private final Admission admission;
    private final Time time;
    private final FaultHandler faults;
    private final QuorumReads reads;
    private final QuorumWatch quorumWatch;
    private final RatisLifecycle lifecycle;
    private final CompletableFuture<Void> retired = new CompletableFuture<>();

    /// A leader has removed this voter while it ran, and has not invited it since.
    private volatile boolean dismissed;

    private volatile @Nullable UnconfirmedRemoval removal;

    /// A leader that removed this node may invite it again before it has seen its removal: it stays until it is sure
    /// that nothing comes of the invitation.
    private boolean invited;

    private long invitedNanos;

    /// Until then, messages to this voter were sent before its removal.
    private long stragglersUntilNanos;

    /// @param lifecycleOf makes the lifecycle that reports to this role
    VoterRole(
            QuorumParts parts,
            QuorumReads reads,
            QuorumWatch quorumWatch,
            Function<RatisLifecycle.Owner, RatisLifecycle> lifecycleOf) {
        this.parts = parts;
        this.config = parts.config();
        this.directory = parts.directory();
        this.member = parts.member();
        this.admission = parts.admission();
        this.time = parts.time();
        this.faults = parts.faults();
        this.reads = reads;
        this.quorumWatch = quorumWatch;
        this.stragglersUntilNanos = time.nanoseconds();
        this.lifecycle = lifecycleOf.apply(this);
    }

    RatisLifecycle lifecycle() {
        return lifecycle;
    }

    /// Once a second while Ratis runs.
    ///
    /// @return false if it has closed the log
    boolean maintain() {
        if (invited && time.nanoseconds() - invitedNanos >= INVITATION_NANOS) {
            invited = false;
            votersChanged();
            if (member.division == null) {
                return false;
            }
        }
        return !stepsAsideAsRemoved();
    }

    // ---- The start.

    /// Ratis would go by the stored voters in silence, and those of the new list could elect each other.
    void checkStoredVoters() throws IOException {
        boolean early = !config.fixed() && directory.isVoter() && !directory.isAtLeast(MoldauVersion.LEVEL_2);
        Optional<String> mismatch = early
                ? StoredVoters.tooEarlyToConvert(
                        lifecycle.files().storedVoters(), config.self().nodeId())
                : StoredVoters.mismatch(lifecycle.files().storedVoters(), parts.fixedVoters());
        if (mismatch.isPresent()) {
            throw new IOException(mismatch.get() + " The log in " + directory.path() + " is unchanged.");
        }
        if (config.fixed()) {
            directory.markFixedKey(true);
        }
    }

    void openAtStart() throws IOException {
        // A lone voter elects itself without a message that could be held back, so its log stays closed while it waits.
        boolean opens = admission.isWaiting()
                ? admission.isRecovering() || parts.fixedVoters().size() > 1
                : admission.isFounder() || !config.voters().isEmpty() || directory.isVoter();
        if (!opens) {
            LOG.info("this controller is not a voter yet: {}", member.selfId);
        } else {
            // Ratis registers a bean for JMX on its way to start, which sets up the whole platform bean server: a good
            // part of the start, spent on another thread.
            var beans = new Thread(ManagementFactory::getPlatformMBeanServer, "platform-mbean-server");
            beans.setDaemon(true);
            beans.start();
            if (admission.isRecovering() && parts.fixedVoters().isEmpty()) {
                expectLeader();
            }
            lifecycle.openOrPause();
        }
    }

    /// On the maintenance thread.
    void openLater() {
        if (member.server == null && !lifecycle.wasOpened() && !member.closing) {
            try {
                lifecycle.open();
            } catch (IOException e) {
                faults.handle("opening the metadata log", e);
            }
        }
    }

    private void expectLeader() {
        invited = true;
        invitedNanos = time.nanoseconds();
    }

    @Override
    public boolean isInvited() {
        return invited;
    }

    /// Only the founder of a dynamic quorum is a voter by its own word.
    @Override
    public List<Voter> firstVoters() {
        if (admission.isFounder() && config.voters().isEmpty()) {
            return List.of(config.self());
        }
        boolean asConfigured = !parts.fixedVoters().isEmpty() || admission.isFounder() || !invited;
        return asConfigured ? config.voters() : List.of();
    }

    // ---- Joining.

    /// A message of Raft has come while no log is open. On a network thread.
    void unserved(RaftMessage kind, ByteBuffer request) {
        admission.addressedAsVoter();
        boolean needed = kind == RaftMessage.HEARTBEAT || (kind == RaftMessage.VOTE && !reads.hasLeader());
        if (needed && member.started && !config.fixed() && isForSelf(kind, request)) {
            parts.inMaintenance(() -> countedAsVoter(kind));
        }
    }

    /// Others count this controller as a voter, but its log is closed. On the maintenance thread.
    private void countedAsVoter(RaftMessage kind) {
        if (member.server != null || member.closing || member.paused || admission.isFounder()) {
            return;
        }
        if (!lifecycle.wasOpened() && !admission.hadLog()) {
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
                lifecycle.openOrPause();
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

    /// The leader is about to make this controller a voter: open a log for what it will send.
    CompletableFuture<ByteBuffer> prepareToJoin(ByteBuffer request) {
        var answer = new CompletableFuture<ByteBuffer>();
        parts.inMaintenance(() -> {
            try {
                PeerNote note = PeerNote.decode(request);
                String key = new Voter(directory.nodeId(), directory.directoryId(), "", 0).key();
                boolean ready = !config.fixed()
                        && note.sender().equals(key)
                        && member.listener != null
                        && !member.closing
                        && !member.paused
                        && !admission.isSuperseded();
                if (ready) {
                    takeKey(key, note.leader());
                    dismissed = false;
                    expectLeader();
                    admission.invited();
                }
                if (ready && member.server == null) {
                    LOG.info("getting ready to become a voter: {}", member.selfId);
                    lifecycle.open();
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

    @Override
    public void votersChanged() {
        RaftServer.Division own = member.division;
        if (own == null || member.closing) {
            return;
        }
        boolean isMember = own.getRaftConf().getPeer(member.selfId) != null;
        quorumWatch.votersAre(StoredVoters.mismatch(reads.state().voters(), parts.fixedVoters()));
        if (isMember && own.getRaftConf().getPreviousPeers().isEmpty() && !directory.isVoter()) {
            LOG.info("this controller is a voter now: {}", member.selfId);
            markVoter(true);
        } else if (!isMember
                && !invited
                && directory.isVoter()
                && own.getRaftConf().getPreviousPeers().isEmpty()
                && own.getInfo().getLastAppliedIndex() >= own.getRaftConf().getLogEntryIndex()) {
            retire();
        }
    }

    /// Once a second.
    void retryVoterMark() {
        markVoter(directory.isVoter());
    }

    /// A full disk only delays the write. A voter pauses meanwhile, since its next start might not open the log.
    private void markVoter(boolean voter) {
        try {
            directory.markVoter(voter);
        } catch (IOException e) {
            if (!voter && FullDisk.isCauseOf(e)) {
                LOG.debug("No space to store that this node is not a voter", e);
            } else {
                lifecycle.pauseOrFail("storing whether this node is a voter", e);
            }
        }
    }

    // ---- Leaving.

    /// The leader has removed this voter.
    CompletableFuture<ByteBuffer> removed(ByteBuffer request) {
        try {
            PeerNote note = PeerNote.decode(request);
            parts.inMaintenance(() -> {
                // The survivor of a recovery has its old key, which the old voters may remove.
                boolean leadsRecovered = reads.state().leading()
                        && !parts.applied().image().history().recovery().isNone();
                if (member.started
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

    void reopenIfExpired() {
        if (member.server != null || member.paused || !(removal instanceof UnconfirmedRemoval unconfirmed)) {
            return;
        }
        try {
            if (admission.isRemoved(reads.memberState())) {
                removal = unconfirmed.reportedAt(time.nanoseconds());
            } else if (unconfirmed.hasExpired(time.nanoseconds())) {
                LOG.info("No leader confirms this voter's removal, so it opens its log again voter={}", member.selfId);
                lifecycle.openOrPause();
            }
        } catch (IOException e) {
            faults.handle("opening the metadata log", e);
        }
    }

    @Override
    public void divisionClosed() {
        // A start that fails may still pause. After one that succeeds, the first tick finds the closed division.
        if (!member.started || member.closing || member.paused || member.division == null) {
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
        markVoter(false);
    }

    private void closeLog() {
        if (member.server != null) {
            LOG.info("this controller is no longer a voter: {}", member.selfId);
        }
        try {
            if (!lifecycle.stopAndVerify()) {
                return;
            }
        } catch (IOException e) {
            LOG.warn("Could not verify or repair the metadata files of this removed voter", e);
        }
        member.division = null;
        member.stateMachine = null;
        lifecycle.endPause();
        stragglersUntilNanos = time.nanoseconds() + STRAGGLERS_NANOS;
        retired.complete(null);
    }

    CompletableFuture<Void> whenRetired() {
        return retired.copy();
    }

    boolean isDismissed() {
        return dismissed && !member.isVoter();
    }

    void confirmRemoval() {
        parts.inMaintenance(() -> {
            if (retired.isDone() && member.server == null && !member.closing && directory.isVoter()) {
                storeRemoval();
            }
        });
    }

    MetadataPosition committedAsVoter() {
        return removal instanceof UnconfirmedRemoval open ? open.committed() : MetadataPosition.NONE;
    }
}
