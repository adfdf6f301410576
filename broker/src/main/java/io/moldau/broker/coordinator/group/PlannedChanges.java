package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.GroupChange.Departure;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.ShareGroupMemberMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupTargetAssignmentMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.common.Errors;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads from an operation's records what it changes in a group, and reports that. An operation without records, such
/// as an ordinary heartbeat, costs one look-up. [ClassicGroups] reports its members itself: they have no records.
/// Owned by its [GroupShard].
final class PlannedChanges {

    private final GroupTable groups;
    private final GroupEvents events;

    PlannedChanges(GroupTable groups, GroupEvents events) {
        this.groups = groups;
        this.events = events;
    }

    /// [GroupShard#planned] for a member's request.
    <T> CoordinatorResult planned(
            String groupId,
            Reply<T> reply,
            BiFunction<Errors, @Nullable String, T> error,
            Consumer<CoordinatorResult.Builder> plan) {
        return observe(groupId, Departure.LEFT, () -> GroupShard.planned(reply, error, plan));
    }

    /// @param departure why members that the plan removes are gone
    CoordinatorResult of(String groupId, Departure departure, Consumer<CoordinatorResult.Builder> plan) {
        return observe(groupId, departure, () -> run(plan));
    }

    CoordinatorResult of(GroupTimer timer, Consumer<CoordinatorResult.Builder> plan) {
        return switch (timer) {
            case GroupTimer.SessionTimeout it -> of(it.groupId(), Departure.SESSION_TIMEOUT, plan);
            case GroupTimer.RevocationTimeout it -> of(it.groupId(), Departure.REBALANCE_TIMEOUT, plan);
            case GroupTimer.RejoinTimeout it -> of(it.groupId(), Departure.REBALANCE_TIMEOUT, plan);
            case GroupTimer.FetchAssignmentTimeout it -> of(it.groupId(), Departure.REBALANCE_TIMEOUT, plan);
            case GroupTimer.FirstMembers it -> of(it.groupId(), Departure.LEFT, plan);
            default -> run(plan);
        };
    }

    void deleted(String groupId, String reason) {
        Group group = groups.find(groupId);
        if (group != null) {
            events.changed(groupId, group.type(), new GroupChange.Deleted(reason));
        }
    }

    private static CoordinatorResult run(Consumer<CoordinatorResult.Builder> plan) {
        var out = new CoordinatorResult.Builder();
        plan.accept(out);
        return out.build();
    }

    private CoordinatorResult observe(String groupId, Departure departure, Supplier<CoordinatorResult> operation) {
        Group before = groups.find(groupId);
        CoordinatorResult result = operation.get();
        if (!result.records().isEmpty()) {
            var plan = new Plan(groupId, before, departure);
            result.records().forEach(plan::read);
            plan.report();
        }
        return result;
    }

    private final class Plan {
        private final String groupId;
        private final @Nullable Group before;
        private final Departure departure;
        private final Set<String> removed = new LinkedHashSet<>();

        /// The protocol of the records that are no tombstones.
        private Group.Type type = Group.Type.CLASSIC;

        private GroupChange.@Nullable Joined joined;
        private @Nullable RebalanceCause otherCause;
        private int epoch;
        private int assignedEpoch;

        Plan(String groupId, @Nullable Group before, Departure departure) {
            this.groupId = groupId;
            this.before = before;
            this.departure = departure;
        }

        void read(CoordinatorRecord record) {
            String memberId = switch (record.key()) {
                case ConsumerGroupMemberMetadataKey key -> key.memberId();
                case ShareGroupMemberMetadataKey key -> key.memberId();
                case StreamsGroupMemberMetadataKey key -> key.memberId();
                default -> "";
            };
            switch (record.value()) {
                case null -> {
                    if (!memberId.isEmpty()) {
                        removed.add(memberId);
                    }
                }
                case ConsumerGroupMemberMetadataValue it ->
                    member(Group.Type.CONSUMER, memberId, it.instanceId(), it.clientId(), it.clientHost());
                case ShareGroupMemberMetadataValue it ->
                    member(Group.Type.SHARE, memberId, null, it.clientId(), it.clientHost());
                case StreamsGroupMemberMetadataValue it ->
                    member(Group.Type.STREAMS, memberId, it.instanceId(), it.clientId(), it.clientHost());
                case ConsumerGroupMetadataValue it -> epoch(Group.Type.CONSUMER, it.epoch());
                case ShareGroupMetadataValue it -> epoch(Group.Type.SHARE, it.epoch());
                case StreamsGroupMetadataValue it -> epoch(Group.Type.STREAMS, it.epoch());
                case ConsumerGroupTargetAssignmentMetadataValue it -> assignedEpoch = it.assignmentEpoch();
                case ShareGroupTargetAssignmentMetadataValue it -> assignedEpoch = it.assignmentEpoch();
                case StreamsGroupTargetAssignmentMetadataValue it -> assignedEpoch = it.assignmentEpoch();
                case ConsumerGroupRegularExpressionValue _ ->
                    otherCause = RebalanceCause.of("topics of a pattern changed");
                default -> {}
            }
        }

        private void member(Group.Type of, String memberId, @Nullable String instanceId, String clientId, String host) {
            type = of;
            boolean known = switch (before) {
                case null -> false;
                case ClassicGroup group -> group.has(memberId);
                case RecordedGroup<?> group -> group.hasMember(memberId);
            };
            if (known) {
                removed.remove(memberId);
                otherCause = new RebalanceCause("subscription or member metadata changed", memberId, null);
            } else {
                joined = new GroupChange.Joined(memberId, instanceId, clientId, host);
            }
        }

        private void epoch(Group.Type of, int next) {
            type = of;
            epoch = next;
        }

        void report() {
            // The records are not replayed yet, but a classic group is changed by hand.
            ClassicGroup classic = groups.classic(groupId);
            if (type == Group.Type.CLASSIC && classic == null && before != null) {
                type = before.type();
            }
            if (before == null && classic == null) {
                report(new GroupChange.Created());
            } else if (before != null && before.type() != type) {
                report(new GroupChange.Converted(before.type()));
            }
            if (type == Group.Type.CLASSIC && classic != null) {
                removed.removeIf(classic::has);
            }
            Departure why = joined == null ? departure : Departure.REPLACED;
            removed.forEach(memberId -> report(new GroupChange.Left(memberId, why)));
            if (joined != null) {
                report(joined);
            }
            if (type == Group.Type.CLASSIC) {
                return;
            }
            if (epoch > 0) {
                report(cause().started(epoch));
            }
            int members = (before == null ? 0 : before.size()) - removed.size() + (joined == null ? 0 : 1);
            if (assignedEpoch > 0 && members > 0) {
                report(new GroupChange.Assigned(assignedEpoch, members));
            }
        }

        private RebalanceCause cause() {
            if (joined != null) {
                return RebalanceCause.joined(joined.memberId(), null);
            }
            if (!removed.isEmpty()) {
                return RebalanceCause.left(removed.iterator().next(), departure, null);
            }
            return otherCause != null ? otherCause : RebalanceCause.of("topic metadata or group settings changed");
        }

        private void report(GroupChange change) {
            events.changed(groupId, type, change);
        }
    }
}
