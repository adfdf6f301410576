package io.moldau.broker.replica;

import io.moldau.broker.metadata.TopicNames;
import io.moldau.broker.replica.Partition.Role;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.LogView;
import io.moldau.log.PartitionLog;
import io.moldau.log.space.SpaceLevel;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes the log of a [Partition] as a follower: appends, truncations and the log start. Its state is written
/// inside the partition's mailbox.
final class FollowerAppends {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    /// A replica whose last fetch was smaller needs no turn, so that many small ones are copied together.
    private static final int LARGE_FETCH_BYTES = 256 << 10;

    /// Twice librdkafka's default `message.timeout.ms`, which is longer than Java's.
    private static final long RETRY_MS = 600_000;

    private final Partition partition;
    private final PartitionLog log;
    private final CompactedCopy compactedCopy;

    /// Owned by the mailbox: steps of this follower that wait until what they wrote is durable.
    private final Deque<UnforcedStep> unforced = new ArrayDeque<>();

    private record UnforcedStep(FollowerTerm term, FollowerOutcome.Position position, FollowerCallback callback) {}

    /// The leader's high watermark as a follower heard it last, -1 if it has not.
    private volatile long leaderHighWatermark = -1L;

    /// Owned by the mailbox: the leader that the end of the log was fetched from, -1 if unknown or another has led
    /// since.
    private int fetchedFrom = -1;

    /// Whether the balancer is adding this replica, and it is not in sync yet.
    private volatile boolean balancing;

    /// Owned by the mailbox: whether a reassignment is adding this replica, and it is not in sync yet.
    private boolean beingAdded;

    /// Owned by the mailbox: the current leader takes no replica that ends before this offset into the ISR.
    private long joinOffset;

    /// Owned by the mailbox. By this node's metadata, which is newer than its registration; the leader's may not be.
    private boolean inSync;

    /// Owned by the mailbox: whether it is an eligible leader outside the ISR (KIP-966).
    private boolean eligible;

    /// Owned by the mailbox: see [#wasInSync].
    private boolean joined;

    /// Owned by the mailbox: whether an assigned replica is outside the ISR.
    private boolean underReplicated;

    /// Owned by the mailbox: the term whose leader has committed all records here, although none is of its epoch.
    private @Nullable FollowerTerm committedBy;

    /// The last leader epoch in which a leader has found this log to be a prefix of its own, -1 if none has.
    private volatile int matchedEpoch = -1;

    /// Of the last fetch while it was throttled.
    private volatile int fetchedBytes;

    /// Owned by the mailbox: whether this process began the log as an empty one and has not caught up since.
    private boolean copying;

    /// Owned by the mailbox: whether that copy has had one leader only. An earlier one may have been restored, with
    /// values that the others have deleted.
    private boolean hasOneSource;

    /// Where the log ended when this process found it.
    private final long endAtStart;

    FollowerAppends(Partition partition) {
        this.partition = partition;
        this.log = partition.log();
        this.compactedCopy = new CompactedCopy(log);
        this.endAtStart = log.view().logEndOffset();
    }

    /// Inside the mailbox.
    void onRegistration(PartitionRegistration registration) {
        int localId = partition.services.localId();
        inSync = registration.isr().contains(localId);
        eligible = registration.elr().contains(localId);
        // An election alone can make it the last member, which the ISR keeps when there is no leader.
        joined = inSync && (joined || registration.leader() != PartitionRegistration.NO_LEADER);
        beingAdded = registration.addingReplicas().contains(localId) && !inSync;
        balancing = registration.isBalancing() && beingAdded;
        underReplicated = registration.isr().size() < registration.replicas().size();
        saveCommittingEpoch();
    }

    /// Inside the mailbox: whether this replica was in the ISR of another leader when it last followed.
    boolean wasInSync() {
        return joined;
    }

    /// Inside the mailbox: this node begins to lead.
    void beginLeading() {
        fetchedFrom = -1;
        copying = false;
    }

    /// Inside the mailbox, before the role changes to follow `leader`.
    void beginFollowing(int leaderEpoch, int leader) {
        joinOffset = 0;
        // One epoch without a leader lies between two terms of a restarted one; a larger gap may hide another leader.
        if (leaderEpoch > partition.role().leaderEpoch() + 2
                || (leader != PartitionRegistration.NO_LEADER && leader != fetchedFrom)) {
            fetchedFrom = -1;
            hasOneSource = false;
        }
    }

