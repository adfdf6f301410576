package io.moldau.broker.replica;

import io.moldau.broker.config.TierSettings;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.FaultHandler;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.log.AppendOutcome;
import io.moldau.log.LogView;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.Rejection;
import io.moldau.log.producer.TransactionTerms;
import io.moldau.log.producer.VerificationGuard;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.protocol.BufferRecords;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A replica of one partition on this node: its log, its role, and who waits for it.
///
/// Every mutation (role, append, truncation, high watermark) happens inside the mailbox, on whichever thread brings
/// it, mostly the event loop that read the request. Reads take no lock: they look at what the mailbox has
/// published.
///
/// This class keeps the role, the mailbox, the high watermark and the waits. [LeaderAppends],
/// [FollowerAppends], [PartitionReads], [IsrUpdates] and [PartitionFlushes] do the rest; other classes go
/// through this one.
public final class Partition {

    /// What this replica is in one leader epoch.
    sealed interface Role {
        int leaderEpoch();

        int leaderId();

        record Leader(LeaderState state, int leaderEpoch, int leaderId) implements Role {}

        record Follower(int leaderEpoch, int leaderId) implements Role {}
    }

    /// What all partitions of a node share.
    ///
    /// @param onStorageFailure told when the disk under a partition's log failed
    /// @param withoutReplica producers that came before this node had the partition they wanted
    /// @param balanceThrottle of what is fetched for replicas that the balancer is adding
    /// @param writers by log directory; empty if there is only one
    record Services(
            int localId,
            Time time,
            TailCache tails,
            FaultHandler faults,
            Consumer<StorageException> onStorageFailure,
            Replication replication,
            ReplicaMetrics metrics,
            RefusedProducers withoutReplica,
            RejectedSequences rejectedSequences,
            ReplicationThrottle balanceThrottle,
            AtomicReference<RemoteLog> remote,
            Map<Path, DirectoryWriters> writers) {}

    private static final PartitionWatcher[] NO_WATCHERS = {};

    /// Long enough to find the gap between two appends of a busy partition.
    private static final int TRIES_TO_PAUSE = 100_000;

    final TopicIdPartition id;
    private final PartitionLog log;
    private final TopicTraffic traffic;

    final Services services;
    final Mailbox mailbox;
    final LeaderAppends leaderAppends;
    final FollowerAppends followerAppends;
    final PartitionReads reads;
    final IsrUpdates isr;
    final PartitionFlushes flushes;

    private volatile Role role = new Role.Follower(-1, -1);
    private volatile TopicSettings settings;
    private volatile long highWatermark;
    private final AtomicLong committedTruncations = new AtomicLong();

    /// Guarded by `watcherLock`, read without it.
    private volatile PartitionWatcher[] watchers = NO_WATCHERS;

    private final Object watcherLock = new Object();

    /// The current leadership of this node, or its last one. Written inside the mailbox.
    private volatile Leadership leadership = Leadership.unknown();

    private volatile boolean retired;
    private volatile boolean soleReplica;

    /// The election that waits for the tier, a missed deletion or an fsync. Written inside the mailbox.
    volatile @Nullable PartitionRegistration deferredElection;

    /// That election, if the tier could not be read for it.
    volatile @Nullable PartitionRegistration blockedElection;

    /// Known once the store has been asked, which only a conflict causes.
    volatile PartitionTier.@Nullable Gap gapAtTierEnd;

    /// The last leader epoch in which this replica or its leader found no later pieces in the store, or -1.
    volatile int tierCheckedEpoch = -1;

    /// The leader epoch in which the controller has reset the [FormerTier], or -1.
    volatile int tierResetEpoch = -1;

    final TierHandover handover = new TierHandover();

    /// Owned by the mailbox: the last leader epoch in which this replica followed outside the ISR.
    int outOfSyncEpoch = -1;

    final AtomicBoolean restartingAtTier = new AtomicBoolean();

    /// Owned by the mailbox: the leader epoch for which [MissedDeletion] has run.
    int deletionAppliedEpoch = -1;

    /// Owned by the mailbox: the most that `min.insync.replicas` can ask for.
    private int countedReplicas = Integer.MAX_VALUE;

