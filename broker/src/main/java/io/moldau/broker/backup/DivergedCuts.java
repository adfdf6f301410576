package io.moldau.broker.backup;

import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Finds the expired cuts that the newest one does not replace. A snapshot copy of a cluster has the same source,
/// so its cuts can follow the original's last one. Within one history no partition's end moves back, and no batch
/// is replaced; where either has happened, the older cut may be the only copy of those records. Functions, which
/// block.
final class DivergedCuts {
    private DivergedCuts() {}

    /// Each expired cut in which a partition ends later than in the newest and in the later cuts that are found,
    /// or with a batch that the next cut has replaced. There can be several histories, one for each drill. An
    /// incomplete cut does not replace a complete one.
    ///
    /// @param expired newest first
    /// @param cuts all of the source, newest first
    static List<CutName> among(BackupStore store, List<CutName> expired, List<CutName> cuts) throws StoreException {
        CutName newest = cuts.getFirst();
        Map<String, Long> inAny = ends(chains(store, newest));
        Map<String, Long> inComplete = new HashMap<>(inAny);
        var found = new ArrayList<CutName>();
        for (CutName cut : expired) {
            Map<String, SavedChain> chains = lastPieces(store, cut);
            Map<String, Long> ends = ends(chains);
            boolean aheadOfAll = raise(inAny, ends);
            if ((cut.isIncomplete() ? aheadOfAll : raise(inComplete, ends))
                    || isContradicted(store, cut, chains, cuts)) {
                found.add(cut);
            }
        }
        return found;
    }

    /// Whether a partition ends earlier in `next`, or has another batch at the end of `older`.
    static boolean diverge(BackupStore store, CutName older, CutName next) throws StoreException {
        Map<String, SavedChain> behind = lastPieces(store, older);
        return contradicts(store, behind, usableChains(store, next)) || !behind.isEmpty();
    }

    /// Compares with the next cut, because a later one has more pages to read and may start after those offsets.
    /// Only where that cut is behind, the newest one decides.
    private static boolean isContradicted(
            BackupStore store, CutName cut, Map<String, SavedChain> chains, List<CutName> cuts) throws StoreException {
        var undecided = new HashMap<>(chains);
        for (CutName next : cuts.subList(0, cuts.indexOf(cut)).reversed()) {
            Map<String, SavedChain> later =
                    next.isIncomplete() && !cut.isIncomplete() ? Map.of() : usableChains(store, next);
            if (!later.isEmpty()) {
                if (contradicts(store, undecided, later)) {
                    return true;
                }
                break;
            }
        }
        return !undecided.isEmpty() && contradicts(store, undecided, chains(store, cuts.getFirst()));
    }

    /// Leaves in `undecided` only the chains whose end `later` does not reach.
    private static boolean contradicts(
            BackupStore store, Map<String, SavedChain> undecided, Map<String, SavedChain> later) throws StoreException {
        for (String prefix : List.copyOf(undecided.keySet())) {
            SavedChain own = Objects.requireNonNull(undecided.remove(prefix));
            SavedChain other = later.get(prefix);
            if (other != null && other.getEndOffset() < own.getEndOffset()) {
                undecided.put(prefix, own);
            } else if (other != null && new ChainComparison(store, prefix).contradicts(own, other)) {
                return true;
            }
        }
        return false;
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

    /// Its chains with only the piece that a [ChainComparison] reads, since two whole cuts may not fit in the heap.
    private static Map<String, SavedChain> lastPieces(BackupStore store, CutName cut) throws StoreException {
        Map<String, SavedChain> chains = new HashMap<>(usableChains(store, cut));
        chains.replaceAll((_, chain) -> {
            List<SavedRange> last = chain.getNewest().getPiecesList().stream()
                    .filter(piece -> piece.getEndOffset() >= chain.getEndOffset())
                    .toList();
            return chain.toBuilder()
                    .setNewest(chain.getNewest().toBuilder().clearPieces().addAllPieces(last))
                    .build();
        });
        return chains;
    }

    private static Map<String, SavedChain> usableChains(BackupStore store, CutName cut) throws StoreException {
        try {
            return chains(store, cut);
        } catch (StoreException e) {
            // No restore can use such a cut, and a prune is the way to remove it.
            if (e.kind() == Kind.CORRUPT || e.kind() == Kind.NOT_FOUND) {
                return Map.of();
            }
            throw e;
        }
    }

    /// By their prefix.
    private static Map<String, SavedChain> chains(BackupStore store, CutName cut) throws StoreException {
        Map<String, SavedChain> chains = new HashMap<>();
        for (SavedChain chain : store.read(cut).getChainsList()) {
            chains.put(BackupStore.prefix(cut.source(), chain), chain);
        }
        return chains;
    }

    private static Map<String, Long> ends(Map<String, SavedChain> chains) {
        Map<String, Long> ends = new HashMap<>();
        chains.forEach((prefix, chain) -> ends.put(prefix, chain.getEndOffset()));
        return ends;
    }
}
