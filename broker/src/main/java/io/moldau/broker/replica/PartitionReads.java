package io.moldau.broker.replica;

import io.moldau.broker.replica.Partition.FollowerFetch;
import io.moldau.broker.replica.Partition.Role;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.OffsetAndEpoch;
import io.moldau.log.AbortedTransaction;
import io.moldau.log.LogSlice;
import io.moldau.log.LogView;
import io.moldau.log.PartitionLog;
import io.moldau.log.ReadOutcome;
import io.moldau.log.storage.StorageException;
import io.moldau.wire.protocol.RecordBytes;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a [Partition] for consumers and followers, from the tail cache or the log. Any thread, without a lock:
/// the high watermark is read first and the log's view after it, so that a view is never older than its high
/// watermark.
final class PartitionReads {

    /// So many of the latest bytes may be in the tail cache.
    private static final int TAIL_MARK_BYTES = 128 * 1024;

    /// So many of the latest bytes are taken to be in the operating system's page cache.
    private static final int HOT_MARK_BYTES = 8 * 1024 * 1024;

    private final Partition partition;
    private final PartitionLog log;
    private final PartitionTail tail;

    /// Written inside the mailbox: from where on reads are worth a look at the tail cache, and are hot.
    private final AppendMarks tailMarks;

    private final AppendMarks hotMarks;

    private volatile @Nullable TierSkip tierSkip;

    PartitionReads(Partition partition) {
        this.partition = partition;
        this.log = partition.log();
        this.tail = partition.services.tails().newTail();
        long end = log.view().logEndOffset();
        this.tailMarks = new AppendMarks(TAIL_MARK_BYTES, end);
        this.hotMarks = new AppendMarks(HOT_MARK_BYTES, end);
    }

    /// Inside the mailbox: the batches have been appended to the log.
    void appended(ByteBuffer batches, long baseOffset) {
        tailMarks.appended(baseOffset, batches.remaining());
        hotMarks.appended(baseOffset, batches.remaining());
        tail.appended(batches, baseOffset);
    }

    /// Inside the mailbox.
    void clearTail() {
        tail.clear();
    }

    boolean isHot(long offset) {
        // A read near a bad sector can take seconds, which no event loop may.
        return offset >= hotMarks.from() && log.damages().isEmpty();
    }

    PartitionRead read(
            long offset,
            int maxBytes,
            boolean atLeastOne,
            FetchIsolation isolation,
            int currentLeaderEpoch,
            int lastFetchedEpoch,
            boolean onlyFromLeader,
            ReadMode mode) {
        Role now = partition.role();
        Errors refused = unlessBlocked(checkReader(now, currentLeaderEpoch, onlyFromLeader));
        if (refused != Errors.NONE) {
            return new PartitionRead.Failed(refused, now.leaderId(), now.leaderEpoch());
        }
        try {
            PartitionRead parted = checkPosition(offset, lastFetchedEpoch, log.view());
            if (parted == null
                    && isolation != FetchIsolation.LOG_END
                    && partition.settings().tier().enabled()
                    && partition.tier().replacesCorrupt(offset)) {
                parted = partition.tier().read(offset, maxBytes, atLeastOne, isolation, mode);
            }
            return parted != null ? parted : readHere(offset, maxBytes, atLeastOne, isolation, mode);
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
            return new PartitionRead.Failed(Errors.KAFKA_STORAGE_ERROR, now.leaderId(), now.leaderEpoch());
        } catch (ApiException e) {
            return new PartitionRead.Failed(e.error(), now.leaderId(), now.leaderEpoch());
        }
    }

