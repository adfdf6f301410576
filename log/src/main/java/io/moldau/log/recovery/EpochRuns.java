package io.moldau.log.recovery;

import io.moldau.log.epoch.LeaderEpochHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Rebuilds a log's leader epochs from its batches. No checksum covers a batch's epoch, and a corrupt one in the
/// history would make followers truncate. Pure.
final class EpochRuns {

    /// Bounds the work. Runs that are out of order are tried first.
    private static final int MAX_SUSPECTS = 32;

    /// Each candidate is built from all runs, so the search would take too long for more.
    private static final int MAX_RUNS = 500;

    /// Consecutive batches with the same epoch.
    ///
    /// @param single whether it is one batch, whose epoch one flipped bit can have changed
    private record Run(int epoch, long startOffset, boolean single) {}

    private final List<Run> runs = new ArrayList<>();
    private final int knownRuns;

    /// @param known the epochs of the records before the first batch that is added
    EpochRuns(LeaderEpochHistory known) {
        known.entries().forEach(entry -> runs.add(new Run(entry.epoch(), entry.startOffset(), false)));
        knownRuns = runs.size();
    }

    void add(int epoch, long baseOffset) {
        if (runs.isEmpty() || runs.getLast().epoch() != epoch) {
            runs.add(new Run(epoch, baseOffset, true));
        } else if (runs.getLast().single()) {
            runs.add(new Run(epoch, runs.removeLast().startOffset(), false));
        }
    }

    /// The epochs as the batches state them, without those that are lower than an earlier one.
    LeaderEpochHistory stated() {
        return rising(runs);
    }

    /// The history of the batches, with one epoch corrected if that is confirmed or puts them in order.
    ///
    /// @param isConfirmed whether a history is the one that the log had
    LeaderEpochHistory history(Predicate<LeaderEpochHistory> isConfirmed) {
        LeaderEpochHistory likely = inOrder();
        if (runs.size() > MAX_RUNS || isConfirmed.test(likely)) {
            return likely;
        }
        if (isConfirmed.test(stated())) {
            return stated();
        }
        return IntStream.range(0, runs.size())
                .filter(i -> runs.get(i).single())
                .boxed()
                .sorted(Comparator.comparing(i -> !isSuspect(i)))
                .limit(MAX_SUSPECTS)
                .flatMap(i -> likelyEpochs(i).mapToObj(epoch -> withEpoch(i, epoch)))
                .filter(isConfirmed)
                .findFirst()
                .orElse(likely);
    }

    /// Where an epoch falls, the batch before is too high or the batch after is too low. If neither explains it, an
    /// earlier recovery has taken a raised epoch into the known history.
    LeaderEpochHistory inOrder() {
        return correctingOneOf(
                        IntStream.range(0, runs.size()).filter(i -> runs.get(i).single()))
                .or(() -> correctingOneOf(IntStream.of(knownRuns - 1).filter(i -> i >= 0)))
                .orElseGet(this::stated);
    }

    /// The history with the fewest epochs in which one flipped bit has put one of these runs out of order.
    private Optional<LeaderEpochHistory> correctingOneOf(IntStream suspects) {
        return suspects.filter(i -> !isBetweenNeighbors(i, runs.get(i).epoch()))
                .limit(2)
                .boxed()
                .flatMap(i -> likelyEpochs(i)
                        .filter(epoch -> Integer.bitCount(epoch ^ runs.get(i).epoch()) == 1)
                        .filter(epoch -> isBetweenNeighbors(i, epoch))
                        .mapToObj(epoch -> withEpoch(i, epoch)))
                .min(Comparator.comparingInt(it -> it.entries().size()));
    }

    private boolean isBetweenNeighbors(int i, int epoch) {
        return epoch >= (i == 0 ? -1 : runs.get(i - 1).epoch())
                && (i == runs.size() - 1 || epoch <= runs.get(i + 1).epoch());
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
        corrected.set(i, new Run(epoch, runs.get(i).startOffset(), false));
        return rising(corrected);
    }

    /// It is out of order, or lacks a neighbor that could show that.
    private boolean isSuspect(int i) {
        return i == 0
                || i == runs.size() - 1
                || !isBetweenNeighbors(i, runs.get(i).epoch());
    }

    private static LeaderEpochHistory rising(List<Run> runs) {
        var history = LeaderEpochHistory.EMPTY;
        for (Run run : runs) {
            if (run.epoch() > history.latestEpoch()) {
                history = history.assign(run.epoch(), run.startOffset());
            }
        }
        return history;
    }
}
