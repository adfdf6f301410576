package io.moldau.broker;

import io.moldau.broker.api.group.ShareStateHandler;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.ShareCoordinatorKeys;
import io.moldau.broker.coordinator.log.PartitionCoordinatorLog;
import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.runtime.CoordinatorRuntime;
import io.moldau.broker.coordinator.share.CoordinatedShareState;
import io.moldau.broker.coordinator.share.ShareCoordinator;
import io.moldau.broker.coordinator.share.ShareMetadataPublisher;
import io.moldau.broker.coordinator.share.ShareRecordDecoder;
import io.moldau.broker.coordinator.share.ShareStateApi;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.metadata.TopicCreator;
import io.moldau.broker.peer.PeerBrokerRequests;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.request.RequestRouter;
import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.record.Compression;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a broker has to do with the state of share groups, put together: it coordinates some, and asks for others.
final class ShareCoordination {

    private static final Logger LOG = LoggerFactory.getLogger(ShareCoordination.class);

    private static final List<ShareStateApi<?, ?, ?, ?>> APIS = List.of(
            ShareStateApi.INITIALIZE,
            ShareStateApi.READ,
            ShareStateApi.WRITE,
            ShareStateApi.DELETE,
            ShareStateApi.SUMMARY);

    private final NodeConfig config;
    private final NodeBase base;
    private final PartitionCoordinatorLog log;
    private final ShareCoordinator coordinator;
    private final CoordinatedShareState state;

    /// @param brokers told what this node answers itself
    ShareCoordination(
            NodeConfig config,
            BrokerSettings settings,
            NodeServices services,
            NodeBase base,
            PartitionRegistry partitions,
            TopicCreator topics,
            PeerBrokerRequests brokers,
            CoordinatorMemory memory) {
        this.config = config;
        this.base = base;
        this.log = new PartitionCoordinatorLog(partitions);
        this.coordinator = base.closings().opened("share coordinator", makeCoordinator(settings, services, memory));
        APIS.forEach(api -> serveLocally(api, brokers));
        this.state = base.closings()
                .opened(
                        "requests to share coordinators",
                        new CoordinatedShareState(new CoordinatedShareState.Services(
                                brokers,
                                base.cache()::image,
                                deadlineNanos -> topics.create(ShareStateTopic.NAME, deadlineNanos),
                                services.time(),
                                base.timer(),
                                base.background(),
                                Math.clamp(
                                        2L * config.get(ShareCoordinatorKeys.WRITE_TIMEOUT_MS), 0, Integer.MAX_VALUE),
                                config.get(NetworkKeys.REQUEST_TIMEOUT_MS))));
    }

    private ShareCoordinator makeCoordinator(BrokerSettings settings, NodeServices services, CoordinatorMemory memory) {
        return new ShareCoordinator(
                settings.shares(),
                new CoordinatorRuntime.Services(
                        log,
                        new ShareRecordDecoder(),
                        services.time(),
                        base.timer(),
                        base.background(),
                        services.faults(),
                        services.meters().coordinators(),
                        Compression.forId(config.get(ShareCoordinatorKeys.STATE_TOPIC_COMPRESSION_CODEC)),
                        new CoordinatorBatchLimit(ShareStateTopic.NAME, base.resolver(), base.cache()::image),
                        config.get(ShareCoordinatorKeys.LOAD_BUFFER_SIZE),
                        config.get(ShareCoordinatorKeys.WRITE_TIMEOUT_MS)),
                base.cache()::image,
                (partition, offset) -> base.background().execute(() -> prune(partition, offset)),
                config.get(ShareCoordinatorKeys.STATE_TOPIC_NUM_PARTITIONS),
                memory);
    }

    private void prune(int partition, long offset) {
        try {
            log.deleteBefore(new TopicPartition(ShareStateTopic.NAME, partition), offset);
        } catch (ApiException e) {
            // The next coordinator, or the next round, will do it.
            LOG.info(
                    "Records that share groups need no more are still there: partition={}-{} offset={} error={}",
                    ShareStateTopic.NAME,
                    partition,
                    offset,
                    e.getMessage());
        }
    }

    private <Q extends Message, R extends Message> void serveLocally(
            ShareStateApi<Q, ?, R, ?> api, PeerBrokerRequests brokers) {
        brokers.local(api.key(), api.request(), (request, version, reply) -> coordinator.serve(api, request, reply));
    }

    ShareCoordinator coordinator() {
        return coordinator;
    }

    /// What share groups remember, wherever in the cluster that is.
    CoordinatedShareState state() {
        return state;
    }

    MetadataPublisher publisher() {
        return new ShareMetadataPublisher(config.nodeId(), coordinator);
    }

    void register(RequestRouter.Builder routes) {
        APIS.forEach(api -> register(api, routes));
    }

    private <Q extends Message> void register(ShareStateApi<Q, ?, ?, ?> api, RequestRouter.Builder routes) {
        routes.on(api.key(), api.request(), new ShareStateHandler<>(api, coordinator));
    }
}