    Partition(TopicIdPartition id, PartitionLog log, TopicSettings settings, Services services) {
        this.id = id;
        this.log = log;
        this.settings = settings;
        this.services = services;
        this.traffic = services.metrics().topic(id.topic());
        this.mailbox = new Mailbox(
                services.faults(),
                services.writers().isEmpty()
                        ? null
                        : () -> Objects.requireNonNull(services.writers().get(log.logDir())));
        log.deferFlushes();
        LogView view = log.view();
        this.highWatermark = Math.clamp(log.highWatermark(), view.logStartOffset(), view.logEndOffset());
        this.leaderAppends = new LeaderAppends(this);
        this.followerAppends = new FollowerAppends(this);
        this.reads = new PartitionReads(this);
        this.isr = new IsrUpdates(this);
        this.flushes = new PartitionFlushes(this);
    }

    public TopicPartition topicPartition() {
        return id.topicPartition();
    }

    public Uuid topicId() {
        return id.topicId();
    }

    public PartitionLog log() {
        return log;
    }

    /// Threads that may wait for an fsync in this partition's log directory. A slow disk holds up only its own.
    public Executor diskThreads() {
        return services.replication().flushers().apply(log.logDir());
    }

    public TopicSettings settings() {
        return settings;
    }

    /// Where what goes in and out of the topic is counted.
    public TopicTraffic traffic() {
        return traffic;
    }

    /// How many requests wait for the high watermark.
    public int waitCount() {
        return leadership.highWaits.size();
    }

    public boolean isLeader() {
        return role instanceof Role.Leader;
    }

    public int leaderEpoch() {
        return role.leaderEpoch();
    }

    /// Whether this node leads, and neither another replica nor a tier can have its records.
    public boolean isOnlyCopy() {
        return soleReplica && isLeader() && !settings.tier().enabled();
    }

    /// The broker that leads, -1 if none does or this node does not know.
    public int leaderId() {
        return role.leaderId();
    }

    /// Of the whole log, with its tier. A lower bound while [PartitionTier#isStartUnknown].
    public long logStartOffset() {
        long local = log.view().logStartOffset();
        TierSettings tiered = settings.tier();
        if (!tiered.enabled()) {
            return local;
        }
        TierPointer tier = tiered.pointer(topicPartition().partition());
        return tier.hasRecords() || PartitionTier.mayBeRestored(tier, leaderEpoch())
                ? tier.startOffset()
                : Math.max(local, tier.startOffset());
    }

    public PartitionTier tier() {
        return new PartitionTier(this);
    }

    /// Closes the active segment unless it is empty or the mailbox stays busy. Waits for the disk.
    public void rollSegment() {
        whilePaused(() -> {
            log.roll();
            return true;
        });
    }

    public long logEndOffset() {
        return log.view().logEndOffset();
    }

    public long highWatermark() {
        return highWatermark;
    }

    /// The offset below which the records that this node's log held as the leader in `leaderEpoch` are committed; -1 if
    /// that is no longer known. Acknowledgements use this and not [#highWatermark], which after a change of leader
    /// counts the new leader's records at the same offsets.
    public long highWatermarkIn(int leaderEpoch) {
        Leadership current = leadership;
        return current.includes(leaderEpoch) ? current.committedUpTo(highWatermark) : -1L;
    }

    public long lastStableOffset() {
        long committed = highWatermark;
        return log.view().lastStableOffset(committed);
    }

    // --- role ---

    Role role() {
        return role;
    }

    Leadership leadership() {
        return leadership;
    }

    /// Whether the replica has left this node, or its disk has failed. Another object takes its place if it returns.
    public boolean isRetired() {
        return retired;
    }

    /// This node leads in the registration's leader epoch.
    void becomeLeader(PartitionRegistration registration, TopicSettings topicSettings) {
        mailbox.change(() -> lead(registration, topicSettings));
    }

    void resumeElection() {
        mailbox.submit(() -> {
            PartitionRegistration elected = deferredElection;
            if (elected != null) {
                lead(elected, settings);
            }
        });
    }

