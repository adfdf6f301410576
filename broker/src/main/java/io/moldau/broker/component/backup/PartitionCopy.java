package io.moldau.broker.component.backup;

import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.peer.ExpiredTag;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.common.MoldauVersion;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.CutResponse.Offsets;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedPage;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Extends one partition's chain to the end of a cut, by fetching from the leader of the cut. Owned by the steps of its
/// run.
///
/// The chain begins again if the log does not continue it, or if the log start passes the copy, which leaves a gap.
/// Any other surprise fails the copy, and the next cut decides.
final class PartitionCopy {
    private static final short FETCH_VERSION = 17;
    private static final int FETCH_BYTES = 1 << 20;
    private static final int MAX_EMPTY_FETCHES = 120;
    private static final int MAX_CORRUPT_FETCHES = 15;
    private static final long CORRUPT_RETRY_MS = 1_000;

    /// A compacted chain may exceed twice its log by this much before it is copied again.
    private static final long SLACK_BYTES = 16 << 20;

    private final BackupContext context;
    private final BackupRun run;
    private final CutAttempt.Target target;
    private final Offsets cut;
    private final String prefix;
    private final boolean compacted;
    /// Whether the leader can show the chain's last batch. A topic that was compacted once may be tiered now.
    private boolean comparable;
    private final PendingPiece pending;
    private SavedChain.Builder chain;
    private long start;
    private long position;
    private int lastEpoch;
    private boolean continues;
    private boolean renews;
    private boolean outOfRange;
    private boolean needsPause;
    private boolean tombstonesDropped;
    private int emptyFetches;
    private int corruptFetches;

    /// @param compacted whether compaction is paused for this copy
    /// @param mayRenew false after a [ChainRenewal] has failed
    PartitionCopy(
            BackupContext context,
            BackupRun run,
            CutAttempt.Target target,
            @Nullable SavedChain before,
            boolean compacted,
            boolean mayRenew) {
        this.context = context;
        this.pending = new PendingPiece(context.memory());
        this.run = run;
        this.target = target;
        this.cut = target.offsets();
        this.start = cut.getStartOffset();
        this.compacted = compacted;
        NodeContext node = context.node();
        this.comparable = !compacted
                || !node.resolver()
                        .logConfig(target.topic(), node.image().configs())
                        .compact();
        this.prefix = BackupStore.prefix(run.source(), cut.getTopicId(), cut.getPartition());
        this.chain = SavedChain.newBuilder();
        if (before == null
                || before.getStartOffset() > cut.getStartOffset()
                || before.getEndOffset() <= cut.getStartOffset()
                || before.getEndOffset() > cut.getEndOffset()
                || (compacted && before.getBytes() > 2 * cut.getLogBytes() + SLACK_BYTES)) {
            beginAgain();
        } else {
            chain = before.toBuilder();
            position = before.getEndOffset();
            lastEpoch = before.getLastEpoch();
            continues = true;
            if (compacted && ChainRenewal.isDue(before, cut, context.nowMs())) {
                renews = mayRenew;
                if (renews) {
                    beginAgain();
                } else {
                    ChainRenewal.postpone(chain, context.nowMs());
                }
            }
        }
    }

    private void beginAgain() {
        position = start;
        lastEpoch = -1;
        continues = false;
        pending.clear();
        chain = SavedChain.newBuilder()
                .setTopicId(cut.getTopicId())
                .setPartition(cut.getPartition())
                .setEndOffset(position)
                .setLastEpoch(-1)
                .setLeaderEpoch(cut.getLeaderEpoch());
        if (compacted && context.level().isAtLeast(MoldauVersion.LEVEL_13)) {
            ChainRenewal.begin(chain, cut, context.nowMs());
        }
    }

    /// Whether this copy replaces a chain that could be continued.
    boolean renews() {
        return renews;
    }

    /// Frees what was fetched and not uploaded.
    void discardPending() {
        pending.clear();
    }

    /// After a failure: keeps the records before it, unless a part of this copy is of no use.
    void uploadPending() throws StoreException {
        if (!compacted && pending.size() > 0) {
            upload();
        }
    }

    /// Whether the copy has failed only because it needs a pause of compaction.
    boolean needsPause() {
        return needsPause;
    }

    /// What is uploaded so far.
    SavedChain chain() {
        List<SavedRange> live = chain.getNewest().getPiecesList().stream()
                .filter(piece -> piece.getEndOffset() > start)
                .toList();
        chain.getNewestBuilder().clearPieces().addAllPieces(live);
        return chain.setStartOffset(start).build();
    }

    /// Whether the chain lacks records that the partition had at the cut.
    boolean hasGap() {
        return start > cut.getStartOffset();
    }

