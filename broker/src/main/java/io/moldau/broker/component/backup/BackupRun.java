package io.moldau.broker.component.backup;

import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.backup.CutGaps;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.backup.ForkMarks;
import io.moldau.broker.backup.SourceLineage;
import io.moldau.broker.component.backup.CutAttempt.Key;
import io.moldau.broker.component.backup.CutAttempt.Target;
import io.moldau.broker.component.backup.PartitionFaults.Stage;
import io.moldau.broker.config.ClusterKeys;
import io.moldau.common.ApiException;
import io.moldau.common.Failures;
import io.moldau.common.MoldauVersion;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.controller.op.BackupCalls;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.BackupStatusResponse;
import io.moldau.metadata.message.ReportBackupRequest;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedStalePartition;
import io.moldau.metadata.record.BackupRecord;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One backup: takes cuts until it has copied one. What a failed attempt has uploaded serves the next, and through the
/// checkpoint a later run. Owned by its steps.
public final class BackupRun {
    private static final Logger LOG = LoggerFactory.getLogger(BackupRun.class);
    private static final long REPORT_MS = 2_000;
    private static final long CHECKPOINT_MS = 30_000;
    private static final long RETRY_MS = 500;

    /// The subject of the hazard for another cluster's cut.
    static final String SHARED_SOURCE = "shared source";

    /// Attempts in a row that upload nothing.
    private static final int MAX_IDLE_ATTEMPTS = 20;

    private static final int MAX_ATTEMPTS = 200;

    /// Cuts that are given up for a gap, before one is stored as incomplete.
    private static final int MAX_RETAKES = 4;

    private final BackupContext context;
    private final Steps steps;
    private final long ticket;

    /// As the run found it.
    private final BackupRecord state;

    private final OwnCuts own;
    private final CutName checkpoint;
    private final Map<Key, SavedChain> chains = new LinkedHashMap<>();
    private final PartitionFaults faults;
    private final Set<String> foundCompacted = new HashSet<>();
    private List<Target> targets = List.of();
    private BackupRecord.@Nullable Result result;
    private LogStarts starts = new LogStarts(SavedCut.getDefaultInstance());
    private @Nullable PreviousCut previous;

    /// Of the source when the run began, from whichever history.
    private @Nullable CutName newestCut;

    /// Stays until a cut is stored, also from run to run: attempts that upload something may still all fail.
    private String problem;

    private boolean cutHasGap;
    private int partitionCount;
    private int retakes;
    private boolean begun;
    private int attempts;
    private int idleAttempts;
    private long names;
    private long copiedBytes;
    private long cutMs;
    private long reportedMs;
    private long checkpointMs;

    /// Of the last report that the metadata has. A checkpoint has no records from after it, and is dated so.
    private volatile long confirmedMs;

    public BackupRun(BackupContext context) {
        this.context = context;
        this.steps = context.steps();
        MetadataImage image = context.node().image();
        this.state = image.backups().backup();
        this.own = new OwnCuts(image.history(), state);
        this.problem = state.getProblem();
        this.ticket = state.getRequested();
        this.faults = new PartitionFaults(
                context.level().isAtLeast(MoldauVersion.LEVEL_13),
                2L * context.node().config().get(ClusterKeys.BROKER_SESSION_TIMEOUT_MS));
        this.checkpoint = new CutName(
                image.cluster().incarnation().toString(),
                context.nowMs(),
                own.newRun(context.node().platform().random()));
    }

    /// Completes when the controller has the outcome.
    public CompletableFuture<?> run() {
        return steps.repeat(() -> {
                    faults.beginAttempt();
                    return report(false)
                            .thenCompose(_ -> attempt())
                            .handle(this::retries)
                            .thenCompose(
                                    again -> again ? steps.pause(Math.max(RETRY_MS, faults.pauseMs())) : Steps.END);
                })
                .thenCompose(_ -> steps.run(this::leaveCheckpoint))
                .thenCompose(_ -> {
                    var outcome = ReportBackupRequest.newBuilder().setTicket(ticket);
                    if (result != null) {
                        return context.report(outcome.setResult(result).setProblem(problem));
                    }
                    LOG.warn("Backup failed reason=\"{}\"", problem);
                    return context.isInCharge()
                            ? context.report(outcome.setProblem(problem))
                            : Steps.END.thenApply(_ -> BackupStatusResponse.getDefaultInstance());
                });
    }

