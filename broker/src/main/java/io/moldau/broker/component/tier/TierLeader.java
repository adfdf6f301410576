package io.moldau.broker.component.tier;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.tier.TierManifest.Piece;
import io.moldau.broker.config.TierSettings;
import io.moldau.broker.config.TieredStorageKeys;
import io.moldau.broker.replica.Partition;
import io.moldau.common.ApiException;
import io.moldau.log.LogSlice;
import io.moldau.log.ReadOutcome;
import io.moldau.log.RemovalGate;
import io.moldau.log.piece.CorruptBatchException;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.Pieces;
import io.moldau.log.piece.SegmentPiece;
import io.moldau.log.retention.RetentionPolicy;
import io.moldau.log.scrub.Damage;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.log.segment.SegmentSet;
import io.moldau.log.storage.DiskException;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.message.CommitTierRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the leader of one partition does for its tier in one leader epoch: uploads, retention and the deletion of
/// objects. Owned by the [TierTask] that has claimed the partition.
final class TierLeader {
    private static final Logger LOG = LoggerFactory.getLogger(TierLeader.class);
    static final int CHUNK_BYTES = 1 << 20;
    private static final int CATCH_UP_THREADS = 4;

    /// Each failure delays the uploads by one task interval.
    private static final int CLEANUP_RETRY_INTERVALS = 10;

    /// With the default settings each sweep comes earlier, and its listing serves as the check.
    private static final int CHECK_INTERVALS = 30;

    private final NodeContext node;
    private final TierStore tiers;
    private final TierOwnership ownership;
    private final UploadQuota quota;
    private final RemovalGate gate;
    private final Partition partition;
    private final OrphanPieces orphanPieces;
    private final DerivedManifest derivedManifest;
    final int leaderEpoch;
    private final long deleteDelayNanos;
    private final long intervalNanos;

    /// A commit that has not shown in the metadata yet. It is sent again until the generation moves, so that a
    /// controller's outage costs no second upload.
    private @Nullable TierPointer proposed;
    private CompletableFuture<?> commit = CompletableFuture.completedFuture(null);
    private TierManifest manifest = TierManifest.EMPTY;
    private String manifestName = "";
    /// The last one that this leader has written, so that it can restore it although it has never read it.
    private @Nullable Written written;
    /// When this leader first saw each name of the manifest's garbage; wall clocks may jump.
    private final Map<String, Long> garbageSinceNanos = new HashMap<>();
    /// The part of that garbage which is gone.
    private final Set<String> deleted = new HashSet<>();
    private long nextSweepNanos;
    private long nextCleanupNanos;
    private long nextCheckNanos;
    private boolean foundLaterManifest;
    /// Why this step has not rebuilt the tier. Its remedy keeps the records, so it replaces that of a later failure.
    private @Nullable StoreException rebuildFailure;

    /// When a segment may next be closed for its age or size.
    long nextRollNanos;

    /// When a step may follow one that failed. Each attempt at an upload reads the whole segment.
    long nextAttemptNanos;

    /// When a repair may follow one that uploaded nothing. Each attempt lists the store.
    long nextRepairNanos;

    /// The end of the last piece that this round of repairs has passed over.
    long repairFromOffset;

    /// What the last listing lacked, with the remedy. Any thread may read it.
    volatile @Nullable String missingObject;

    /// Where the check before a local deletion has found a corrupt object, until a repair is tried; otherwise -1.
    long corruptOffset = -1;

    /// The last manifest that was missing in the store, and was written again.
    private @Nullable String restoredManifest;

    final FailedSteps failedSteps = new FailedSteps();

