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

    private static final int MANY = 16;
    private static final StateBatch NOWHERE = new StateBatch(Long.MAX_VALUE, Long.MAX_VALUE, (byte) 0, (short) 0);

    StateBatch between(long from, long to) {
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
        return before.size() < MANY || !isOrdered(before)
                ? mergeAll(before, added, startOffset)
                : mergeTouched(before, added, startOffset);
    }

    private static boolean isOrdered(List<StateBatch> batches) {
        for (int i = 1; i < batches.size(); i++) {
            if (batches.get(i).first <= batches.get(i - 1).last) {
                return false;
            }
        }
        return true;
    }

    /// A work queue may have thousands of batches, of which a write changes a few.
    private static List<StateBatch> mergeTouched(List<StateBatch> before, List<StateBatch> added, long startOffset) {
        List<StateBatch> news = mergeAll(List.of(), added, startOffset);
        var merged = new ArrayList<StateBatch>(before.size() + 2 * news.size());
        int oldIndex = 0;
        int newIndex = 0;
        long from = Math.max(0, startOffset);
        while (true) {
            oldIndex = firstReaching(before, oldIndex, from);
            newIndex = firstReaching(news, newIndex, from);
            StateBatch old = oldIndex < before.size() ? before.get(oldIndex) : NOWHERE;
            StateBatch young = newIndex < news.size() ? news.get(newIndex) : NOWHERE;
            from = Math.max(from, Math.min(old.first, young.first));
            if (from == Long.MAX_VALUE) {
                break;
            }
            long to = Math.min(Math.min(old.sameUntil(from), young.sameUntil(from)), Long.MAX_VALUE - 1);
            StateBatch winner =
                    old.first > from || (young.first <= from && BY_AGE.compare(young, old) > 0) ? young : old;
            append(merged, from == winner.first && to == winner.last ? winner : winner.between(from, to));
            from = to + 1;
        }
        return List.copyOf(merged);
    }

    private static int firstReaching(List<StateBatch> batches, int index, long offset) {
        int at = index;
        while (at < batches.size() && batches.get(at).last < offset) {
            at++;
        }
        return at;
    }

    /// The last offset that this covers, or does not cover, as it does `from`.
    private long sameUntil(long from) {
        return first > from ? first - 1 : last;
    }

    private static void append(List<StateBatch> merged, StateBatch batch) {
        var previous = merged.isEmpty() ? null : merged.getLast();
        if (previous != null && previous.last + 1 == batch.first && previous.says(batch)) {
            merged.set(merged.size() - 1, previous.between(previous.first, batch.last));
        } else {
            merged.add(batch);
        }
    }

    static List<StateBatch> mergeAll(List<StateBatch> before, List<StateBatch> added, long startOffset) {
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
        latest.values().forEach(batch -> append(merged, batch));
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
