package io.moldau.broker.component.coordinators;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.GroupConfigKeys;
import io.moldau.broker.config.GroupKeys;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.coordinator.group.Group;
import io.moldau.broker.coordinator.group.GroupSettings;
import io.moldau.broker.coordinator.group.StreamsGroupSettings;
import io.moldau.common.Invariant;
import io.moldau.common.config.ConfigKey;
import io.moldau.metadata.image.MetadataImage;
import java.util.function.Supplier;

/// Settings of groups out of the metadata as it is now. Thread-safe.
record DynamicGroupSettings(ConfigResolver resolver, Supplier<MetadataImage> image) implements GroupSettings {

    /// The keys of one kind of groups.
    private record Keys(
            ConfigKey<Integer> sessionTimeoutMs,
            ConfigKey<Integer> heartbeatIntervalMs,
            ConfigKey<Integer> assignmentIntervalMs) {}

    private static final Keys CONSUMER = new Keys(
            GroupConfigKeys.CONSUMER_SESSION_TIMEOUT_MS,
            GroupConfigKeys.CONSUMER_HEARTBEAT_INTERVAL_MS,
            GroupConfigKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS);

    private static final Keys STREAMS = new Keys(
            GroupConfigKeys.STREAMS_SESSION_TIMEOUT_MS,
            GroupConfigKeys.STREAMS_HEARTBEAT_INTERVAL_MS,
            GroupConfigKeys.STREAMS_ASSIGNMENT_INTERVAL_MS);

    private static final Keys SHARE = new Keys(
            GroupConfigKeys.SHARE_SESSION_TIMEOUT_MS,
            GroupConfigKeys.SHARE_HEARTBEAT_INTERVAL_MS,
            GroupConfigKeys.SHARE_ASSIGNMENT_INTERVAL_MS);

    private static Keys keys(Group.Type type) {
        return switch (type) {
            case CONSUMER -> CONSUMER;
            case STREAMS -> STREAMS;
            case SHARE -> SHARE;
            case CLASSIC -> throw Invariant.unreachable("members of classic groups set their own timeouts");
        };
    }

    @Override
    public int sessionTimeoutMs(Group.Type type, String groupId) {
        return inEffect(keys(type).sessionTimeoutMs(), groupId);
    }

    @Override
    public int heartbeatIntervalMs(Group.Type type, String groupId) {
        return inEffect(keys(type).heartbeatIntervalMs(), groupId);
    }

    @Override
    public int assignmentIntervalMs(Group.Type type, String groupId) {
        return inEffect(keys(type).assignmentIntervalMs(), groupId);
    }

    @Override
    public StreamsGroupSettings streams(String groupId) {
        return new StreamsGroupSettings(
                resolver.ofBroker(GroupKeys.GROUP_STREAMS_MAX_SIZE, image.get().configs()),
                inEffect(GroupConfigKeys.STREAMS_INITIAL_REBALANCE_DELAY_MS, groupId),
                inEffect(GroupConfigKeys.STREAMS_NUM_STANDBY_REPLICAS, groupId),
                inEffect(GroupConfigKeys.STREAMS_TASK_OFFSET_INTERVAL_MS, groupId),
                inEffect(GroupConfigKeys.STREAMS_ACCEPTABLE_RECOVERY_LAG, groupId),
                inEffect(GroupConfigKeys.STREAMS_RACK_AWARE_ASSIGNMENT_TAGS, groupId));
    }

    @Override
    public int topologyDescriptionsMaxBytes() {
        return resolver.ofBroker(
                MoldauKeys.TOPOLOGY_DESCRIPTIONS_MAX_BYTES, image.get().configs());
    }

    private <T> T inEffect(ConfigKey<T> key, String groupId) {
        return resolver.ofGroup(key, groupId, image.get().configs());
    }
}
