package io.moldau.broker.coordinator.group.streams;

import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What follows from a topology and the topics there are. Made by [TopicPlanner].
///
/// @param parts by the names of the subtopologies; empty where the topics are wrong or missing
/// @param internalPartitions how many partitions each internal topic has or is to have
/// @param missing internal topics that are to be created
/// @param problem why there can be no tasks yet, or null
public record TopicPlan(
        SortedMap<String, Part> parts,
        SortedMap<String, Integer> internalPartitions,
        List<CreatableTopic> missing,
        @Nullable Problem problem) {

    /// @param tasks how many there are of a subtopology: one for each partition of its input
    /// @param stateful whether they keep state that can be copied
    public record Part(int tasks, boolean stateful) {}

    public record Problem(StreamsStatus status, String detail) {}

    static TopicPlan impossible(Problem problem) {
        return new TopicPlan(Collections.emptySortedMap(), Collections.emptySortedMap(), List.of(), problem);
    }

    public boolean isReady() {
        return problem == null;
    }
}
