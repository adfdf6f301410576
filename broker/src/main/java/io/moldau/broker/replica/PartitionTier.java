package io.moldau.broker.replica;

import io.moldau.broker.replica.Partition.FollowerFetch;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.OffsetAndEpoch;
import io.moldau.log.AbortedTransaction;
import io.moldau.log.LogView;
import io.moldau.log.TimestampAndOffset;
import io.moldau.log.scrub.Damage;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes one log of a replica's segments and its partition's tier. Has no state; any thread.
public record PartitionTier(Partition partition) {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionTier.class);

    /// Offsets without a batch; the end is exclusive.
    record Gap(long start, long end) {}

    public TierPointer pointer() {
        return partition.settings().tier().pointer(partition.topicPartition().partition());
    }

    /// Whether the pointer may be from restored metadata, so that the store has later pieces. A partition that has no
    /// pointer yet is not rebuilt.
    @SuppressWarnings("ReferenceEquality") // A committed pointer can equal NONE.
    static boolean mayBeRestored(TierPointer tier, int leaderEpoch) {
        return leaderEpoch >= EpochGenerations.MIN_SKIP && tier != TierPointer.NONE;
    }

    /// Whether the leader has yet to find out if the store has records below the local log. It then commits either a
    /// rebuilt tier or the local start.
    public boolean isStartUnknown() {
        return !pointer().hasRecords() && lacksOffsets();
    }

    /// Whether the log has offsets that are neither local nor in the committed tier.
    private boolean lacksOffsets() {
        // The local start comes first: what leaves the local log meanwhile is in the pointer that is read afterwards.
        long localStart = partition.log().view().localLogStartOffset();
        return Math.max(partition.logStartOffset(), pointer().endOffset()) < localStart;
    }

    /// A search must not pass over records that a rebuild of the tier may bring back.
    private void requireAllOffsets() {
        if (lacksOffsets()) {
            throw new ApiException(
                    Errors.KAFKA_STORAGE_ERROR,
                    "Some offsets of " + partition.topicPartition() + " are neither local nor in the tier yet.");
        }
    }

    private RemoteLog remote() {
        RemoteLog remote = partition.services.remote().get();
        if (remote == null) {
            throw new ApiException(
                    Errors.KAFKA_STORAGE_ERROR,
                    partition.topicPartition() + " is tiered, and this broker has no moldau.store.url.");
        }
        return remote;
    }

    /// A download has ended.
    public void wakeReaders() {
        partition.downloadEnded();
    }

    /// Completes when the next download has ended. A caller that stops waiting must complete it.
    public CompletableFuture<Void> nextDownload() {
        var ended = new CompletableFuture<Void>();
        var watcher = new PartitionWatcher() {
            @Override
            public void partitionChanged(int bytes) {}

            @Override
            public void downloadEnded() {
                ended.complete(null);
            }
        };
        partition.watch(watcher);
        var _ = ended.thenRun(() -> partition.unwatch(watcher));
        return ended;
    }

    /// A read of records that the local log lacks. It is empty while the records are downloaded.
    ///
    /// @return null if the tier has only a gap from that offset on
    PartitionRead.@Nullable Data read(
            long offset, int maxBytes, boolean atLeastOne, FetchIsolation isolation, ReadMode mode) {
        long committed = partition.highWatermark();
        LogView view = partition.log().view();
        long stable = view.lastStableOffset(committed);
        RemoteLog.Batches found = remote().read(partition, pointer(), offset, maxBytes, atLeastOne, mode);
        if (found != null && found.records().sizeInBytes() == 0) {
            return null;
        }
        boolean onlyCommitted = isolation == FetchIsolation.LAST_STABLE_OFFSET;
        List<AbortedTransaction> aborted = found == null ? List.of() : found.aborted();
        return new PartitionRead.Data(
                committed,
                stable,
                partition.logStartOffset(),
                onlyCommitted ? stable : committed,
                found == null
                        ? RecordParts.EMPTY
                        : new RecordParts(
                                List.of(found.records()), found.records().sizeInBytes()),
                onlyCommitted ? aborted : null);
    }

    /// Whether the follower must start again at the tier's end: it needs records that are only there, or its last epoch
    /// is older than the local segments, which therefore cannot show where it diverges.
    boolean hasMovedFor(FollowerFetch fetch) {
        TierPointer tier = pointer();
        if (!tier.hasRecords() || fetch.lastFetchedEpoch() == FollowerFetch.COMPARING) {
            return false;
        }
        if (fetch.offset() < tier.endOffset() && isLostLocally(fetch.offset())) {
            return true;
        }
        long localStart = partition.log().view().localLogStartOffset();
        if (localStart <= tier.startOffset()) {
            // All records are local, so the follower copies them and does not need the store.
            return false;
        }
        if (fetch.offset() < localStart) {
            return true;
        }
        boolean atEnd = fetch.offset() == tier.endOffset() && fetch.lastFetchedEpoch() == tier.endEpoch();
        // A follower further on first truncates to the local start, as after any divergence.
        return fetch.offset() == localStart
                && fetch.lastFetchedEpoch() >= 0
                && !atEnd
                && fetch.lastFetchedEpoch() < partition.log().epochForOffset(localStart);
    }

    /// Whether a follower for which the log [has moved][#hasMovedFor] has to wait for the [TierHandover].
    boolean delaysRestartOf(FollowerFetch fetch) {
        return partition.services.remote().get() instanceof RemoteLog remote
                && partition.handover.delays(
                        fetch.brokerId(),
                        isLostLocally(fetch.offset()),
                        partition.services.time().nanoseconds(),
                        () -> remote.checkMovedLog(partition.log(), null));
    }

    /// Whether the record is corrupt here, and no replica could repair it.
    private boolean isLostLocally(long offset) {
        return partition.log().damages().stream().anyMatch(it -> it.hopeless() && it.holds(offset));
    }

    /// Whether the record is corrupt here, and the tier has it.
    boolean replacesCorrupt(long offset) {
        List<Damage> damages = partition.log().damages();
        return !damages.isEmpty()
                && offset < pointer().endOffset()
                && damages.stream().anyMatch(it -> it.holds(offset));
    }

    /// Whether the local log lacks the tier's last record, or has another one there, as after an unclean election.
    public boolean conflicts() {
        return conflicts(pointer());
    }

    /// Whether this replica must wait for [#resumeElection] before it leads in that epoch.
    boolean defersElection(int leaderEpoch) {
        return mayReuseOffsets(leaderEpoch) || mayConflict(pointer());
    }

    /// Whether the log ends below offsets that the partition has used, or is empty and only the store can show that.
    public boolean mayReuseOffsets(int leaderEpoch) {
        TierPointer tier = pointer();
        long end = partition.logEndOffset();
        return end < (tier.hasRecords() ? tier.endOffset() : tier.startOffset())
                || (lacksCommittedCheck(leaderEpoch) && !holds(partition.tierCheckedEpoch, leaderEpoch));
    }

    /// Whether the log is empty, and the metadata does not show that the store has no later pieces. A pointer that
    /// never had records shows that by the leader epoch of the check, in place of that of its last record.
    public boolean lacksCommittedCheck(int leaderEpoch) {
        TierPointer tier = pointer();
        return partition.logEndOffset() == 0
                && mayBeRestored(tier, leaderEpoch)
                && !(tier.endOffset() == 0 && holds(tier.endEpoch(), leaderEpoch));
    }

    /// A check holds for ordinary elections, but not once the epochs have skipped again.
    private static boolean holds(int checkedEpoch, int leaderEpoch) {
        return checkedEpoch >= EpochGenerations.MIN_SKIP
                && leaderEpoch - checkedEpoch < EpochGenerations.MIN_SKIP / 2
                && !EpochGenerations.differ(checkedEpoch, leaderEpoch);
    }

    /// Only a leader that has checked the store adds a replica to the ISR, so a failover does not need the store.
    /// Being in the ISR shows less, since `metadata accept` keeps it.
    void onFollowing(PartitionRegistration registration) {
        if (!registration.isr().contains(partition.services.localId())) {
            partition.outOfSyncEpoch = registration.leaderEpoch();
        } else if (partition.outOfSyncEpoch == registration.leaderEpoch()) {
            partition.tierCheckedEpoch = registration.leaderEpoch();
        }
    }

    /// As [#conflicts], but true while the log cannot be read. It is read only to find the gap that would explain
    /// another epoch at the tier's end.
    boolean mayConflict(TierPointer tier) {
        try {
            return conflicts(tier);
        } catch (ApiException e) {
            LOG.warn("Cannot compare a log with its tier partition={}: {}", partition.topicPartition(), e.getMessage());
            return true;
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
            return true;
        }
    }

    /// As [#conflicts()], for a pointer that need not be committed.
    public boolean conflicts(TierPointer tier) {
        LogView view = partition.log().view();
        return tier.hasRecords()
                && view.localLogStartOffset() < tier.endOffset()
                && (view.logEndOffset() < tier.endOffset() || hasOtherEpochAtEnd(tier));
    }

    /// In a gap that compaction left, a replica that copied the log may know another epoch than the original.
    private boolean hasOtherEpochAtEnd(TierPointer tier) {
        long last = tier.endOffset() - 1;
        int epoch = partition.log().epochForOffset(last);
        return epoch != tier.endEpoch()
                && !(epoch > tier.endEpoch() && agreesUpToGap(tier))
                && !partition.log().isGap(last, tier.endOffset());
    }

    /// Whether the tier ends in a gap, and this log has the tier's last epoch up to there.
    private boolean agreesUpToGap(TierPointer tier) {
        Gap gap = partition.gapAtTierEnd;
        if (gap == null || gap.end() != tier.endOffset()) {
            return false;
        }
        OffsetAndEpoch own = partition.log().endOffsetForEpoch(tier.endEpoch());
        return own.leaderEpoch() == tier.endEpoch() && own.offset() >= gap.start();
    }

    /// Replaces a follower's log by an empty one at the tier's end.
    public void startAtEnd(FollowerTerm term, FollowerCallback callback) {
        startAtEnd(pointer(), term, callback);
    }

    private void startAtEnd(TierPointer tier, FollowerTerm term, FollowerCallback callback) {
        RemoteLog remote = partition.services.remote().get();
        if (remote == null) {
            fail(callback, "this broker has no store");
        } else if (isOutdated(tier, callback)) {
            var _ = remote.end(partition, tier)
                    .whenCompleteAsync(
                            (end, failure) -> {
                                if (failure != null) {
                                    fail(callback, failure.getMessage());
                                } else {
                                    startAt(end, tier, term, callback);
                                }
                            },
                            partition.diskThreads());
        }
    }

    private void startAt(RemoteLog.End end, TierPointer tier, FollowerTerm term, FollowerCallback callback) {
        if (end.batchesEnd() < tier.endOffset()) {
            partition.gapAtTierEnd = new Gap(end.batchesEnd(), tier.endOffset());
        }
        if (isOutdated(tier, callback)) {
            byte[] producers = new byte[end.producers().remaining()];
            end.producers().get(producers);
            partition.followerAppends.startAtTier(term, tier, producers, end.lost(), callback);
        }
    }

    /// With an outdated pointer a log that agrees with it would lose records, so that one waits for metadata.
    ///
    /// @return false after it has reported to the callback why the log stays
    private boolean isOutdated(TierPointer tier, FollowerCallback callback) {
        LogView view = partition.log().view();
        // Such a log loses nothing, but its last epoch may be one that the leader cannot compare with the tier.
        boolean endsWithTier = view.logEndOffset() == tier.endOffset() && view.latestEpoch() >= 0;
        String reason = "the log agrees with the tier's end as this broker knows it";
        try {
            if (tier.hasRecords() && (endsWithTier || conflicts(tier))) {
                return true;
            }
        } catch (ApiException e) {
            reason = e.getMessage();
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
            reason = e.getMessage();
        }
        fail(callback, reason);
        return false;
    }

    private static void fail(FollowerCallback callback, @Nullable String reason) {
        callback.done(new FollowerOutcome.Failed(Errors.OFFSET_MOVED_TO_TIERED_STORAGE, String.valueOf(reason)));
    }

    public boolean isElectionDeferred() {
        return partition.deferredElection != null && !partition.flushes.holdsElection();
    }

    /// A replica that [#defersElection] in that epoch leads once it has started again at the end of the pointer,
    /// which need not be committed. Call until it does.
    public void resumeElection(TierPointer tier, int leaderEpoch) {
        if (partition.deferredElection instanceof PartitionRegistration elected
                && elected.leaderEpoch() == leaderEpoch) {
            resumeElection(elected, tier);
        }
    }

    private void resumeElection(PartitionRegistration elected, TierPointer tier) {
        if (!partition.restartingAtTier.compareAndSet(false, true)) {
            return;
        }
        var term = new FollowerTerm(PartitionRegistration.NO_LEADER, elected.leaderEpoch());
        FollowerCallback resume = outcome -> {
            partition.blockedElection = outcome instanceof FollowerOutcome.Failed ? elected : null;
            if (outcome instanceof FollowerOutcome.Failed failed) {
                LOG.warn(
                        "An elected replica does not restart at the tier's end partition={}: {}",
                        partition.topicPartition(),
                        failed.message());
            }
            partition.resumeElection();
            partition.restartingAtTier.set(false);
        };
        if (tier.hasRecords()) {
            startAtEnd(tier, term, resume);
        } else if (partition.logEndOffset() < tier.startOffset()) {
            // Records appended below the log start could not be read.
            var empty = new TierPointer(tier.generation(), tier.startOffset(), tier.startOffset(), -1, 0, "");
            partition.followerAppends.startAtTier(term, empty, new byte[0], null, resume);
        } else {
            partition.tierCheckedEpoch = elected.leaderEpoch();
            partition.resumeElection();
            partition.restartingAtTier.set(false);
        }
    }

    /// Whether this replica is elected, and its last attempt to start at the tier's end has failed.
    public boolean isElectionBlocked() {
        PartitionRegistration elected = partition.deferredElection;
        return elected != null && elected.equals(partition.blockedElection);
    }

    /// The low watermark rises when the new log start offset is committed.
    void deleteBefore(int leaderEpoch, long offset) {
        remote().deleteBefore(partition, leaderEpoch, offset);
    }

    /// Whether the log has this offset in the store only.
    public boolean isRemote(long offset) {
        return offset >= partition.logStartOffset()
                && offset < partition.log().view().localLogStartOffset();
    }

    /// Where a search by time must run, so that a hanging store occupies no thread of local reads; null for anywhere.
    public @Nullable Executor searchThreads() {
        RemoteLog remote = partition.services.remote().get();
        return remote != null && isNeeded(pointer()) ? remote.threads() : null;
    }

    /// The first record whose time is at or after `timestamp`. Waits for the disk and the store.
    public @Nullable TimestampAndOffset offsetForTimestamp(long timestamp, long upToOffset) {
        // The local log comes first: what leaves it meanwhile is in the tier that is read afterwards.
        TimestampAndOffset local = partition.log().offsetForTimestamp(timestamp, upToOffset);
        requireAllOffsets();
        TierPointer tier = pointer();
        TimestampAndOffset remote =
                isNeeded(tier) ? remote().find(partition, tier, timestamp, tier.startOffset()) : null;
        return remote != null && remote.offset() < upToOffset ? remote : local;
    }

    /// The first record with the greatest timestamp. Waits for the disk and the store.
    public @Nullable TimestampAndOffset maxTimestamp() {
        TimestampAndOffset local = partition.log().maxTimestamp();
        requireAllOffsets();
        TierPointer tier = pointer();
        long greatest = isNeeded(tier) ? remote().maxTimestamp(partition, tier) : -1;
        TimestampAndOffset remote = greatest < 0 || (local != null && local.timestamp() > greatest)
                ? null
                : remote().find(partition, tier, greatest, tier.startOffset());
        return remote != null ? remote : local;
    }

    private boolean isNeeded(TierPointer tier) {
        return tier.hasRecords() && tier.startOffset() < partition.log().view().localLogStartOffset();
    }
}
