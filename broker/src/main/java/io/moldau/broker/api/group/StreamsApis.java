package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.metadata.TopicCreator;
import io.moldau.broker.request.RequestRouter;
import io.moldau.wire.message.StreamsGroupDescribeRequestData;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import io.moldau.wire.protocol.ApiKey;

/// Registers the handlers for streams groups (KIP-1071).
public final class StreamsApis {

    private StreamsApis() {}

    /// @param creator of the internal topics of applications
    /// @param keepsDescriptions of their topologies
    public static void register(
            RequestRouter.Builder router,
            GroupCoordinator coordinator,
            TopicCreator creator,
            boolean keepsDescriptions) {
        router.on(
                        ApiKey.STREAMS_GROUP_HEARTBEAT,
                        StreamsGroupHeartbeatRequestData.class,
                        new StreamsGroupHeartbeatHandler(coordinator, creator))
                .on(
                        ApiKey.STREAMS_GROUP_DESCRIBE,
                        StreamsGroupDescribeRequestData.class,
                        new StreamsGroupDescribeHandler(coordinator))
                .on(
                        ApiKey.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                        StreamsGroupTopologyDescriptionUpdateRequestData.class,
                        new StreamsGroupTopologyDescriptionUpdateHandler(coordinator, keepsDescriptions));
    }
}
