package io.moldau.broker.coordinator.group;

import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/// Where partitions end: how far consumers may read them. Any thread.
@FunctionalInterface
public interface EndOffsets {

    /// @param error NONE, or why the offset is not known
    record End(Errors error, long offset) {}

    /// @param reply called once, on any thread, with an entry for each partition
    void ask(Collection<TopicPartition> partitions, Consumer<Map<TopicPartition, End>> reply);
}
