package io.moldau.broker.component.replicas;

import io.moldau.broker.api.metadata.AlterReplicaLogDirsHandler;
import io.moldau.broker.api.metadata.DescribeLogDirsHandler;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Platform;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.component.storage.StorageComponent;
import io.moldau.broker.config.BrokerConfigKeys;
import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.QuotaKeys;
import io.moldau.broker.config.ReplicationKeys;
import io.moldau.broker.config.TieredTopics;
import io.moldau.broker.lifecycle.BrokerRegistrar;
import io.moldau.broker.lifecycle.SeenMetadata;
import io.moldau.broker.metadata.HungUpBrokers;
import io.moldau.broker.replica.AlterPartitionSender;
import io.moldau.broker.replica.DirectoryAssignments;
import io.moldau.broker.replica.Durability;
import io.moldau.broker.replica.FlushedTopics;
import io.moldau.broker.replica.FollowerBrokers;
import io.moldau.broker.replica.KeptRecords;
import io.moldau.broker.replica.LeaderlessReplicas;
import io.moldau.broker.replica.LogRenewal;
import io.moldau.broker.replica.LostSoleReplicas;
import io.moldau.broker.replica.PartitionChangesPublisher;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.replica.RecoveryGate;
import io.moldau.broker.replica.ReplicaMetrics;
import io.moldau.broker.replica.ReplicaMoves;
import io.moldau.broker.replica.Replication;
import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.broker.replica.StrayLogs;
import io.moldau.broker.replica.TailCache;
import io.moldau.broker.replica.TopicSettings;
import io.moldau.broker.replica.TrashedLogs;
import io.moldau.broker.replica.fetch.FetcherSettings;
import io.moldau.broker.replica.fetch.PeerLeaderEndpoint;
import io.moldau.broker.replica.fetch.ReplicaFetchers;
import io.moldau.broker.request.RequestRouter;
import io.moldau.common.time.Time;
import io.moldau.log.dir.LogDirs;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.ConfigurationsImage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.wire.message.AlterReplicaLogDirsRequestData;
import io.moldau.wire.message.DescribeLogDirsRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The replicas of a broker, put together: its partitions, those who follow leaders elsewhere, and those who
/// follow us.
public final class ReplicaComponent implements Component {
    private static final long MOST_BETWEEN_CHECKS_MS = 1000;

    private final NodeConfig config;
    private final NodeContext node;
    private final StorageComponent storage;
    private final LogDirs logs;
    private final SeenMetadata seen;
    private final HungUpBrokers hungUp;
    private final KeptRecords kept;
    private final AlterPartitionSender isrChanges;
    private final PartitionRegistry partitions;
    private final FlushedTopics flushedTopics;
    private final ReplicaFetchers fetchers;
    private final DirectoryAssignments assignments;
    private final ReplicationThrottle leaderThrottle;
    private final ReplicationThrottle followerThrottle;
    private final ReplicationThrottle moveThrottle;
    private final ReplicaMoves moves;
    private final Movers movers;
    private volatile @Nullable LogRenewal renewal;