    void positionAsFollower(FollowerTerm term, FollowerCallback callback) {
        partition.mailbox.submit(() -> tell(term, carryOut(term, () -> {}), callback));
    }

    void appendAsFollower(
            FollowerTerm term,
            long fetchOffset,
            BufferRecords records,
            long leaderHighWatermark,
            FollowerCallback callback) {
        if (partition.mailbox.isBlocked()) {
            // The fetcher retries this without a warning, and continues with the other partitions.
            callback.done(new FollowerOutcome.DiskFull());
            return;
        }
        if (isThrottledFollower()) {
            fetchedBytes = records.sizeInBytes();
            throttle().record(records.sizeInBytes());
        }
        records.retain();
        Runnable step = () -> {
            FollowerOutcome outcome;
            int size = records.sizeInBytes();
            try {
                boolean paused = size > 0
                        && log.space().isNearReserve()
                        && !(isEssential(records.buffer()) && log.space().claimEssential(size));
                outcome = carryOut(term, () -> {
                    this.leaderHighWatermark = leaderHighWatermark;
                    joinOffset = leaderHighWatermark;
                    if (size > 0 && matchedEpoch != term.leaderEpoch()) {
                        matchedEpoch = term.leaderEpoch();
                    }
                    if (log.view().logEndOffset() == fetchOffset && size > 0 && !paused) {
                        if (isEmpty()) {
                            copying = true;
                            hasOneSource = true;
                        }
                        ByteBuffer batches = copying
                                ? compactedCopy.beforeAppend(
                                        records.buffer(),
                                        partition.services.time().milliseconds())
                                : records.buffer();
                        appendFetched(batches, fetchOffset, term);
                        fetchedFrom = term.leaderId();
                        if (copying && hasCaughtUp()) {
                            copying = false;
                            compactedCopy.caughtUp();
                        }
                    }
                    long before = partition.highWatermark();
                    partition.raise(Math.min(leaderHighWatermark, log.view().logEndOffset()), true);
                    if (partition.highWatermark() > before) {
                        committedBy = lacksEpochOf(term) ? term : null;
                        saveCommittingEpoch();
                    }
                });
                if (paused && outcome instanceof FollowerOutcome.Position) {
                    outcome = new FollowerOutcome.DiskFull();
                }
            } finally {
                records.release();
            }
            tell(term, outcome, callback);
        };
        if (beginsBeforeEmptyLog(records, fetchOffset)) {
            callback.forcing();
            partition.diskThreads().execute(() -> runHere(step));
        } else {
            var write = new FetchedWrite(step, callback);
            // A high watermark alone needs no writer, unless it has to wait in the mailbox.
            if (records.sizeInBytes() > 0 || !partition.mailbox.trySubmit(write)) {
                partition.mailbox.write(write);
            }
        }
    }

    /// Its fetcher also has partitions of other directories, and continues without this one if the disk hangs.
    private record FetchedWrite(Runnable step, FollowerCallback callback) implements Mailbox.Write {
        @Override
        public void run() {
            step.run();
        }

        @Override
        public void onBlocked() {
            callback.forcing();
        }
    }

    /// Offset commits and transaction markers continue on a full disk, and wait for the followers.
    private boolean isEssential(ByteBuffer batches) {
        return TopicNames.isInternal(partition.topicPartition().topic())
                || (batches.remaining() >= RecordBatch.HEADER_SIZE
                        && new RecordBatch()
                                .wrapHeader(batches, batches.position())
                                .isControl());
    }

    private boolean lacksEpochOf(FollowerTerm term) {
        return log.electionEpoch() < term.leaderEpoch() - 1
                && partition.highWatermark() == log.view().logEndOffset();
    }

    /// Inside the mailbox. A replica outside the ISR may have a later epoch than these records, and would be elected
    /// by its log if the leader's disk were lost. Only a member of the ISR knows that it has all committed records.
    private void saveCommittingEpoch() {
        FollowerTerm term = committedBy;
        if (term == null || !inSync || !underReplicated) {
            return;
        }
        committedBy = null;
        Runnable save = () -> carryOut(term, () -> {
            if (inSync && lacksEpochOf(term)) {
                log.saveLedEpoch(term.leaderEpoch());
                partition.flushes.forceIfWanted();
            }
        });
        partition.diskThreads().execute(() -> partition.mailbox.submit(save));
    }