    /// Inside the mailbox.
    private void lead(PartitionRegistration registration, TopicSettings topicSettings) {
        if (registration.leaderEpoch() < role.leaderEpoch()) {
            return;
        }
        settings = topicSettings;
        soleReplica = registration.replicas().size() == 1;
        countedReplicas = registration.placed().countedReplicas(registration.replicas(), registration.addingReplicas());
        handover.update(
                registration.addingReplicas(), registration.removingReplicas().contains(services.localId()));
        flushes.flushIfDue();
        long now = services.time().nanoseconds();
        if (role instanceof Role.Leader(LeaderState state, int epoch, int leader)
                && epoch == registration.leaderEpoch()) {
            raise(state.onRegistration(
                    registration.partitionEpoch(), registration.replicas(), registration.isr(), now));
            state.onAbsent(registration.partitionEpoch(), registration.absent());
            raise(state.onMinInsyncReplicas(minInsyncReplicas()));
            raise(state.onDurable(flushes.durableEnd()));
            isr.proposeExpansion(state);
        } else {
            if (defersElection(registration)) {
                return;
            }
            deferredElection = null;
            followerAppends.beginLeading();
            if (registration.history().renamedEpoch() > 0) {
                log.restartSequencesAt(
                        registration.history().renamedEpoch(),
                        registration.history().deletedMs());
            }
            log.beginEpoch(registration.leaderEpoch());
            if (registration.replicas().size() > 1 && !prepareToCommitInherited(registration)) {
                follow(registration.leaderEpoch(), PartitionRegistration.NO_LEADER, Errors.NOT_LEADER_OR_FOLLOWER);
                return;
            }
            var state = new LeaderState(
                    services.localId(),
                    registration.leaderEpoch(),
                    registration.partitionEpoch(),
                    registration.replicas(),
                    registration.isr(),
                    minInsyncReplicas(),
                    log.view().logEndOffset(),
                    flushes.durableEnd(),
                    highWatermark,
                    now);
            state.onAbsent(registration.partitionEpoch(), registration.absent());
            if (leadership.hasEnded()) {
                leadership = new Leadership(registration.leaderEpoch());
            }
            if (registration.leaderEpoch() > 0 && (!soleReplica || followsAnotherBroker())) {
                leaderAppends.order.leadsAfterAnotherBroker();
            }
            role = new Role.Leader(state, registration.leaderEpoch(), services.localId());
            raise(state.highWatermark());
        }
        flushes.forceIfWanted();
        changed(0);
        completeWaits();
        completeLowWaits();
    }

    private boolean followsAnotherBroker() {
        return role instanceof Role.Follower follower && follower.leaderId() != PartitionRegistration.NO_LEADER;
    }

    /// Inside the mailbox: starts the next step that the log needs before it may lead, if there is one.
    private boolean defersElection(PartitionRegistration elected) {
        if (MissedDeletion.isPending(this, elected)) {
            defer(elected);
            MissedDeletion.apply(this);
        } else if (settings.tier().enabled() && tier().defersElection(elected.leaderEpoch())) {
            defer(elected);
        } else if (FormerTier.needsReset(this, elected.leaderEpoch())) {
            defer(elected);
            FormerTier.reset(this, elected.leaderEpoch());
        } else if (flushes.mustFlushBeforeLeading(elected)) {
            defer(elected);
            flushes.flushAndResumeElection();
        } else {
            return false;
        }
        return true;
    }

    private void defer(PartitionRegistration elected) {
        follow(elected.leaderEpoch(), PartitionRegistration.NO_LEADER, Errors.NOT_LEADER_OR_FOLLOWER);
        deferredElection = elected;
    }

    /// A replica outside the ISR may have other records of a later epoch at the offsets that this leader inherits.
    /// An election by reported logs prefers those unless this log shows the epoch that committed its own.
    ///
    /// @return false if the disk has failed
    private boolean prepareToCommitInherited(PartitionRegistration registration) {
        try {
            // After an unclean election, a leader in between may have lacked even the committed records.
            if (highWatermark < log.view().logEndOffset()
                    || registration.leaderRecoveryState() == LeaderRecoveryState.RECOVERING) {
                log.saveLedEpoch(registration.leaderEpoch());
            }
            return true;
        } catch (StorageException e) {
            services.onStorageFailure().accept(e);
            return false;
        }
    }

    private int minInsyncReplicas() {
        return Math.min(settings.minInsyncReplicas(), countedReplicas);
    }