    public ReplicaComponent(NodeContext node, StorageComponent storage, SeenMetadata seen, ReplicaMetrics metrics) {
        this.node = node;
        this.config = node.config();
        this.storage = storage;
        this.logs = storage.logDirs();
        this.seen = seen;
        Platform platform = node.platform();
        LongSupplier brokerEpoch = storage.registrar()::brokerEpoch;
        this.hungUp = new HungUpBrokers(node::image, node.time());
        this.kept = new KeptRecords(logs, storage.files(), node.hazards());
        this.isrChanges = new AlterPartitionSender(
                config.nodeId(),
                brokerEpoch,
                platform.controller(),
                node.time(),
                node.timer(),
                node.background(),
                node.faults());
        this.leaderThrottle = throttle(config, node.time());
        this.followerThrottle = throttle(config, node.time());
        this.moveThrottle = new ReplicationThrottle(
                node.time()::nanoseconds,
                config.get(QuotaKeys.ALTER_LOG_DIRS_QUOTA_WINDOW_NUM),
                TimeUnit.SECONDS.toNanos(config.get(QuotaKeys.ALTER_LOG_DIRS_QUOTA_WINDOW_SIZE_SECONDS)));
        this.partitions = new PartitionRegistry(
                config.nodeId(),
                logs,
                storage.directoryIds(),
                node::image,
                node.time(),
                new TailCache(
                        platform.buffers(),
                        node.settings().tailCacheBytes(),
                        config.get(MoldauKeys.TAIL_CACHE_PARTITION_BYTES)),
                node.faults(),
                new Replication(
                        isrChanges,
                        node.background(),
                        node.tasks().flushers(config.get(MoldauKeys.FLUSH_THREADS)),
                        TimeUnit.MILLISECONDS.toNanos(config.get(ReplicationKeys.REPLICA_LAG_TIME_MAX_MS)),
                        new FollowerBrokers(
                                node::image, id -> partitions().peerActivity().hasFetchedSinceFencing(id)),
                        leaderThrottle,
                        followerThrottle,
                        kept),
                metrics);
        partitions.removeLogsOn(() -> node.tasks().awaitedThread("log-removal"));
        int writers = Math.max(2, Runtime.getRuntime().availableProcessors());
        partitions.writeOn(
                () -> node.tasks().pool("log-writer", writers),
                () -> node.tasks().awaitedThread("replica-changes"));
        Executor stallThread = node.tasks().pool("disk-stall", 1);
        storage.stalls().addListener((stalled, blocked) -> stallThread.execute(() -> onStall(stalled, blocked)));
        this.assignments = new DirectoryAssignments(
                partitions,
                storage.directoryIds(),
                brokerEpoch,
                platform.controller(),
                node.time(),
                node.timer(),
                node.background(),
                node.faults());
        this.moves = new ReplicaMoves(logs, partitions, assignments, storage.directoryIds(), moveThrottle, node.time());
        Integer threads = config.find(ReplicationKeys.NUM_REPLICA_ALTER_LOG_DIRS_THREADS);
        this.movers =
                new Movers(moves, threads == null ? storage.directoryIds().size() : threads, node.time(), node.tasks());
        this.fetchers = new ReplicaFetchers(
                partitions,
                brokerEpoch,
                PeerLeaderEndpoint.by(platform.brokers()),
                hungUp,
                fetcherSettings(config),
                node.time(),
                node.timer(),
                node.background(),
                node.faults());
        node.closings().add("partitions", partitions);
        this.flushedTopics = new FlushedTopics(
                logs,
                partitions,
                (image, topic) -> Durability.of(node.resolver().durability(topic, image.configs())),
                this::topicSettings,
                node.tasks().pool("flushed-topics", 1));
        node.closings().add("flushed topics", flushedTopics);
        node.closings().add("replica fetchers", this::stopReplicating);
    }

    private static ReplicationThrottle throttle(NodeConfig config, Time time) {
        return new ReplicationThrottle(
                time::nanoseconds,
                config.get(QuotaKeys.REPLICATION_QUOTA_WINDOW_NUM),
                TimeUnit.SECONDS.toNanos(config.get(QuotaKeys.REPLICATION_QUOTA_WINDOW_SIZE_SECONDS)));
    }

    private static FetcherSettings fetcherSettings(NodeConfig config) {
        String listener = config.interBrokerListener();
        return new FetcherSettings(
                config.get(ReplicationKeys.REPLICA_FETCH_MIN_BYTES),
                config.get(ReplicationKeys.REPLICA_FETCH_MAX_BYTES),
                config.get(ReplicationKeys.REPLICA_FETCH_RESPONSE_MAX_BYTES),
                config.get(ReplicationKeys.REPLICA_FETCH_WAIT_MAX_MS),
                config.get(ReplicationKeys.REPLICA_FETCH_BACKOFF_MS),
                config.get(ReplicationKeys.REPLICA_SOCKET_TIMEOUT_MS),
                config.get(ReplicationKeys.NUM_REPLICA_FETCHERS),
                listener == null ? "" : listener);
    }

    public PartitionRegistry partitions() {
        return partitions;
    }

    public FlushedTopics flushedTopics() {
        return flushedTopics;
    }

    public TopicSettings topicSettings(MetadataImage image, String topic) {
        TopicSettings settings = node.settings().topic(node.resolver(), topic, image.configs());
        settings = settings.with(TieredTopics.settings(node.resolver(), image, topic, settings.log()));
        if (!image.keepsEverything()) {
            return settings;
        }
        // A restored history may be larger than the disks.
        TopicSettings kept = settings.keepingEverything();
        return image.isRecoveryUnfinished() ? kept : kept.with(settings.tier().keepingUploads());
    }

    /// The leaders whose connections broke.
    public HungUpBrokers hungUp() {
        return hungUp;
    }

