package io.moldau.broker.coordinator.share;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// What became of neighbouring records of a partition in a share group.
///
/// @param state 0 available, 2 acknowledged, 4 archived
/// @param deliveries how often the records were delivered
record StateBatch(long first, long last, byte state, short deliveries) {

    /// Of two words about one record the later one counts. Records are delivered more and more often, and
    /// within one delivery their state only goes up.
    private static final Comparator<StateBatch> BY_AGE =
            Comparator.comparingInt(StateBatch::deliveries).thenComparingInt(StateBatch::state);

    private StateBatch between(long from, long to) {
        return new StateBatch(from, to, state, deliveries);
    }

    private boolean says(StateBatch other) {
        return state == other.state && deliveries == other.deliveries;
    }

    /// One list of what two lists say, in order, without overlaps, and without what is below the start offset.
    /// Neighbours of which the same is said become one.
    ///
    /// @param startOffset -1 for none
    static List<StateBatch> merge(List<StateBatch> before, List<StateBatch> added, long startOffset) {
        var all = new ArrayList<StateBatch>(before.size() + added.size());
        all.addAll(before);
        all.addAll(added);
        all.sort(BY_AGE);
        var latest = new TreeMap<Long, StateBatch>();
        for (var batch : all) {
            if (batch.last >= startOffset) {
                lay(batch.between(Math.max(batch.first, startOffset), batch.last), latest);
            }
        }
        var merged = new ArrayList<StateBatch>(latest.size());
        for (var batch : latest.values()) {
            var previous = merged.isEmpty() ? null : merged.getLast();
            if (previous != null && previous.last + 1 == batch.first && previous.says(batch)) {
                merged.set(merged.size() - 1, previous.between(previous.first, batch.last));
            } else {
                merged.add(batch);
            }
        }
        return List.copyOf(merged);
    }

    /// Covers what lay there.
    private static void lay(StateBatch batch, TreeMap<Long, StateBatch> latest) {
        var under = latest.floorEntry(batch.last);
        while (under != null && under.getValue().last >= batch.first) {
            var covered = under.getValue();
            latest.remove(covered.first);
            if (covered.last > batch.last) {
                latest.put(batch.last + 1, covered.between(batch.last + 1, covered.last));
            }
            if (covered.first < batch.first) {
                latest.put(covered.first, covered.between(covered.first, batch.first - 1));
            }
            under = latest.floorEntry(batch.last);
        }
        latest.put(batch.first, batch);
    }
}
