package io.moldau.broker.component.coordinators;

import io.moldau.broker.api.group.GroupApis;
import io.moldau.broker.api.group.ShareGroupApis;
import io.moldau.broker.api.group.StreamsApis;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.GroupKeys;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.coordinator.group.GroupCoordinatorConfig;
import io.moldau.broker.coordinator.group.GroupEvents;
import io.moldau.broker.coordinator.group.GroupMetadataPublisher;
import io.moldau.broker.coordinator.group.GroupRecordDecoder;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.group.GroupSurroundings;
import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.coordinator.group.ShareGroupCoordinator;
import io.moldau.broker.coordinator.group.ShareGroupLags;
import io.moldau.broker.coordinator.log.LeaderEndOffsets;
import io.moldau.broker.coordinator.runtime.CoordinatorRuntime;
import io.moldau.broker.events.GroupChangeLog;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.wire.record.Compression;

/// The coordinator of groups of all protocols, and of their offsets.
public final class GroupComponent implements Component {
    private static final long MEMORY_CHECK_MS = 2_000;

    private final NodeContext node;
    private final CoordinatorBase base;
    private final GroupCoordinator groups;
    private final ShareGroupCoordinator shareGroups;
    private final ShareGroupLags shareGroupLags;

    /// @param shareState what share groups remember of partitions
    public GroupComponent(NodeContext node, CoordinatorBase base, ShareGroupState shareState, GroupEvents events) {
        this.node = node;
        this.base = base;
        NodeConfig config = node.config();
        var surroundings = new GroupSurroundings(
                node::image,
                new DynamicGroupSettings(node.resolver(), node::image),
                new GroupChangeLog(events, node.eventLog(GroupChangeLog.class)));
        GroupCoordinatorConfig groupConfig = node.settings().groups();
        CoordinatorMemories memories = base.memories();
        CoordinatorRuntime<GroupShard> runtime = new CoordinatorRuntime<>(
                OffsetsTopic.NAME,
                partition -> new GroupShard(
                        groupConfig, node.platform().random(), surroundings, memories.groups, memories.offsets),
                base.runtime(
                        OffsetsTopic.NAME,
                        new GroupRecordDecoder(),
                        Compression.forId(config.get(GroupKeys.OFFSETS_TOPIC_COMPRESSION_CODEC)),
                        config.get(GroupKeys.OFFSETS_LOAD_BUFFER_SIZE),
                        groupConfig.offsetCommitTimeoutMs()));
        node.closings().add("group coordinator", runtime::close);
        this.groups = new GroupCoordinator(
                runtime,
                node::image,
                node.time(),
                node.background(),
                base.verification(),
                config.get(GroupKeys.OFFSETS_TOPIC_NUM_PARTITIONS));
        this.shareGroups = new ShareGroupCoordinator(groups, shareState, node.time(), node.background());
        this.shareGroupLags = new ShareGroupLags(
                groups,
                shareState,
                new LeaderEndOffsets(
                        node.nodeId(),
                        base.partitions(),
                        new PartitionClient(
                                base.brokerRequests().connections(),
                                node::image,
                                config.get(NetworkKeys.REQUEST_TIMEOUT_MS)),
                        node::image),
                node.background());
    }

    public ShareGroupCoordinator shareGroups() {
        return shareGroups;
    }

    public ShareGroupLags shareGroupLags() {
        return shareGroupLags;
    }

    public GroupCoordinator coordinator() {
        return groups;
    }

    @Override
    public void addRoutes(RequestRouter.Builder routes) {
        GroupApis.register(routes, groups, shareGroups::delete, node::image);
        ShareGroupApis.register(routes, shareGroups, shareGroupLags);
        StreamsApis.register(
                routes, groups, base.topics(), node.config().get(MoldauKeys.TOPOLOGY_DESCRIPTIONS_MAX_BYTES) > 0);
    }

    @Override
    public void start() {
        var hazards = new GroupMemoryHazards(node.platform().memory(), node.hazards());
        node.tasks().every(MEMORY_CHECK_MS, "check of the memory for groups", hazards::check);
    }

    @Override
    public void addPublishers(Publishers publishers) {
        publishers.add(Publishers.Phase.COORDINATORS, new GroupMetadataPublisher(node.nodeId(), groups));
    }
}