    /// The log then replaces its segment, which takes fsyncs.
    private boolean beginsBeforeEmptyLog(BufferRecords records, long fetchOffset) {
        if (records.sizeInBytes() < RecordBatch.HEADER_SIZE || log.view().localLogStartOffset() != fetchOffset) {
            return false;
        }
        ByteBuffer batches = records.buffer();
        return batches.getLong(batches.position() + RecordBatch.BASE_OFFSET_OFFSET) < fetchOffset;
    }

    int matchedEpoch() {
        return matchedEpoch;
    }

    boolean hasCaughtUp() {
        long committed = leaderHighWatermark;
        return committed >= 0 && log.view().logEndOffset() >= committed;
    }

    boolean isFetchThrottled() {
        int expected = fetchedBytes;
        return isThrottledFollower()
                && (throttle().isExceeded()
                        || (balancing
                                && expected >= LARGE_FETCH_BYTES
                                && !throttle().takeTurn(expected)));
    }

    long throttleOpensNanos() {
        return throttle().openNanos();
    }

    private ReplicationThrottle throttle() {
        return balancing
                ? partition.services.balanceThrottle()
                : partition.services.replication().followerThrottle();
    }

    private boolean isThrottledFollower() {
        return balancing
                || partition
                        .settings()
                        .throttledFollowers()
                        .contains(partition.topicPartition().partition());
    }

    /// Inside the mailbox.
    private void appendFetched(ByteBuffer batches, long fetchOffset, FollowerTerm term) {
        // A restore has no leader. Its batches are verified, and it does not send them again.
        int appended = term.leaderId() == PartitionRegistration.NO_LEADER
                ? log.appendAsFollower(batches, term.leaderEpoch())
                : log.appendFetched(batches, term.leaderEpoch());
        if (appended > 0) {
            partition.traffic().replicatedIn(appended);
            // For consumers that read here (KIP-392), and for those who come when this replica leads.
            partition.reads.appended(batches.duplicate().limit(batches.position() + appended), fetchOffset);
        }
    }

    void followLogStart(FollowerTerm term, long leaderStartOffset) {
        if (!follows(term)
                || leaderStartOffset > partition.highWatermark()
                || leaderStartOffset <= log.view().logStartOffset()) {
            return;
        }
        try {
            log.advanceLogStartOffset(leaderStartOffset);
            partition.changed(0);
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
        } catch (ApiException e) {
            // The log was cut below the high watermark meanwhile; the next fetch tells again.
            LOG.debug(
                    "Log start offset not advanced partition={} reason={}", partition.topicPartition(), e.getMessage());
        }
    }

    void truncateAsFollower(FollowerTerm term, long offset, long confirmedEnd, FollowerCallback callback) {
        stepThatWaits(term, callback, () -> {
            if (offset < partition.highWatermark()) {
                LOG.warn(
                        "Truncating below the high watermark partition={} offset={} highWatermark={}"
                                + " leader={} leaderEpoch={}",
                        partition.topicPartition(),
                        offset,
                        partition.highWatermark(),
                        term.leaderId(),
                        term.leaderEpoch());
            }
            keepAcknowledged(term, Math.max(offset, confirmedEnd));
            log.truncateTo(offset);
            afterCut();
        });
    }

    /// An assigned replica holds back the removal of the tombstones that it needs, so a copy in progress lacks none.
    /// Any other log that ends this early was restored, or removed and assigned again. It may have deleted records.
    void followExpiry(FollowerTerm term, long expiredBelow, FollowerCallback callback) {
        stepThatWaits(term, callback, () -> {
            if (!inSync && !(copying && hasOneSource) && !isEmpty()) {
                log.setOutdated(true);
                throw new ApiException(
                        Errors.OFFSET_OUT_OF_RANGE,
                        "The leader has dropped tombstones up to offset " + expiredBelow + ", and this log ends at "
                                + log.view().logEndOffset() + ". It will be copied again");
            }
            log.raiseExpiredBelow(expiredBelow);
        });
    }

