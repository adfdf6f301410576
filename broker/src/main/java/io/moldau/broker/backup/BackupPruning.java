package io.moldau.broker.backup;

import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Deletes old cuts of one source, and the objects that nothing needs then. It may run beside a backup.
///
/// The order is what makes that safe. A run writes its checkpoint before it uploads, then checks that the cut which it
/// continues still exists, and deletes the checkpoint after it has written its own cut. So cuts are deleted first,
/// then objects are listed, then checkpoints are read, and the remaining cuts last.
public record BackupPruning(BackupStore store, String source) {
    /// A run rewrites its checkpoint far more often. One that finds it deleted gives up.
    private static final long ABANDONED_MS = TimeUnit.DAYS.toMillis(1);

    public record Result(int cuts, int keptCuts, int objects, long bytes) {}

    /// Keeps what a restore to `sinceMs` or any later time needs, and so always the newest cut.
    ///
    /// @throws StoreException before any record is deleted, if a kept cut, checkpoint or page cannot be read
    public Result prune(long sinceMs, long nowMs) throws StoreException {
        String own = source + "/";
        List<CutName> cuts = store.names(BackupStore.CUTS, own);
        List<CutName> old =
                cuts.stream().filter(cut -> cut.timeMs() <= sinceMs).skip(1).toList();
        for (CutName cut : old.reversed()) {
            store.delete(BackupStore.CUTS, cut);
        }
        store.objects().forEach(BackupStore.RUNNING + own, checkpoint -> {
            if (nowMs - checkpoint.modifiedMs() > ABANDONED_MS) {
                store.objects().delete(List.of(checkpoint.key()));
            }
        });
        Map<String, Long> unused = new TreeMap<>();
        store.objects().forEach(BackupStore.DATA + own, entry -> unused.put(entry.key(), entry.size()));
        for (String area : List.of(BackupStore.RUNNING, BackupStore.CUTS)) {
            for (CutName name : store.names(area, own)) {
                keep(store.read(area, name), unused.keySet());
                if (area.equals(BackupStore.RUNNING)) {
                    unused.keySet().removeIf(key -> key.contains(name.run()));
                }
            }
        }
        List<String> keys = List.copyOf(unused.keySet());
        for (int from = 0; from < keys.size(); from += ObjectStore.MAX_KEYS) {
            store.objects().delete(keys.subList(from, Math.min(keys.size(), from + ObjectStore.MAX_KEYS)));
        }
        long bytes = unused.values().stream().mapToLong(Long::longValue).sum();
        return new Result(old.size(), cuts.size() - old.size(), keys.size(), bytes);
    }

    private void keep(SavedCut cut, Set<String> unused) throws StoreException {
        for (SavedChain chain : cut.getChainsList()) {
            String prefix = BackupStore.prefix(source, chain);
            for (SavedRange piece : store.pieces(prefix, chain, chain.getStartOffset(), unused::remove)) {
                Pieces.keys(prefix + piece.getName()).forEach(unused::remove);
            }
        }
    }
}