    TierLeader(
            NodeContext node,
            TierStore tiers,
            TierOwnership ownership,
            UploadQuota quota,
            RemovalGate gate,
            Partition partition,
            int leaderEpoch,
            long deleteDelayMs) {
        this.quota = quota;
        this.gate = gate;
        this.nextRollNanos = node.time().nanoseconds();
        this.nextAttemptNanos = nextRollNanos;
        this.nextRepairNanos = nextRollNanos;
        this.node = node;
        this.tiers = tiers;
        this.ownership = ownership;
        this.partition = partition;
        this.orphanPieces = new OrphanPieces(tiers.objects(), partition);
        this.derivedManifest = new DerivedManifest(tiers.objects());
        this.leaderEpoch = leaderEpoch;
        this.deleteDelayNanos = TimeUnit.MILLISECONDS.toNanos(deleteDelayMs);
        this.nextSweepNanos = node.time().nanoseconds();
        this.nextCleanupNanos = nextSweepNanos;
        this.nextCheckNanos = nextSweepNanos;
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(
                Math.min(node.config().get(TieredStorageKeys.TASK_INTERVAL_MS), TimeUnit.DAYS.toMillis(1)));
    }

    /// @return whether more work follows soon
    boolean step(TierSettings settings, MetadataImage image) throws StoreException, IOException {
        rebuildFailure = null;
        if (!commit.isDone()) {
            return true;
        }
        if (commit.isCompletedExceptionally()) {
            LOG.info(
                    "A tier commit failed partition={}: {}",
                    partition.topicPartition(),
                    String.valueOf(commit.exceptionNow()));
            commit = CompletableFuture.completedFuture(null);
            return false;
        }
        TierPointer tier = settings.pointers().get(partition.topicPartition().partition());
        if (tier == null) {
            // The pointer precedes the first object, so that the topic's deletion finds all objects.
            commit = tiers.commitStart(partition, leaderEpoch, partition.logStartOffset());
            return false;
        }
        if (proposed != null && proposed.generation() > tier.generation()) {
            send(proposed);
            return false;
        }
        if (proposed != null) {
            proposed = null;
            // A copy from before this commit would take its objects for those of a failed upload.
            ownership.announce();
        }
        if (!tier.manifest().equals(manifestName)) {
            try {
                manifest = written != null && written.name().equals(tier.manifest())
                        ? written.manifest()
                        : TierManifest.of(tiers.objects(), tiers.prefix(partition), tier);
            } catch (StoreException e) {
                return replaceLostManifest(settings, tier, image, e);
            }
            manifestName = tier.manifest();
            Set<String> garbage = Set.copyOf(manifest.garbage());
            garbageSinceNanos.keySet().retainAll(garbage);
            deleted.retainAll(garbage);
        }
        if (Math.max(tier.startOffset(), tier.endOffset()) < localStart()
                && rebuild(settings, tier, manifest.pieces(), image)) {
            return true;
        }
        if (settings.enabled() && !tier.hasRecords() && partition.tier().isStartUnknown()) {
            // Consumers wait for this, so it must not depend on an upload.
            commit = tiers.commitStart(partition, leaderEpoch, localStart());
            return false;
        }
        if (settings.enabled() && commitsEmptyStore(tier)) {
            return false;
        }
        long nowMs = node.time().milliseconds();
        long now = node.time().nanoseconds();
        if (ownership.mayDelete() && now - nextCleanupNanos >= 0) {
            // Stays set if the store refuses deletions, so that the next steps upload.
            nextCleanupNanos = now + CLEANUP_RETRY_INTERVALS * intervalNanos;
            collect(settings, tier, image);
            nextCleanupNanos = now;
        }
        if (now - nextCheckNanos >= 0) {
            checkObjects(settings, tier, _ -> {});
        }
        if (!settings.enabled()) {
            return settings.deleting() && !manifest.pieces().isEmpty() && proposeEmpty(tier, image);
        }
        try (SegmentSet log = partition.log().pinSegments()) {
            return log != null && advance(settings, tier, log, image, nowMs);
        }
    }

