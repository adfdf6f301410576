package io.moldau.log.recovery;

import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.epoch.LeaderEpochHistory.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Rebuilds a log's leader epochs from its batches. No checksum covers a batch's epoch, and a corrupt one in the
/// history would make followers truncate. Pure.
final class EpochRuns {

    /// Bounds the work. Runs that are out of order are tried first.
    private static final int MAX_SUSPECTS = 32;

    /// Each candidate is built from all runs, so the search would take too long for more.
    private static final int MAX_RUNS = 500;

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
        if (runs.size() > MAX_RUNS || isConfirmed.test(plain)) {
            return plain;
        }
        return IntStream.range(0, runs.size())
                .boxed()
                .sorted(Comparator.comparing(i -> !isSuspect(i)))
                .limit(MAX_SUSPECTS)
                .flatMap(i -> likelyEpochs(i).mapToObj(epoch -> withEpoch(i, epoch)))
                .filter(isConfirmed)
                .findFirst()
                .orElse(plain);
    }

    /// Those of its neighbors, and its own with one bit flipped.
    private IntStream likelyEpochs(int i) {
        return IntStream.concat(
                IntStream.of(i - 1, i + 1)
                        .filter(it -> it >= 0 && it < runs.size())
                        .map(it -> runs.get(it).epoch()),
                IntStream.range(0, Integer.SIZE).map(bit -> runs.get(i).epoch() ^ (1 << bit)));
    }

    private LeaderEpochHistory withEpoch(int i, int epoch) {
        var corrected = new ArrayList<>(runs);
        corrected.set(i, new Entry(epoch, runs.get(i).startOffset()));
        return rising(corrected);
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
