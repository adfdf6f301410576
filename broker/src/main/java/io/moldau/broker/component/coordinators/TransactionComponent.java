package io.moldau.broker.component.coordinators;

import io.moldau.broker.api.transaction.TransactionApis;
import io.moldau.broker.api.transaction.WriteTxnMarkersHandler;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.TransactionKeys;
import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.coordinator.log.HeldCoordinatorLog;
import io.moldau.broker.coordinator.log.PartitionCoordinatorLog;
import io.moldau.broker.coordinator.transaction.IdMemoryHazard;
import io.moldau.broker.coordinator.transaction.ProducerIds;
import io.moldau.broker.coordinator.transaction.TransactionCoordinator;
import io.moldau.broker.coordinator.transaction.TransactionMetadataPublisher;
import io.moldau.broker.coordinator.transaction.TransactionMetrics;
import io.moldau.broker.coordinator.transaction.TransactionRecordDecoder;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.broker.peer.PeerBrokerRequests;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.transaction.MarkerWriter;
import io.moldau.common.TopicPartition;
import io.moldau.common.memory.MemoryUse;
import io.moldau.wire.message.AddPartitionsToTxnRequestData;
import io.moldau.wire.message.WriteTxnMarkersRequestData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.record.Compression;
import java.util.function.LongSupplier;

/// The transaction coordinator, and the markers that this broker writes as the leader of partitions.
public final class TransactionComponent implements Component {
    /// How long a request of a transaction may wait for its record: less than a client waits for its answer.
    private static final long WRITE_TIMEOUT_MS = 15_000;

    private static final long MEMORY_CHECK_MS = 2_000;

    private final NodeContext node;
    private final GroupCoordinator groups;
    private final MarkerWriter markers;
    private final HeldCoordinatorLog log;
    private final TransactionCoordinator transactions;

    /// @param brokerEpoch of this node's registration, -1 if it has none
    public TransactionComponent(
            NodeContext node,
            CoordinatorBase base,
            GroupCoordinator groups,
            LongSupplier brokerEpoch,
            TransactionMetrics metrics) {
        this.node = node;
        this.groups = groups;
        NodeConfig config = node.config();
        PeerBrokerRequests brokerRequests = base.brokerRequests();
        int timeoutMs = config.get(NetworkKeys.REQUEST_TIMEOUT_MS);
        this.markers = new MarkerWriter(
                base.partitions(),
                OffsetsTopic.NAME,
                groups::endTransaction,
                node.time(),
                node.timer(),
                node.background(),
                timeoutMs);
        this.log = new HeldCoordinatorLog(new PartitionCoordinatorLog(base.partitions()));
        var services = new TransactionCoordinator.Services(
                base.runtime(
                        log,
                        TransactionsTopic.NAME,
                        new TransactionRecordDecoder(),
                        Compression.NONE,
                        config.get(TransactionKeys.TRANSACTION_STATE_LOG_LOAD_BUFFER_SIZE),
                        WRITE_TIMEOUT_MS),
                new ProducerIds(node.nodeId(), brokerEpoch, node.platform().controller()),
                brokerRequests,
                node::image,
                metrics,
                timeoutMs,
                config.get(TransactionKeys.TRANSACTION_STATE_LOG_NUM_PARTITIONS));
        this.transactions = node.closings()
                .opened(
                        "transaction coordinator",
                        new TransactionCoordinator(
                                node.settings().transactions(), services, base.memories().transactions));

        // What this node would ask itself.
        brokerRequests.local(
                ApiKey.WRITE_TXN_MARKERS,
                WriteTxnMarkersRequestData.class,
                (request, version, reply) -> markers.write(request, reply::accept));
        brokerRequests.local(
                ApiKey.ADD_PARTITIONS_TO_TXN,
                AddPartitionsToTxnRequestData.class,
                (request, version, reply) -> transactions.addPartitions(request, version, reply::accept));
    }

    public HeldCoordinatorLog log() {
        return log;
    }

    public TransactionCoordinator coordinator() {
        return transactions;
    }

    @Override
    public void addRoutes(RequestRouter.Builder routes) {
        TransactionApis.register(
                routes,
                transactions,
                node::image,
                group -> new TopicPartition(OffsetsTopic.NAME, groups.partitionFor(group)));
        routes.on(ApiKey.WRITE_TXN_MARKERS, WriteTxnMarkersRequestData.class, new WriteTxnMarkersHandler(markers));
    }

    @Override
    public void start() {
        var hazard = new IdMemoryHazard(node.platform().memory().share(MemoryUse.TRANSACTIONS), node.hazards());
        node.tasks().every(MEMORY_CHECK_MS, "check of the memory for transactional ids", hazard::check);
    }

    @Override
    public void addPublishers(Publishers publishers) {
        publishers.add(Publishers.Phase.COORDINATORS, new TransactionMetadataPublisher(node.nodeId(), transactions));
    }
}