    /// So that the empty partition needs no store for its next election, even if all its brokers restart.
    private boolean commitsEmptyStore(TierPointer tier) throws StoreException {
        if (foundLaterManifest || tier.endOffset() > 0 || !partition.tier().lacksCommittedCheck(leaderEpoch)) {
            return false;
        }
        foundLaterManifest =
                new TierRebuild(tiers.objects(), tiers.prefix(partition), tier, List.of()).hasLaterManifest();
        if (!foundLaterManifest) {
            send(new TierPointer(tier.generation() + 1, tier.startOffset(), 0, leaderEpoch, 0, tier.manifest()));
        }
        return !foundLaterManifest;
    }

    /// The next step lists the store, because a request has found an object missing.
    void checkObjectsSoon() {
        nextCheckNanos = node.time().nanoseconds();
    }

    /// Lists the partition's objects, and writes the manifest again if it is not among them. Uploads continue whatever
    /// is missing.
    private void checkObjects(TierSettings settings, TierPointer tier, Consumer<String> listed) throws StoreException {
        long now = node.time().nanoseconds();
        nextCheckNanos = now + CHECK_INTERVALS * intervalNanos;
        var stored = new TierObjects(tiers.objects(), tiers.prefix(partition), tier);
        TierObjects.Needed missing = stored.firstMissing(manifest, listed);
        if (missing == null || !settings.enabled()) {
            missingObject = null;
            return;
        }
        if (missing.name().equals(manifestName)) {
            // If the store refuses the write, the hazard names the manifest.
            missingObject = stored.describeMissing(missing);
            restoreManifest(tier, manifest);
            missingObject = null;
        } else if (!stored.describeMissing(missing).equals(missingObject)) {
            missingObject = stored.describeMissing(missing);
            LOG.warn("Tiered records are unreadable partition={}: {}", partition.topicPartition(), missingObject);
        }
        nextCheckNanos = now + intervalNanos;
    }

    private void restoreManifest(TierPointer tier, TierManifest restored) throws StoreException {
        restoredManifest = tier.manifest();
        restored.put(tiers.objects(), tiers.prefix(partition) + tier.manifest());
        LOG.warn("Restored a manifest that was deleted from the store partition={}", partition.topicPartition());
    }

    /// A broker with outdated metadata sees the purge of a topic as the loss of all its objects. Only a later commit
    /// shows that the topic still exists.
    boolean mayBePurged(TierPointer tier) {
        return tier.manifest().equals(restoredManifest);
    }

    private long localStart() {
        return partition.log().view().localLogStartOffset();
    }

    /// Proposes the pieces that were uploaded after a pointer that restored metadata has brought back.
    private boolean rebuild(TierSettings settings, TierPointer tier, List<Piece> readable, MetadataImage image)
            throws StoreException {
        if (!settings.enabled() || (!tier.hasRecords() && localStart() <= tier.startOffset())) {
            return false;
        }
        // An empty tier is no sign of older metadata. It may have been emptied since, and the later manifests may be
        // of a failed commit or of a drill.
        if (!tier.hasRecords() && !tier.manifest().isEmpty() && !predatesRestore(tier.manifest(), image)) {
            return false;
        }
        Predicate<String> eligible = name -> tier.hasRecords() || predatesRestore(name, image);
        TierRebuild.Found found;
        try {
            found = new TierRebuild(tiers.objects(), tiers.prefix(partition), tier, readable)
                    .find(localStart(), eligible);
        } catch (StoreException e) {
            // An empty tier would give up the offsets below the local log with its next commit.
            if (!isLoss(e) || !tier.hasRecords()) {
                throw e;
            }
            rebuildFailure = e;
            return false;
        }
        if (found == null) {
            return false;
        }
        var next = new TierManifest(found.pieces(), List.of());
        var pointer = new TierPointer(
                tier.generation() + 1,
                found.startOffset(),
                found.endOffset(),
                found.endEpoch(),
                next.bytes(),
                freshName(tier, image) + TierNames.MANIFEST);
        // Replicas would replace their logs by a tier that disagrees with them.
        if (partition.tier().conflicts(pointer)) {
            LOG.warn(
                    "Cannot rebuild the tier partition={}: the local log has other records",
                    partition.topicPartition());
            return false;
        }
        write(pointer.manifest(), next);
        LOG.warn(
                "The metadata has an older tier than the store. Rebuilding it partition={} startOffset={} endOffset={}",
                partition.topicPartition(),
                pointer.startOffset(),
                pointer.endOffset());
        send(pointer);
        return true;
    }