    /// Another node leads, or nobody.
    void becomeFollower(PartitionRegistration registration, TopicSettings topicSettings) {
        mailbox.change(() -> {
            if (registration.leaderEpoch() < role.leaderEpoch()) {
                return;
            }
            settings = topicSettings;
            followerAppends.onRegistration(registration);
            tier().onFollowing(registration);
            if (role instanceof Role.Follower(int epoch, int leader)
                    && epoch == registration.leaderEpoch()
                    && leader == registration.leader()) {
                return;
            }
            follow(registration.leaderEpoch(), registration.leader(), Errors.NOT_LEADER_OR_FOLLOWER);
        });
    }

    /// The partition leaves this node; what still holds this object is told that it does not lead.
    ///
    /// @param reason what those are told who wait for a watermark
    void retire(Errors reason) {
        retired = true;
        mailbox.submit(() -> follow(role.leaderEpoch(), PartitionRegistration.NO_LEADER, reason));
    }

    /// Inside the mailbox.
    private void follow(int leaderEpoch, int leader, Errors reason) {
        deferredElection = null;
        handover.end();
        followerAppends.beginFollowing(leaderEpoch, leader);
        role = new Role.Follower(leaderEpoch, leader);
        if (!leadership.hasEnded()) {
            leadership.end(highWatermark);
        }
        reads.clearTail();
        failWaits(leadership, reason);
        changed(0);
    }

    void updateSettings(TopicSettings topicSettings) {
        mailbox.change(() -> {
            long start = logStartOffset();
            if (settings.tier().enabled() && !topicSettings.tier().enabled()) {
                // An election may wait for the store. This runs after the change.
                resumeElection();
            }
            settings = topicSettings;
            log.updateConfig(topicSettings.log());
            if (logStartOffset() != start) {
                changed(0);
                completeLowWaits();
            }
            if (role instanceof Role.Leader(LeaderState state, int epoch, int leader)) {
                raise(state.onMinInsyncReplicas(minInsyncReplicas()), true);
                raise(state.onDurable(flushes.durableEnd()), true);
            }
            flushes.forceIfWanted();
        });
    }

    // --- append ---

    /// Appends batches of one producer request or coordinator write. The bytes are stamped in place and must not be
    /// changed afterwards; they are lent until the callback runs.
    public void appendAsLeader(BufferRecords records, AppendTerms terms, AppendCallback callback) {
        leaderAppends.appendAsLeader(records, terms, callback);
    }

    /// Takes note of a client's records that were refused before they reached the log.
    ///
    /// @return the outcome for the client
    public AppendOutcome refuse(BufferRecords records, Rejection rejection) {
        return leaderAppends.refuse(records, rejection);
    }

    /// Runs a short step that takes the log's lock, and passes its result on. Code that holds it over an fsync
    /// is inside the mailbox, so the step is left to that thread and the caller does not wait. With several log
    /// directories it runs on a writer, since any holder of the lock can hang with its disk.
    public <T> void withoutWaiting(Supplier<T> step, Consumer<T> then) {
        if (!mailbox.tryEnterToWrite()) {
            mailbox.write(() -> then.accept(step.get()));
            return;
        }
        T result;
        try {
            result = step.get();
        } finally {
            mailbox.exit();
        }
        then.accept(result);
    }

    /// Runs a step that holds the log's lock over an fsync, on this thread and inside the mailbox: appends queue up
    /// meanwhile, and no event loop waits for the lock.
    ///
    /// @return null if the mailbox was never free; nothing has been done then
    <T> @Nullable T whilePaused(Supplier<@Nullable T> step) {
        for (int tries = 0; tries < TRIES_TO_PAUSE; tries++) {
            if (mailbox.tryEnter()) {
                try {
                    return step.get();
                } finally {
                    mailbox.exit();
                }
            }
            Thread.onSpinWait();
        }
        return null;
    }

    /// An append that waited for something, with its turn.
    ///
    /// @param records lent until the callback runs
    public record QueuedAppend(BufferRecords records, AppendTerms terms, AppendCallback callback) {}

    /// Appends what `next` gives, one after the other and with nothing of others in between, until it gives null.
    public void appendQueued(Supplier<@Nullable QueuedAppend> next) {
        leaderAppends.appendQueued(next);
    }

