package io.moldau.broker;

import io.moldau.broker.api.group.GroupApis;
import io.moldau.broker.api.group.ShareGroupApis;
import io.moldau.broker.api.transaction.TransactionApis;
import io.moldau.broker.api.transaction.WriteTxnMarkersHandler;
import io.moldau.broker.config.GroupKeys;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.TransactionKeys;
import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.coordinator.group.GroupCoordinatorConfig;
import io.moldau.broker.coordinator.group.GroupMetadataPublisher;
import io.moldau.broker.coordinator.group.GroupRecordDecoder;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.group.GroupSurroundings;
import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.coordinator.group.ShareGroupCoordinator;
import io.moldau.broker.coordinator.group.ShareGroupLags;
import io.moldau.broker.coordinator.log.LeaderEndOffsets;
import io.moldau.broker.coordinator.log.PartitionCoordinatorLog;
import io.moldau.broker.coordinator.runtime.CoordinatorRuntime;
import io.moldau.broker.coordinator.runtime.KeyHash;
import io.moldau.broker.coordinator.transaction.ProducerIds;
import io.moldau.broker.coordinator.transaction.TransactionCoordinator;
import io.moldau.broker.coordinator.transaction.TransactionMetadataPublisher;
import io.moldau.broker.coordinator.transaction.TransactionRecordDecoder;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.TopicCreator;
import io.moldau.broker.peer.PeerBrokerRequests;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.broker.transaction.CoordinatorQuestions;
import io.moldau.broker.transaction.MarkerWriter;
import io.moldau.broker.transaction.TransactionVerification;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.AddPartitionsToTxnRequestData;
import io.moldau.wire.message.WriteTxnMarkersRequestData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.record.Compression;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

/// The coordinators of a broker, put together: of groups, share groups and transactions, with what the leaders of
/// partitions do for a transaction, and the requests that brokers send each other about it.
final class Coordinators {

    /// How long a request of a transaction may wait for its record: less than a client waits for its answer.
    private static final long TRANSACTION_WRITE_TIMEOUT_MS = 15_000;

    private final NodeConfig config;
    private final NodeServices services;
    private final NodeBase base;
    private final PartitionRegistry partitions;
    private final CoordinatorMemories memories;
    private final PeerBrokerRequests brokerRequests;
    private final ShareCoordination shares;
    private final TransactionVerification verification;
    private final GroupCoordinator groups;
    private final ShareGroupCoordinator shareGroups;
    private final ShareGroupLags shareGroupLags;
    private final MarkerWriter markers;
    private final TransactionCoordinator transactions;

