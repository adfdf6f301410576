package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.report.Picture.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.OffsetSpec;

/// Measures topics with three requests to each leader, all sent at once.
record AdminUsage(Admin admin, AdminCalls calls) {

    /// A leader that hangs must not hold up a list for the command's whole timeout.
    private static final int TIMEOUT_MS = 10_000;

    TopicUsage of(List<Topic> topics) {
        Map<TopicPartition, Integer> leaders = new HashMap<>();
        for (Topic topic : topics) {
            topic.partitions().stream()
                    .filter(partition -> !partition.offline())
                    .forEach(partition ->
                            leaders.put(new TopicPartition(topic.name(), partition.id()), partition.leader()));
        }
        if (leaders.isEmpty()) {
            return new TopicUsage(Map.of(), Map.of(), Map.of());
        }
        int timeoutMs = (int) Math.min(TIMEOUT_MS, calls.timeoutMs());
        ListOffsetsResult starts = list(leaders.keySet(), OffsetSpec.earliest(), timeoutMs);
        ListOffsetsResult ends = list(leaders.keySet(), OffsetSpec.latest(), timeoutMs);
        Map<TopicPartition, Long> sizes = new HashMap<>();
        admin.describeLogDirs(Set.copyOf(leaders.values()), new DescribeLogDirsOptions().timeoutMs(timeoutMs))
                .descriptions()
                .forEach((broker, response) -> {
                    Map<String, LogDirDescription> dirs = Objects.requireNonNullElse(calls.find(response), Map.of());
                    dirs.values()
                            .forEach(dir -> dir.replicaInfos().forEach((partition, replica) -> {
                                if (!replica.isFuture() && broker.equals(leaders.get(AdminCluster.ours(partition)))) {
                                    sizes.put(AdminCluster.ours(partition), replica.size());
                                }
                            }));
                });
        return new TopicUsage(found(starts, leaders.keySet()), found(ends, leaders.keySet()), sizes);
    }

    private ListOffsetsResult list(Set<TopicPartition> partitions, OffsetSpec spec, int timeoutMs) {
        return admin.listOffsets(
                partitions.stream().collect(Collectors.toMap(AdminCluster::theirs, _ -> spec)),
                new ListOffsetsOptions().timeoutMs(timeoutMs));
    }

    private Map<TopicPartition, Long> found(ListOffsetsResult result, Set<TopicPartition> partitions) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : partitions) {
            ListOffsetsResult.ListOffsetsResultInfo found =
                    calls.find(result.partitionResult(AdminCluster.theirs(partition)));
            if (found != null) {
                offsets.put(partition, found.offset());
            }
        }
        return offsets;
    }
}