    public ReplicationThrottle leaderThrottle() {
        return leaderThrottle;
    }

    public ReplicationThrottle followerThrottle() {
        return followerThrottle;
    }

    public ReplicaMoves moves() {
        return moves;
    }

    @Override
    public void addRoutes(RequestRouter.Builder routes) {
        routes.on(
                        ApiKey.DESCRIBE_LOG_DIRS,
                        DescribeLogDirsRequestData.class,
                        new DescribeLogDirsHandler(logs, node.background()))
                .on(
                        ApiKey.ALTER_REPLICA_LOG_DIRS,
                        AlterReplicaLogDirsRequestData.class,
                        new AlterReplicaLogDirsHandler(moves, movers::wake, node.background()));
    }

    @Override
    public void addPublishers(Publishers publishers) {
        BrokerRegistrar registrar = storage.registrar();
        var leaderless = new LeaderlessReplicas(
                partitions,
                logs,
                node.hazards(),
                registrar::heartbeatNow,
                node.background(),
                node.tasks().awaited());
        registrar.addToHeartbeats(leaderless::addTo);
        publishers.add(
                Publishers.Phase.REPLICAS,
                flushedTopics,
                new TrashedLogs(partitions, logs),
                new StrayLogs(config.nodeId(), logs, seen::isCoveredBy, partitions.leaving()::deleteOnceInTier),
                new PartitionChangesPublisher(partitions, flushedTopics::settings),
                assignments,
                fetchers,
                new Settings(node.resolver()),
                leaderless,
                new LostSoleReplicas(partitions, storage.directoryIds().values(), node.hazards()));
    }

    @Override
    public void start() {
        long intervalMs =
                Math.clamp(config.get(ReplicationKeys.REPLICA_LAG_TIME_MAX_MS) / 2, 1, MOST_BETWEEN_CHECKS_MS);
        node.tasks().every(intervalMs, "check of follower lag", this::checkFollowers);
        // Moves that the last process left unfinished.
        movers.wake();
    }

    /// Takes over those settings of replication that can be changed while the node runs.
    private final class Settings implements MetadataPublisher {
        private final ConfigResolver resolver;

        Settings(ConfigResolver resolver) {
            this.resolver = resolver;
        }

        @Override
        public String name() {
            return "replication settings";
        }

        @Override
        public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
            if (delta.configsDelta().changedResources().stream()
                    .noneMatch(changed -> changed.type() == ConfigResource.Type.BROKER)) {
                return;
            }
            ConfigurationsImage configs = newImage.configs();
            leaderThrottle.limit(resolver.ofBroker(BrokerConfigKeys.LEADER_REPLICATION_THROTTLED_RATE, configs));
            followerThrottle.limit(resolver.ofBroker(BrokerConfigKeys.FOLLOWER_REPLICATION_THROTTLED_RATE, configs));
            moveThrottle.limit(
                    resolver.ofBroker(BrokerConfigKeys.REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND, configs));
            fetchers.fetchersPerLeader(resolver.ofBroker(ReplicationKeys.NUM_REPLICA_FETCHERS, configs), newImage);
        }
    }

    /// Replicas whose log cannot be opened are copied again from now on.
    ///
    /// @param gate what the publishers are behind
    public void renewLogs(RecoveryGate gate) {
        renewal = new LogRenewal(logs, partitions, assignments, gate, kept, node.hazards(), node.time());
    }

    private void onStall(Set<Path> stalled, Set<Path> blocked) {
        partitions.setStalled(stalled, blocked);
        // Only now, or the spare threads would take the queued reads of that disk and hang too.
        node.tasks().setSpareThreads(!stalled.isEmpty());
        // The maintenance thread, which does this otherwise, may be waiting for that disk.
        partitions.checkUnsettledFollowers();
    }

    /// Has followers that lag too long proposed to leave the ISR, and looks after replicas without a usable log.
    private void checkFollowers() {
        partitions.checkUnsettledFollowers();
        kept.check();
        flushedTopics.storePending();
        LeaderlessReplicas.forgetRepaired(partitions, logs, storage.registrar().brokerEpoch());
        LogRenewal renewing = renewal;
        if (renewing != null) {
            renewing.look();
        }
    }

    /// Stops following and proposing. The partitions go on serving until they are closed.
    private void stopReplicating() throws InterruptedException {
        movers.close();
        fetchers.close();
        assignments.close();
        isrChanges.close();
    }
}
