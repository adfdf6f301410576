package io.moldau.broker.coordinator.group.streams;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Which processes have which tasks of a group, or are still giving them up.
public final class TaskHolders {

    private final Map<TaskId, String> active = new HashMap<>();
    private final Map<TaskId, Set<String>> standby = new HashMap<>();
    private final Map<TaskId, Set<String>> warmup = new HashMap<>();

    public TaskHolders(Collection<StreamsMember> members) {
        for (var member : members) {
            var processId = member.metadata().processId();
            add(processId, member.current().assigned());
            add(processId, member.current().pendingRevocation());
        }
    }

    private void add(String processId, HeldTasks tasks) {
        tasks.active().keySet().forEach(task -> active.put(task, processId));
        tasks.standby()
                .forEach(task ->
                        standby.computeIfAbsent(task, id -> new HashSet<>()).add(processId));
        tasks.warmup()
                .forEach(task ->
                        warmup.computeIfAbsent(task, id -> new HashSet<>()).add(processId));
    }

    boolean isRun(TaskId task) {
        return active.containsKey(task);
    }

    boolean isRunBy(String processId, TaskId task) {
        return processId.equals(active.get(task));
    }

    boolean isCopiedBy(String processId, TaskId task) {
        return standby.getOrDefault(task, Set.of()).contains(processId);
    }

    boolean isWarmedUpBy(String processId, TaskId task) {
        return warmup.getOrDefault(task, Set.of()).contains(processId);
    }
}
