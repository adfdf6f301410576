package io.moldau.log.dir;

import io.moldau.common.TopicIdPartition;
import io.moldau.log.PartitionLog;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The log directories with the latest evidence of the previous process, if others are new, repaired or restored.
/// Those others then need not cost the replicas in these their eligibility.
///
/// @param previousBrokerEpoch as [LogDirs#previousBrokerEpoch], of these directories alone
/// @param exceptions replicas that the metadata may have in one of these directories although their log is not there:
///     all in the other directories, and all that were moving
public record LatestDirectories(
        List<Path> paths, long previousBrokerEpoch, RunMarks.Previous previous, Set<TopicIdPartition> exceptions) {

    private record Evidence(long previousBrokerEpoch, RunMarks.Previous previous) {}

    private static final Comparator<Evidence> BY_AGE = Comparator.<Evidence>comparingLong(
                    it -> it.previous().brokerEpoch())
            .thenComparingLong(Evidence::previousBrokerEpoch)
            .thenComparing(it -> it.previous().sameBoot())
            .thenComparing(it -> it.previous().sameFiles())
            .thenComparingLong(it -> it.previous().writeCount());

    /// Empty if all directories agree. Also after `metadata accept`, as broker epochs repeat in another history.
    static Optional<LatestDirectories> find(
            List<LogDirectory> directories, RunMarks marks, Stream<PartitionLog> logs, Set<TopicIdPartition> moving) {
        var online = directories.stream().filter(LogDirectory::isOnline).toList();
        Evidence latest =
                online.stream().map(it -> evidence(it, marks)).max(BY_AGE).orElse(null);
        List<Path> paths = online.stream()
                .filter(it -> evidence(it, marks).equals(latest))
                .map(LogDirectory::path)
                .toList();
        if (latest == null
                || paths.size() == directories.size()
                || marks.previous().wasInvalidated()) {
            return Optional.empty();
        }
        var exceptions = new LinkedHashSet<>(moving);
        logs.filter(log -> !paths.contains(log.logDir()))
                .forEach(log -> exceptions.add(new TopicIdPartition(log.topicId(), log.topicPartition())));
        return Optional.of(new LatestDirectories(paths, latest.previousBrokerEpoch(), latest.previous(), exceptions));
    }

    private static Evidence evidence(LogDirectory directory, RunMarks marks) {
        return new Evidence(directory.previousBrokerEpoch(), marks.previousIn(directory));
    }
}