    private boolean retries(@Nullable Void ignored, @Nullable Throwable failure) {
        if (failure == null) {
            if (result == null) {
                retakes++;
                LOG.info("Records were deleted before they were copied; taking another cut retakes={}", retakes);
            }
            return result == null;
        }
        problem = Steps.describe(failure);
        Throwable cause = Failures.cause(failure);
        if (!(cause instanceof StoreException || cause instanceof ApiException)) {
            LOG.error("Backup failed with an internal error", cause);
            return false;
        }
        if (cause instanceof StoreException e && e.kind() == StoreException.Kind.MISCONFIGURED) {
            return false;
        }
        return ++attempts < MAX_ATTEMPTS
                && (faults.isCountingDown() || ++idleAttempts < MAX_IDLE_ATTEMPTS)
                && context.isInCharge()
                && context.configuredStore().isPresent();
    }

    private CompletableFuture<Void> attempt() {
        return steps.run(this::begin).thenCompose(_ -> {
            var cut = new CutAttempt(context, faults);
            return steps.repeat(() -> cut.pauseCompaction()
                            .thenCompose(
                                    running -> running ? upkeep(cut).thenCompose(_ -> steps.pause(200)) : Steps.END))
                    .thenCompose(_ -> cut.take())
                    .thenCompose(taken -> confirm(cut, taken))
                    .thenCompose(_ -> copyAll(cut))
                    .thenCompose(_ -> unlessRetaking(() -> steps.run(() -> publish(cut))))
                    .exceptionallyComposeAsync(
                            failure -> cut.resumeCompaction().thenCompose(_ -> CompletableFuture.failedFuture(failure)),
                            steps);
        });
    }

    /// Continues this cluster's newest cut or checkpoint. See [BackupPruning] for the order.
    private void begin() throws StoreException {
        if (begun) {
            // Attempts that fail quickly never reach their upkeep.
            renewCheckpoint();
            return;
        }
        BackupStore store = context.store();
        store.delete(BackupStore.RUNNING, checkpoint);
        chains.clear();
        newestCut = store.newest(BackupStore.CUTS, source());
        requireLastCut(newestCut);
        writeLineage();
        Hazards hazards = context.node().hazards();
        own.hazard(newestCut)
                .ifPresentOrElse(
                        text -> hazards.raise(Hazard.BACKUP_STALLED, SHARED_SOURCE, text),
                        () -> hazards.clear(Hazard.BACKUP_STALLED, SHARED_SOURCE));
        previous = new PreviousCut(store, own, source(), newestCut, faults.allowsStale());
        starts = new LogStarts(previous.content());
        faults.continueFrom(previous.lastCopies());
        PreviousCut.Intact base = previous.base();
        if (base != null) {
            chains.putAll(StaleChains.continuable(base.content(), state.getFull()));
        }
        writeCheckpoint();
        if (base != null && !store.read(base.area(), base.name()).equals(base.content())) {
            throw Steps.passing("Another broker is writing a backup.");
        }
        begun = true;
    }

