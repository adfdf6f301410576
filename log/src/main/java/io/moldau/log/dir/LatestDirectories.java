package io.moldau.log.dir;

import io.moldau.common.TopicIdPartition;
import io.moldau.log.PartitionLog;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The log directories with the latest evidence of the previous process, and their logs. Others that are new, repaired,
/// restored or removed then need not cost those logs their eligibility.
///
/// @param previousBrokerEpoch as [LogDirs#previousBrokerEpoch], of these directories alone
/// @param replicas those with a log in these directories; the metadata names the target of a move too early for that
/// @param othersAreEmpty whether no directory failed in the previous run, and no log was found in the others
public record LatestDirectories(
        List<Path> paths,
        long previousBrokerEpoch,
        RunMarks.Previous previous,
        List<TopicIdPartition> replicas,
        boolean othersAreEmpty) {

    private record Evidence(long previousBrokerEpoch, RunMarks.Previous previous) {
        boolean isClean() {
            return previousBrokerEpoch >= 0;
        }
    }

    private static final Comparator<RunMarks.Previous> BY_WRITES =
            Comparator.comparingLong(RunMarks.Previous::writeCount);

    private static final Comparator<Evidence> BY_AGE = Comparator.<Evidence>comparingLong(
                    it -> it.previous().brokerEpoch())
            .thenComparingLong(Evidence::previousBrokerEpoch)
            .thenComparing(it -> it.previous().sameBoot())
            .thenComparing(it -> it.previous().sameFiles())
            .thenComparingLong(it -> it.previous().writeCount());

    /// Empty after `metadata accept`, as broker epochs repeat in another history.
    static Optional<LatestDirectories> find(List<LogDirectory> directories, RunMarks marks, List<PartitionLog> logs) {
        var online = directories.stream().filter(LogDirectory::isOnline).toList();
        Evidence latest =
                online.stream().map(it -> evidence(it, marks)).max(BY_AGE).orElse(null);
        if (latest == null || marks.previous().wasInvalidated()) {
            return Optional.empty();
        }
        var newest =
                online.stream().filter(it -> evidence(it, marks).equals(latest)).toList();
        RunMarks.Previous mark =
                newest.stream().map(marks::previousIn).max(BY_WRITES).orElseThrow();
        var lagging = online.stream()
                .filter(it -> !newest.contains(it) && lagsOnlyByAKill(evidence(it, marks), latest, mark))
                .toList();
        // A clean stop's full write count shows whether a directory without one is as recent.
        Evidence common = lagging.stream()
                .map(marks::previousIn)
                .min(BY_WRITES)
                .map(it -> new Evidence(-1, it))
                .orElse(latest.isClean() ? new Evidence(latest.previousBrokerEpoch(), mark) : latest);
        List<Path> paths = online.stream()
                .filter(it -> newest.contains(it) || lagging.contains(it))
                .map(LogDirectory::path)
                .toList();
        List<TopicIdPartition> replicas = logs.stream()
                .filter(log -> paths.contains(log.logDir()))
                .map(log -> new TopicIdPartition(log.topicId(), log.topicPartition()))
                .toList();
        boolean othersAreEmpty = !mark.outlivedFailure() && replicas.size() == logs.size();
        return Optional.of(new LatestDirectories(
                paths, common.previousBrokerEpoch(), common.previous(), replicas, othersAreEmpty));
    }

    /// A kill can come between the marks of one round, or between the clean stops of two directories.
    private static boolean lagsOnlyByAKill(Evidence other, Evidence latest, RunMarks.Previous latestMark) {
        RunMarks.Previous mark = other.previous();
        return mark.sameBoot()
                && mark.sameFiles()
                && mark.brokerEpoch() == latestMark.brokerEpoch()
                && mark.writeCount() >= latestMark.writeCount() - 1
                && (!latest.isClean() || latest.previousBrokerEpoch() == mark.brokerEpoch());
    }

    /// The witness and the write count are not fsynced, and matter only after a kill.
    private static Evidence evidence(LogDirectory directory, RunMarks marks) {
        RunMarks.Previous previous = marks.previousIn(directory);
        boolean killed = directory.previousBrokerEpoch() < 0 && previous.sameBoot();
        return new Evidence(directory.previousBrokerEpoch(), killed ? previous : previous.durablePart());
    }
}
