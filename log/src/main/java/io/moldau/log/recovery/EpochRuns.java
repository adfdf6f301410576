package io.moldau.log.recovery;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.epoch.LeaderEpochHistory.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Rebuilds a log's leader epochs from its batches. No checksum covers a batch's epoch, and a corrupt one in the
/// history would make followers truncate. Pure.
final class EpochRuns {

    /// More than one corrupt batch can cause, and it bounds the work.
    private static final int MAX_SUSPECTS = 8;

    /// Where the epoch differs from that of the batch before.
    private final List<Entry> runs = new ArrayList<>();

    void add(int epoch, long baseOffset) {
        if (runs.isEmpty() || runs.getLast().epoch() != epoch) {
            runs.add(new Entry(epoch, baseOffset));
        }
    }

    /// The history of the batches, or one without a single corrupt epoch if only that is confirmed.
    ///
    /// @param isConfirmed whether a history is the one that the log had
    LeaderEpochHistory history(Predicate<LeaderEpochHistory> isConfirmed) {
        LeaderEpochHistory plain = rising(runs);
        if (runs.size() < 2 || isConfirmed.test(plain)) {
            return plain;
        }
        int suspects = 0;
        for (int i = 0; i < runs.size() && suspects < MAX_SUSPECTS; i++) {
            if (!isSuspect(i)) {
                continue;
            }
            suspects++;
            for (int neighbor : new int[] {i - 1, i + 1}) {
                if (neighbor >= 0 && neighbor < runs.size()) {
                    var corrected = new ArrayList<>(runs);
                    corrected.set(
                            i, new Entry(runs.get(neighbor).epoch(), runs.get(i).startOffset()));
                    LeaderEpochHistory candidate = rising(corrected);
                    if (isConfirmed.test(candidate)) {
                        return candidate;
                    }
                }
            }
        }
        return plain;
    }

    /// It is out of order, or lacks a neighbor that could show that.
    private boolean isSuspect(int i) {
        int epoch = runs.get(i).epoch();
        return i == 0
                || i == runs.size() - 1
                || epoch < runs.get(i - 1).epoch()
                || epoch > runs.get(i + 1).epoch();
    }

    private static LeaderEpochHistory rising(List<Entry> runs) {
        var history = LeaderEpochHistory.EMPTY;
        for (Entry run : runs) {
            if (run.epoch() > history.latestEpoch()) {
                history = history.assign(run.epoch(), run.startOffset());
            }
        }
        return history;
    }
}
