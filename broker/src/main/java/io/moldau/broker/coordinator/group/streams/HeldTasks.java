package io.moldau.broker.coordinator.group.streams;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tasks that a member has. Not to be changed.
///
/// @param active those it runs, each with the member's epoch when it got it (KIP-1251)
/// @param standby those whose state it copies
/// @param warmup those whose state it copies in order to run them soon
public record HeldTasks(SortedMap<TaskId, Integer> active, SortedSet<TaskId> standby, SortedSet<TaskId> warmup) {

    public static final HeldTasks NONE =
            new HeldTasks(Collections.emptySortedMap(), Collections.emptySortedSet(), Collections.emptySortedSet());

    public boolean isEmpty() {
        return active.isEmpty() && standby.isEmpty() && warmup.isEmpty();
    }

    /// The same, whatever the epochs.
    public Tasks tasks() {
        return new Tasks(new TreeSet<>(active.keySet()), standby, warmup);
    }

    /// Whether `owned` are all among these, for the same purpose.
    public boolean containsAll(Tasks owned) {
        return active.keySet().containsAll(owned.active())
                && standby.containsAll(owned.standby())
                && warmup.containsAll(owned.warmup());
    }

    /// Whether any of `owned` is among these, for the same purpose.
    boolean intersects(Tasks owned) {
        return !Collections.disjoint(active.keySet(), owned.active())
                || !Collections.disjoint(standby, owned.standby())
                || !Collections.disjoint(warmup, owned.warmup());
    }

    /// The same tasks as if they had been there from the beginning.
    public HeldTasks inEpochZero() {
        var zero = new TreeMap<>(active);
        zero.replaceAll((task, epoch) -> 0);
        return new HeldTasks(zero, standby, warmup);
    }
}
