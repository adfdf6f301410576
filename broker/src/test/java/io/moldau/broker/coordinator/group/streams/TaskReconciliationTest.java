package io.moldau.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.consumer.MemberState;
import io.moldau.common.ApiException;
import io.moldau.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.FencedMemberEpochException;
import org.apache.kafka.coordinator.group.streams.CurrentAssignmentBuilder;
import org.apache.kafka.coordinator.group.streams.StreamsGroupMember;
import org.apache.kafka.coordinator.group.streams.TasksTuple;
import org.apache.kafka.coordinator.group.streams.TasksTupleWithEpochs;
import org.jspecify.annotations.Nullable;

/// From any state of a group, a member's next step is the one that the reference takes.
class TaskReconciliationTest {

    private static final List<TaskId> ALL = List.of(
            new TaskId("0", 0),
            new TaskId("0", 1),
            new TaskId("0", 2),
            new TaskId("1", 0),
            new TaskId("1", 1),
            new TaskId("1", 2));

    private static final List<MemberState> STATES = List.of(
            MemberState.STABLE,
            MemberState.UNREVOKED_PARTITIONS,
            MemberState.UNRELEASED_PARTITIONS,
            MemberState.UNKNOWN);

    @Seeds(count = 2_000)
    void stepsAreThoseOfTheReference(long seed) {
        var random = new SplittableRandom(seed);
        var members = members(random);
        var member = members.getFirst();
        int targetEpoch = member.epoch() + random.nextInt(3);
        var target = tasks(random, new HashSet<>());
        var owned = owned(random, member.current());
        var holders = new TaskHolders(members);

        String ours;
        try {
            ours = show(new TaskReconciliation(member.metadata().processId(), targetEpoch, target, owned, holders)
                    .next(member.current()));
        } catch (ApiException fenced) {
            ours = "fenced";
        }
        assertThat(ours).isEqualTo(reference(member, targetEpoch, target, owned, holders));
    }

    // ---- a group by chance ----

    /// Three members of two processes; no task runs twice.
    private static List<StreamsMember> members(SplittableRandom random) {
        var members = new ArrayList<StreamsMember>();
        var running = new HashSet<TaskId>();
        for (int i = 0; i < 3; i++) {
            var metadata = StreamsMemberMetadata.NONE;
            metadata = new StreamsMemberMetadata(
                    null, null, "", "", 1, 0, "process" + random.nextInt(2), null, metadata.clientTags());
            int epoch = 5 + random.nextInt(3);
            var state = STATES.get(random.nextInt(STATES.size()));
            var assigned = held(random, running);
            var revoked = state == MemberState.UNREVOKED_PARTITIONS ? held(random, running, assigned) : HeldTasks.NONE;
            members.add(
                    new StreamsMember("m" + i, metadata, new CurrentTasks(epoch, epoch - 1, state, assigned, revoked)));
        }
        return members;
    }

    private static HeldTasks held(SplittableRandom random, Set<TaskId> running) {
        var tasks = tasks(random, running);
        running.addAll(tasks.active());
        return held(random, tasks);
    }

    /// Others than these.
    private static HeldTasks held(SplittableRandom random, Set<TaskId> running, HeldTasks others) {
        var taken = new HashSet<>(running);
        taken.addAll(others.standby());
        taken.addAll(others.warmup());
        var tasks = tasks(random, taken);
        var standby = new TreeSet<>(tasks.standby());
        standby.removeAll(taken);
        var warmup = new TreeSet<>(tasks.warmup());
        warmup.removeAll(taken);
        running.addAll(tasks.active());
        return held(random, new Tasks(tasks.active(), standby, warmup));
    }

    private static HeldTasks held(SplittableRandom random, Tasks tasks) {
        var active = new TreeMap<TaskId, Integer>();
        tasks.active().forEach(task -> active.put(task, random.nextInt(5)));
        return new HeldTasks(active, tasks.standby(), tasks.warmup());
    }

    /// Each task for one purpose at most.
    ///
    /// @param running not to be active
    private static Tasks tasks(SplittableRandom random, Set<TaskId> running) {
        var active = new TreeSet<TaskId>();
        var standby = new TreeSet<TaskId>();
        var warmup = new TreeSet<TaskId>();
        for (var task : ALL) {
            switch (random.nextInt(6)) {
                case 0, 1 -> {
                    if (!running.contains(task)) {
                        active.add(task);
                    }
                }
                case 2 -> standby.add(task);
                case 3 -> warmup.add(task);
                default -> {}
            }
        }
        return new Tasks(active, standby, warmup);
    }

