package io.moldau.broker.coordinator.group.streams;

import io.moldau.broker.coordinator.group.consumer.MemberState;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import java.util.Collection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Brings a member of a streams group from the tasks it has to those it is to have, such that no task ever runs twice
/// and no process has a task for two purposes (KIP-1071).
///
/// As in consumer groups, a member first gives up what it loses, and stays behind meanwhile; then it comes into the
/// target's epoch and gets what is free; the rest follows as others let go of it. What it has already and is to have
/// for another purpose changes over without being given up, for the state stays on its disk. Pure.
public final class TaskReconciliation {

    private final String processId;
    private final int targetEpoch;
    private final Tasks target;
    private final @Nullable Tasks owned;
    private final TaskHolders holders;

    /// @param processId the member's
    /// @param owned what the member says it has, or null if it says nothing
    public TaskReconciliation(
            String processId, int targetEpoch, Tasks target, @Nullable Tasks owned, TaskHolders holders) {
        this.processId = processId;
        this.targetEpoch = targetEpoch;
        this.target = target;
        this.owned = owned;
        this.holders = holders;
    }

    /// Where the member is next: often where it was.
    ///
    /// @throws ApiException FENCED_MEMBER_EPOCH if only joining again can help
    public CurrentTasks next(CurrentTasks current) {
        return switch (current.state()) {
            case STABLE -> current.epoch() == targetEpoch ? current : towardsTarget(current, current.epoch());
            case UNREVOKED_PARTITIONS ->
                mayStillHave(current.pendingRevocation()) ? current : towardsTarget(current, current.epoch() + 1);
            case UNRELEASED_PARTITIONS -> towardsTarget(current, current.epoch());
            case UNKNOWN -> {
                if (owned == null || !owned.isEmpty()) {
                    throw new ApiException(
                            Errors.FENCED_MEMBER_EPOCH,
                            "This broker does not know the member's state. Abandon all tasks and rejoin.");
                }
                yield towardsTarget(current, targetEpoch);
            }
        };
    }

    private boolean mayStillHave(HeldTasks revoked) {
        return owned == null || revoked.intersects(owned);
    }

    /// What the member is to get for one purpose.
    ///
    /// @param free what it can have at once
    /// @param waits whether there is more
    private record Arrivals(SortedSet<TaskId> free, boolean waits) {

        static Arrivals of(Collection<TaskId> target, Set<TaskId> held, Predicate<TaskId> isBusy) {
            var free = new TreeSet<TaskId>();
            boolean waits = false;
            for (var task : target) {
                if (held.contains(task)) {
                    continue;
                }
                if (isBusy.test(task)) {
                    waits = true;
                } else {
                    free.add(task);
                }
            }
            return new Arrivals(free, waits);
        }
    }

    private CurrentTasks towardsTarget(CurrentTasks current, int epoch) {
        var held = current.assigned();
        var toRun = Arrivals.of(
                target.active(),
                held.active().keySet(),
                task -> holders.isRun(task) || copiedNextDoor(held, task) || warmedUpNextDoor(held, task));
        var toCopy = Arrivals.of(
                target.standby(),
                held.standby(),
                task -> runNextDoor(held, task) || holders.isCopiedBy(processId, task) || warmedUpNextDoor(held, task));
        var toWarmUp = Arrivals.of(
                target.warmup(),
                held.warmup(),
                task -> holders.isRunBy(processId, task)
                        || copiedNextDoor(held, task)
                        || holders.isWarmedUpBy(processId, task));

        var active = new TreeMap<TaskId, Integer>();
        var activeRevoked = new TreeMap<TaskId, Integer>();
        held.active()
                .forEach((task, since) -> (target.active().contains(task) ? active : activeRevoked).put(task, since));
        var revoked = new HeldTasks(
                activeRevoked,
                revoked(held.standby(), target.standby(), toWarmUp),
                revoked(held.warmup(), target.warmup(), toCopy));
        boolean mustRevoke = !revoked.isEmpty() && mayStillHave(revoked);

        // A copy is kept until its task can run here.
        Predicate<TaskId> stays = task ->
                target.active().contains(task) && (mustRevoke || !toRun.free().contains(task));
        var standby = kept(held.standby(), target.standby(), stays);
        var warmup = kept(held.warmup(), target.warmup(), stays);
        for (var task : toCopy.free()) {
            if (!mustRevoke || held.active().containsKey(task) || held.warmup().contains(task)) {
                standby.add(task);
            }
        }
        for (var task : toWarmUp.free()) {
            if (!mustRevoke || held.standby().contains(task)) {
                warmup.add(task);
            }
        }
        if (mustRevoke) {
            return new CurrentTasks(
                    epoch,
                    current.epoch(),
                    MemberState.UNREVOKED_PARTITIONS,
                    new HeldTasks(active, standby, warmup),
                    revoked);
        }
        toRun.free().forEach(task -> active.put(task, targetEpoch));
        boolean waits = toRun.waits() || toCopy.waits() || toWarmUp.waits();
        return new CurrentTasks(
                targetEpoch,
                current.epoch(),
                waits ? MemberState.UNRELEASED_PARTITIONS : MemberState.STABLE,
                new HeldTasks(active, standby, warmup),
                HeldTasks.NONE);
    }

    /// What the member has for one purpose and is not to have any more, for this or another.
    private SortedSet<TaskId> revoked(SortedSet<TaskId> held, SortedSet<TaskId> wanted, Arrivals other) {
        var revoked = new TreeSet<>(held);
        revoked.removeAll(wanted);
        revoked.removeAll(target.active());
        revoked.removeAll(other.free());
        return revoked;
    }

    private static SortedSet<TaskId> kept(SortedSet<TaskId> held, SortedSet<TaskId> wanted, Predicate<TaskId> stays) {
        var kept = new TreeSet<TaskId>();
        for (var task : held) {
            if (wanted.contains(task) || stays.test(task)) {
                kept.add(task);
            }
        }
        return kept;
    }

    // Whether another member of the same process has the task.

    private boolean runNextDoor(HeldTasks held, TaskId task) {
        return holders.isRunBy(processId, task) && !held.active().containsKey(task);
    }

    private boolean copiedNextDoor(HeldTasks held, TaskId task) {
        return holders.isCopiedBy(processId, task) && !held.standby().contains(task);
    }

    private boolean warmedUpNextDoor(HeldTasks held, TaskId task) {
        return holders.isWarmedUpBy(processId, task) && !held.warmup().contains(task);
    }
}
