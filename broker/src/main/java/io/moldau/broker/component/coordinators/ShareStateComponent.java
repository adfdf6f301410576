package io.moldau.broker.component.coordinators;

import io.moldau.broker.api.group.ShareStateHandler;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.ShareCoordinatorKeys;
import io.moldau.broker.coordinator.log.PartitionCoordinatorLog;
import io.moldau.broker.coordinator.share.CoordinatedShareState;
import io.moldau.broker.coordinator.share.ShareCoordinator;
import io.moldau.broker.coordinator.share.ShareMetadataPublisher;
import io.moldau.broker.coordinator.share.ShareRecordDecoder;
import io.moldau.broker.coordinator.share.ShareStateApi;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.peer.PeerBrokerRequests;
import io.moldau.broker.request.RequestRouter;
import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.record.Compression;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a broker has to do with the state of share groups, put together: it coordinates some, and asks for others.
public final class ShareStateComponent implements Component {

    private static final Logger LOG = LoggerFactory.getLogger(ShareStateComponent.class);

    private static final List<ShareStateApi<?, ?, ?, ?>> APIS = List.of(
            ShareStateApi.INITIALIZE,
            ShareStateApi.READ,
            ShareStateApi.WRITE,
            ShareStateApi.DELETE,
            ShareStateApi.SUMMARY);

    private final NodeConfig config;
    private final NodeContext node;
    private final PartitionCoordinatorLog log;
    private final ShareCoordinator coordinator;
    private final CoordinatedShareState state;

    public ShareStateComponent(NodeContext node, CoordinatorBase base) {
        this.config = node.config();
        this.node = node;
        this.log = new PartitionCoordinatorLog(base.partitions());
        this.coordinator = node.closings().opened("share coordinator", makeCoordinator(base));
        PeerBrokerRequests brokers = base.brokerRequests();
        APIS.forEach(api -> serveLocally(api, brokers));
        this.state = node.closings()
                .opened(
                        "requests to share coordinators",
                        new CoordinatedShareState(new CoordinatedShareState.Services(
                                brokers,
                                node::image,
                                deadlineNanos -> base.topics().create(ShareStateTopic.NAME, deadlineNanos),
                                node.time(),
                                node.timer(),
                                node.background(),
                                Math.clamp(
                                        2L * config.get(ShareCoordinatorKeys.WRITE_TIMEOUT_MS), 0, Integer.MAX_VALUE),
                                config.get(NetworkKeys.REQUEST_TIMEOUT_MS))));
    }

    private ShareCoordinator makeCoordinator(CoordinatorBase base) {
        return new ShareCoordinator(
                node.settings().shares(),
                base.runtime(
                        ShareStateTopic.NAME,
                        new ShareRecordDecoder(),
                        Compression.forId(config.get(ShareCoordinatorKeys.STATE_TOPIC_COMPRESSION_CODEC)),
                        config.get(ShareCoordinatorKeys.LOAD_BUFFER_SIZE),
                        config.get(ShareCoordinatorKeys.WRITE_TIMEOUT_MS)),
                node::image,
                (partition, offset) -> node.background().execute(() -> prune(partition, offset)),
                new StartFsyncs(new StartFsyncs.Services(
                        partition -> log.fsync(new TopicPartition(ShareStateTopic.NAME, partition)),
                        node.tasks().pool("share-fsync", 1),
                        node.background(),
                        node.time(),
                        node.timer(),
                        config.get(ShareCoordinatorKeys.WRITE_TIMEOUT_MS))),
                config.get(ShareCoordinatorKeys.STATE_TOPIC_NUM_PARTITIONS),
                base.memories().shareStates);
    }

    private void prune(int partition, long offset) {
        try {
            log.deleteBefore(new TopicPartition(ShareStateTopic.NAME, partition), offset);
        } catch (ApiException e) {
            // The next coordinator, or the next round, will do it.
            LOG.info(
                    "Cannot delete obsolete share state records partition={}-{} offset={} error={}",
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

    public ShareCoordinator coordinator() {
        return coordinator;
    }

    /// What share groups remember, wherever in the cluster that is.
    public CoordinatedShareState state() {
        return state;
    }

    @Override
    public void addPublishers(Publishers publishers) {
        publishers.add(Publishers.Phase.COORDINATORS, new ShareMetadataPublisher(config.nodeId(), coordinator));
    }

    @Override
    public void addRoutes(RequestRouter.Builder routes) {
        APIS.forEach(api -> register(api, routes));
    }

    @Override
    public void report(MetricValues metrics) {
        var counted = new CompletableFuture<Integer>();
        coordinator.count(counted::complete);
        metrics.add(
                "moldau_share_states",
                counted.completeOnTimeout(0, 2, TimeUnit.SECONDS).join());
        metrics.add("moldau_share_state_questions_open", state.open());
    }

    private <Q extends Message> void register(ShareStateApi<Q, ?, ?, ?> api, RequestRouter.Builder routes) {
        routes.on(api.key(), api.request(), new ShareStateHandler<>(api, coordinator));
    }
}