    /// Records of the producer were refused before they came here, for a reason that passes: see [BatchOrder].
    public void producerRefused(ByteBuffer batches, Errors error) {
        leaderAppends.producerRefused(batches, error);
    }

    /// Says that the transaction coordinator is going to be asked about a transaction of the producer.
    ///
    /// @param sequence the first one of the batch that is to come, -1 if it has none
    /// @return null if it need not be asked: the transaction is open here
    /// @throws ApiException with the error for the client
    public @Nullable VerificationGuard beginVerification(
            long producerId, short epoch, int sequence, TransactionTerms transaction) {
        return leaderAppends.beginVerification(producerId, epoch, sequence, transaction);
    }

    // --- durability and the high watermark ---

    /// Whether `flush.messages` has made an fsync of records below the offset due, and it is not done yet.
    public boolean awaitsFlush(long endOffset) {
        return flushes.awaitsFlush(endOffset);
    }

    /// Inside the mailbox: the high watermark rises, never falls.
    void raise(long to) {
        isr.stateChanged();
        if (to > highWatermark) {
            highWatermark = to;
            log.setHighWatermark(to);
        }
    }

    /// Inside the mailbox: [#raise(long)], and whoever waits for it is told if it rose.
    void raise(long to, boolean tell) {
        long before = highWatermark;
        raise(to);
        if (tell && highWatermark != before) {
            for (PartitionWatcher watcher : watchers) {
                watcher.highWatermarkRose();
            }
            completeWaits();
        }
    }

    void followerMovedBack() {
        for (PartitionWatcher watcher : watchers) {
            watcher.followerMovedBack();
        }
    }

    /// Inside the mailbox, after a truncation: the only time that the high watermark falls.
    void resetHighWatermark() {
        LogView view = log.view();
        if (view.logEndOffset() < highWatermark || view.logEndOffset() == view.logStartOffset()) {
            committedTruncations.incrementAndGet();
        }
        highWatermark = log.highWatermark();
    }

    /// Changes whenever records below the high watermark may have been replaced, as after an unclean election.
    public long committedTruncations() {
        return committedTruncations.get();
    }

    // --- as the leader of followers ---

    /// What a follower says of itself in a fetch.
    ///
    /// @param offset it asks for what comes from here on: it has everything below
    /// @param startOffset where its log begins
    public record FollowerFetch(
            int brokerId,
            long brokerEpoch,
            long offset,
            long startOffset,
            int currentLeaderEpoch,
            int lastFetchedEpoch) {

        /// In place of `lastFetchedEpoch`: the follower reads a batch to compare it, and confirms nothing.
        public static final int COMPARING = -2;
    }

    /// A follower fetches: its position is noted, if its log agrees with this one up to there, and
    /// the high watermark follows. Reads up to the end of the log.
    public PartitionRead readAsFollower(FollowerFetch fetch, int maxBytes, boolean atLeastOne) {
        return reads.readAsFollower(fetch, maxBytes, atLeastOne);
    }

    /// Time has passed, or brokers have changed: followers that lag too long are proposed to leave the ISR, and those
    /// that have caught up to join it.
    public void checkFollowers() {
        isr.checkFollowers();
    }

    void checkFollowers(Set<TopicPartition> unsettled) {
        isr.checkFollowers(unsettled);
    }

    /// The controller took the proposal made in this leader epoch.
    public void isrAccepted(int leaderEpoch, int partitionEpoch, List<Integer> members) {
        isr.isrAccepted(leaderEpoch, partitionEpoch, members);
    }

    /// The controller has refused the proposal made in this leader epoch on this partition epoch.
    public void isrRejected(int leaderEpoch, int basePartitionEpoch) {
        isr.isrRejected(leaderEpoch, basePartitionEpoch);
    }

    /// What this node knows of the partition as its leader; null if it does not lead. To look at, from any thread: a
    /// moment later it may be otherwise.
    public @Nullable LeaderState leaderState() {
        return role instanceof Role.Leader(LeaderState state, int epoch, int leader) ? state : null;
    }

    /// Whether this node leads and as many replicas are in sync as `min.insync.replicas` wants.
    public boolean hasEnoughInSync() {
        return role instanceof Role.Leader(LeaderState state, int epoch, int leader) && state.hasEnoughInSync();
    }

