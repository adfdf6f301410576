package io.moldau.broker.coordinator.group;

import org.jspecify.annotations.Nullable;

/// Something that a coordinator has decided about a group, for the log.
public sealed interface GroupChange {

    record Created() implements GroupChange {}

    /// The group has another protocol now.
    record Converted(Group.Type from) implements GroupChange {}

    record Deleted(String reason) implements GroupChange {}

    record Joined(String memberId, @Nullable String instanceId, String clientId, String host) implements GroupChange {}

    record Left(String memberId, Departure why) implements GroupChange {}

    /// @param epoch the group epoch, or generation, that the rebalance leads to
    /// @param memberId of the member that caused it, if one did
    /// @param clientReason what that member's request gave as its reason (KIP-800)
    record RebalanceStarted(
            int epoch,
            String reason,
            @Nullable String memberId,
            @Nullable String clientReason) implements GroupChange {}

    /// The assignment for an epoch is decided.
    record Assigned(int epoch, int members) implements GroupChange {}

    /// Why a member is no longer in its group.
    enum Departure {
        LEFT("leave request"),
        REPLACED("static member replaced"),
        SESSION_TIMEOUT("session timeout"),
        REBALANCE_TIMEOUT("rebalance timeout"),
        GROUP_FULL("group.max.size reached");

        private final String text;

        Departure(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }

        public boolean isExpulsion() {
            return this != LEFT && this != REPLACED;
        }
    }
}
