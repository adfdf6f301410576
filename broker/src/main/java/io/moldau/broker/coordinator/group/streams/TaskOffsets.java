package io.moldau.broker.coordinator.group.streams;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How far a member's copies of states have got, as it reports now and then.
///
/// @param offsets sums over the changelogs of each task
/// @param endOffsets where these end
public record TaskOffsets(SortedMap<TaskId, Long> offsets, SortedMap<TaskId, Long> endOffsets) {

    public static final TaskOffsets NONE = new TaskOffsets(Collections.emptySortedMap(), Collections.emptySortedMap());

    /// This, with what a heartbeat says anew; what it leaves out stays.
    ///
    /// @param parts what there are tasks of: others are not kept, so that nobody can make us keep more than that
    /// @throws ApiException INVALID_REQUEST if it names a task twice
    public TaskOffsets updated(
            @Nullable List<TaskOffset> newOffsets,
            @Nullable List<TaskOffset> newEndOffsets,
            SortedMap<String, TopicPlan.Part> parts) {
        return new TaskOffsets(
                newOffsets == null ? offsets : byTask(newOffsets, parts),
                newEndOffsets == null ? endOffsets : byTask(newEndOffsets, parts));
    }

    private static SortedMap<TaskId, Long> byTask(List<TaskOffset> said, SortedMap<String, TopicPlan.Part> parts) {
        var byTask = new TreeMap<TaskId, Long>();
        for (var task : said) {
            var part = parts.get(task.subtopologyId());
            if (part == null || task.partition() < 0 || task.partition() >= part.tasks()) {
                continue;
            }
            if (byTask.put(new TaskId(task.subtopologyId(), task.partition()), task.offset()) != null) {
                throw new ApiException(
                        Errors.INVALID_REQUEST,
                        "The heartbeat has two offsets for task " + task.partition() + " of subtopology "
                                + task.subtopologyId() + ". Send one.");
            }
        }
        return byTask;
    }
}
