package io.moldau.metadata.quorum.ratis;

import io.moldau.common.FaultHandler;
import io.moldau.common.FullDisk;
import io.moldau.common.time.Time;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.QuorumListener;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops Ratis on this voter's files: when its [VoterRole] says so, around a full disk, and to restore a
/// deleted file.
///
/// After the start it belongs to the quorum's maintenance thread, except for [#close] and where a method says so.
final class RatisLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private static final long OPENING_TIMEOUT_SECONDS = 10;

    /// Decides whether the log is to be open.
    interface Owner {
        /// The voters of a log that names none yet.
        List<Voter> firstVoters();

        /// Whether a leader is about to send the log, so that this voter does not stand early.
        boolean isInvited();

        /// The log has applied a change of the voters.
        void votersChanged();

        /// Ratis has closed the log by itself.
        void divisionClosed();
    }

    private final QuorumParts parts;
    private final Owner owner;
    private final RaftMember member;
    private final QuorumDirectory directory;
    private final Admission admission;
    private final AppliedMetadata applied;
    private final Time time;
    private final FaultHandler faults;
    private final VoteSealing sealing;
    private final PeerAddresses addresses;
    private final RatisRequests requests;
    private final LeaderWatch leaderWatch;
    private final BatchAppends appends;
    private final LogEntries entries;
    private final LogFileWatch logFileWatch;
    private final RaftNames names;
    private final RatisSnapshots snapshots;
    private final CommitMark commitMark;
    private final CommitMarking commitMarking;
    private final RaftFiles files;
    private final FullDiskPause fullDisk;
    private final RatisThreads threads;

    /// The log had all that was committed: the mark may follow it. One that had not must be refused again.
    private volatile boolean whole;

    /// A log has been opened since the start.
    private volatile boolean opened;

    /// The open log has met a full disk.
    private volatile boolean writeFailed;

    RatisLifecycle(
            QuorumParts parts,
            Owner owner,
            VoteSealing sealing,
            VoteMark voteMark,
            PeerAddresses addresses,
            RatisRequests requests,
            LeaderWatch leaderWatch,
            BatchAppends appends,
            LogEntries entries) {
        this.parts = parts;
        this.owner = owner;
        this.member = parts.member();
        this.directory = parts.directory();
        this.admission = parts.admission();
        this.applied = parts.applied();
        this.time = parts.time();
        this.faults = parts.faults();
        this.sealing = sealing;
        this.addresses = addresses;
        this.requests = requests;
        this.leaderWatch = leaderWatch;
        this.appends = appends;
        this.entries = entries;
        this.logFileWatch = new LogFileWatch(directory.path());
        this.names = new RaftNames(
                directory.raftDirectory(),
                directory.groupDirectory(),
                DurableFiles::syncDirectory,
                logFileWatch::follow);
        this.snapshots = new RatisSnapshots(names, directory);
        this.commitMark = directory.commitMark();
        this.commitMarking = new CommitMarking(member, commitMark, directory, faults);
        this.files = new RaftFiles(
                directory.path(),
                directory.groupDirectory(),
                directory.clusterId(),
                directory.directoryId(),
                commitMark,
                voteMark);
        this.fullDisk = new FullDiskPause(parts.hazards(), directory.path(), directory::usableBytes);
        this.threads = new RatisThreads(parts.config().self().nodeId());
    }

    RatisSnapshots snapshots() {
        return snapshots;
    }

    RaftFiles files() {
        return files;
    }

    boolean wasOpened() {
        return opened;
    }

    /// Once a second while Ratis runs.
    void maintain(RatisStateMachine machine, SnapshotScheduler scheduler) {
        if (!commitMarking.advance()) {
            return;
        }
        RaftLog log = member.log();
        if (log != null && logFileWatch.isRestoreDue(log)) {
            restoreLogFile();
        } else {
            scheduler.snapshotIfDue(machine, logFileWatch.lastLostIndex());
        }
    }

    // ---- Starting.

    /// As [#open], but pauses on a full disk. A new log cannot: only a start removes a half-made one.
    void openOrPause() throws IOException {
        boolean exists = directory.wasOpened();
        try {
            open();
        } catch (IOException e) {
            if (!exists || !FullDisk.isCauseOf(e)) {
                throw e;
            }
            member.pausedUnopened = true;
            pauseAfterFailedOpening(null);
        }
    }

    /// Checks the files and starts Ratis.
    void open() throws IOException {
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
                Objects.requireNonNull(member.listener),
                parts.metrics(),
                this::pauseOrFail,
                this::resetChannels,
                this::leaderChanged,
                () -> parts.inMaintenance(owner::divisionClosed),
                this::votersNoted,
                this::votersNotStored);
        member.stateMachine = machine;
        try {
            threads.inOwnThreadGroup(() -> startServer(machine));
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    "the metadata log in " + directory.path() + " cannot be opened: " + e.getMessage(), e);
        }
    }

    private void startServer(RatisStateMachine machine) throws IOException {
        names.settle();
        if (!directory.isVoter()) {
            // The leader that adds it sends the voters.
            files.deleteEmptyVoters();
        }
        snapshots.found(files.check());
        List<Voter> first = owner.firstVoters();
        boolean invited = owner.isInvited();
        boolean alone = first.size() == 1 && files.storedVoters().size() <= 1;
        LOG.debug("metadata quorum settings: {}", RatisProperties.settings(parts.config(), invited, alone));
        admission.opening();
        RaftServer started = RaftServer.newBuilder()
                .setServerId(member.selfId)
                .setGroup(RaftGroup.valueOf(
                        member.groupId, first.stream().map(RatisQuorum::peer).toList()))
                // The default formats; this takes what is there.
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(machine)
                .setProperties(RatisProperties.of(parts.config(), invited, alone))
                .setParameters(TransportRpcType.parameters(sealing, addresses, time))
                .setThreadGroup(threads.group())
                .build();
        member.server = started;
        RaftServer.Division own = started.getDivision(member.groupId);
        member.division = own;
        machine.division(own);
        var log = new OwnLog(own, applied, entries, commitMark.read());
        var guarded = new GuardedServer(
                own,
                log,
                new LogGuard(log, parts.hazards(), directory.path()),
                admission,
                names,
                sealing,
                parts.disk(),
                member.changingVoters::get);
        ((TransportRpc) started.getServerRpc()).guardedBy(guarded);
        started.start();
        names.made();
        directory.markOpened();
        commitMarking.opened(own);
        if (own.getRaftConf().getCurrentPeers().size() != 1) {
            // So that a healthy voter counts from its first response on.
            parts.disk().runNow();
        }
        whole = true;
        member.serving = guarded;
        if (!first.isEmpty()) {
            directory.markVoter(true);
        }
    }

    /// On the applying thread.
    private void votersNoted(long term, long index, RaftConfigurationProto voters) {
        try {
            files.sealVoters(term, index, voters);
        } catch (IOException e) {
            pauseOrFail("storing the voters", e);
        }
        parts.inMaintenance(owner::votersChanged);
        // A voter that joins learns of its leader before it knows that there are several voters.
        watchLeader();
    }

    /// On the applying thread, after Ratis failed to write its file of voters. Writing it again shows the cause.
    private void votersNotStored(long term, long index, RaftConfigurationProto voters) {
        try {
            files.sealVoters(term, index, voters);
            files.restoreVoters();
            // The failure was temporary, but Ratis has stopped.
            pauseSoon();
        } catch (IOException e) {
            pauseOrFail("storing the voters", e);
        }
    }

    /// On a thread of Ratis, inside its locks.
    private void leaderChanged() {
        admission.leadershipInDoubt();
        if (member.log() instanceof RaftLog log) {
            logFileWatch.checkNow(log);
        }
        watchLeader();
    }

    private void watchLeader() {
        RaftServer.Division own = member.division;
        if (!member.closing
                && own != null
                && own.getRaftConf().getCurrentPeers().size() > 1) {
            leaderWatch.onLeaderChanged();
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
            parts.metrics().channelsReset();
        }
    }

    // ---- Stopping.

    /// Stops Ratis, and repairs its files while the metadata in memory still matches them.
    ///
    /// @return false if the quorum is closing, which does both
    boolean stopAndVerify() throws IOException {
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
        if (member.listener instanceof QuorumListener notified) {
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

    /// Ratis cannot change to another file while it runs, so it is restarted.
    private void restoreLogFile() {
        try {
            if (stopAndVerify()) {
                open();
            }
        } catch (IOException | RuntimeException e) {
            faults.handle("restoring a deleted file of the metadata log", e);
        }
    }

    // ---- A full disk.

    /// Ends the process, unless the cause is a full disk. Any thread.
    void pauseOrFail(String where, Throwable cause) {
        if (FullDisk.isCauseOf(cause)) {
            pauseSoon();
        } else {
            faults.handle(where, cause);
        }
    }

    private void pauseSoon() {
        writeFailed = true;
        // The start opens the log on another thread, so the first tick pauses instead.
        if (member.started) {
            parts.inMaintenance(this::pauseIfWriteFailed);
        }
    }

    void pauseIfWriteFailed() {
        if (writeFailed) {
            pause();
            writeFailed = false;
        }
    }

    /// Ratis only logs why an election failed.
    void electionFailed(String where, Throwable cause) {
        parts.inMaintenance(() -> {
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
        if (member.listener instanceof QuorumListener notified) {
            notified.onLeadershipLost();
            notified.onLeaderChanged(-1);
        }
        stop(current, log);
        appends.abandon();
    }

    void resumeIfDue() {
        RaftServer.Division stopped = member.division;
        if (!fullDisk.isRetryDue(time.nanoseconds())) {
            return;
        }
        // Before Ratis starts, since a lone voter is elected at once.
        member.paused = false;
        try {
            open();
            endPause();
        } catch (IOException | RuntimeException e) {
            if (!FullDisk.isCauseOf(e)) {
                faults.handle("opening the metadata log", e);
            }
            pauseAfterFailedOpening(stopped);
        }
    }

    /// @param stopped the division that last ran; the one that failed may not have read its voters
    private void pauseAfterFailedOpening(RaftServer.@Nullable Division stopped) {
        pause();
        member.paused = true;
        member.division = stopped;
        fullDisk.writeFailed(time.nanoseconds());
    }

    void endPause() {
        member.paused = false;
        member.pausedUnopened = false;
        fullDisk.ended();
    }

    // ---- The end.

    /// Stops Ratis for good, after the quorum has begun to close.
    ///
    /// @param log as it was before that
    void close(@Nullable RaftLog log) {
        RaftServer current = member.server;
        stop(current, log);
        raiseStamp();
        CommitMark.Mark committed = commitMarking.committed();
        if (current != null && whole && log != null && committed != null) {
            sealFiles(committed.withEnd(log.getFlushIndex()));
        }
    }

    void raiseStamp() {
        directory.tryRaiseStamp(applied.image().features().moldauVersion());
    }

    private void sealFiles(CommitMark.Mark committed) {
        var check = new ShutdownCheck(files, snapshots, applied);
        try {
            // The maintenance thread may be writing the same snapshot.
            if (!check.sealIfIntact(committed)
                    && parts.maintenance().awaitTermination(OPENING_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                check.repair(committed);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.warn("the commit mark or the last snapshot of the metadata log could not be stored", e);
        }
    }

    /// A log that the maintenance thread is opening must be closed too.
    void awaitOpening() {
        try {
            if (opened && !whole && !parts.maintenance().awaitTermination(OPENING_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the metadata log is still being opened while the quorum closes");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