    /// Before the first cut, so that a restore never offers this source without it. A bucket policy that does not allow
    /// the prefix must not prevent backups.
    private void writeLineage() throws StoreException {
        MetadataImage image = context.node().image();
        try {
            SourceLineage.of(
                            source(),
                            image.backups().restore(),
                            image.history().recovery().predecessors())
                    .write(context.store().objects());
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.DENIED) {
                throw e;
            }
            LOG.warn("Cannot store this cluster's lineage reason=\"{}\"", e.getMessage());
        }
    }

    /// An unmounted directory looks like an empty store, and a backup into it would be lost with the broker's disk.
    private void requireLastCut(@Nullable CutName newest) throws StoreException {
        BackupRecord.Result last = state.getLast();
        String location = context.store().objects().location();
        boolean expected = last.getStore().equals(location)
                && last.getCut().startsWith(source() + "/")
                && last.getFull() == state.getFull();
        if (expected && (newest == null || newest.timeMs() < last.getCutMs())) {
            throw new StoreException(
                    StoreException.Kind.MISCONFIGURED,
                    "Broker " + context.node().nodeId() + " does not find the cut of "
                            + Instant.ofEpochMilli(last.getCutMs()) + " in " + location
                            + ". Check that the store is mounted, and the same on all brokers. If it was emptied on"
                            + " purpose, run 'moldau backup create --full'.");
        }
    }

    private CompletableFuture<Void> confirm(CutAttempt cut, List<Target> taken) {
        targets = taken;
        List<Target> included = cut.scope.partitions();
        partitionCount = included.size();
        // Otherwise the exclusion of topics would not make the checkpoint smaller.
        chains.keySet().retainAll(included.stream().map(Target::key).collect(Collectors.toSet()));
        cutHasGap = false;
        cutMs = context.nowMs();
        return report(true).thenAccept(response -> {
            if (response.getLeaderships() != BackupCalls.leaderships(cut.image)) {
                throw Steps.passing("Topics or leaders changed during the cut.");
            }
        });
    }

    private List<Target> targets(CutAttempt cut, boolean compacted) {
        Map<String, Boolean> compacts = new HashMap<>();
        return targets.stream()
                .filter(target -> compacted
                        == compacts.computeIfAbsent(
                                target.topic(),
                                topic -> foundCompacted.contains(topic)
                                        || context.node()
                                                .resolver()
                                                .logConfig(topic, cut.image.configs())
                                                .compact()))
                .toList();
    }

    /// A gap does not interrupt a group of partitions: the next cut then knows all that are at risk, and has less to
    /// copy.
    private CompletableFuture<?> copyAll(CutAttempt cut) {
        List<Target> plain = targets(cut, false);
        List<Target> urgent = starts.urgent(plain);
        Set<Target> early = new HashSet<>(urgent);
        List<Target> rest = starts.inCopyOrder(
                plain.stream().filter(target -> !early.contains(target)).toList());
        return steps.each(urgent, target -> copy(cut, target, false, chains))
                .thenCompose(_ -> unlessRetaking(() -> copyCompacted(cut)))
                .thenCompose(_ -> cut.resumeCompaction())
                .thenCompose(_ -> unlessRetaking(() -> steps.each(rest, target -> copy(cut, target, false, chains))));
    }

    private CompletableFuture<Void> unlessRetaking(Supplier<CompletableFuture<Void>> work) {
        return cutHasGap && retakes < MAX_RETAKES ? CompletableFuture.completedFuture(null) : work.get();
    }

    /// These count only if compaction stayed paused throughout.
    private CompletableFuture<Void> copyCompacted(CutAttempt cut) {
        Map<Key, SavedChain> copied = new LinkedHashMap<>();
        return steps.each(starts.inCopyOrder(targets(cut, true)), target -> copy(cut, target, true, copied))
                .thenCompose(_ -> cut.renew())
                .thenRun(() -> chains.putAll(copied));
    }

    private CompletableFuture<Void> copy(CutAttempt cut, Target target, boolean compacted, Map<Key, SavedChain> into) {
        return copy(cut, target, compacted, into, /* mayRenew= */ true);
    }

    private CompletableFuture<Void> copy(
            CutAttempt cut, Target target, boolean compacted, Map<Key, SavedChain> into, boolean mayRenew) {
        SavedChain before = chains.get(target.key());
        var copy = new PartitionCopy(context, this, target, before, compacted, mayRenew);
        var failure = new AtomicReference<@Nullable String>();
        return steps.repeat(() -> copy.step(cut, cutMs)
                        .exceptionally(thrown -> {
                            failure.set(faultOfPartition(thrown, copy));
                            return false;
                        })
                        .thenComposeAsync(more -> upkeep(cut).thenApply(_ -> more), steps))
                .thenCompose(_ -> failure.get() == null ? Steps.DONE : steps.run(copy::uploadPending))
                .whenComplete((_, _) -> copy.discardPending())
                .thenCompose(_ -> {
                    String cause = failure.get();
                    if (cause == null) {
                        noteCopy(target, copy, into);
                    } else if (copy.renews()) {
                        // The chain may have intact what the log has corrupt.
                        LOG.warn(
                                "Erased values stay in the backup of a partition until it can be copied again reason=\"{}\"",
                                cause);
                        return copy(cut, target, compacted, into, /* mayRenew= */ false);
                    } else {
                        noteFailedCopy(target, cause);
                    }
                    return Steps.DONE;
                });
    }

    private void noteCopy(Target target, PartitionCopy copy, Map<Key, SavedChain> into) {
        faults.passed(Stage.COPY, target);
        into.put(target.key(), copy.chain());
        if (copy.hasGap()) {
            cutHasGap = true;
            starts.noteOvertaken(target);
        }
    }

    /// Rethrows what is not the partition's fault.
    private static String faultOfPartition(Throwable failure, PartitionCopy copy) {
        if (Failures.cause(failure) instanceof ApiException && !copy.needsPause()) {
            return Steps.describe(failure);
        }
        throw new CompletionException(Failures.cause(failure));
    }

    /// The attempt continues if it can end with stale partitions, so that it waits for all of them at once.
    private void noteFailedCopy(Target target, String cause) {
        faults.failed(Stage.COPY, target, cause, context.monotonicMs());
        if (!faults.allowsStale()) {
            faults.requireNoneAwaited();
        }
    }

    private CompletableFuture<?> upkeep(CutAttempt cut) {
        if (Math.abs(context.nowMs() - reportedMs) < REPORT_MS) {
            return Steps.END;
        }
        if (!context.isInCharge()) {
            throw Steps.passing("Another broker has taken over the backup.");
        }
        return report(false).thenCompose(_ -> cut.renew()).thenCompose(_ -> steps.run(this::renewCheckpoint));
    }

    private void renewCheckpoint() throws StoreException {
        if (Math.abs(context.nowMs() - checkpointMs) >= CHECKPOINT_MS) {
            requireCheckpoint();
            writeCheckpoint();
        }
    }

    private CompletableFuture<BackupStatusResponse> report(boolean takingCut) {
        long sentMs = context.nowMs();
        reportedMs = sentMs;
        long remaining = 0;
        for (Target target : targets) {
            long end = chains.getOrDefault(target.key(), SavedChain.getDefaultInstance())
                    .getEndOffset();
            remaining += Math.max(
                    0,
                    target.offsets().getEndOffset()
                            - Math.max(end, target.offsets().getStartOffset()));
        }
        return context.report(ReportBackupRequest.newBuilder()
                        .setTicket(ticket)
                        .setTakingCut(takingCut)
                        .setProblem(problem)
                        .setRun(BackupRecord.Run.newBuilder()
                                .setBrokerId(context.node().nodeId())
                                .setCopiedBytes(copiedBytes)
                                .setRemainingOffsets(remaining)))
                .thenApply(response -> {
                    confirmedMs = sentMs;
                    return response;
                });
    }

    private void writeCheckpoint() throws StoreException {
        checkpointMs = context.nowMs();
        context.store()
                .write(
                        BackupStore.RUNNING,
                        checkpoint,
                        SavedCut.newBuilder()
                                .setTimeMs(confirmedMs)
                                .addRecords(OwnCuts.activationOf(context.node().image()))
                                .setFull(state.getFull())
                                .addAllChains(chains.values())
                                .build());
    }

    /// Without it, a prune may have deleted what the chains name.
    private void requireCheckpoint() throws StoreException {
        if (!context.store().exists(BackupStore.RUNNING, checkpoint)) {
            begun = false;
            throw Steps.passing("The backup was pruned as abandoned.");
        }
    }

    private void publish(CutAttempt cut) throws StoreException {
        faults.requireNoneAwaited();
        // Restores and prunes go by the names, so a clock that went back must not make this cut look older.
        long nameMs = newestCut == null ? cutMs : Math.max(cutMs, newestCut.timeMs() + 1);
        if (nameMs > cutMs) {
            LOG.warn("A cut is dated after its predecessor, which is ahead of the clock aheadMs={}", nameMs - cutMs);
        }
        SavedCut.Builder saved =
                cut.metadata().setTimeMs(nameMs).setFull(state.getFull()).setCopiedBytes(copiedBytes);
        if (context.level().isAtLeast(MoldauVersion.LEVEL_13)) {
            saved.addAllExcludedTopics(cut.scope.excluded().stream().sorted().toList());
        }
        Map<Target, Long> missed = new LinkedHashMap<>();
        Map<Key, Target> partitions = new LinkedHashMap<>();
        cut.scope.partitions().forEach(partition -> partitions.put(partition.key(), partition));
        targets.forEach(target -> partitions.put(target.key(), target));
        for (Target partition : partitions.values()) {
            SavedChain chain = addChain(saved, partition);
            long offsets = starts.missedOffsets(partition, chain);
            if (offsets > 0) {
                missed.put(partition, offsets);
            }
            saved.setMissedOffsets(saved.getMissedOffsets() + offsets)
                    .setLogBytes(saved.getLogBytes() + partition.offsets().getLogBytes());
        }
        var unmarked = new CutName(source(), nameMs, OwnCuts.runOfCut(checkpoint, cut.image));
        CutName name = cutHasGap || saved.getStaleCount() > 0 ? unmarked.asIncomplete() : unmarked;
        requireCheckpoint();
        if (saved.getStaleCount() > 0) {
            requireSomeCopied(saved);
            protectStaleChains(saved.build());
        }
        markFork(cut.image);
        // The current level, because it can rise between the cut's image and its offsets.
        context.store().write(BackupStore.CUTS, name, saved.build(), context.level());
        if (!context.store().exists(BackupStore.RUNNING, checkpoint)) {
            context.store().delete(BackupStore.CUTS, name);
            requireCheckpoint();
        }
        result = BackupRecord.Result.newBuilder()
                .setCut(name.path())
                .setCutMs(nameMs)
                .setFull(state.getFull())
                .setStore(context.store().objects().location())
                .setCopiedBytes(copiedBytes)
                .setMissedOffsets(saved.getMissedOffsets())
                .setStalePartitions(saved.getStaleCount())
                .build();
        missed.forEach((target, offsets) ->
                LOG.warn("Records were deleted before a backup copied them partition={} offsets={}", target, offsets));
        if (name.isIncomplete()) {
            CutGaps gaps = CutGaps.of(name, saved.build());
            problem = gaps.describe()
                    + (gaps.stale().isEmpty()
                            ? ""
                            : " " + gaps.stale().getFirst().cause());
            LOG.warn("Backup incomplete reason=\"{}\"", problem);
            return;
        }
        problem = "";
        LOG.info(
                "Backup complete cut={} partitions={} excludedTopics={} copiedBytes={}",
                Instant.ofEpochMilli(nameMs),
                targets.size(),
                cut.scope.excluded().size(),
                copiedBytes);
    }

    /// Before the cut, so that a restore never finds that without the mark. A bucket policy that does not allow the
    /// prefix must not prevent backups.
    ///
    /// @param image that the controller has confirmed. The one at the start of the run may have lagged
    private void markFork(MetadataImage image) throws StoreException {
        CutName newest = newestCut;
        if (newest == null
                || own.wrote(newest)
                || new OwnCuts(image.history(), image.backups().backup()).wrote(newest)) {
            return;
        }
        try {
            new ForkMarks(context.store(), source()).add(newest);
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.DENIED) {
                throw e;
            }
            LOG.warn("Cannot mark the cut of another history in the store reason=\"{}\"", e.getMessage());
        }
    }

    private SavedChain addChain(SavedCut.Builder saved, Target partition) throws StoreException {
        SavedChain chain = chains.get(partition.key());
        if (faults.stale(partition) instanceof SavedStalePartition stale) {
            StaleChains.Choice choice = Objects.requireNonNull(previous).chooseStale(partition, stale, chain);
            chain = choice.chain();
            saved.addStale(choice.partition());
        }
        saved.addChains(Objects.requireNonNull(chain));
        return chain;
    }

    /// A cut of stale partitions alone would add nothing, and only look like a recent backup.
    private void requireSomeCopied(SavedCut.Builder saved) {
        if (saved.getStaleCount() == saved.getChainsCount()) {
            attempts = MAX_ATTEMPTS;
            throw Steps.passing(
                    "No partition can be copied. " + saved.getStale(0).getCause());
        }
    }

    /// They may come from a cut that the checkpoint does not continue. See [BackupPruning] for the order.
    private void protectStaleChains(SavedCut saved) throws StoreException {
        context.store().write(BackupStore.RUNNING, checkpoint, saved);
        if (Objects.requireNonNull(previous).isPruned()) {
            begun = false;
            throw Steps.passing("Another broker is writing a backup.");
        }
    }

    private void leaveCheckpoint() {
        try {
            if (result != null || (begun && copiedBytes == 0)) {
                context.store().delete(BackupStore.RUNNING, checkpoint);
            } else if (begun && context.store().exists(BackupStore.RUNNING, checkpoint)) {
                writeCheckpoint();
            }
        } catch (StoreException e) {
            LOG.warn("The checkpoint of a backup stays as it was until a prune reason=\"{}\"", e.getMessage());
        }
    }

    String source() {
        return checkpoint.source();
    }

    int pieceBytes() {
        return Math.clamp(context.memory().limit() / 2, 16 << 10, 8 << 20);
    }

    int maxListedPieces() {
        return BackupStore.maxListedPieces(partitionCount);
    }

    String newName(long offset) {
        return offset + "-" + names++ + "-" + checkpoint.run();
    }

    /// An attempt ends at the first such topic, so it does not count against the limits.
    void noteCompacted(String topic) {
        if (foundCompacted.add(topic)) {
            attempts--;
            idleAttempts = 0;
        }
    }

    /// @param resumable the chain, if another attempt may continue it
    void uploaded(Target target, long bytes, @Nullable SavedChain resumable) {
        copiedBytes += bytes;
        if (resumable != null) {
            idleAttempts = 0;
            faults.passed(Stage.COPY, target);
            chains.put(target.key(), resumable);
        }
    }
}