    PartitionRead readAsFollower(FollowerFetch fetch, int maxBytes, boolean atLeastOne) {
        Role now = partition.role();
        Errors refused = unlessBlocked(checkLeader(now, fetch.currentLeaderEpoch()));
        if (refused == Errors.NONE) {
            refused = now instanceof Role.Leader leader
                    ? partition.isr.checkFollower(leader.state(), fetch)
                    : Errors.NOT_LEADER_OR_FOLLOWER;
        }
        if (refused != Errors.NONE) {
            return new PartitionRead.Failed(refused, now.leaderId(), now.leaderEpoch());
        }
        try {
            if (partition.settings().tier().enabled() && partition.tier().hasMovedFor(fetch)) {
                Errors error = partition.tier().delaysRestartOf(fetch)
                        ? Errors.REPLICA_NOT_AVAILABLE
                        : Errors.OFFSET_MOVED_TO_TIERED_STORAGE;
                return new PartitionRead.Failed(error, now.leaderId(), now.leaderEpoch());
            }
            PartitionRead parted = checkPosition(fetch.offset(), fetch.lastFetchedEpoch(), log.view());
            if (parted != null) {
                return parted;
            }
            if (fetch.lastFetchedEpoch() == FollowerFetch.COMPARING) {
                return readHere(fetch.offset(), maxBytes, atLeastOne, FetchIsolation.LOG_END, ReadMode.PLAIN);
            }
            LeaderState state = ((Role.Leader) now).state();
            if (mayDivergeBelowStart(state, fetch)) {
                return new PartitionRead.OutOfRange(fetch.offset(), log.view().logEndOffset());
            }
            long confirmed = confirmedEnd(state, fetch, now.leaderEpoch());
            if (confirmed < fetch.offset()) {
                // The earlier records stay, as the follower may have their only intact copy.
                return new PartitionRead.Diverging(
                        fetch.lastFetchedEpoch(), confirmed, partition.highWatermark(), partition.logStartOffset());
            }
            partition.isr.noteFollower(state, fetch);
            PartitionRead read = readThrottled(state, fetch, maxBytes, atLeastOne);
            // After the read, which otherwise could include records that were appended after the follower was listed.
            if (state.withholds(fetch.brokerId()) && read instanceof PartitionRead.Data data) {
                FileReads.release(data.records());
                return withoutRecords();
            }
            return read;
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
            return new PartitionRead.Failed(Errors.KAFKA_STORAGE_ERROR, now.leaderId(), now.leaderEpoch());
        } catch (ApiException e) {
            return new PartitionRead.Failed(e.error(), now.leaderId(), now.leaderEpoch());
        }
    }

    /// Whether the follower has records below the log start whose epoch this log no longer knows. It must then
    /// start again: if they diverge, deleting them would leave their transactions and sequences in its producer
    /// state. One that is in sync, or has deleted them itself, had committed records there. The start of a tiered
    /// log does not show that, since it comes from the metadata.
    private boolean mayDivergeBelowStart(LeaderState state, FollowerFetch fetch) {
        return fetch.offset() == partition.logStartOffset()
                && fetch.offset() > 0
                && (fetch.startOffset() < fetch.offset()
                        || partition.settings().tier().enabled())
                && fetch.lastFetchedEpoch() >= 0
                && !state.isInSync(fetch.brokerId())
                && log.leaderEpochs().beginsAfter(fetch.lastFetchedEpoch());
    }

    /// Up to where the batches confirm a follower whose epochs agree with this log. Its records in a gap at the end of
    /// their epoch were either compacted here or discarded by an election, and nothing shows which.
    private long confirmedEnd(LeaderState state, FollowerFetch fetch, int leaderEpoch) {
        int epoch = fetch.lastFetchedEpoch();
        if (epoch < 0
                || epoch >= leaderEpoch
                || !state.mayHaveMissedCompaction(fetch.brokerId(), fetch.brokerEpoch())) {
            return fetch.offset();
        }
        long end = log.endOffsetForEpoch(epoch).offset();
        // Only a start that was derived from copied batches can be late, so not that of this leader's own epoch.
        boolean exact = end == log.leaderEpochs().startOffsetOf(leaderEpoch);
        return exact || end < fetch.offset() ? fetch.offset() : log.provenEndOfEpoch(epoch, end);
    }