    private void throwRebuildFailure() throws StoreException {
        if (rebuildFailure != null) {
            throw new StoreException(
                    rebuildFailure.kind(), "Cannot rebuild the tier: " + rebuildFailure.getMessage(), rebuildFailure);
        }
    }

    private boolean predatesRestore(String name, MetadataImage image) {
        return TierNames.predatesRestore(
                name, image.cluster().incarnation(), image.history().recovery().predecessors(), leaderEpoch);
    }

    static boolean isLoss(StoreException failure) {
        return failure.kind() == StoreException.Kind.NOT_FOUND || failure.kind() == StoreException.Kind.CORRUPT;
    }

    /// Without its manifest, a later one or all its pieces, the tier can neither grow nor shrink until an operator
    /// gives up its records.
    private boolean replaceLostManifest(
            TierSettings settings, TierPointer tier, MetadataImage image, StoreException failure)
            throws StoreException {
        if (!isLoss(failure)) {
            throw failure;
        }
        if (rebuild(settings, tier, List.of(), image)) {
            return true;
        }
        if (tier.hasRecords() && !settings.deleting()) {
            // The offsets between the pointer and the local log need the later manifests.
            if (localStart() > tier.endOffset()) {
                throwRebuildFailure();
            }
            String prefix = tiers.prefix(partition);
            boolean isDeleted = failure.kind() == StoreException.Kind.NOT_FOUND;
            if (isDeleted
                    && derivedManifest.of(
                                    prefix, tier, node.cache().image().topics().history(partition.topicPartition()))
                            instanceof TierManifest derived) {
                restoreManifest(tier, derived);
                return true;
            }
            throwRebuildFailure();
            String remedy = isDeleted
                    ? new TierObjects(tiers.objects(), prefix, tier).remedy(tier.endOffset(), /* isPiece= */ false)
                    : " Restore that object, or move it out of the store so that it is derived from the pieces, or give"
                            + " up the offsets below " + tier.endOffset() + " with DeleteRecords.";
            throw new StoreException(failure.kind(), failure.getMessage() + remedy, failure);
        }
        manifest = TierManifest.EMPTY;
        manifestName = "";
        return proposeEmpty(tier, image);
    }

    /// The tier's end moves back, not its start forward: that would delete local records if tiering is enabled again.
    private boolean proposeEmpty(TierPointer tier, MetadataImage image) throws StoreException {
        String name = putManifest(tier, manifest.pieces().size(), null, image).name();
        send(new TierPointer(tier.generation() + 1, tier.startOffset(), tier.startOffset(), -1, 0, name));
        return true;
    }

    /// The log repairs only the corruption that it has found itself.
    ///
    /// @param failure of a read from that offset on
    /// @return whether it was caused by a corrupt batch or a bad sector
    static boolean startRepair(Partition partition, SegmentSet log, long from, Exception failure) {
        Throwable cause = failure instanceof StoreException ? failure.getCause() : failure;
        if (cause instanceof CorruptBatchException corrupt) {
            try {
                if (partition.log().readVerified(Math.max(from, corrupt.offset()), CHUNK_BYTES)
                        instanceof ReadOutcome.Slice(LogSlice slice)) {
                    slice.release();
                }
            } catch (ApiException found) {
                LOG.debug("An upload waits for a repair partition={}", partition.topicPartition(), found);
            }
            return true;
        }
        if (!(cause instanceof DiskException unreadable && unreadable.isReadError())) {
            return false;
        }
        // The repair finds out which records the bad sector affects.
        for (var segment : log.segments()) {
            if (SegmentFiles.repairedWithSegment(unreadable.file()) == segment.baseOffset()) {
                partition.log().damaged(log, segment, List.of(Damage.ofReadError(segment.baseOffset(), unreadable)));
            }
        }
        return true;
    }