    private boolean isEmpty() {
        LogView view = log.view();
        return view.logEndOffset() == view.localLogStartOffset();
    }

    void truncateOtherHistory(FollowerTerm term, long offset, FollowerCallback callback) {
        stepThatWaits(term, callback, () -> {
            if (isEmpty() && (inSync || eligible)) {
                // It has been in sync with this history, and must still reach the high watermark if it is elected.
                return;
            }
            long from = Math.max(offset, log.view().localLogStartOffset());
            if (from < log.view().logEndOffset()) {
                partition.services.replication().truncations().keep(log, from, term);
            }
            log.truncateTo(offset);
            if (isEmpty()) {
                dropProducers(offset);
            }
            afterCut();
        });
    }

    /// The leader's history may lack their batches, so their sequences would reject a producer or discard its retry.
    private void dropProducers(long offset) {
        var producers = log.activeProducers();
        if (producers.isEmpty()) {
            return;
        }
        // The tier has the markers of open transactions, and the batches that a producer may still retry.
        long recentMs = partition.services.time().milliseconds() - RETRY_MS;
        TierPointer tier = partition.tier().pointer();
        boolean needsTier = tier.hasRecords()
                && producers.stream()
                        .anyMatch(it -> it.currentTransactionStartOffset() >= 0 || it.lastTimestamp() > recentMs);
        log.truncateFullyAndStartAt(needsTier ? Math.min(offset, tier.startOffset()) : offset);
    }

    void startAgainAsFollower(FollowerTerm term, long offset, FollowerCallback callback) {
        stepThatWaits(term, callback, () -> {
            LOG.info(
                    "Truncating the log fully and restarting it partition={} offset={} logStart={}"
                            + " logEnd={} leader={} leaderEpoch={}",
                    partition.topicPartition(),
                    offset,
                    log.view().logStartOffset(),
                    log.view().logEndOffset(),
                    term.leaderId(),
                    term.leaderEpoch());
            keepAcknowledged(term, offset);
            log.truncateFullyAndStartAt(offset);
            afterCut();
        });
    }

    /// The tier wins over whatever this log holds.
    void startAtTier(
            FollowerTerm term,
            TierPointer tier,
            byte[] producers,
            RemoteLog.@Nullable Lost lost,
            FollowerCallback callback) {
        stepThatWaits(term, callback, () -> {
            LOG.info(
                    "Restarting the log at the end of its tier partition={} offset={} logEnd={} leader={} leaderEpoch={}",
                    partition.topicPartition(),
                    tier.endOffset(),
                    log.view().logEndOffset(),
                    term.leaderId(),
                    term.leaderEpoch());
            long localStart = log.view().localLogStartOffset();
            if (lost != null && lost.start() < log.logEndOffset() && lost.end() > localStart) {
                partition
                        .services
                        .replication()
                        .truncations()
                        .keep(log, Math.max(lost.start(), localStart), lost.end(), term);
            }
            long uncommitted = Math.max(partition.highWatermark(), localStart);
            if (uncommitted < Math.min(log.logEndOffset(), tier.endOffset()) && hasMissedEpoch(term)) {
                // A replaced leader's records with acks=1 are not in the tier, although their offsets are.
                partition.services.replication().truncations().keepIfPossible(log, uncommitted);
            }
            keepAcknowledged(term, tier.endOffset());
            log.truncateFullyAndStartAt(tier.endOffset(), producers);
            afterCut();
        });
    }

    /// Inside the mailbox, before the records from `offset` on are removed. A follower's high watermark trails the
    /// leader's, so what a leader has sent and no longer has may have been acknowledged too; unless it acknowledges
    /// only what it has fsynced.
    private void keepAcknowledged(FollowerTerm term, long offset) {
        LogView view = log.view();
        long from = Math.max(offset, view.localLogStartOffset());
        long suspectUpTo = fetchedFrom == term.leaderId() && !partition.flushes.mustForce()
                ? view.logEndOffset()
                : partition.highWatermark();
        // The stored high watermark trails by seconds after a kill, so it says nothing about a young log. A leader that
        // shares no record with such a log has probably lost its own, unless it has all that this log deleted.
        boolean wholeEarlierLog =
                (from == 0 || offset < view.localLogStartOffset()) && from < Math.min(endAtStart, view.logEndOffset());
        TruncationGuard guard = partition.services.replication().truncations();
        // The leader can have started on a snapshot that nothing exposed, while this broker was down or nobody led.
        boolean mayBeCommitted = (from < endAtStart && guard.startedAfterCrash()) || hasMissedEpoch(term);
        if (from < suspectUpTo || wholeEarlierLog) {
            guard.keep(log, from, term);
        } else if (from < view.logEndOffset() && mayBeCommitted) {
            guard.keepIfPossible(log, from);
        }
    }