    /// Completes with whether there is more to copy.
    CompletableFuture<Boolean> step(CutAttempt attempt, long cutMs) throws StoreException {
        if (outOfRange) {
            outOfRange = false;
            return attempt.logStart(target).thenAccept(this::skipTo).thenApply(_ -> true);
        }
        boolean done = position >= cut.getEndOffset() && chain.getLeaderEpoch() == cut.getLeaderEpoch();
        if (pending.size() > 0 && (done || pending.size() >= run.pieceBytes())) {
            upload();
        }
        if (done) {
            // The cluster has more partitions than when these were listed.
            if (chain.getNewest().getPiecesCount() > run.maxListedPieces()) {
                writePage();
            }
            chain.setCompleteMs(hasGap() ? 0 : cutMs);
            return Steps.END;
        }
        if (compacted && cut.getCompacting()) {
            return CompletableFuture.failedFuture(failed("a compaction or a repair of its log does not end"));
        }
        boolean comparing = comparesLastBatch();
        var request = new FetchRequestData()
                // Empty batches hold leader epochs and producers' sequences, and a plain consumer does not get all.
                .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(PartitionClient.DEBUGGING_REPLICA_ID))
                .setMaxWaitMs(500)
                .setMinBytes(comparing || position < cut.getEndOffset() ? 1 : 0)
                .setMaxBytes(FETCH_BYTES)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopicId(MetadataRecords.uuid(cut.getTopicId()))
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setPartition(cut.getPartition())
                                .setCurrentLeaderEpoch(cut.getLeaderEpoch())
                                .setLastFetchedEpoch(
                                        comparing || chain.getLeaderEpoch() == cut.getLeaderEpoch() ? -1 : lastEpoch)
                                .setFetchOffset(comparing ? position - 1 : position)
                                .setPartitionMaxBytes(comparing ? 1 : FETCH_BYTES)))));
        // A copy on the connection's thread, so that the frame is released even if the node is stopping.
        return context.links()
                .send(target.leader(), FETCH_VERSION, request, BackupContext.TIMEOUT_MS)
                .thenCompose(response -> {
                    try (response) {
                        take(response.as(FetchResponseData.class));
                        // A batch can become corrupt after the leader has verified it. The next fetch finds that.
                        return corruptFetches > 0 ? context.steps().pause(CORRUPT_RETRY_MS) : Steps.MORE;
                    }
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Failures.cause(failure) instanceof ApiException e
                                ? failed(String.valueOf(e.getMessage()))
                                : failure));
    }

    /// Another leader must show that it has the chain's last batch, because it cannot compare epochs in its tier. A
    /// log with `cleanup.policy=compact` may lack that batch, but is never tiered.
    private boolean comparesLastBatch() {
        return continues && comparable && chain.getLeaderEpoch() != cut.getLeaderEpoch();
    }

    /// Since the chain was last known to be part of the log. The metadata records unclean ones from level 10 on.
    private boolean hadOnlyCleanElections() {
        var partition =
                context.node().image().topics().partition(MetadataRecords.uuid(cut.getTopicId()), cut.getPartition());
        return context.level().isAtLeast(MoldauVersion.LEVEL_10)
                && partition != null
                && partition.uncleanEpoch() <= chain.getLeaderEpoch()
                && !EpochGenerations.differ(chain.getLeaderEpoch(), cut.getLeaderEpoch());
    }

    /// Logs with a batch of the same leader epoch at the same offset are equal up to there.
    private void compareLastBatch(RecordBatch fetched) {
        if (fetched.nextOffset() == position && fetched.partitionLeaderEpoch() == lastEpoch) {
            chain.setLeaderEpoch(cut.getLeaderEpoch());
        } else {
            beginAgain();
        }
    }

    /// Drops the records before the gap too. Consumers would pass a hole without notice, whereas an offset below the
    /// log start is an error, and a hole could hide the marker of a transaction or a tombstone.
    private void skipTo(long logStart) {
        if (logStart <= position) {
            throw failed(Errors.OFFSET_OUT_OF_RANGE.toString());
        }
        start = Math.min(logStart, cut.getEndOffset());
        beginAgain();
    }

    private void take(FetchResponseData response) {
        // Over a client quota the leader returns no partition, and delays the next request.
        if (response.throttleTimeMs() > 0 && response.responses().isEmpty()) {
            return;
        }
        var fetched = response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .findFirst()
                .orElseThrow(
                        () -> Steps.passing(Errors.forCode(response.errorCode()).toString()));
        Errors error = Errors.forCode(fetched.errorCode());
        boolean unproven = chain.getLeaderEpoch() != cut.getLeaderEpoch();
        if (unproven
                && (error == Errors.OFFSET_OUT_OF_RANGE
                        || fetched.divergingEpoch().endOffset() >= 0)) {
            beginAgain();
            return;
        }
        if (error == Errors.OFFSET_OUT_OF_RANGE && LogStarts.allowsGap(target)) {
            outOfRange = true;
            return;
        }
        if (error == Errors.KAFKA_STORAGE_ERROR && comparesLastBatch() && hadOnlyCleanElections()) {
            // The batch may be in an unreadable tier, which must not cost all topics their backup.
            comparable = false;
            return;
        }
        if (error != Errors.NONE) {
            throw Steps.passing(error.toString());
        }
        long before = position;
        tombstonesDropped |= ExpiredTag.of(fetched) > 0;
        // A fetch that had to wait may be empty without having compared the epochs.
        ByteBuffer records = fetched.records() instanceof BufferRecords it ? it.buffer() : ByteBuffer.allocate(0);
        boolean fetchedAny = records.hasRemaining();
        var batches = new RecordBatches(records);
        if (comparesLastBatch()) {
            if (batches.tryNext() == RecordBatches.Step.BATCH) {
                compareLastBatch(batches.batch());
            } else {
                countEmptyFetch();
            }
            return;
        }
        if (fetchedAny || position >= cut.getEndOffset()) {
            chain.setLeaderEpoch(cut.getLeaderEpoch());
        }
        while (position < cut.getEndOffset()
                && batches.tryNext() == RecordBatches.Step.BATCH
                && batches.batch().isCrcValid()) {
            if (!add(batches.batch())) {
                return;
            }
        }
        corruptFetches = position == before && position < cut.getEndOffset() && fetchedAny ? corruptFetches + 1 : 0;
        if (corruptFetches > MAX_CORRUPT_FETCHES) {
            throw Steps.passing("the batch there is corrupt");
        }
        if (position == before) {
            countEmptyFetch();
        } else {
            emptyFetches = 0;
        }
    }

    private void countEmptyFetch() {
        if (++emptyFetches > MAX_EMPTY_FETCHES) {
            throw Steps.passing("the leader returns no records");
        }
    }

    /// @return false if the chain has begun again
    private boolean add(RecordBatch batch) {
        if (batch.nextOffset() <= position) {
            return true;
        }
        if (batch.nextOffset() > cut.getEndOffset()) {
            throw Steps.passing("no batch ends at the cut");
        }
        if (batch.baseOffset() > position || batch.recordCount() <= batch.lastOffsetDelta()) {
            if (!compacted) {
                needsPause = true;
                run.noteCompacted(target.topic());
                throw Steps.passing("it has been compacted");
            }
            if (continues && (tombstonesDropped || mayHaveLostTombstones())) {
                beginAgain();
                return false;
            }
        }
        if (batch.baseOffset() < position) {
            if (lastEpoch >= 0) {
                beginAgain();
                return false;
            }
            // DeleteRecords can leave the log start inside a batch.
            chain.setEndOffset(batch.baseOffset());
        }
        pending.add(batch.slice());
        position = batch.nextOffset();
        lastEpoch = batch.partitionLeaderEpoch();
        return true;
    }

    /// A tombstone or a marker that compaction has removed may belong to a record that the chain has. This
    /// estimate is for leaders that do not report what they have dropped.
    private boolean mayHaveLostTombstones() {
        NodeContext node = context.node();
        long keptMs = node.resolver()
                .logConfig(target.topic(), node.image().configs())
                .deleteRetentionMs();
        return Math.abs(context.nowMs() - chain.getCompleteMs()) >= keptMs / 2;
    }

    private void writePage() throws StoreException {
        var page = SavedRange.newBuilder()
                .setName(run.newName(chain.getEndOffset()) + BackupStore.PAGE_SUFFIX)
                .setEndOffset(chain.getEndOffset());
        context.store().writePage(prefix + page.getName(), chain.getNewest());
        chain.setNewest(SavedPage.newBuilder().setOlder(page));
    }

    private void upload() throws StoreException {
        BackupStore store = context.store();
        if (chain.getNewest().getPiecesCount() >= run.maxListedPieces()) {
            writePage();
        }
        long base = chain.getEndOffset();
        var piece = SavedRange.newBuilder()
                .setName(run.newName(base))
                .setBaseOffset(base)
                .setEndOffset(position)
                .setBytes(pending.size());
        var chunks = Pieces.scan(pending, base, position, Pieces.CHUNK_BYTES);
        Pieces.put(
                store.objects(),
                prefix + piece.getName(),
                pending,
                new PieceIndex(base, position, chunks, List.of(), ByteBuffer.allocate(0)));
        chain.getNewestBuilder().addPieces(piece);
        chain.setEndOffset(position).setLastEpoch(lastEpoch).setBytes(chain.getBytes() + piece.getBytes());
        pending.clear();
        // A compacted copy is only valid as a whole, from one pause of compaction.
        run.uploaded(target, piece.getBytes(), compacted ? null : chain());
    }

    private ApiException failed(String reason) {
        return Steps.passing("Cannot copy " + target + " at offset " + position + " from broker " + target.leader()
                + ": " + reason + ".");
    }
}
