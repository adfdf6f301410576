package io.moldau.broker.component.backup;

import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.replica.FollowerCallback;
import io.moldau.broker.replica.FollowerOutcome;
import io.moldau.broker.replica.FollowerTerm;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.common.ApiException;
import io.moldau.common.Failures;
import io.moldau.common.TopicPartition;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.ConfigurationsImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.AdvanceRestoreRequest;
import io.moldau.metadata.message.BackupStatusResponse;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fills this broker's replicas from the store while they have no leader. It goes on from each log's end, so a restart
/// loses little. Each replica is owned by the steps of its lane.
public final class ReplicaLoader {
    /// Replicas that load at once. Each blocks one thread while it waits for the store.
    static final int LANES = 8;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLoader.class);
    private static final long REPORT_MS = 1_000;
    private static final long MEMORY_WAIT_MS = 5;
    private static final long UPLOAD_WAIT_MS = 50;

    /// Records of tiered topics pass their local retention while a restore waits for space.
    private static final long MEASURE_MS = 60_000;

    private record Replica(TopicPartition name, SavedChain chain, boolean isUploader) {}

    private final BackupContext context;
    private final PartitionRegistry partitions;
    private final RestoreRecord state;
    private final Steps steps;
    private final UploadWait uploads;
    private final List<Replica> replicas = new ArrayList<>();

    /// Outlives this loader. The check reads all pages of all chains, which a retry should not wait for again.
    private final AtomicBoolean spaceChecked;

    private StaleRestore stale = new StaleRestore(SavedCut.getDefaultInstance());
    private long totalOffsets;
    private final AtomicLong loadedOffsets = new AtomicLong();
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
    private long reportedMs;

    public ReplicaLoader(
            BackupContext context, PartitionRegistry partitions, RestoreRecord state, AtomicBoolean spaceChecked) {
        this.spaceChecked = spaceChecked;
        this.context = context;
        this.partitions = partitions;
        this.state = state;
        this.steps = context.steps();
        this.uploads = new UploadWait(context, partitions);
    }

    /// Completes when the controller has the outcome, which may be a problem.
    public CompletableFuture<?> run() {
        reportedMs = context.nowMs();
        return steps.run(this::findReplicas)
                .thenCompose(_ -> spaceChecked.get() ? CompletableFuture.completedFuture(null) : awaitSpace())
                .thenCompose(_ -> loadAll())
                .handle((_, failure) -> failure == null ? "" : Steps.describe(failure))
                .thenCompose(problem -> report(problem.isEmpty(), problem));
    }

    private void findReplicas() throws StoreException {
        MetadataImage image = context.node().image();
        SavedCut cut = RestoreRun.read(context, state);
        stale = new StaleRestore(cut);
        var others = new ArrayList<Replica>();
        for (SavedChain saved : cut.getChainsList()) {
            SavedChain chain = stale.toLoad(saved);
            TopicImage topic = image.topics().topic(MetadataRecords.uuid(chain.getTopicId()));
            PartitionRegistration partition = topic == null ? null : topic.partition(chain.getPartition());
            if (topic == null || partition == null) {
                throw Steps.passing("A topic of the backup is missing in the metadata.");
            }
            if (partition.replicas().contains(context.node().nodeId()) && !partition.hasLeader()) {
                boolean isUploader = image.backups().tierUploader(partition)
                        == context.node().nodeId();
                var replica = new Replica(new TopicPartition(topic.name(), chain.getPartition()), chain, isUploader);
                (isUploader && isTiered(replica) ? replicas : others).add(replica);
                totalOffsets += chain.getEndOffset() - chain.getStartOffset();
            }
        }
        // Other brokers wait for these uploads, so no lane may wait for theirs first.
        replicas.addAll(others);
    }

    private boolean isTiered(Replica replica) {
        return partitions.online(replica.name()).settings().tier().limitsLocalLog();
    }

    /// Concurrent downloads share the link, and on a slow one all of them time out. So only a failure of a single
    /// download counts.
    private CompletableFuture<Void> loadAll() {
        return steps.each(replicas, LANES, this::loadOrStopAll).exceptionallyCompose(failure -> {
            LOG.warn("A restore continues with one replica at a time reason=\"{}\"", Steps.describe(failure));
            firstFailure.set(null);
            loadedOffsets.set(0);
            return steps.each(replicas, this::load);
        });
    }

    /// Reports a shortage for as long as it lasts. Fails with it if the need may have changed, so that the next loader
    /// measures again.
    private CompletableFuture<Void> awaitSpace() {
        var space = new RestoreSpace();
        ConfigurationsImage settings = context.node().image().configs();
        long beganMs = context.monotonicMs();
        return steps.each(replicas, LANES, replica -> steps.run(() -> measure(replica, space)))
                .thenCompose(_ -> steps.repeat(() -> {
                    Optional<String> shortage = space.shortage();
                    spaceChecked.set(shortage.isEmpty());
                    boolean isOutdated = context.monotonicMs() - beganMs >= MEASURE_MS
                            || !settings.equals(context.node().image().configs());
                    if (shortage.isPresent() && isOutdated && replicas.stream().anyMatch(this::hasTier)) {
                        throw Steps.passing(shortage.get());
                    }
                    return report(false, shortage.orElse(""))
                            .thenCompose(_ -> shortage.isPresent() ? steps.pause(REPORT_MS) : Steps.END);
                }));
    }

    private void measure(Replica replica, RestoreSpace space) throws StoreException {
        Partition partition = partitions.online(replica.name());
        long bytes = neededBytes(replica, partition);
        if (hasTier(replica)) {
            space.addTiered(partition.log().space(), replica.name().topic(), bytes);
        } else {
            space.add(partition.log().space(), bytes);
        }
    }

    private long neededBytes(Replica replica, Partition partition) throws StoreException {
        SavedChain chain = replica.chain();
        if (!isTiered(replica)) {
            long offset = Math.max(partition.logEndOffset(), chain.getStartOffset());
            return RestoreSpace.bytesFrom(context.store().pieces(prefix(chain), chain, offset, _ -> true), offset);
        }
        if (!replica.isUploader()) {
            // It may skip all that is uploaded.
            return 0;
        }
        long retained = RetainedBytes.of(
                context.store().pieces(prefix(chain), chain, chain.getStartOffset(), _ -> true),
                partition.settings().tier().local(),
                piece -> Pieces.index(context.store().objects(), prefix(chain) + piece.getName())
                        .maxTimestamp(),
                context.nowMs());
        return Math.max(0, retained - partition.log().view().sizeInBytes());
    }

    private boolean hasTier(Replica replica) {
        return partitions.online(replica.name()).settings().tier().enabled();
    }

    private String prefix(SavedChain chain) {
        return BackupStore.prefix(RestoreRun.nameOf(state).source(), chain);
    }

    private CompletableFuture<?> load(Replica replica) {
        Partition partition = partitions.online(replica.name());
        SavedChain chain = replica.chain();
        var term = new FollowerTerm(PartitionRegistration.NO_LEADER, partition.leaderEpoch());
        String prefix = prefix(chain);
        var counted = new AtomicLong(chain.getStartOffset());
        LongConsumer reached = offset -> loadedOffsets.addAndGet(offset - counted.getAndSet(offset));
        var pieces = new ArrayList<SavedRange>();
        CompletableFuture<?> started = partition.logEndOffset() < chain.getStartOffset()
                ? change(partition, done -> partition.startAgainAsFollower(term, chain.getStartOffset(), done))
                : Steps.END;
        return started.thenCompose(_ -> steps.run(() ->
                        pieces.addAll(context.store().pieces(prefix, chain, partition.logEndOffset(), _ -> true))))
                .thenCompose(_ -> steps.each(
                        pieces,
                        piece -> loadUnlessInTier(partition, term, chain, piece).thenCompose(_ -> {
                            reached.accept(piece.getEndOffset());
                            return claimReport() ? report(false, "").thenApply(_ -> true) : Steps.END;
                        })))
                .thenCompose(_ -> append(partition, term, closingBatches(partition, chain)))
                .thenCompose(_ -> steps.run(() -> {
                    if (isTiered(replica)) {
                        uploads.closeExpiredSegment(partition);
                    }
                    if (partition.log().hasFiles()) {
                        partition.log().flush();
                    }
                    reached.accept(chain.getEndOffset());
                }));
    }

    /// What follows the chain's records. A restarted broker may have appended some of it already.
    private ByteBuffer closingBatches(Partition partition, SavedChain chain) {
        long end = partition.logEndOffset();
        boolean aborts = stale.abortsTransactions(chain);
        if (aborts ? end < chain.getEndOffset() : end != chain.getEndOffset()) {
            throw Steps.passing(partition.topicPartition() + " ends at offset " + end + ", and its backup at "
                    + chain.getEndOffset() + ".");
        }
        return aborts && partition.log().hasFiles()
                ? stale.aborts(chain, partition.log().activeProducers(), end)
                : ByteBuffer.allocate(0);
    }

    /// Ends the other lanes with the same cause, so that its report does not wait for their replicas.
    private CompletableFuture<?> loadOrStopAll(Replica replica) {
        return Steps.END.thenCompose(_ -> load(replica)).whenComplete((_, failure) -> {
            if (failure != null) {
                firstFailure.compareAndSet(null, Failures.cause(failure));
            }
        });
    }

    /// What another replica has uploaded is not downloaded again, unless the tier cannot be read.
    private CompletableFuture<Void> loadUnlessInTier(
            Partition partition, FollowerTerm term, SavedChain chain, SavedRange piece) {
        if (!partition.settings().tier().limitsLocalLog()) {
            return load(partition, term, chain, piece);
        }
        return steps.repeat(() -> {
                    if (partition.logEndOffset() < partition.tier().pointer().endOffset()) {
                        return startAtTierEnd(partition, term);
                    }
                    return firstFailure.get() == null && uploads.isNeeded(partition)
                            ? steps.pause(UPLOAD_WAIT_MS)
                            : Steps.END;
                })
                .thenCompose(_ -> piece.getEndOffset() <= partition.logEndOffset()
                        ? Steps.DONE
                        : load(partition, term, chain, piece));
    }

    private CompletableFuture<Boolean> startAtTierEnd(Partition partition, FollowerTerm term) {
        return change(partition, done -> partition.tier().startAtEnd(term, done))
                .handle((_, failure) -> {
                    if (failure != null) {
                        LOG.warn("A restore loads records that the tier has reason=\"{}\"", Steps.describe(failure));
                    }
                    return false;
                });
    }

    private CompletableFuture<Void> load(Partition partition, FollowerTerm term, SavedChain chain, SavedRange piece) {
        var chunks = new ArrayDeque<PieceIndex.Chunk>();
        return steps.run(() -> chunks.addAll(context.store().chunks(prefix(chain), piece)))
                .thenCompose(_ -> steps.repeat(() -> {
                    Throwable failure = firstFailure.get();
                    if (failure != null) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    if (chunks.isEmpty()) {
                        return Steps.END;
                    }
                    int size = chunks.getFirst().size();
                    if (!context.memory().tryReserveOrAlone(size)) {
                        return steps.pause(MEMORY_WAIT_MS);
                    }
                    return load(partition, term, chain, piece, chunks.removeFirst())
                            .whenComplete((_, _) -> context.memory().release(size));
                }));
    }

    /// Never throws, so that the caller always releases the chunk's memory.
    private CompletableFuture<Boolean> load(
            Partition partition, FollowerTerm term, SavedChain chain, SavedRange piece, PieceIndex.Chunk chunk) {
        try {
            ByteBuffer bytes = context.store().batches(prefix(chain), piece, chunk);
            uploads.closeLargeSegment(partition);
            return append(partition, term, stale.adjust(chain, notInLog(partition, bytes)));
        } catch (StoreException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static ByteBuffer notInLog(Partition partition, ByteBuffer all) {
        ByteBuffer rest = all.slice();
        var batches = new RecordBatches(all.slice());
        while (batches.next() && batches.batch().nextOffset() <= partition.logEndOffset()) {
            rest.position(batches.nextPosition());
        }
        return rest.slice();
    }

    private synchronized boolean claimReport() {
        boolean due = Math.abs(context.nowMs() - reportedMs) >= REPORT_MS;
        if (due) {
            reportedMs = context.nowMs();
        }
        return due;
    }

    /// All records of a cut are committed, so the high watermark follows the log's end.
    private CompletableFuture<Boolean> append(Partition partition, FollowerTerm term, ByteBuffer batches) {
        return steps.repeat(() -> {
                    var outcome = new CompletableFuture<FollowerOutcome>();
                    var records = HeapRecords.of(notInLog(partition, batches));
                    partition.appendAsFollower(
                            term, partition.logEndOffset(), records, Long.MAX_VALUE, outcome::complete);
                    return outcome.thenComposeAsync(result -> retriesAppend(partition, result), steps);
                })
                .thenApply(_ -> true);
    }

    /// A small disk can fill faster than uploads free it.
    private CompletableFuture<Boolean> retriesAppend(Partition partition, FollowerOutcome outcome) {
        if (outcome instanceof FollowerOutcome.DiskFull
                && firstFailure.get() == null
                && uploads.endsFullDisk(partition.log().space())) {
            return steps.pause(UPLOAD_WAIT_MS);
        }
        requireDone(partition, outcome);
        return Steps.END;
    }

    private CompletableFuture<Void> change(Partition partition, Consumer<FollowerCallback> change) {
        var outcome = new CompletableFuture<FollowerOutcome>();
        change.accept(outcome::complete);
        return outcome.thenAccept(result -> requireDone(partition, result));
    }

    private static void requireDone(Partition partition, FollowerOutcome outcome) {
        switch (outcome) {
            case FollowerOutcome.Position _ -> {}
            case FollowerOutcome.Superseded _ -> throw failed(partition, "its role has changed");
            case FollowerOutcome.DiskFull _ -> throw failed(partition, "the disk is full");
            case FollowerOutcome.Failed failed -> throw failed(partition, failed.message());
        }
    }

    private static ApiException failed(Partition partition, String reason) {
        return Steps.passing("Cannot write " + partition.topicPartition() + ": " + reason + ".");
    }

    private CompletableFuture<BackupStatusResponse> report(boolean complete, String problem) {
        return context.advance(
                state,
                AdvanceRestoreRequest.newBuilder()
                        .setProblem(problem)
                        .setLoad(RestoreRecord.Load.newBuilder()
                                .setLoadedOffsets(loadedOffsets.get())
                                .setTotalOffsets(totalOffsets)
                                .setComplete(complete)));
    }
}
