package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A group that is an immutable value made of its records: a record makes another value, so that a request can be
/// planned on the group as it will be.
///
/// @param <G> the kind of group itself
public sealed interface RecordedGroup<G extends RecordedGroup<G>> extends Group
        permits ConsumerGroup, ShareGroup, StreamsGroup {

    /// The group after the record; null if that removes it.
    @Nullable
    G after(CoordinatorRecord record);

    boolean hasMember(String memberId);

    /// What removes the group.
    List<CoordinatorRecord> tombstones();

    @Override
    default boolean isDead() {
        return false;
    }

    @Override
    default boolean isUnused() {
        return size() == 0;
    }
}
