package io.moldau.broker.component.data;

import io.moldau.broker.api.data.DataApis;
import io.moldau.broker.api.data.DeletionStore;
import io.moldau.broker.api.data.FetchSessions;
import io.moldau.broker.api.data.ReadReplicas;
import io.moldau.broker.api.data.StalledConsumers;
import io.moldau.broker.api.transaction.DescribeProducersHandler;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Platform;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.ReplicationKeys;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.transaction.TransactionVerification;
import io.moldau.common.memory.MemoryUse;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.DescribeProducersRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The APIs that write, read and delete the records of partitions.
public final class DataComponent implements Component {
    private static final String RACK_AWARE = "RackAwareReplicaSelector";

    private final NodeContext node;
    private final DataApis.Services services;
    private final StalledConsumers stalled;

    public DataComponent(NodeContext node, PartitionRegistry partitions, TransactionVerification verification) {
        this.node = node;
        NodeConfig config = node.config();
        Platform platform = node.platform();
        this.services = new DataApis.Services(
                partitions,
                new FetchSessions(
                        config.get(ReplicationKeys.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS),
                        platform.random(),
                        platform.memory().share(MemoryUse.SESSIONS)),
                node.background(),
                platform.buffers(),
                node.time(),
                config.get(ReplicationKeys.FETCH_MAX_BYTES),
                readReplicas(config, node::image),
                verification,
                node.tasks()
                        .pool("decompression", Math.max(2, Runtime.getRuntime().availableProcessors() / 2)),
                node.tasks().pool("delete-records", config.get(NetworkKeys.BACKGROUND_THREADS)),
                DeletionStore.of(platform::controller, node::image));
        this.stalled = new StalledConsumers(services.sessions(), partitions, node.time());
    }

    /// Which replica a consumer is sent to: the one in its rack, if racks are set (KIP-392).
    private static ReadReplicas readReplicas(NodeConfig config, Supplier<MetadataImage> image) {
        @Nullable String selector = config.find(ReplicationKeys.REPLICA_SELECTOR_CLASS);
        boolean byRack = selector == null || selector.isBlank() ? config.rack() != null : selector.endsWith(RACK_AWARE);
        return byRack ? ReadReplicas.rackAware(image) : ReadReplicas.LEADER_ONLY;
    }

    /// What handlers on records work with.
    public DataApis.Services services() {
        return services;
    }

    @Override
    public void start() {
        node.closings()
                .add(
                        "stalled consumers",
                        node.tasks().start("stalled-consumers", "check of stalled consumers", stalled));
    }

    @Override
    public void report(MetricValues metrics) {
        metrics.add("moldau_log_idle_session_verified_bytes_total", stalled.verifiedBytes());
        metrics.add("moldau_replica_rejected_sequences", services.partitions().rejectedSequenceCount());
    }

    @Override
    public void addRoutes(RequestRouter.Builder routes) {
        DataApis.register(routes, services);
        routes.on(
                ApiKey.DESCRIBE_PRODUCERS,
                DescribeProducersRequestData.class,
                new DescribeProducersHandler(services.partitions(), services.diskThreads()));
    }
}
