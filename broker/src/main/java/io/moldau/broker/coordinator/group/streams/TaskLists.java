package io.moldau.broker.coordinator.group.streams;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Between tasks and the lists that messages and records have of them: one entry for each subtopology, with its
/// partitions. Each of these has a class of its own for it.
public final class TaskLists {

    private TaskLists() {}

    /// @param entry makes one of the name of a subtopology and the partitions, in order
    public static <T> List<T> toList(Collection<TaskId> tasks, BiFunction<String, List<Integer>, T> entry) {
        var byPart = new TreeMap<String, SortedSet<Integer>>();
        for (var task : tasks) {
            byPart.computeIfAbsent(task.subtopology(), part -> new TreeSet<>()).add(task.partition());
        }
        var list = new ArrayList<T>(byPart.size());
        byPart.forEach((part, partitions) -> list.add(entry.apply(part, List.copyOf(partitions))));
        return list;
    }

    public static <T> SortedSet<TaskId> toSet(
            Collection<T> list, Function<T, String> subtopology, Function<T, List<Integer>> partitions) {
        var tasks = new TreeSet<TaskId>();
        for (var entry : list) {
            for (int partition : partitions.apply(entry)) {
                tasks.add(new TaskId(subtopology.apply(entry), partition));
            }
        }
        return tasks;
    }
}
