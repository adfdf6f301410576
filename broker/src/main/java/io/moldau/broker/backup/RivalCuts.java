package io.moldau.broker.backup;

import io.moldau.log.store.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cuts that compete with a source's newest one for a restore, because they end a history that it does not
/// continue. Nothing in the store shows which is the original's, so only the operator can choose.
///
/// @param others the ends of other histories, and then those of earlier activations, each newest first; empty if the
///     source has one history
public record RivalCuts(CutName newest, List<CutName> others) {
    private static final Logger LOG = LoggerFactory.getLogger(RivalCuts.class);

    /// Each reads two cuts.
    private static final int MAX_COMPARISONS = 8;

    private static final int MAX_NAMED = MAX_COMPARISONS;

    /// A history that has been the only one for so long is the one that continues. Without this limit, one rollback
    /// would make every later restore fail.
    private static final long MARK_MS = TimeUnit.DAYS.toMillis(30);

    /// Blocks.
    ///
    /// @param cuts of one source, newest first; not empty
    public static RivalCuts among(BackupStore store, List<CutName> cuts) throws StoreException {
        List<ForkMarks.Mark> marks = marks(store, cuts).stream()
                .filter(mark -> mark.writtenMs() > cuts.getFirst().timeMs() - MARK_MS)
                .toList();
        var others = new ArrayList<>(new CutHistories(cuts, marks).otherEnds());
        // An old overlap stays in the store, and must not hide a later rollback.
        for (CutName forked : beforeForks(store, cuts)) {
            if (!forked.sharesActivation(cuts.getFirst()) && others.stream().noneMatch(forked::sharesActivation)) {
                others.add(forked);
            }
        }
        others.sort(Comparator.comparingLong(CutName::timeMs).reversed());
        return new RivalCuts(cuts.getFirst(), others);
    }

    /// The same for a restore to a point in time. Only later cuts may show that the chosen one is a copy's.
    ///
    /// @param cuts of its source, newest first
    public static RivalCuts of(BackupStore store, CutName chosen, List<CutName> cuts) throws StoreException {
        var upToChosen = new ArrayList<>(List.of(chosen));
        cuts.stream()
                .filter(cut -> cut.timeMs() <= chosen.timeMs() && !cut.equals(chosen))
                .forEach(upToChosen::add);
        RivalCuts earlier = among(store, upToChosen);
        boolean isNewest = upToChosen.size() >= cuts.size();
        if (earlier.isEmpty()
                && (isNewest || !(among(store, cuts).involves(chosen) || precedesFork(store, chosen, cuts)))) {
            return earlier;
        }
        // A copy can have had elections, so any earlier activation may be the original's last.
        var others = new ArrayList<>(earlier.others());
        for (CutName cut : upToChosen) {
            if (others.size() <= earlier.others().size() + MAX_NAMED
                    && !cut.sharesActivation(chosen)
                    && others.stream().noneMatch(cut::sharesActivation)) {
                others.add(cut);
            }
        }
        return new RivalCuts(chosen, others);
    }

    /// Whether a history ends within a week after the cut, which may then belong to it.
    private static boolean precedesFork(BackupStore store, CutName chosen, List<CutName> cuts) throws StoreException {
        if (marks(store, cuts).stream().anyMatch(mark -> closelyFollows(mark.cut(), chosen))) {
            return true;
        }
        int comparisons = 0;
        for (int i = cuts.size() - 1; i > 0 && comparisons < MAX_COMPARISONS; i--) {
            CutName older = cuts.get(i);
            CutName next = cuts.get(i - 1);
            if (closelyFollows(older, chosen) && !older.sharesActivation(next)) {
                comparisons++;
                if (DivergedCuts.diverge(store, older, next)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean closelyFollows(CutName cut, CutName chosen) {
        long afterMs = cut.timeMs() - chosen.timeMs();
        return afterMs >= 0 && afterMs <= CutHistories.RECENT_MS;
    }

    private static List<ForkMarks.Mark> marks(BackupStore store, List<CutName> cuts) throws StoreException {
        return new ForkMarks(store, cuts.getFirst().source()).of(cuts, warning -> LOG.warn("{}", warning));
    }

    private boolean involves(CutName cut) {
        return !isEmpty() && (newest.sharesActivation(cut) || others.stream().anyMatch(cut::sharesActivation));
    }

    /// If the original has stopped before its copy's first cut, the names look like a failover of the controller.
    /// Only the records differ then, as they do after a rollback. Earlier releases wrote no [ForkMarks] for it.
    private static List<CutName> beforeForks(BackupStore store, List<CutName> cuts) throws StoreException {
        var ends = new ArrayList<CutName>();
        int comparisons = 0;
        for (int i = 1; i < cuts.size() && comparisons < MAX_COMPARISONS; i++) {
            CutName older = cuts.get(i);
            CutName next = cuts.get(i - 1);
            if (cuts.getFirst().timeMs() - next.timeMs() > CutHistories.RECENT_MS) {
                break;
            }
            if (!older.sharesActivation(next)) {
                comparisons++;
                if (DivergedCuts.diverge(store, older, next)) {
                    ends.add(older);
                }
            }
        }
        return ends;
    }

    public boolean isEmpty() {
        return others.isEmpty();
    }

    public String describe() {
        return "Source " + newest.source() + " has cuts of diverged histories, as from a cluster and a snapshot copy"
                + " of it, or from before and after a rollback. Choose the cut to restore: " + option(newest) + " or "
                + others.stream().limit(MAX_NAMED).map(RivalCuts::option).collect(Collectors.joining(" or "))
                + (others.size() > MAX_NAMED ? ", or another one from 'moldau backup list'." : ".");
    }

    private static String option(CutName cut) {
        return "--at " + Instant.ofEpochMilli(cut.timeMs()) + " (activation " + cut.shortActivation()
                + (cut.isIncomplete() ? "; incomplete, see 'moldau backup list' for what it lacks)" : ")");
    }
}
