package io.moldau.broker.coordinator.group.streams;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The `sticky` assignor: gives every member about equally many tasks, and leaves a task where its state is (KIP-1071).
///
/// A task goes to who had it, then to who has copied it, then to the process with the least to do for each of its
/// members. Standby tasks follow the same way, and never go to a process that has the task already. Pure, and the same
/// for the same input.
public final class StickyTaskAssignor {

    public static final String NAME = "sticky";

    /// A member to assign tasks to.
    ///
    /// @param before what it was to have until now
    /// @param offsets how far the states on its disk have got, as it reports them
    public record Member(String processId, Tasks before, Map<TaskId, Long> offsets) {}

    /// A member with what it gets.
    private static final class Seat {
        private final String memberId;
        private final Process process;
        private final SortedSet<TaskId> active = new TreeSet<>();
        private final SortedSet<TaskId> standby = new TreeSet<>();

        Seat(String memberId, Process process) {
            this.memberId = memberId;
            this.process = process;
        }

        int load() {
            return active.size() + standby.size();
        }
    }

    /// The members of one process share its disk, and no task is on it twice.
    private static final class Process {
        private final String id;
        private final List<Seat> seats = new ArrayList<>();
        private final Set<TaskId> tasks = new HashSet<>();

        Process(String id) {
            this.id = id;
        }

        double load() {
            return (double) tasks.size() / seats.size();
        }

        Seat leastLoaded() {
            return Collections.min(seats, Comparator.comparingInt(Seat::load));
        }
    }

    /// As many tasks as each member may have so that all have about as many. Who is full is counted out, and the rest
    /// is divided anew.
    private static final class Quota {
        private int tasks;
        private int members;

        Quota(int tasks, int members) {
            this.tasks = tasks;
            this.members = members;
        }

        int each() {
            return members == 0 ? 0 : Math.ceilDiv(tasks, members);
        }

        void has(int count) {
            if (members > 0 && count == each()) {
                tasks -= count;
                members--;
            }
        }
    }

    /// Somebody who has a copy of a task's state.
    ///
    /// @param standby whether it was to have one
    private record Copy(Seat seat, boolean standby, long offset) {

        private static final Comparator<Copy> BEST_FIRST = Comparator.comparing(Copy::standby)
                .thenComparingLong(Copy::offset)
                .reversed();
    }

    private final SortedMap<String, Seat> seats = new TreeMap<>();
    private final SortedMap<String, Process> processes = new TreeMap<>();
    private final Map<TaskId, Seat> ranBefore = new HashMap<>();
    private final Map<TaskId, List<Copy>> copies = new HashMap<>();
    private final int standbyReplicas;
    private final Quota activeQuota;
    private final Quota quota;

    private StickyTaskAssignor(Map<String, Member> members, int active, int stateful, int standbyReplicas) {
        this.standbyReplicas = standbyReplicas;
        this.activeQuota = new Quota(active, members.size());
        this.quota = new Quota(active + stateful * standbyReplicas, members.size());
        new TreeMap<>(members).forEach(this::seat);
        copies.values().forEach(ofTask -> ofTask.sort(Copy.BEST_FIRST));
    }

    private void seat(String memberId, Member member) {
        var process = processes.computeIfAbsent(member.processId(), Process::new);
        var seat = new Seat(memberId, process);
        process.seats.add(seat);
        seats.put(memberId, seat);
        member.before().active().forEach(task -> ranBefore.put(task, seat));
        var standby = member.before().standby();
        for (var task : standby) {
            copy(task, new Copy(seat, true, member.offsets().getOrDefault(task, 0L)));
        }
        // Who comes back after a restart is a new member, and still has the states on its disk.
        member.offsets().forEach((task, offset) -> {
            if (!standby.contains(task)) {
                copy(task, new Copy(seat, false, offset));
            }
        });
    }

    private void copy(TaskId task, Copy copy) {
        copies.computeIfAbsent(task, id -> new ArrayList<>()).add(copy);
    }

