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
/// @param replicas those whose log is in one of these, or stays in another that the same process used
/// @param othersAreEmpty whether no directory failed in the previous run, and no log was found in the others
public record LatestDirectories(
        List<Path> paths,
        long previousBrokerEpoch,
        RunMarks.Previous previous,
        List<TopicIdPartition> replicas,
        boolean othersAreEmpty) {

    private record Evidence(long previousBrokerEpoch, RunMarks.Previous previous) {}

    private static final Comparator<Evidence> BY_AGE = Comparator.<Evidence>comparingLong(
                    it -> it.previous().brokerEpoch())
            .thenComparingLong(Evidence::previousBrokerEpoch)
            .thenComparing(it -> it.previous().sameBoot())
            .thenComparing(it -> it.previous().sameFiles())
            .thenComparingLong(it -> it.previous().writeCount());

    /// Empty after `metadata accept`, as broker epochs repeat in another history.
    static Optional<LatestDirectories> find(
            List<LogDirectory> directories, RunMarks marks, List<PartitionLog> logs, LogDirMoves moves) {
        var online = directories.stream().filter(LogDirectory::isOnline).toList();
        Evidence latest =
                online.stream().map(it -> evidence(it, marks)).max(BY_AGE).orElse(null);
        List<Path> paths = online.stream()
                .filter(it -> evidence(it, marks).equals(latest))
                .map(LogDirectory::path)
                .toList();
        if (latest == null || marks.previous().wasInvalidated()) {
            return Optional.empty();
        }
        List<Path> ofSameRun = online.stream()
                .filter(it ->
                        marks.previousIn(it).brokerEpoch() == latest.previous().brokerEpoch())
                .map(LogDirectory::path)
                .toList();
        // The metadata may name the target of a move, whose evidence must not count for a log in a weaker source.
        List<TopicIdPartition> replicas = logs.stream()
                .filter(log -> paths.contains(log.logDir())
                        || (ofSameRun.contains(log.logDir()) && moves.of(log.topicPartition()) == null))
                .map(log -> new TopicIdPartition(log.topicId(), log.topicPartition()))
                .toList();
        boolean othersAreEmpty =
                !latest.previous().outlivedFailure() && logs.stream().allMatch(log -> paths.contains(log.logDir()));
        // Its full write count shows whether a directory without a clean stop is as recent.
        RunMarks.Previous previous = online.stream()
                .filter(it -> paths.contains(it.path()))
                .map(marks::previousIn)
                .max(Comparator.comparingLong(RunMarks.Previous::writeCount))
                .orElseThrow();
        return Optional.of(new LatestDirectories(
                paths,
                latest.previousBrokerEpoch(),
                latest.previousBrokerEpoch() < 0 ? latest.previous() : previous,
                replicas,
                othersAreEmpty));
    }

    /// The witness and the write count are not fsynced, and matter only after a kill.
    private static Evidence evidence(LogDirectory directory, RunMarks marks) {
        RunMarks.Previous previous = marks.previousIn(directory);
        boolean killed = directory.previousBrokerEpoch() < 0 && previous.sameBoot();
        return new Evidence(directory.previousBrokerEpoch(), killed ? previous : previous.durablePart());
    }
}