    /// Whether this node leads and does not know yet that all is committed what it had when it began to: its high
    /// watermark may be below what the leader before has told (KIP-207).
    public boolean highWatermarkLags() {
        return role instanceof Role.Leader(LeaderState state, int epoch, int leader)
                && highWatermark < state.epochStartOffset();
    }

    // --- as a follower ---

    /// Where this replica has to fetch from under that term.
    public void positionAsFollower(FollowerTerm term, FollowerCallback callback) {
        followerAppends.positionAsFollower(term, callback);
    }

    /// Appends batches the leader of that term answered to a fetch at `fetchOffset`, as they are,
    /// and moves the high watermark to the leader's, as far as the log reaches.
    ///
    /// Does not append if the log does not end at `fetchOffset`. The bytes are lent until the callback runs.
    public void appendAsFollower(
            FollowerTerm term,
            long fetchOffset,
            BufferRecords records,
            long leaderHighWatermark,
            FollowerCallback callback) {
        followerAppends.appendAsFollower(term, fetchOffset, records, leaderHighWatermark, callback);
    }

    /// Whether this replica has had every record that was committed when it last heard from its leader.
    boolean hasCaughtUp() {
        return followerAppends.hasCaughtUp();
    }

    /// Whether this replica, which is behind, must not fetch now (KIP-73).
    public boolean isFetchThrottled() {
        return followerAppends.isFetchThrottled();
    }

    /// When a replica that must not fetch now may again, unless others of this node fetch until then.
    public long throttleOpensNanos() {
        return followerAppends.throttleOpensNanos();
    }

    /// Deletes what the leader of that term has deleted; does nothing where this replica does not
    /// follow it any more, or does not know yet that all of that is committed. Durable, so never on
    /// an event loop and not inside the mailbox.
    public void followLogStart(FollowerTerm term, long leaderStartOffset) {
        followerAppends.followLogStart(term, leaderStartOffset);
    }

    /// Cuts the log at `offset`, because the leader of that term has something else from there on. Waits for the
    /// disk.
    public void truncateAsFollower(FollowerTerm term, long offset, FollowerCallback callback) {
        truncateAsFollower(term, offset, offset, callback);
    }

    /// The same, where the leader has confirmed the records below `confirmedEnd`, so that they need no copy.
    public void truncateAsFollower(FollowerTerm term, long offset, long confirmedEnd, FollowerCallback callback) {
        followerAppends.truncateAsFollower(term, offset, confirmedEnd, callback);
    }

    /// The leader has dropped tombstones or markers below that offset, and this log ends before it. Waits for the disk.
    public void followExpiry(FollowerTerm term, long expiredBelow, FollowerCallback callback) {
        followerAppends.followExpiry(term, expiredBelow, callback);
    }

    /// Truncates the log at `offset`, from where it holds records of another history of the metadata than the leader's.
    /// Any of them may have been acknowledged there, so all are kept in a copy. Waits for the disk.
    public void truncateOtherHistory(FollowerTerm term, long offset, FollowerCallback callback) {
        followerAppends.truncateOtherHistory(term, offset, callback);
    }

    /// Throws everything away and begins at `offset`, because the leader of that term has nothing that this log
    /// could be continued with. Waits for the disk.
    public void startAgainAsFollower(FollowerTerm term, long offset, FollowerCallback callback) {
        followerAppends.startAgainAsFollower(term, offset, callback);
    }

    // --- read ---

    /// [PartitionLog#expiredBelow] if a follower at that offset may lack tombstones below it, else 0. An offset above
    /// the log end is left over from a copy that was elected before it was complete.
    public long expiredBelowFor(long fetchOffset) {
        long expired = log().expiredBelow();
        return fetchOffset < expired && expired <= logEndOffset() ? expired : 0;
    }

    /// Whether bytes at this offset were appended so lately that reading them will not wait for the disk.
    public boolean isHot(long offset) {
        return reads.isHot(offset);
    }