    /// KIP-73: what is sent for throttled replicas counts, and only those who are not in sync have to wait.
    private PartitionRead readThrottled(LeaderState state, FollowerFetch fetch, int maxBytes, boolean atLeastOne) {
        boolean throttled = partition
                .settings()
                .throttledLeaders()
                .contains(partition.topicPartition().partition());
        if (!throttled) {
            return readHere(fetch.offset(), maxBytes, atLeastOne, FetchIsolation.LOG_END, ReadMode.PLAIN);
        }
        ReplicationThrottle throttle = partition.services.replication().leaderThrottle();
        if (!state.isInSync(fetch.brokerId()) && throttle.isExceeded()) {
            return withoutRecords();
        }
        PartitionRead read = readHere(fetch.offset(), maxBytes, atLeastOne, FetchIsolation.LOG_END, ReadMode.PLAIN);
        if (read instanceof PartitionRead.Data data) {
            throttle.record(data.records().sizeInBytes());
        }
        return read;
    }

    private PartitionRead withoutRecords() {
        long committed = partition.highWatermark();
        LogView view = log.view();
        return new PartitionRead.Data(
                committed,
                view.lastStableOffset(committed),
                partition.logStartOffset(),
                view.logEndOffset(),
                RecordParts.EMPTY,
                null);
    }

    /// Null if a reader that has everything below `offset`, the last of it of `lastFetchedEpoch`, can go on here.
    private @Nullable PartitionRead checkPosition(long offset, int lastFetchedEpoch, LogView view) {
        if (offset < partition.logStartOffset()) {
            return new PartitionRead.OutOfRange(partition.logStartOffset(), view.logEndOffset());
        }
        if (lastFetchedEpoch >= 0 && offset >= view.localLogStartOffset()) {
            OffsetAndEpoch end = log.endOffsetForEpoch(lastFetchedEpoch);
            if (end.offset() < 0 || end.leaderEpoch() < 0) {
                return new PartitionRead.OutOfRange(partition.logStartOffset(), view.logEndOffset());
            }
            if (end.leaderEpoch() < lastFetchedEpoch || end.offset() < offset) {
                return new PartitionRead.Diverging(
                        end.leaderEpoch(), end.offset(), partition.highWatermark(), partition.logStartOffset());
            }
        }
        return offset > view.logEndOffset()
                ? new PartitionRead.OutOfRange(partition.logStartOffset(), view.logEndOffset())
                : null;
    }

    private PartitionRead readHere(
            long offset, int maxBytes, boolean atLeastOne, FetchIsolation isolation, ReadMode mode) {
        long committed = partition.highWatermark();
        LogView view = log.view();
        long stable = view.lastStableOffset(committed);
        long upTo = switch (isolation) {
            case LOG_END -> view.logEndOffset();
            case HIGH_WATERMARK -> committed;
            case LAST_STABLE_OFFSET -> stable;
        };
        RecordBytes records = RecordParts.EMPTY;
        if (offset >= upTo) {
            tail.wanted();
        } else {
            records = readRecords(offset, maxBytes, upTo, atLeastOne, mode);
            if (records == null) {
                LogView later = log.view();
                if (offset >= partition.logStartOffset() && offset < later.localLogStartOffset()) {
                    return isolation == FetchIsolation.LOG_END
                            ? new PartitionRead.Failed(
                                    Errors.OFFSET_MOVED_TO_TIERED_STORAGE,
                                    partition.leaderId(),
                                    partition.leaderEpoch())
                            : readTier(offset, maxBytes, upTo, atLeastOne, isolation, mode);
                }
                return new PartitionRead.OutOfRange(partition.logStartOffset(), later.logEndOffset());
            }
        }
        List<AbortedTransaction> aborted = null;
        if (isolation == FetchIsolation.LAST_STABLE_OFFSET) {
            aborted = records.sizeInBytes() == 0 ? List.of() : abortedIn(records, offset, upTo);
        }
        return new PartitionRead.Data(committed, stable, partition.logStartOffset(), upTo, records, aborted);
    }

