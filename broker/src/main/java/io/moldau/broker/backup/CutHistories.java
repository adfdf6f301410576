package io.moldau.broker.backup;

import io.moldau.broker.backup.ForkMarks.Mark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Finds the histories among a source's cuts, as of a snapshot copy and its original, without reading a cut. Pure.
///
/// The [ForkMarks] are evidence, and so are names that show two clusters side by side: one cluster's activations
/// follow each other, also through a rollback, so the cuts of one activation never lie on both sides of another's.
/// Only the names of complete cuts count, because an incomplete one has too few digits of its activation.
final class CutHistories {
    /// For so long after its last cut, a cluster may still need its own retention, or be the one to restore.
    static final long RECENT_MS = TimeUnit.DAYS.toMillis(7);

    private final List<CutName> cuts;
    private final List<Mark> marks;

    /// The newest cut of each activation that has a mark, and the newest complete cut of each that overlaps another.
    /// Any of them may end a history.
    private final Set<CutName> ends = new HashSet<>();

    /// The further cuts without which the next prune would not see the histories, or one had no complete cut.
    private final Set<CutName> evidence = new HashSet<>();

    private long lastOverlapMs = Long.MIN_VALUE;

    /// @param cuts of one source, newest first
    /// @param marks of those cuts, in the same order
    CutHistories(List<CutName> cuts, List<Mark> marks) {
        this.cuts = cuts;
        this.marks = marks;
        List<CutName> complete =
                cuts.stream().filter(cut -> !cut.isIncomplete()).toList();
        addOverlaps(complete);
        addMarked(complete);
    }

    private void addOverlaps(List<CutName> complete) {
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

    private void addMarked(List<CutName> complete) {
        Set<String> activations = new HashSet<>();
        for (Mark mark : marks) {
            CutName marked = mark.cut();
            if (activations.add(marked.activation())) {
                // The other cluster may have stored a further cut while the marking backup ran.
                cuts.stream().filter(marked::sharesActivation).findFirst().ifPresent(ends::add);
                evidence.add(marked);
                complete.stream()
                        .filter(cut -> cut.timeMs() <= marked.timeMs())
                        .findFirst()
                        .ifPresent(evidence::add);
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
    /// all while an overlap is recent, and all up to a recent mark, since the other cluster may have a longer
    /// retention. Later each history has its own.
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
        long markedMs = marks.stream()
                .filter(mark -> mark.writtenMs() > nowMs - RECENT_MS)
                .mapToLong(mark -> mark.cut().timeMs())
                .max()
                .orElse(Long.MIN_VALUE);
        return expired.stream()
                .filter(cut -> cut.timeMs() <= markedMs || kept.contains(cut))
                .toList();
    }
}