    /// @param members by their ids; if there is none, nobody gets anything
    /// @param parts the topology's, by their names
    /// @param standbyReplicas how many copies of each state there are to be besides the one in use
    /// @return what each member is to have
    public static SortedMap<String, Tasks> assign(
            Map<String, Member> members, Map<String, TopicPlan.Part> parts, int standbyReplicas) {
        var active = new ArrayList<TaskId>();
        var stateful = new ArrayList<TaskId>();
        parts.forEach((name, part) -> {
            for (int partition = 0; partition < part.tasks(); partition++) {
                var task = new TaskId(name, partition);
                active.add(task);
                if (part.stateful()) {
                    stateful.add(task);
                }
            }
        });
        var assignor = new StickyTaskAssignor(members, active.size(), stateful.size(), standbyReplicas);
        if (!members.isEmpty()) {
            assignor.assignActive(active);
            assignor.assignStandby(stateful);
        }
        var assigned = new TreeMap<String, Tasks>();
        assignor.seats.forEach((memberId, seat) ->
                assigned.put(memberId, new Tasks(seat.active, seat.standby, Collections.emptySortedSet())));
        return assigned;
    }

    // ---- active tasks ----

    /// Tasks on the same partition of different parts belong together, so partitions come first while tasks stay where
    /// they were; new ones are dealt out part by part.
    private void assignActive(List<TaskId> tasks) {
        var open = new ArrayList<>(tasks);
        open.sort(Comparator.comparingInt(TaskId::partition).thenComparing(TaskId::subtopology));
        open.removeIf(task -> runIfRoom(ranBefore.get(task), task));
        open.removeIf(task -> runIfRoom(leastLoadedCopy(task, false), task));
        Collections.sort(open);
        var byLoad = processesByLoad();
        for (var task : open) {
            var process = byLoad.remove();
            run(process.leastLoaded(), task);
            byLoad.add(process);
        }
    }

    private boolean runIfRoom(@Nullable Seat seat, TaskId task) {
        if (seat == null || seat.load() >= activeQuota.each()) {
            return false;
        }
        run(seat, task);
        return true;
    }

    private void run(Seat seat, TaskId task) {
        seat.active.add(task);
        seat.process.tasks.add(task);
        activeQuota.has(seat.load());
        quota.has(seat.load());
    }

    // ---- standby tasks ----

    private void assignStandby(Collection<TaskId> tasks) {
        var open = new ArrayList<>(tasks);
        open.sort(Comparator.comparingInt(TaskId::partition)
                .thenComparing(TaskId::subtopology)
                .reversed());
        var rest = new ArrayList<TaskId>();
        for (var task : open) {
            int left = standbyReplicas;
            while (left > 0
                    && (copyIfRoom(ranBefore.get(task), task) || copyIfRoom(leastLoadedCopy(task, true), task))) {
                left--;
            }
            rest.addAll(Collections.nCopies(left, task));
        }
        rest.sort(Comparator.reverseOrder());
        var byLoad = processesByLoad();
        for (var task : rest) {
            copyAtLeastLoaded(byLoad, task);
        }
    }

    private boolean copyIfRoom(@Nullable Seat seat, TaskId task) {
        if (seat == null || seat.process.tasks.contains(task) || seat.load() >= quota.each()) {
            return false;
        }
        copy(seat, task);
        return true;
    }

    private void copy(Seat seat, TaskId task) {
        seat.standby.add(task);
        seat.process.tasks.add(task);
        quota.has(seat.load());
    }

    /// Where every process has the task already there is no place for another copy, and it is left out.
    private void copyAtLeastLoaded(PriorityQueue<Process> byLoad, TaskId task) {
        var passed = new ArrayList<Process>();
        var process = byLoad.poll();
        while (process != null && process.tasks.contains(task)) {
            passed.add(process);
            process = byLoad.poll();
        }
        if (process != null) {
            copy(process.leastLoaded(), task);
            byLoad.add(process);
        }
        byLoad.addAll(passed);
    }

    // ---- who has least to do ----

    private PriorityQueue<Process> processesByLoad() {
        var byLoad = new PriorityQueue<Process>(
                Comparator.comparingDouble(Process::load).thenComparing(process -> process.id));
        byLoad.addAll(processes.values());
        return byLoad;
    }

    /// The member with a copy whose process, and who itself, has least to do; of equals, the one with the best copy.
    ///
    /// @param another whether its process must not have the task yet
    private @Nullable Seat leastLoadedCopy(TaskId task, boolean another) {
        Seat best = null;
        for (var copy : copies.getOrDefault(task, List.of())) {
            var seat = copy.seat();
            if (another && seat.process.tasks.contains(task)) {
                continue;
            }
            if (best == null || (seat.process.load() < best.process.load() && seat.load() < best.load())) {
                best = seat;
            }
        }
        return best;
    }
}
