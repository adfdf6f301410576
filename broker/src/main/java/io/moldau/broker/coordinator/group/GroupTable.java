package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Timeline;
import io.moldau.broker.coordinator.runtime.TimelineMap;
import org.jspecify.annotations.Nullable;

/// The groups of one shard, of whichever protocol. Owned by its [GroupShard].
final class GroupTable {

    private final TimelineMap<String, Group> groups;

    private final GroupAdmission admission;

    GroupTable(Timeline timeline, GroupAdmission admission) {
        this.admission = admission;
        this.groups = new TimelineMap<>(timeline, (groupId, _, _) -> admission.changed(groupId));
    }

    GroupAdmission admission() {
        return admission;
    }

    TimelineMap<String, Group> map() {
        return groups;
    }

    @Nullable
    Group find(String groupId) {
        return groups.get(groupId);
    }

    @Nullable
    ClassicGroup classic(String groupId) {
        return groups.get(groupId) instanceof ClassicGroup group ? group : null;
    }

    @Nullable
    ConsumerGroup consumer(String groupId) {
        return groups.get(groupId) instanceof ConsumerGroup group ? group : null;
    }

    /// Whether members of the classic protocol may join a group of this id: one of another kind stays what it is.
    boolean admitsClassic(String groupId) {
        return switch (groups.get(groupId)) {
            case ShareGroup _ -> false;
            case StreamsGroup group -> group.isUnused();
            case null, default -> true;
        };
    }

    /// The group, or a new classic one: what a commit founds is a place for offsets.
    Group getOrCreate(String groupId, long nowMs) {
        var group = groups.get(groupId);
        return group == null ? createClassic(groupId, nowMs) : group;
    }

    ClassicGroup createClassic(String groupId, long nowMs) {
        var group = new ClassicGroup(groupId, nowMs);
        groups.put(groupId, group);
        return group;
    }

    /// Removes an empty group of another protocol, so that a classic one can be founded in its place. Nothing that the
    /// operation writes is replayed then.
    void makeRoomForClassic(String groupId, CoordinatorResult.Builder out) {
        if (find(groupId) instanceof RecordedGroup<?> group) {
            group.tombstones().forEach(out::write);
            out.withoutReplay();
            groups.remove(groupId);
        }
    }
}
