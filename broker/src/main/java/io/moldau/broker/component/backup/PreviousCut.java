package io.moldau.broker.component.backup;

import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.component.backup.CutAttempt.Key;
import io.moldau.broker.component.backup.CutAttempt.Target;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.message.SavedStalePartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds what a backup builds on: the cut or checkpoint that it continues, and the last copies of stale partitions.
/// It takes only records of this cluster's history. Owned by the steps of its run; every method blocks.
final class PreviousCut {
    private static final Logger LOG = LoggerFactory.getLogger(PreviousCut.class);

    /// A cut or a checkpoint that was readable.
    record Intact(String area, CutName name, SavedCut content) {}

    private final BackupStore store;
    private final OwnCuts own;
    private final String source;
    private final @Nullable Intact cut;
    private final @Nullable Intact checkpoint;
    private final SavedCut lastCopies;
    private final StaleChains staleChains;

    /// The chains of another history's cut, which may begin with records of this one.
    private final Map<Key, SavedChain> foreign = new HashMap<>();

    /// The cuts that stale partitions get their chains from.
    private final List<CutName> drawnOn = new ArrayList<>();

    /// @param newest of the source, from whichever history
    PreviousCut(BackupStore store, OwnCuts own, String source, @Nullable CutName newest, boolean allowsStale)
            throws StoreException {
        this.store = store;
        this.own = own;
        this.source = source;
        CutName name = newest == null || own.contains(newest) ? newest : newestOwn(BackupStore.CUTS);
        this.cut = readIntact(BackupStore.CUTS, name);
        this.checkpoint = readResumable(name);
        Intact last = cut == null && newest != null && allowsStale ? findLastCopies() : cut;
        if (last != null) {
            drawnOn.add(last.name());
        }
        this.lastCopies = last == null ? SavedCut.getDefaultInstance() : last.content();
        this.staleChains = new StaleChains(lastCopies, own.state().getFull());
    }

    /// Empty if this cluster's last cut is gone or corrupt.
    SavedCut content() {
        return cut == null ? SavedCut.getDefaultInstance() : cut.content();
    }

    /// The newest intact cut of this history; empty if there is none.
    SavedCut lastCopies() {
        return lastCopies;
    }

    /// Null if all records must be copied again.
    @Nullable
    Intact base() {
        Intact newest = checkpoint == null ? cut : checkpoint;
        return newest != null && newest.content().getFull() == own.state().getFull() ? newest : null;
    }

    /// See [StaleChains#choose].
    StaleChains.Choice chooseStale(Target target, SavedStalePartition stale, @Nullable SavedChain copied)
            throws StoreException {
        StaleChains.Choice choice = staleChains.choose(target, stale, copied);
        SavedChain shared = sharedPart(target);
        return shared == null ? choice : StaleChains.further(choice, target, shared);
    }

    /// Whether a prune has deleted a cut that the chains of stale partitions may be from.
    boolean isPruned() throws StoreException {
        for (CutName name : drawnOn) {
            if (!store.exists(BackupStore.CUTS, name)) {
                return true;
            }
        }
        return false;
    }

    private @Nullable Intact readResumable(@Nullable CutName lastCut) throws StoreException {
        CutName running = newestOwn(BackupStore.RUNNING);
        if (running == null || (lastCut != null && running.timeMs() <= lastCut.timeMs())) {
            return null;
        }
        Intact saved = readIntact(BackupStore.RUNNING, running);
        return saved != null && own.contains(running, saved.content()) ? saved : null;
    }

    private @Nullable CutName newestOwn(String area) throws StoreException {
        return store.names(area, source + "/").stream()
                .filter(own::contains)
                .findFirst()
                .orElse(null);
    }

    /// A corrupt or pruned cut must not cost a stale partition the copy that other cuts have.
    ///
    /// @return the newest intact cut of this history
    private @Nullable Intact findLastCopies() throws StoreException {
        var later = new ArrayList<CutName>();
        Intact last = null;
        for (CutName name : store.names(BackupStore.CUTS, source + "/")) {
            if (!own.wrote(name)) {
                later.add(name);
            } else if ((last = readIntact(BackupStore.CUTS, name)) != null) {
                break;
            }
        }
        // The oldest has the most in common with this history.
        for (CutName name : later.reversed()) {
            if (readIntact(BackupStore.CUTS, name) instanceof Intact other) {
                other.content().getChainsList().forEach(chain -> foreign.put(Key.of(chain), chain));
                drawnOn.add(name);
                break;
            }
        }
        return last;
    }

    /// The start of the other history's chain, as far as this cluster uploaded it before the two diverged. A
    /// coordinator may have deleted records because of later ones, so its chain counts only as a whole.
    private @Nullable SavedChain sharedPart(Target target) throws StoreException {
        SavedChain chain = foreign.get(target.key());
        if (chain == null) {
            return null;
        }
        String prefix = BackupStore.prefix(source, chain);
        try {
            SavedChain part = store.upToLastRun(prefix, chain, (run, piece) -> isOwn(prefix, run, piece));
            return part != null && (LogStarts.allowsGap(target) || part.getEndOffset() == chain.getEndOffset())
                    ? part
                    : null;
        } catch (StoreException e) {
            if (e.kind() != Kind.CORRUPT && e.kind() != Kind.NOT_FOUND) {
                throw e;
            }
            LOG.warn("Cannot read an earlier copy of a stale partition reason=\"{}\"", e.getMessage());
            return null;
        }
    }

    private boolean isOwn(String prefix, String run, SavedRange piece) throws StoreException {
        return own.hasActivationOf(run)
                && store.objects().list(Pieces.recordsKey(prefix + piece.getName()), "", 1).stream()
                        .anyMatch(object -> own.wrote(new CutName(source, object.modifiedMs(), run)));
    }

    /// @return null if there is none, or it is corrupt
    private @Nullable Intact readIntact(String area, @Nullable CutName name) throws StoreException {
        try {
            return name == null ? null : new Intact(area, name, store.read(area, name));
        } catch (StoreException e) {
            if (e.kind() != Kind.CORRUPT) {
                throw e;
            }
            LOG.warn("The last backup cannot be continued; all records are copied again reason=\"{}\"", e.getMessage());
            return null;
        }
    }
}
