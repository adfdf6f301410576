package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.report.Picture.Topic;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Offsets and sizes of partitions as their leaders report them; what is unknown is missing. A value.
///
/// @param ends the high watermarks
/// @param sizes in bytes
public record TopicUsage(
        Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends, Map<TopicPartition, Long> sizes) {

    /// An upper bound for compacted and transactional topics; -1 if unknown.
    long records(TopicPartition partition) {
        Long start = starts.get(partition);
        Long end = ends.get(partition);
        return start == null || end == null ? -1 : Math.max(0, end - start);
    }

    long size(TopicPartition partition) {
        return sizes.getOrDefault(partition, -1L);
    }

    /// -1 unless it is known of every partition.
    long records(Topic topic) {
        return sum(topic, this::records);
    }

    /// -1 unless it is known of every partition.
    long size(Topic topic) {
        return sum(topic, this::size);
    }

    private static long sum(Topic topic, ToLongFunction<TopicPartition> number) {
        var all = topic.partitions().stream()
                .mapToLong(partition -> number.applyAsLong(new TopicPartition(topic.name(), partition.id())))
                .summaryStatistics();
        return all.getMin() < 0 ? -1 : all.getSum();
    }
}
