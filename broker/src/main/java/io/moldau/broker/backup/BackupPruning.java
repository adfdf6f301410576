package io.moldau.broker.backup;

import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedRange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Deletes old cuts of one source, and the objects that nothing needs then. It may run beside a backup or a restore.
///
/// The order is what makes that safe. A run writes its checkpoint before it uploads, then checks that the cut which it
/// continues still exists, and deletes the checkpoint after it has written its own cut. So objects are listed and cuts
/// are deleted first, then checkpoints are read, and the remaining cuts last. A [CutPin] works like a checkpoint.
public record BackupPruning(BackupStore store, String source) {
    /// A run rewrites its checkpoint far more often. One that finds it deleted gives up.
    private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);
    /// A pin is written once, so this is the longest restore that it protects.
    private static final long ABANDONED_RESTORE_MS = TimeUnit.DAYS.toMillis(7);

    public record Result(int cuts, int keptCuts, int objects, long bytes) {}

    /// Keeps what a restore to `sinceMs` or any later time needs, and so always the newest cut. An incomplete
    /// cut does not replace the complete one before it.
    ///
    /// @throws StoreException before anything is deleted, if the newest cut lacks an object; before any record is
    ///     deleted, if a kept cut, checkpoint, pin or page cannot be read
    public Result prune(long sinceMs, long nowMs) throws StoreException {
        String own = source + "/";
        ObjectStore objects = store.objects();
        List<CutName> cuts = cuts();
        Map<String, Long> unused = new TreeMap<>();
        objects.forEach(BackupStore.DATA + own, entry -> unused.put(entry.key(), entry.size()));
        Set<String> unfinished = new HashSet<>();
        objects.abortUploads(BackupStore.DATA + own, key -> {
            unfinished.add(key);
            return false;
        });
        requireComplete(cuts.getFirst(), unused);

        List<CutName> due = cuts.stream().filter(cut -> cut.timeMs() <= sinceMs).toList();
        CutName complete =
                due.stream().filter(cut -> !cut.isIncomplete()).findFirst().orElse(null);
        List<CutName> old =
                due.stream().skip(1).filter(cut -> !cut.equals(complete)).toList();
        for (CutName cut : old.reversed()) {
            store.delete(BackupStore.CUTS, cut);
        }
        objects.forEach(BackupStore.RUNNING + own, checkpoint -> {
            if (nowMs - checkpoint.modifiedMs() > ABANDONED_MS) {
                objects.delete(List.of(checkpoint.key()));
            }
        });

        var pages = new VisitedPages();
        for (CutName running : store.names(BackupStore.RUNNING, own)) {
            keep(unlessEnded(BackupStore.RUNNING + running.path()), pages, unused.keySet());
            unused.keySet().removeIf(key -> key.contains(running.run()));
            unfinished.removeIf(key -> key.contains(running.run()));
        }
        objects.forEach(BackupStore.RESTORING + own, pin -> {
            if (nowMs - pin.modifiedMs() > ABANDONED_RESTORE_MS) {
                objects.delete(List.of(pin.key()));
            } else {
                keepPinned(pin.key(), pages, unused.keySet());
            }
        });
        for (CutName cut : cuts().reversed()) {
            keep(store.read(cut), pages, unused.keySet());
        }
        pages.keys().forEach(unused::remove);

        List<String> keys = List.copyOf(unused.keySet());
        objects.delete(keys);
        if (!unfinished.isEmpty()) {
            objects.abortUploads(BackupStore.DATA + own, unfinished::contains);
        }
        long bytes = unused.values().stream().mapToLong(Long::longValue).sum();
        return new Result(old.size(), cuts.size() - old.size(), keys.size(), bytes);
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
    private void requireComplete(CutName newest, Map<String, Long> sizes) throws StoreException {
        for (SavedChain chain : store.read(newest).getChainsList()) {
            String prefix = BackupStore.prefix(source, chain);
            for (SavedRange piece : store.pieces(prefix, chain, chain.getStartOffset(), _ -> true)) {
                String name = prefix + piece.getName();
                if (sizes.getOrDefault(Pieces.recordsKey(name), -1L) != piece.getBytes()
                        || !sizes.containsKey(Pieces.indexKey(name))) {
                    throw new StoreException(
                            Kind.CORRUPT,
                            "Nothing was pruned: the piece '" + name + "' of the newest cut is missing or truncated."
                                    + " Run 'moldau backup create --full' first.");
                }
            }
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

    private void keepPinned(String pin, VisitedPages pages, Set<String> unused) throws StoreException {
        try {
            keep(unlessEnded(pin), pages, unused);
        } catch (StoreException e) {
            throw new StoreException(
                    e.kind(),
                    e.getMessage() + " A restore has pinned it. If that restore was abandoned, delete '" + pin + "'.",
                    e);
        }
    }

    private void keep(SavedCut cut, VisitedPages pages, Set<String> unused) throws StoreException {
        for (SavedChain chain : cut.getChainsList()) {
            String prefix = BackupStore.prefix(source, chain);
            long start = chain.getStartOffset();
            for (SavedRange piece : store.pieces(prefix, chain, start, key -> pages.visit(key, start))) {
                Pieces.keys(prefix + piece.getName()).forEach(unused::remove);
            }
        }
    }
}