    /// Reads batches from the one that holds `offset` on.
    ///
    /// @param maxBytes the batches together are not larger, except the first if `atLeastOne`
    /// @param currentLeaderEpoch what the reader believes; -1 if it does not say
    /// @param lastFetchedEpoch the leader epoch of the reader's last batch; -1 if it does not say
    /// @param onlyFromLeader a replica that follows refuses; else it serves what it knows to be committed (KIP-392)
    public PartitionRead read(
            long offset,
            int maxBytes,
            boolean atLeastOne,
            FetchIsolation isolation,
            int currentLeaderEpoch,
            int lastFetchedEpoch,
            boolean onlyFromLeader) {
        return read(
                offset,
                maxBytes,
                atLeastOne,
                isolation,
                currentLeaderEpoch,
                lastFetchedEpoch,
                onlyFromLeader,
                ReadMode.PLAIN);
    }

    /// The same in another mode than [ReadMode#PLAIN].
    public PartitionRead read(
            long offset,
            int maxBytes,
            boolean atLeastOne,
            FetchIsolation isolation,
            int currentLeaderEpoch,
            int lastFetchedEpoch,
            boolean onlyFromLeader,
            ReadMode mode) {
        return reads.read(
                offset, maxBytes, atLeastOne, isolation, currentLeaderEpoch, lastFetchedEpoch, onlyFromLeader, mode);
    }

    /// NONE if this node leads and the asking side's leader epoch is this one or not given.
    public Errors checkLeader(int currentLeaderEpoch) {
        return PartitionReads.checkLeader(role, currentLeaderEpoch);
    }

    // --- delete records ---

    /// In place of an offset to delete up to: the high watermark.
    public static final long UP_TO_HIGH_WATERMARK = -1L;

    /// Moves the log start, durably, so never on an event loop and not inside the mailbox, where an event loop
    /// could come to do it. The log guards itself, and the high watermark does not fall while this node leads.
    ///
    /// @return the offset below which nothing is left here
    /// @throws ApiException with the error for the client
    public long deleteRecordsBefore(long offset) {
        return deleteRecordsBefore(offset, leaderEpoch());
    }