    /// @param brokerEpoch of this node's registration, -1 if it has none
    Coordinators(
            NodeConfig config,
            BrokerSettings settings,
            NodeServices services,
            NodeBase base,
            PartitionRegistry partitions,
            TopicCreator topics,
            LongSupplier brokerEpoch) {
        this.config = config;
        this.services = services;
        this.base = base;
        this.partitions = partitions;
        this.memories = new CoordinatorMemories(config.nodeId(), services.memory());
        this.brokerRequests = base.closings()
                .opened(
                        "connections to brokers",
                        new PeerBrokerRequests(
                                config.nodeId(),
                                Objects.requireNonNullElse(config.interBrokerListener(), ""),
                                base.peers().brokers(),
                                base.cache()::image));
        this.shares = new ShareCoordination(
                config, settings, services, base, partitions, topics, brokerRequests, memories.shareStates);
        this.verification = makeVerification();
        this.groups = makeGroups(settings);
        this.shareGroups = new ShareGroupCoordinator(groups, shares.state(), services.time(), base.background());
        this.shareGroupLags = new ShareGroupLags(
                groups,
                shares.state(),
                new LeaderEndOffsets(
                        config.nodeId(),
                        partitions,
                        brokerRequests,
                        base.cache()::image,
                        config.get(NetworkKeys.REQUEST_TIMEOUT_MS)),
                base.background());
        this.markers = new MarkerWriter(
                partitions,
                OffsetsTopic.NAME,
                groups::endTransaction,
                services.time(),
                base.timer(),
                base.background(),
                config.get(NetworkKeys.REQUEST_TIMEOUT_MS));
        this.transactions = base.closings().opened("transaction coordinator", makeTransactions(settings, brokerEpoch));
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

    private TransactionVerification makeVerification() {
        MetadataCache cache = base.cache();
        return new TransactionVerification(
                new CoordinatorQuestions(
                        brokerRequests,
                        transactionalId -> transactionCoordinator(cache.image(), transactionalId),
                        services.time(),
                        base.timer(),
                        base.background(),
                        new CoordinatorQuestions.Patience(
                                config.get(TransactionKeys.ADD_PARTITIONS_RETRY_BACKOFF_MS),
                                config.get(TransactionKeys.ADD_PARTITIONS_RETRY_BACKOFF_MAX_MS),
                                config.get(NetworkKeys.REQUEST_TIMEOUT_MS))),
                partitions,
                () -> base.resolver()
                        .ofBroker(
                                TransactionKeys.PARTITION_VERIFICATION_ENABLE,
                                cache.image().configs()));
    }

    /// The broker that coordinates a transactional id, -1 if none is known.
    private static int transactionCoordinator(MetadataImage image, String transactionalId) {
        TopicImage topic = image.topics().topic(TransactionsTopic.NAME);
        PartitionRegistration partition = topic == null || topic.partitions().isEmpty()
                ? null
                : topic.partition(
                        KeyHash.partitionFor(transactionalId, topic.partitions().size()));
        return partition == null ? PartitionRegistration.NO_LEADER : partition.leader();
    }

    private GroupCoordinator makeGroups(BrokerSettings settings) {
        GroupSurroundings surroundings = new GroupSurroundings(
                base.cache()::image,
                new DynamicGroupSettings(base.resolver(), base.cache()::image),
                services.meters().groups());
        GroupCoordinatorConfig groupConfig = settings.groups();
        CoordinatorRuntime<GroupShard> runtime = new CoordinatorRuntime<>(
                OffsetsTopic.NAME,
                partition ->
                        new GroupShard(groupConfig, services.random(), surroundings, memories.groups, memories.offsets),
                new CoordinatorRuntime.Services(
                        new PartitionCoordinatorLog(partitions),
                        new GroupRecordDecoder(),
                        services.time(),
                        base.timer(),
                        base.background(),
                        services.faults(),
                        services.meters().coordinators(),
                        Compression.forId(config.get(GroupKeys.OFFSETS_TOPIC_COMPRESSION_CODEC)),
                        new CoordinatorBatchLimit(OffsetsTopic.NAME, base.resolver(), base.cache()::image),
                        config.get(GroupKeys.OFFSETS_LOAD_BUFFER_SIZE),
                        config.get(GroupKeys.OFFSETS_COMMIT_TIMEOUT_MS)));
        base.closings().add("group coordinator", runtime::close);
        return new GroupCoordinator(
                runtime,
                base.cache()::image,
                services.time(),
                base.background(),
                verification,
                config.get(GroupKeys.OFFSETS_TOPIC_NUM_PARTITIONS));
    }

    private TransactionCoordinator makeTransactions(BrokerSettings settings, LongSupplier brokerEpoch) {
        CoordinatorRuntime.Services runtime = new CoordinatorRuntime.Services(
                new PartitionCoordinatorLog(partitions),
                new TransactionRecordDecoder(),
                services.time(),
                base.timer(),
                base.background(),
                services.faults(),
                services.meters().coordinators(),
                Compression.NONE,
                new CoordinatorBatchLimit(TransactionsTopic.NAME, base.resolver(), base.cache()::image),
                config.get(TransactionKeys.TRANSACTION_STATE_LOG_LOAD_BUFFER_SIZE),
                TRANSACTION_WRITE_TIMEOUT_MS);
        return new TransactionCoordinator(
                settings.transactions(),
                new TransactionCoordinator.Services(
                        runtime,
                        new ProducerIds(
                                config.nodeId(), brokerEpoch, base.controllers().active()),
                        brokerRequests,
                        base.cache()::image,
                        services.meters().transactions(),
                        config.get(NetworkKeys.REQUEST_TIMEOUT_MS),
                        config.get(TransactionKeys.TRANSACTION_STATE_LOG_NUM_PARTITIONS)),
                memories.transactions);
    }

    GroupCoordinator groups() {
        return groups;
    }

    TransactionCoordinator transactions() {
        return transactions;
    }

    /// What share groups remember, wherever in the cluster that is.
    ShareGroupState shareGroupState() {
        return shares.state();
    }

    ShareCoordination shares() {
        return shares;
    }

    TransactionVerification verification() {
        return verification;
    }

    /// To be told of new metadata, in this order.
    List<MetadataPublisher> publishers() {
        return List.of(
                brokerRequests,
                memories,
                shares.publisher(),
                new GroupMetadataPublisher(config.nodeId(), groups),
                new TransactionMetadataPublisher(config.nodeId(), transactions));
    }

    /// Adds the APIs that clients and other brokers have for them.
    void register(RequestRouter.Builder routes) {
        GroupApis.register(routes, groups, shareGroups::delete, base.cache()::image);
        ShareGroupApis.register(routes, shareGroups, shareGroupLags);
        shares.register(routes);
        TransactionApis.register(
                routes,
                transactions,
                base.cache()::image,
                group -> new TopicPartition(OffsetsTopic.NAME, groups.partitionFor(group)));
        routes.on(ApiKey.WRITE_TXN_MARKERS, WriteTxnMarkersRequestData.class, new WriteTxnMarkersHandler(markers));
    }
}