    private boolean advance(TierSettings settings, TierPointer tier, SegmentSet log, MetadataImage image, long nowMs)
            throws StoreException, IOException {
        long from = tier.hasRecords() ? tier.endOffset() : Math.max(tier.startOffset(), log.localLogStartOffset());
        long start = tier.hasRecords() ? tier.startOffset() : from;
        var all = new ArrayList<RetentionPolicy.Segment>(manifest.pieces()
                .subList(manifest.pieceFor(start), manifest.pieces().size()));
        all.addAll(LocalSegments.after(log, from));
        long expired = LocalSegments.expiredBelow(settings.total(), all, log.lastStableOffset(), nowMs);
        long permitted = gate.permittedEnd(
                partition.log(), RemovalGate.Kind.TIER_RETENTION, expired > start ? expired : RemovalGate.NOTHING);
        start = Math.max(start, LocalSegments.expiredBelow(settings.total(), all, permitted, nowMs));
        from = Math.max(from, start);
        if (from < log.localLogStartOffset()) {
            throwRebuildFailure();
            throw new IOException(
                    "offsets " + from + " to " + (log.localLogStartOffset() - 1)
                            + " are neither local nor in the tier that the metadata knows. Move the leadership to a replica that has them, or give them up with DeleteRecords");
        }
        int last = log.segments().size() - 1;
        int index = 0;
        while (index < last && (log.endOf(index) <= from || partition.log().isGap(from, log.endOf(index)))) {
            index++;
        }
        if (settings.copying()
                && index < last
                && log.endOf(index) <= log.lastStableOffset()
                && quota.waitNanos() == 0) {
            // Checksums would keep a processor for whole time slices. The upload yields it to requests, unless it has
            // fallen behind.
            boolean behind = index + 1 < last;
            Runnable beforeRead = behind ? () -> {} : node.tasks()::yieldProcessor;
            SegmentPiece piece;
            try {
                piece = SegmentPiece.of(log, index, from, CHUNK_BYTES, () -> producersAtEnd(tier), beforeRead);
            } catch (StoreException | DiskException e) {
                startRepair(partition, log, from, e);
                throw e;
            }
            String name = freshName(tier, image);
            quota.charge(piece.index().size());
            var records = piece.records().withMaxReaders(behind ? CATCH_UP_THREADS : 1);
            Pieces.put(tiers.objects(), tiers.prefix(partition) + name, records, piece.index());
            tiers.uploadedBytes.add(piece.index().size());
            if (partition.log().hasChangedSince(log)) {
                return true;
            }
            long end = piece.index().endOffset();
            var uploaded = new Piece(
                    name,
                    end,
                    (int) piece.index().size(),
                    piece.index().maxTimestamp(),
                    log.segments().get(index).lastModifiedMs());
            return propose(
                    tier, start, new Uploaded(uploaded, log.leaderEpochs().epochForOffset(end - 1)), image);
        }
        // The repair of a piece waits for a commit, and the next upload can be days away.
        boolean repairWaits = missingObject != null && mayBePurged(tier) && settings.copying() && !ownership.isShared();
        if (manifest.pieceFor(start) > 0 || repairWaits) {
            return propose(tier, start, null, image);
        }
        if (start > tier.startOffset()) {
            commit = tiers.commitStart(partition, leaderEpoch, start);
        }
        return false;
    }

    private @Nullable PieceIndex producersAtEnd(TierPointer tier) throws StoreException {
        return tier.hasRecords()
                ? Pieces.index(
                        tiers.objects(),
                        tiers.prefix(partition) + manifest.pieces().getLast().name())
                : null;
    }

    private record Uploaded(Piece piece, int endEpoch) {}

