package io.moldau.broker.component.coordinators;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.TransactionKeys;
import io.moldau.broker.coordinator.log.PartitionCoordinatorLog;
import io.moldau.broker.coordinator.runtime.CoordinatorLog;
import io.moldau.broker.coordinator.runtime.CoordinatorMetrics;
import io.moldau.broker.coordinator.runtime.CoordinatorRuntime;
import io.moldau.broker.coordinator.runtime.KeyHash;
import io.moldau.broker.coordinator.runtime.RecordDecoder;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.broker.events.CoordinatorLoadLog;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.TopicCreator;
import io.moldau.broker.peer.PeerBrokerRequests;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.transaction.CoordinatorQuestions;
import io.moldau.broker.transaction.TransactionVerification;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.record.Compression;
import java.util.Set;

/// What the coordinators of a broker share: their logs and memory, the creation of their topics, and the requests
/// that brokers send each other for them.
public final class CoordinatorBase implements Component {
    private final NodeContext node;
    private final NodeConfig config;
    private final PartitionRegistry partitions;
    private final CoordinatorMetrics metrics;
    private final TopicCreator topics;
    private final CoordinatorMemories memories;
    private final PeerBrokerRequests brokerRequests;
    private final TransactionVerification verification;

    public CoordinatorBase(NodeContext node, PartitionRegistry partitions, CoordinatorMetrics metrics) {
        this.node = node;
        this.config = node.config();
        this.partitions = partitions;
        this.metrics =
                new CoordinatorLoadLog(metrics, node.eventLog(CoordinatorLoadLog.class), node.time(), node.timer());
        this.topics = new TopicCreator(
                node.platform().controller(),
                node.cache(),
                node.settings().internalTopics(),
                node.settings().topicDefaults(),
                node.time());
        this.memories = new CoordinatorMemories(config.nodeId(), node.platform().memory());
        this.brokerRequests = node.closings()
                .opened(
                        "connections to brokers",
                        new PeerBrokerRequests(
                                config.nodeId(),
                                node.interBrokerListener(),
                                node.platform().brokers(),
                                node::image,
                                partitions.peerActivity()::requestFailed));
        this.verification = makeVerification();
    }

    private TransactionVerification makeVerification() {
        MetadataCache cache = node.cache();
        return new TransactionVerification(
                new CoordinatorQuestions(
                        brokerRequests,
                        transactionalId -> transactionCoordinator(cache.image(), transactionalId),
                        node.time(),
                        node.timer(),
                        node.background(),
                        new CoordinatorQuestions.Patience(
                                config.get(TransactionKeys.ADD_PARTITIONS_RETRY_BACKOFF_MS),
                                config.get(TransactionKeys.ADD_PARTITIONS_RETRY_BACKOFF_MAX_MS),
                                config.get(NetworkKeys.REQUEST_TIMEOUT_MS))),
                partitions,
                () -> node.resolver()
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

    /// What the runtime of a coordinator needs to keep its state in `topic`.
    CoordinatorRuntime.Services runtime(
            String topic, RecordDecoder decoder, Compression compression, int loadBufferBytes, long writeTimeoutMs) {
        return runtime(
                new PartitionCoordinatorLog(partitions), topic, decoder, compression, loadBufferBytes, writeTimeoutMs);
    }

    CoordinatorRuntime.Services runtime(
            CoordinatorLog log,
            String topic,
            RecordDecoder decoder,
            Compression compression,
            int loadBufferBytes,
            long writeTimeoutMs) {
        return new CoordinatorRuntime.Services(
                log,
                decoder,
                node.time(),
                node.timer(),
                node.background(),
                node.faults(),
                metrics,
                compression,
                new CoordinatorBatchLimit(topic, node.resolver(), node::image),
                loadBufferBytes,
                writeTimeoutMs,
                node.hazards(),
                Set.copyOf(node.config().get(MoldauKeys.COORDINATOR_SKIP_UNDECODABLE)),
                node.platform().heapIsFull());
    }

    PartitionRegistry partitions() {
        return partitions;
    }

    CoordinatorMemories memories() {
        return memories;
    }

    PeerBrokerRequests brokerRequests() {
        return brokerRequests;
    }

    /// Creates internal topics, and others on first use.
    public TopicCreator topics() {
        return topics;
    }

    /// Checks a transaction's first write to a partition with its coordinator.
    public TransactionVerification verification() {
        return verification;
    }

    @Override
    public void addPublishers(Publishers publishers) {
        publishers.add(Publishers.Phase.COORDINATORS, brokerRequests, memories);
    }
}
