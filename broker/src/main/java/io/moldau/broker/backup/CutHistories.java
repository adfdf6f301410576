package io.moldau.broker.backup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Shows from the names of a source's cuts that two clusters have written them side by side, as a snapshot copy and
/// its original do. One cluster's activations follow each other, also through a rollback, so the cuts of one
/// activation never lie on both sides of another's. Pure.
///
/// Only complete cuts are evidence, because an incomplete one has too few digits of its activation.
final class CutHistories {
    /// For so long after its last cut, a cluster may still need its own retention, or be the one to restore.
    static final long RECENT_MS = TimeUnit.DAYS.toMillis(7);

    private final List<CutName> cuts;

    /// The newest complete cut of each activation that overlaps another. Any of them may end a history.
    private final Set<CutName> ends = new HashSet<>();

    /// The further cuts without which the next prune would not see the overlap.
    private final Set<CutName> evidence = new HashSet<>();

    private long lastOverlapMs = Long.MIN_VALUE;

    /// @param cuts of one source, newest first
    CutHistories(List<CutName> cuts) {
        this.cuts = cuts;
        List<CutName> complete =
                cuts.stream().filter(cut -> !cut.isIncomplete()).toList();
        Map<String, CutName> last = new HashMap<>();
        complete.forEach(cut -> last.putIfAbsent(cut.activation(), cut));
        // Of each activation that has later cuts, the one that was passed last.
        Map<String, CutName> open = new HashMap<>();
        for (CutName cut : complete.reversed()) {
            open.put(cut.activation(), cut);
            if (cut.equals(last.get(cut.activation()))) {
                open.remove(cut.activation());
                for (CutName before : open.values()) {
                    ends.add(cut);
                    ends.add(last.get(before.activation()));
                    evidence.add(before);
                    lastOverlapMs = cut.timeMs();
                }
            }
        }
    }

    /// The last cuts of the histories that the newest cut may not continue, newest first.
    List<CutName> otherEnds() {
        return ends.stream()
                .filter(end -> !end.sharesActivation(cuts.getFirst()))
                .sorted(Comparator.comparingLong(CutName::timeMs).reversed())
                .toList();
    }

    /// Those of the expired cuts that a prune must keep, because it cannot know which cluster it belongs to. That is
    /// all while both are recent, since the other may have a longer retention. Later each history has its own.
    ///
    /// @param expired newest first
    List<CutName> kept(List<CutName> expired, long sinceMs, long nowMs) {
        if (lastOverlapMs > nowMs - RECENT_MS) {
            return expired;
        }
        Set<CutName> kept = new HashSet<>(evidence);
        for (CutName end : ends) {
            var history = new ArrayList<>(cuts);
            history.removeIf(cut -> !cut.sharesActivation(end));
            history.removeAll(new HashSet<>(BackupPruning.expired(history, sinceMs)));
            kept.addAll(history);
        }
        return expired.stream().filter(kept::contains).toList();
    }
}
