package io.moldau.broker.backup;

import io.moldau.broker.backup.PruneRetentions.Retention;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Deletes old cuts of one source, and the objects that nothing needs then. It may run beside a backup or a restore.
///
/// The order is what makes that safe. A run writes its checkpoint before it uploads, then checks that the cut which it
/// continues still exists, and deletes the checkpoint after it has written its own cut. So objects are listed and cuts
/// are deleted first, then checkpoints are read, and the remaining cuts last. A [CutPin] works like a checkpoint.
/// Each [ListedRange] of the objects goes through that order by itself.
///
/// @param maxObjects the most names of objects in memory
public record BackupPruning(BackupStore store, String source, int maxObjects) {
    /// About 40 MiB of a command's 128. Fewer would cost time, because all kept cuts are read for each range.
    private static final int MAX_OBJECTS = 200_000;
    /// Further ones are left to the next prune.
    private static final int MAX_UNFINISHED_UPLOADS = 10_000;
    /// A run rewrites its checkpoint far more often. One that finds it deleted gives up.
    private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);

    public record Result(int cuts, int keptCuts, int objects, long bytes) {}

    public BackupPruning(BackupStore store, String source) {
        this(store, source, MAX_OBJECTS);
    }

    /// Keeps what a restore to `sinceMs` or any later time needs, and so always the newest cut. An incomplete
    /// cut does not replace the complete one before it.
    ///
    /// @throws StoreException before anything is deleted, if the newest cut lacks an object; before any record that
    ///     it may refer to is deleted, if a kept cut, checkpoint, pin or page cannot be read
    public Result prune(long sinceMs, long nowMs) throws StoreException {
        return prune(sinceMs, nowMs, null);
    }

    /// For a prune that was not given its source, and so may be the job of a copy of the cluster. It also keeps what
    /// the [PruneRetentions] and [CutHistories] require and the [DivergedCuts], and passes a warning about them to
    /// `warnings`.
    public Result pruneKeepingDiverged(long sinceMs, long nowMs, Consumer<String> warnings) throws StoreException {
        return prune(sinceMs, nowMs, warnings);
    }

    private Result prune(long sinceMs, long nowMs, @Nullable Consumer<String> warnings) throws StoreException {
        ObjectStore objects = store.objects();
        List<CutName> cuts = cuts();
        ListedRange first = list("");
        Set<String> unfinished = new HashSet<>();
        objects.abortUploads(own(BackupStore.DATA), key -> {
            if (unfinished.size() < MAX_UNFINISHED_UPLOADS) {
                unfinished.add(key);
            }
            return false;
        });
        for (ListedRange range = first; range != null; range = next(range)) {
            requireComplete(cuts.getFirst(), range);
        }
        int old = deleteOldCuts(cuts, sinceMs, nowMs, warnings);
        objects.forEach(own(BackupStore.RUNNING), checkpoint -> {
            if (nowMs - checkpoint.modifiedMs() > ABANDONED_MS) {
                objects.delete(List.of(checkpoint.key()));
            }
        });

        int deleted = 0;
        long bytes = 0;
        for (ListedRange range = first.isWholeListing() ? first : list(""); range != null; range = next(range)) {
            removeNeeded(range, unfinished);
            objects.delete(List.copyOf(range.sizes().keySet()));
            deleted += range.sizes().size();
            bytes += range.sizes().values().stream().mapToLong(Long::longValue).sum();
        }
        if (!unfinished.isEmpty()) {
            objects.abortUploads(own(BackupStore.DATA), unfinished::contains);
        }
        return new Result(old, cuts.size() - old, deleted, bytes);
    }

    private String own(String area) {
        return area + source + "/";
    }

    private ListedRange list(String after) throws StoreException {
        return ListedRange.list(store.objects(), own(BackupStore.DATA), after, maxObjects);
    }

    /// Empties a range that has a successor, so that only one is in memory.
    private @Nullable ListedRange next(ListedRange range) throws StoreException {
        String end = range.end();
        if (end == null) {
            return null;
        }
        range.sizes().clear();
        return list(end);
    }

    /// Those of a source's cuts, newest first, that no restore to `sinceMs` or later needs.
    static List<CutName> expired(List<CutName> cuts, long sinceMs) {
        List<CutName> due = cuts.stream().filter(cut -> cut.timeMs() <= sinceMs).toList();
        CutName complete =
                due.stream().filter(cut -> !cut.isIncomplete()).findFirst().orElse(null);
        return due.stream().skip(1).filter(cut -> !cut.equals(complete)).toList();
    }

    private int deleteOldCuts(List<CutName> cuts, long sinceMs, long nowMs, @Nullable Consumer<String> warnings)
            throws StoreException {
        var old = new ArrayList<>(expired(cuts, sinceMs));
        if (warnings != null) {
            List<CutName> shared =
                    new CutHistories(cuts, new ForkMarks(store, source).of(cuts, warnings)).kept(old, sinceMs, nowMs);
            if (!shared.isEmpty()) {
                warnings.accept(sharedSourceWarning(shared.size()));
            }
            old.removeAll(new HashSet<>(shared));
            for (Retention other : new PruneRetentions(store.objects(), source).read(warnings)) {
                if (old.removeAll(other.needs(cuts, nowMs))) {
                    warnings.accept(retentionWarning(other));
                }
            }
            List<CutName> diverged = old.isEmpty() ? List.of() : DivergedCuts.among(store, old, cuts);
            diverged.forEach(cut -> warnings.accept(divergedWarning(cut)));
            old.removeAll(diverged);
        }
        for (CutName cut : old.reversed()) {
            store.delete(BackupStore.CUTS, cut);
        }
        return old.size();
    }

    private String sharedSourceWarning(int kept) {
        return "this source has cuts of two histories: the cluster was rolled back, or a copy of the cluster has"
                + " written to this store, after the original or side by side with it. Expired cuts that stay: " + kept
                + ". Give a copy its own moldau.backup.url. Once the newest cut is of the cluster that continues,"
                + " delete them by a prune with --source " + source + ".";
    }

    private String retentionWarning(Retention other) {
        return "expired cuts stay, because this source was pruned with --keep-days " + other.days() + " at "
                + Instant.ofEpochMilli(other.usedMs()) + ". If this cluster is a copy, give it its own"
                + " moldau.backup.url. That retention ends a week after its last use, or by one prune with --source "
                + source
                + ".";
    }

    private String divergedWarning(CutName cut) {
        return "the expired cut of " + Instant.ofEpochMilli(cut.timeMs()) + " stays, because a partition ends later in"
                + " it than in the newest cut, or with other records. Either a copy of the cluster writes to this"
                + " store, and needs its own moldau.backup.url, or the cluster has lost records. To delete the cut,"
                + " prune with --source " + source + ".";
    }

    /// Leaves in `range` and `unfinished` only what nothing needs.
    private void removeNeeded(ListedRange range, Set<String> unfinished) throws StoreException {
        ObjectStore objects = store.objects();
        var pages = new VisitedPages();
        for (CutName running : store.names(BackupStore.RUNNING, source + "/")) {
            keep(unlessEnded(BackupStore.RUNNING + running.path()), pages, range);
            range.sizes().keySet().removeIf(key -> key.contains(running.run()));
            unfinished.removeIf(key -> key.contains(running.run()));
        }
        // No age shows that a restore was abandoned: it may be slow, or wait for a broker.
        objects.forEach(own(BackupStore.RESTORING), pin -> keepPinned(pin.key(), pages, range));
        for (CutName cut : cuts().reversed()) {
            keep(store.read(cut), pages, range);
        }
        pages.keys().forEach(range.sizes()::remove);
    }

    /// An empty listing is no evidence that the records are unused.
    private List<CutName> cuts() throws StoreException {
        List<CutName> cuts = store.names(BackupStore.CUTS, source + "/");
        if (cuts.isEmpty()) {
            throw new StoreException(Kind.NOT_FOUND, store.objects().location() + " has no backup of " + source + ".");
        }
        return cuts;
    }

    /// The older cuts may be the only ones that can be restored.
    private void requireComplete(CutName newest, ListedRange range) throws StoreException {
        List<MissingPieces.Piece> missing = new MissingPieces(store, source).within(range, store.read(newest));
        if (!missing.isEmpty()) {
            throw new StoreException(
                    Kind.CORRUPT,
                    "Nothing was pruned: the piece '" + missing.getFirst().name()
                            + "' of the newest cut is missing or truncated. Run 'moldau backup create --full' first.");
        }
    }

    /// A run that has ended since the listing has its cut among those that are listed next, and a
    /// restore needs nothing more.
    private SavedCut unlessEnded(String key) throws StoreException {
        try {
            return store.read(key);
        } catch (StoreException e) {
            if (e.kind() != Kind.NOT_FOUND) {
                throw e;
            }
            return SavedCut.getDefaultInstance();
        }
    }

    private void keepPinned(String pin, VisitedPages pages, ListedRange range) throws StoreException {
        try {
            keep(unlessEnded(pin), pages, range);
        } catch (StoreException e) {
            throw new StoreException(
                    e.kind(),
                    e.getMessage() + " A restore has pinned it. If that restore was abandoned, delete '" + pin + "'.",
                    e);
        }
    }

    private void keep(SavedCut cut, VisitedPages pages, ListedRange range) throws StoreException {
        for (SavedChain chain : cut.getChainsList()) {
            String prefix = BackupStore.prefix(source, chain);
            long start = chain.getStartOffset();
            if (range.overlaps(prefix)) {
                store.forEachPiece(
                        prefix,
                        chain,
                        start,
                        key -> pages.visit(key, start),
                        piece -> Pieces.keys(prefix + piece.getName()).forEach(range.sizes()::remove));
            }
        }
    }
}
