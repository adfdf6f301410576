package io.moldau.broker.component.tier;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.RemoteLog.Lost;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.log.LogView;
import io.moldau.log.PartitionLog;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.controller.op.CommitTier;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.message.CommitTierRequest;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.TierStoreRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cluster's object store and its pointers in the quorum, as one broker reaches them. Thread-safe.
public final class TierStore {
    private static final Logger LOG = LoggerFactory.getLogger(TierStore.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MOVE_THREADS = 4;

    final LongAdder uploadedBytes = new LongAdder();
    final LongAdder downloadedBytes = new LongAdder();
    final LongAdder readErrors = new LongAdder();
    final LongAdder taskErrors = new LongAdder();
    final CorruptReads corruptReads;
    final RepairTurns repairTurns;
    private final NodeContext node;
    private final ObjectStore objects;
    private final LongSupplier brokerEpoch;

    /// Not those of readers, which would wait behind the checks of a whole drain.
    private final Executor moveThreads;

    private record Leadership(Partition partition, int epoch) {}

    /// The greatest log start offset that DeleteRecords wants and that is not committed. Each has one commit under way.
    private final Map<Leadership, Long> wantedStarts = new HashMap<>();

    public TierStore(NodeContext node, ObjectStore objects, LongSupplier brokerEpoch) {
        this.corruptReads = new CorruptReads(node.time());
        this.repairTurns = new RepairTurns(node.time());
        this.node = node;
        this.moveThreads = node.tasks().pool("tier-move", MOVE_THREADS);
        this.objects = objects;
        this.brokerEpoch = brokerEpoch;
    }

    ObjectStore objects() {
        return objects;
    }

    CompletableFuture<Void> checkMovedLog(PartitionLog log, @Nullable MetadataImage image) {
        return new MovedLogCheck(node, this, moveThreads, log, image == null ? node.image() : image).start();
    }

    /// What the store has lost of the local log's uploaded records. It fails if the store is unavailable.
    CompletableFuture<Optional<Lost>> findLost(Partition partition, TierPointer tier) {
        LogView view = partition.log().view();
        long to = Math.min(tier.endOffset(), view.logEndOffset());
        if (Math.max(tier.startOffset(), view.localLogStartOffset()) >= to) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Supplier<Optional<Lost>> find = () -> {
            // While it waited for a thread, the leader may have replaced the manifest and deleted expired pieces.
            TierPointer committed = partition.tier().pointer();
            TierPointer now = committed.generation() >= tier.generation() ? committed : tier;
            long from = Math.max(now.startOffset(), view.localLogStartOffset());
            long end = Math.min(to, now.endOffset());
            try {
                return from < end
                        ? new DeletionCheck(this, partition.log(), prefix(partition), now).findLost(from, end)
                        : Optional.empty();
            } catch (StoreException e) {
                taskErrors.increment();
                throw new ApiException(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()), e);
            }
        };
        return CompletableFuture.supplyAsync(find, moveThreads);
    }

    /// Marks the piece if its index is corrupt, which no listing shows. Blocks.
    PieceIndex readIndex(String piece) throws StoreException {
        try {
            return Pieces.index(objects, piece);
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.CORRUPT) {
                corruptReads.mark(new CorruptionMarker(objects, piece), 0);
            }
            throw e;
        }
    }

    String prefix(Partition partition) {
        return TierNames.partition(
                node.image().tiers().storeId(),
                partition.topicId(),
                partition.topicPartition().partition());
    }

    /// Writes a marker and proposes its id. No broker writes the marker of a committed id, so only the store that was
    /// there first has it, or one that an operator has chosen.
    CompletableFuture<?> found(Uuid id) throws StoreException {
        new TierMarker(id).write(objects);
        return commit(CommitTierRequest.newBuilder()
                .setStore(TierStoreRecord.newBuilder().setStoreId(MetadataRecords.id(id))));
    }

    /// Throws unless this broker reaches the store that the cluster uses.
    void checkMarker(Uuid storeId) throws StoreException {
        new TierMarker(storeId).check(objects);
    }

    void deleteBefore(Partition partition, int leaderEpoch, long offset) {
        var leadership = new Leadership(partition, leaderEpoch);
        boolean first;
        synchronized (wantedStarts) {
            first = !wantedStarts.containsKey(leadership);
            wantedStarts.merge(leadership, offset, Math::max);
        }
        if (first) {
            commitWanted(leadership);
        }
    }

    private void commitWanted(Leadership of) {
        long offset;
        synchronized (wantedStarts) {
            if (of.partition().isRetired() || of.partition().checkLeader(of.epoch()) != Errors.NONE) {
                wantedStarts.remove(of);
                return;
            }
            offset = Objects.requireNonNull(wantedStarts.get(of));
        }
        var _ = commitStart(of.partition(), of.epoch(), offset).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.warn(
                        "The log start offset was not committed and will be retried partition={} offset={}: {}",
                        of.partition().topicPartition(),
                        offset,
                        failure.toString());
                node.timer().schedule(node.time().nanoseconds() + RETRY_NANOS, () -> commitWanted(of));
            } else if (!isSettled(of, offset)) {
                commitWanted(of);
            }
        });
    }

    private boolean isSettled(Leadership of, long committed) {
        synchronized (wantedStarts) {
            return wantedStarts.remove(of, committed);
        }
    }

    CompletableFuture<?> resetPointer(Partition partition, int leaderEpoch) {
        var reset = new TierPointer(0, CommitTier.RESET, 0, -1, 0, "");
        return sendStart(partition, leaderEpoch, reset).exceptionallyCompose(this::failLater);
    }

    private <T> CompletableFuture<T> failLater(Throwable failure) {
        var paused = new CompletableFuture<T>();
        node.timer().schedule(node.time().nanoseconds() + RETRY_NANOS, () -> paused.completeExceptionally(failure));
        return paused;
    }

    CompletableFuture<?> commitStart(Partition partition, int leaderEpoch, long offset) {
        return sendStart(partition, leaderEpoch, TierPointer.NONE.startingAt(offset));
    }

    private CompletableFuture<?> sendStart(Partition partition, int leaderEpoch, TierPointer start) {
        return commit(CommitTierRequest.newBuilder()
                .setLeaderEpoch(leaderEpoch)
                .setStart(start.toRecord(
                        partition.topicId(), partition.topicPartition().partition())));
    }

    CompletableFuture<?> commit(CommitTierRequest.Builder request) {
        return node.platform()
                .controller()
                .call(
                        CommitTier.CALL,
                        request.setBrokerId(node.nodeId())
                                .setBrokerEpoch(brokerEpoch.getAsLong())
                                .build());
    }
}
