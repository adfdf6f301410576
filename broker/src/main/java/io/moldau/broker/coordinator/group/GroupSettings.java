package io.moldau.broker.coordinator.group;

/// Settings that a single group may have for itself, as they are in effect now (resource type GROUP, KIP-848).
///
/// Read anew whenever one is needed, for they change while the group lives. Thread-safe.
public interface GroupSettings {

    /// `consumer.session.timeout.ms` and its like for other kinds of groups: how long a member may be silent before it
    /// is removed.
    int sessionTimeoutMs(Group.Type type, String groupId);

    /// `consumer.heartbeat.interval.ms`, the same: how often members are told to send heartbeats.
    int heartbeatIntervalMs(Group.Type type, String groupId);

    /// `consumer.assignment.interval.ms`, the same: the shortest time between two assignments; 0 for none.
    int assignmentIntervalMs(Group.Type type, String groupId);

    /// What only streams groups have.
    StreamsGroupSettings streams(String groupId);

    /// `moldau.streams.topology.descriptions.max.bytes`: for all groups of a shard together; 0 keeps none.
    default int topologyDescriptionsMaxBytes() {
        return 0;
    }

    /// The same for every group, and Kafka's defaults for what only streams groups have.
    static GroupSettings fixed(int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {
        return new Fixed(sessionTimeoutMs, heartbeatIntervalMs, assignmentIntervalMs);
    }

    /// See [#fixed].
    record Fixed(int sessionTimeout, int heartbeatInterval, int assignmentInterval) implements GroupSettings {

        @Override
        public int sessionTimeoutMs(Group.Type type, String groupId) {
            return sessionTimeout;
        }

        @Override
        public int heartbeatIntervalMs(Group.Type type, String groupId) {
            return heartbeatInterval;
        }

        @Override
        public int assignmentIntervalMs(Group.Type type, String groupId) {
            return assignmentInterval;
        }

        @Override
        public StreamsGroupSettings streams(String groupId) {
            return StreamsGroupSettings.DEFAULTS;
        }
    }
}