    private static @Nullable Tasks owned(SplittableRandom random, CurrentTasks current) {
        return switch (random.nextInt(4)) {
            case 0 -> null;
            case 1 -> Tasks.NONE;
            case 2 -> current.assigned().tasks();
            default -> current.pendingRevocation().tasks();
        };
    }

    // ---- what the reference does ----

    private static String reference(
            StreamsMember member, int targetEpoch, Tasks target, @Nullable Tasks owned, TaskHolders holders) {
        var current = member.current();
        var theirs = StreamsGroupMember.Builder.withDefaults(member.id())
                .setProcessId(member.metadata().processId())
                .setMemberEpoch(current.epoch())
                .setPreviousMemberEpoch(current.previousEpoch())
                .setState(org.apache.kafka.coordinator.group.streams.MemberState.fromValue(
                        current.state().code()))
                .setAssignedTasks(theirs(current.assigned()))
                .setTasksPendingRevocation(theirs(current.pendingRevocation()))
                .build();
        var builder = new CurrentAssignmentBuilder(theirs)
                .withTargetAssignment(targetEpoch, theirs(target))
                .withOwnedAssignment(owned == null ? null : theirs(owned))
                .withCurrentActiveTaskProcessId((part, partition) -> processes(
                                task -> holders.isRunBy("process0", task),
                                task -> holders.isRunBy("process1", task),
                                new TaskId(part, partition))
                        .stream()
                        .findFirst()
                        .orElse(null))
                .withCurrentStandbyTaskProcessIds((part, partition) -> processes(
                        task -> holders.isCopiedBy("process0", task),
                        task -> holders.isCopiedBy("process1", task),
                        new TaskId(part, partition)))
                .withCurrentWarmupTaskProcessIds((part, partition) -> processes(
                        task -> holders.isWarmedUpBy("process0", task),
                        task -> holders.isWarmedUpBy("process1", task),
                        new TaskId(part, partition)));
        StreamsGroupMember next;
        try {
            next = builder.build();
        } catch (FencedMemberEpochException fenced) {
            return "fenced";
        }
        return next.memberEpoch() + " " + next.previousMemberEpoch() + " "
                + next.state().value() + " " + show(next.assignedTasks()) + " " + show(next.tasksPendingRevocation());
    }

    private static Set<String> processes(
            java.util.function.Predicate<TaskId> first, java.util.function.Predicate<TaskId> second, TaskId task) {
        var processes = new HashSet<String>();
        if (first.test(task)) {
            processes.add("process0");
        }
        if (second.test(task)) {
            processes.add("process1");
        }
        return processes;
    }

    private static TasksTupleWithEpochs theirs(HeldTasks tasks) {
        var active = new HashMap<String, Map<Integer, Integer>>();
        tasks.active()
                .forEach((task, since) -> active.computeIfAbsent(task.subtopology(), part -> new HashMap<>())
                        .put(task.partition(), since));
        return new TasksTupleWithEpochs(active, theirs(tasks.standby()), theirs(tasks.warmup()));
    }

    private static TasksTuple theirs(Tasks tasks) {
        return new TasksTuple(theirs(tasks.active()), theirs(tasks.standby()), theirs(tasks.warmup()));
    }

    private static Map<String, Set<Integer>> theirs(SortedSet<TaskId> tasks) {
        return tasks.stream()
                .collect(Collectors.groupingBy(
                        TaskId::subtopology,
                        Collectors.mapping(TaskId::partition, Collectors.toCollection(HashSet::new))));
    }

    // ---- both as text ----

    private static String show(CurrentTasks tasks) {
        return tasks.epoch() + " " + tasks.previousEpoch() + " " + tasks.state().code() + " " + show(tasks.assigned())
                + " " + show(tasks.pendingRevocation());
    }

    private static String show(HeldTasks tasks) {
        return "active " + tasks.active() + " standby " + tasks.standby() + " warmup " + tasks.warmup();
    }

    private static String show(TasksTupleWithEpochs tasks) {
        SortedMap<TaskId, Integer> active = new TreeMap<>();
        tasks.activeTasksWithEpochs()
                .forEach((part, partitions) ->
                        partitions.forEach((partition, since) -> active.put(new TaskId(part, partition), since)));
        return show(new HeldTasks(active, ours(tasks.standbyTasks()), ours(tasks.warmupTasks())));
    }

    private static SortedSet<TaskId> ours(Map<String, Set<Integer>> tasks) {
        var ours = new TreeSet<TaskId>();
        tasks.forEach((part, partitions) -> partitions.forEach(partition -> ours.add(new TaskId(part, partition))));
        return ours;
    }
}
