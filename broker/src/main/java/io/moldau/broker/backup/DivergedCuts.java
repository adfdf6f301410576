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

    /// The newest expired cut in which a partition ends later than in `newest`, and if that cut is incomplete, the
    /// newest complete one that does.
    ///
    /// @param expired newest first
    static List<CutName> among(BackupStore store, List<CutName> expired, CutName newest) throws StoreException {
        Map<String, Long> ends = new HashMap<>();
        for (SavedChain chain : store.read(newest).getChainsList()) {
            ends.put(BackupStore.prefix(newest.source(), chain), chain.getEndOffset());
        }
        var found = new ArrayList<CutName>();
        for (CutName cut : expired) {
            if ((found.isEmpty() || !cut.isIncomplete()) && isAhead(store, cut, ends)) {
                found.add(cut);
                if (!cut.isIncomplete()) {
                    break;
                }
            }
        }
        return found;
    }

    /// A partition that the newest cut lacks is no evidence, because its topic may be deleted or excluded.
    private static boolean isAhead(BackupStore store, CutName cut, Map<String, Long> ends) throws StoreException {
        try {
            return store.read(cut).getChainsList().stream()
                    .anyMatch(chain -> chain.getEndOffset()
                            > ends.getOrDefault(BackupStore.prefix(cut.source(), chain), Long.MAX_VALUE));
        } catch (StoreException e) {
            // No restore can use such a cut, and a prune is the way to remove it.
            if (e.kind() == Kind.CORRUPT || e.kind() == Kind.NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }
}
