package io.moldau.broker.backup;

import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.metadata.message.SavedChain;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the expired cuts that the newest one does not replace. A snapshot copy of a cluster has the same source, so
/// its cuts can follow the original's last one. Within one history no partition's end moves back; where one has, the
/// older cut may be the only copy of those records. Functions, which block.
final class DivergedCuts {
    private DivergedCuts() {}

    /// Each expired cut in which a partition ends later than in `newest` and in the later cuts that are found. There
    /// can be several histories, one for each drill. An incomplete cut does not replace a complete one.
    ///
    /// @param expired newest first
    static List<CutName> among(BackupStore store, List<CutName> expired, CutName newest) throws StoreException {
        Map<String, Long> inAny = ends(store, newest);
        Map<String, Long> inComplete = new HashMap<>(inAny);
        var found = new ArrayList<CutName>();
        for (CutName cut : expired) {
            Map<String, Long> ends = usableEnds(store, cut);
            boolean aheadOfAll = raise(inAny, ends);
            if (cut.isIncomplete() ? aheadOfAll : raise(inComplete, ends)) {
                found.add(cut);
            }
        }
        return found;
    }

    /// A partition that the newest cut lacks is no evidence, because its topic may be deleted or excluded.
    ///
    /// @return whether an end has moved
    private static boolean raise(Map<String, Long> known, Map<String, Long> ends) {
        boolean moved = false;
        for (var end : ends.entrySet()) {
            if (end.getValue() > known.getOrDefault(end.getKey(), Long.MAX_VALUE)) {
                known.put(end.getKey(), end.getValue());
                moved = true;
            }
        }
        return moved;
    }

    private static Map<String, Long> usableEnds(BackupStore store, CutName cut) throws StoreException {
        try {
            return ends(store, cut);
        } catch (StoreException e) {
            // No restore can use such a cut, and a prune is the way to remove it.
            if (e.kind() == Kind.CORRUPT || e.kind() == Kind.NOT_FOUND) {
                return Map.of();
            }
            throw e;
        }
    }

    private static Map<String, Long> ends(BackupStore store, CutName cut) throws StoreException {
        Map<String, Long> ends = new HashMap<>();
        for (SavedChain chain : store.read(cut).getChainsList()) {
            ends.put(BackupStore.prefix(cut.source(), chain), chain.getEndOffset());
        }
        return ends;
    }
}