    /// [#deleteRecordsBefore(long)] as the leader in `leaderEpoch`.
    public long deleteRecordsBefore(long offset, int leaderEpoch) {
        long committed = highWatermarkIn(leaderEpoch);
        if (committed < 0 || !isLeader()) {
            throw new ApiException(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        long to = offset == UP_TO_HIGH_WATERMARK ? committed : offset;
        if (to < 0 || to > committed) {
            throw new ApiException(
                    Errors.OFFSET_OUT_OF_RANGE,
                    "offset " + offset + " of " + topicPartition() + " is above its high watermark " + committed);
        }
        if (settings.tier().enabled()) {
            if (to > logStartOffset()) {
                tier().deleteBefore(leaderEpoch, to);
            }
            return to;
        }
        try {
            if (to > log.view().logStartOffset()) {
                log.advanceLogStartOffset(to);
                changed(0);
            }
        } catch (StorageException e) {
            services.onStorageFailure().accept(e);
            throw new ApiException(Errors.KAFKA_STORAGE_ERROR);
        }
        return to;
    }

    /// Whether it is known that no replica can serve records below the offset after an election. The start of a
    /// tiered log is in the metadata.
    public boolean isDeletedEverywhere(long offset) {
        return offset <= 0
                || settings.tier().enabled()
                || (role instanceof Role.Leader(LeaderState state, int _, int _) && state.allFollowersStartAt(offset));
    }

    /// Where the earliest log begins among the replicas whose brokers are up, as far as this leader
    /// knows; -1 if it does not lead, or one of them has not fetched from it yet (KIP-107).
    public long lowWatermark() {
        return isr.lowWatermark();
    }

    // --- who waits ---

    void downloadEnded() {
        for (PartitionWatcher watcher : watchers) {
            watcher.downloadEnded();
        }
    }

    /// The watcher is told of every change from now on.
    public void watch(PartitionWatcher watcher) {
        synchronized (watcherLock) {
            PartitionWatcher[] before = watchers;
            PartitionWatcher[] after = Arrays.copyOf(before, before.length + 1);
            after[before.length] = watcher;
            watchers = after;
        }
    }

    public void unwatch(PartitionWatcher watcher) {
        synchronized (watcherLock) {
            var left = new ArrayList<>(Arrays.asList(watchers));
            left.remove(watcher);
            watchers = left.toArray(NO_WATCHERS);
        }
    }

    /// Whether anybody watches.
    public boolean isWatched() {
        return watchers.length > 0;
    }

    /// @param highWatermarkBefore read before the append
    void appended(int bytes, long highWatermarkBefore) {
        if (highWatermark != highWatermarkBefore) {
            changed(bytes);
            completeWaits();
            return;
        }
        for (PartitionWatcher watcher : watchers) {
            watcher.appendedUncommitted(bytes);
        }
    }

    void changed(int bytes) {
        for (PartitionWatcher watcher : watchers) {
            watcher.partitionChanged(bytes);
        }
    }

    /// [#whenHighWatermarkReaches(int, long, WatermarkWait.Listener)] in the current leader epoch. Not for the
    /// acknowledgement of an append, whose epoch may be an earlier one.
    public WatermarkWait whenHighWatermarkReaches(long offset, WatermarkWait.Listener listener) {
        return whenHighWatermarkReaches(leaderEpoch(), offset, listener);
    }

    /// Tells the listener when [#highWatermarkIn] that epoch is at or above `offset`, or cannot get there any more: at
    /// once on this thread if that is known, else later.
    public WatermarkWait whenHighWatermarkReaches(int leaderEpoch, long offset, WatermarkWait.Listener listener) {
        Leadership of = leadershipIn(leaderEpoch);
        return waiting(of, of.highWaits.add(offset, listener));
    }

    /// [#whenLowWatermarkReaches(int, long, WatermarkWait.Listener)] in the current leader epoch.
    public WatermarkWait whenLowWatermarkReaches(long offset, WatermarkWait.Listener listener) {
        return whenLowWatermarkReaches(leaderEpoch(), offset, listener);
    }

    /// Tells the listener when the [#lowWatermark] is at or above `offset`, or this node has stopped leading since that
    /// epoch.
    public WatermarkWait whenLowWatermarkReaches(int leaderEpoch, long offset, WatermarkWait.Listener listener) {
        Leadership of = leadershipIn(leaderEpoch);
        return waiting(of, of.lowWaits.add(offset, listener));
    }

    /// Calls the listener when the fsync is done that [#awaitsFlush] reports, or this node has stopped leading
    /// since that epoch.
    public WatermarkWait whenFlushed(int leaderEpoch, long endOffset, WatermarkWait.Listener listener) {
        Leadership of = leadershipIn(leaderEpoch);
        WatermarkWait wait = of.flushWaits.add(Math.min(flushes.dueUpTo(), endOffset), listener);
        completeFlushWaits(of);
        return waiting(of, wait);
    }

    void completeFlushWaits(Leadership of) {
        if (!of.flushWaits.isEmpty()) {
            long flushed = log.flushedUpTo();
            if (!of.hasEnded()) {
                of.flushWaits.end(flushed, Errors.NONE);
            }
        }
    }

    private Leadership leadershipIn(int leaderEpoch) {
        Leadership current = leadership;
        return current.includes(leaderEpoch) ? current : Leadership.unknown();
    }

    /// It may have risen, or the leadership ended, before anybody could see this wait.
    private WatermarkWait waiting(Leadership of, WatermarkWait wait) {
        completeWaits(of);
        completeLowWaits(of);
        if (of.hasEnded()) {
            failWaits(of, Errors.NOT_LEADER_OR_FOLLOWER);
        }
        return wait;
    }

    void completeWaits() {
        completeWaits(leadership);
    }

    private void completeWaits(Leadership of) {
        of.highWaits.end(of.committedUpTo(highWatermark), Errors.NONE);
    }

    void completeLowWaits() {
        completeLowWaits(leadership);
    }

    private void completeLowWaits(Leadership of) {
        if (!of.lowWaits.isEmpty()) {
            long reached = lowWatermark();
            if (!of.hasEnded()) {
                of.lowWaits.end(reached, Errors.NONE);
            }
        }
    }

    private void failWaits(Leadership of, Errors reason) {
        completeWaits(of);
        of.highWaits.end(Long.MAX_VALUE, reason);
        of.lowWaits.end(Long.MAX_VALUE, reason);
        of.flushWaits.end(Long.MAX_VALUE, reason);
    }

    @Override
    public String toString() {
        return topicPartition() + " (" + role + ", highWatermark " + highWatermark + ")";
    }
}