    private record Written(String name, TierManifest manifest) {}

    /// Writes the next manifest, without the pieces below `start`, and commits it.
    private boolean propose(TierPointer tier, long start, @Nullable Uploaded uploaded, MetadataImage image)
            throws StoreException {
        Written next = putManifest(tier, manifest.pieceFor(start), uploaded, image);
        send(new TierPointer(
                tier.generation() + 1,
                start,
                uploaded == null ? tier.endOffset() : uploaded.piece().endOffset(),
                uploaded == null ? tier.endEpoch() : uploaded.endEpoch(),
                next.manifest().bytes(),
                next.name()));
        return true;
    }

    private Written putManifest(TierPointer tier, int dropped, @Nullable Uploaded uploaded, MetadataImage image)
            throws StoreException {
        var pieces = new ArrayList<>(
                manifest.pieces().subList(dropped, manifest.pieces().size()));
        var garbage = new ArrayList<>(manifest.garbage());
        garbage.removeAll(deleted);
        for (Piece piece : manifest.pieces().subList(0, dropped)) {
            garbage.addAll(Pieces.keys(piece.name()));
        }
        if (!tier.manifest().isEmpty()) {
            garbage.add(tier.manifest());
        }
        if (uploaded != null) {
            pieces.add(uploaded.piece());
        }
        return write(freshName(tier, image) + TierNames.MANIFEST, new TierManifest(pieces, garbage));
    }

    private Written write(String name, TierManifest next) throws StoreException {
        next.put(tiers.objects(), tiers.prefix(partition) + name);
        written = new Written(name, next);
        return written;
    }

    private void send(TierPointer pointer) {
        proposed = pointer;
        commit = tiers.commit(CommitTierRequest.newBuilder()
                .setLeaderEpoch(leaderEpoch)
                .setPointer(pointer.toRecord(
                        partition.topicId(), partition.topicPartition().partition())));
    }

    private String freshName(TierPointer tier, MetadataImage image) {
        return TierNames.fresh(
                image.cluster().incarnation(),
                leaderEpoch,
                tier.generation() + 1,
                node.platform().random());
    }

    /// Deletes the garbage whose delay is over, and now and then what failed uploads and deposed leaders left.
    private void collect(TierSettings settings, TierPointer tier, MetadataImage image) throws StoreException {
        String prefix = tiers.prefix(partition);
        long now = node.time().nanoseconds();
        List<String> due = manifest.garbage().stream()
                .filter(name -> !deleted.contains(name)
                        && now - garbageSinceNanos.computeIfAbsent(name, _ -> now) >= deleteDelayNanos)
                .toList();
        var keys = new ArrayList<>(due.stream().map(name -> prefix + name).toList());
        boolean sweeps = now - nextSweepNanos >= 0;
        if (sweeps) {
            var needed = new HashSet<>(Set.of(tier.manifest()));
            for (Piece piece : manifest.pieces()) {
                needed.addAll(Pieces.keys(piece.name()));
                needed.add(CorruptionMarker.key(piece.name()));
            }
            needed.addAll(manifest.garbage());
            Predicate<String> orphan = key -> !needed.contains(key.substring(prefix.length()))
                    && TierNames.isAbandoned(
                            key.substring(prefix.length()),
                            image.cluster().incarnation(),
                            leaderEpoch,
                            tier.generation());
            var orphans = new ArrayList<String>();
            checkObjects(settings, tier, key -> {
                if (orphan.test(key)) {
                    orphans.add(key);
                }
            });
            keys.addAll(
                    settings.deleting()
                            ? orphans
                            : orphanPieces.deletable(orphans, prefix, manifest, tier.startOffset()));
            tiers.objects().abortUploads(prefix, orphan);
        }
        if (!keys.isEmpty()) {
            tiers.objects().delete(keys);
        }
        deleted.addAll(due);
        if (sweeps) {
            nextSweepNanos = now + deleteDelayNanos;
        }
    }
}