    /// A topic that was compacted before it was tiered has empty batches there too.
    private PartitionRead readTier(
            long offset, int maxBytes, long upTo, boolean atLeastOne, FetchIsolation isolation, ReadMode mode) {
        int epoch = partition.leaderEpoch();
        boolean skipsEmpty = mode == ReadMode.SKIP_EMPTY;
        TierSkip known = skipsEmpty ? tierSkip : null;
        long from = known != null && known.applies(offset, upTo, epoch) ? known.next() : offset;
        while (from < log.view().localLogStartOffset() || from == offset) {
            // Before the read, so that it is not the end of a piece that was uploaded since.
            long tierEnd = partition.tier().pointer().endOffset();
            PartitionRead.Data read = partition.tier().read(from, maxBytes, atLeastOne, isolation, mode);
            if (read == null) {
                long afterGap = Math.min(tierEnd, log.view().localLogStartOffset());
                return readHere(Math.max(from, afterGap), maxBytes, atLeastOne, isolation, mode);
            }
            long next = skipsEmpty ? TierSkip.endIfAllEmpty(read.records()) : -1;
            if (next <= from || next >= upTo) {
                return read;
            }
            FileReads.release(read.records());
            tierSkip = new TierSkip(offset, next, epoch);
            from = next;
        }
        return readHere(from, maxBytes, atLeastOne, isolation, mode);
    }

    private List<AbortedTransaction> abortedIn(RecordBytes records, long offset, long upTo) {
        if (records instanceof LogSlice slice) {
            try {
                return log.abortedTransactions(slice, offset, upTo);
            } catch (RuntimeException e) {
                slice.release();
                throw e;
            }
        }
        return log.abortedTransactions(
                offset, records instanceof RecordParts parts ? Math.min(upTo, parts.nextOffset()) : upTo);
    }

    /// Null if the offset has just been deleted.
    private @Nullable RecordBytes readRecords(long offset, int maxBytes, long upTo, boolean atLeastOne, ReadMode mode) {
        // Compaction and repair rewrite closed segments only, so the cache can be trusted for the active one only.
        if (offset >= tailMarks.from() && offset >= log.view().activeSegmentBaseOffset()) {
            RecordParts cached = tail.read(offset, maxBytes, upTo, atLeastOne);
            if (cached != null) {
                return cached;
            }
        }
        ReadOutcome outcome = switch (mode) {
            case PLAIN -> log.read(offset, maxBytes, upTo, atLeastOne);
            case SKIP_EMPTY -> log.readSkippingEmpty(offset, maxBytes, upTo, atLeastOne);
            case VERIFIED, SCATTERED -> log.readVerified(offset, maxBytes, upTo, atLeastOne);
        };
        return switch (outcome) {
            case ReadOutcome.Slice(LogSlice slice) -> slice;
            case ReadOutcome.OutOfRange ignored -> null;
        };
    }

    /// The read could hang too, and a new role may be waiting behind the write that does.
    private Errors unlessBlocked(Errors otherwise) {
        return partition.mailbox.isBlocked() ? Errors.KAFKA_STORAGE_ERROR : otherwise;
    }

    private Errors checkReader(Role now, int currentLeaderEpoch, boolean onlyFromLeader) {
        Errors asLeader = checkLeader(now, currentLeaderEpoch);
        return asLeader == Errors.NOT_LEADER_OR_FOLLOWER && !onlyFromLeader && !partition.isRetired()
                ? Errors.NONE
                : asLeader;
    }

    static Errors checkLeader(Role now, int currentLeaderEpoch) {
        if (currentLeaderEpoch >= 0 && currentLeaderEpoch < now.leaderEpoch()) {
            return Errors.FENCED_LEADER_EPOCH;
        }
        if (currentLeaderEpoch >= 0 && currentLeaderEpoch > now.leaderEpoch()) {
            return Errors.UNKNOWN_LEADER_EPOCH;
        }
        return now instanceof Role.Leader ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
    }
}
