package io.moldau.broker.coordinator.group.streams;

import java.util.Collections;
import java.util.SortedSet;

/// Tasks of one member, by what it does with them.
///
/// @param active those it runs
/// @param standby those whose state it copies
/// @param warmup those whose state it copies in order to run them soon
public record Tasks(SortedSet<TaskId> active, SortedSet<TaskId> standby, SortedSet<TaskId> warmup) {

    public static final Tasks NONE =
            new Tasks(Collections.emptySortedSet(), Collections.emptySortedSet(), Collections.emptySortedSet());

    public boolean isEmpty() {
        return active.isEmpty() && standby.isEmpty() && warmup.isEmpty();
    }
}