    private boolean hasMissedEpoch(FollowerTerm term) {
        return term.leaderEpoch() > log.view().latestEpoch() + 1;
    }

    /// Inside the mailbox.
    private void afterCut() {
        partition.resetHighWatermark();
        partition.flushes.truncated();
        partition.reads.clearTail();
        partition.changed(0);
    }

    /// On a thread that may wait for the disk, and on no other: whoever is inside the mailbox may
    /// be an event loop, so the step is not left to it.
    private void stepThatWaits(FollowerTerm term, FollowerCallback callback, Runnable what) {
        runHere(() -> tell(term, carryOut(term, what), callback));
    }

    private void runHere(Runnable step) {
        if (!partition.mailbox.trySubmit(step)) {
            partition.mailbox.submit(() -> partition.diskThreads().execute(() -> runHere(step)));
        }
    }

    /// Inside the mailbox.
    private FollowerOutcome carryOut(FollowerTerm term, Runnable what) {
        if (!follows(term)) {
            return new FollowerOutcome.Superseded();
        }
        try {
            what.run();
            LogView view = log.view();
            return new FollowerOutcome.Position(view.logEndOffset(), view.latestEpoch());
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
            return storageFailed();
        } catch (ApiException e) {
            return refusedByLog(e);
        }
    }

    private FollowerOutcome refusedByLog(ApiException e) {
        if (log.space().level() == SpaceLevel.FULL) {
            return new FollowerOutcome.DiskFull();
        }
        // A fetcher gives up at a storage error, and retries after others.
        Errors error = OutOfDescriptorsException.isCauseOf(e) ? Errors.REPLICA_NOT_AVAILABLE : e.error();
        return new FollowerOutcome.Failed(error, String.valueOf(e.getMessage()));
    }

    /// Inside the mailbox: an fsync has ended, and the steps that waited for it go on.
    void flushed(boolean done, @Nullable ApiException refusal) {
        for (int left = unforced.size(); left > 0; left--) {
            UnforcedStep step = unforced.removeFirst();
            if (!follows(step.term())) {
                step.callback().done(new FollowerOutcome.Superseded());
            } else if (done) {
                tell(step.term(), step.position(), step.callback());
            } else {
                step.callback().done(refusal == null ? storageFailed() : refusedByLog(refusal));
            }
        }
    }

    /// Inside the mailbox: tells what became of a step, but of records that have to be durable only when
    /// they are. The leader takes a fetch from behind them for a word about them.
    private void tell(FollowerTerm term, FollowerOutcome outcome, FollowerCallback callback) {
        if (outcome instanceof FollowerOutcome.Position position
                && (partition.flushes.mustFlushFirst(position.logEndOffset())
                        || mustFlushBeforeJoining(position.logEndOffset()))) {
            unforced.addLast(new UnforcedStep(term, position, callback));
            callback.forcing();
            partition.flushes.request();
        } else {
            callback.done(outcome);
        }
    }

    /// Joining the ISR can end the reassignment, which deletes a replica that fsynced these records long ago.
    private boolean mustFlushBeforeJoining(long endOffset) {
        return beingAdded && endOffset >= joinOffset && log.flushedUpTo() < endOffset;
    }

    private boolean follows(FollowerTerm term) {
        return partition.role() instanceof Role.Follower(int epoch, int leader)
                && epoch == term.leaderEpoch()
                && leader == term.leaderId();
    }

    private FollowerOutcome storageFailed() {
        return new FollowerOutcome.Failed(
                Errors.KAFKA_STORAGE_ERROR, "the log directory of " + partition.topicPartition() + " failed");
    }
}
