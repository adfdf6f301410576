package io.moldau.broker.events;

import io.moldau.broker.coordinator.group.Group;
import io.moldau.broker.coordinator.group.GroupChange;
import io.moldau.broker.coordinator.group.GroupEvents;

/// Logs the changes of groups, and passes all events on. Thread-safe.
public final class GroupChangeLog implements GroupEvents {

    private final GroupEvents metrics;
    private final EventLog log;

    public GroupChangeLog(GroupEvents metrics, EventLog log) {
        this.metrics = metrics;
        this.log = log;
    }

    @Override
    public void rebalance(Group.Type type) {
        metrics.rebalance(type);
    }

    @Override
    public void changed(String groupId, Group.Type type, GroupChange change) {
        metrics.changed(groupId, type, change);
        log.write(
                switch (change) {
                    case GroupChange.Created() -> event("Group created", groupId, type);
                    case GroupChange.Converted(Group.Type from) ->
                        event("Group converted", groupId, type).with("from", from);
                    case GroupChange.Deleted(String reason) ->
                        event("Group deleted", groupId, type).with("reason", reason);
                    case GroupChange.Joined joined ->
                        event("Member joined", groupId, type)
                                .with("member", joined.memberId())
                                .with("instance", joined.instanceId())
                                .with("clientId", joined.clientId())
                                .with("host", joined.host());
                    case GroupChange.Left(String memberId, GroupChange.Departure why) ->
                        event(why.isExpulsion() ? "Member expelled" : "Member left", groupId, type)
                                .with("member", memberId)
                                .with("reason", why.text());
                    case GroupChange.RebalanceStarted started ->
                        event("Rebalance started", groupId, type)
                                .with("epoch", started.epoch())
                                .with("reason", started.reason())
                                .with("member", started.memberId())
                                .with("clientReason", started.clientReason());
                    case GroupChange.Assigned(int epoch, int members) ->
                        event("Rebalance assigned", groupId, type)
                                .with("epoch", epoch)
                                .with("members", members);
                });
    }

    private static Event event(String title, String groupId, Group.Type type) {
        return new Event(title, groupId).with("group", groupId).with("type", type);
    }
}
