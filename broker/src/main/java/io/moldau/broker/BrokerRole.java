package io.moldau.broker;

import io.moldau.broker.api.data.DataApis;
import io.moldau.broker.api.data.FetchSessions;
import io.moldau.broker.api.group.StreamsApis;
import io.moldau.broker.api.telemetry.TelemetryApis;
import io.moldau.broker.api.transaction.DescribeProducersHandler;
import io.moldau.broker.config.ClusterKeys;
import io.moldau.broker.config.LogKeys;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.ObservationKeys;
import io.moldau.broker.config.ReplicationKeys;
import io.moldau.broker.config.TopicDefaultKeys;
import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.lifecycle.BrokerRegistrar;
import io.moldau.broker.lifecycle.DataDirectories;
import io.moldau.broker.lifecycle.DirectoryEvidence;
import io.moldau.broker.lifecycle.PositionWriter;
import io.moldau.broker.lifecycle.RegistrationGate;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.broker.metadata.HungUpBrokers;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.TopicCreator;
import io.moldau.broker.net.NettyServer;
import io.moldau.broker.net.PooledMemory;
import io.moldau.broker.replica.KeptRecords;
import io.moldau.broker.replica.LeaderlessReplicas;
import io.moldau.broker.replica.LostSoleReplicas;
import io.moldau.broker.replica.RecoveryGate;
import io.moldau.broker.replica.StrayReport;
import io.moldau.broker.replica.TailCache;
import io.moldau.broker.request.NodeRequestHandler;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.scrub.ReplicaRecords;
import io.moldau.broker.scrub.ScrubThread;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.common.Endpoint;
import io.moldau.common.Uuid;
import io.moldau.common.memory.MemoryUse;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.metadata.event.ThreadEventLoop;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.record.FeatureRange;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.message.DescribeProducersRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node as a broker: its logs, replicas and coordinators, the listeners for clients, and its registration with the
/// controller.
///
/// The constructor opens what is on disk and puts the parts together; [#start] has them follow the metadata, and serve.
/// What is opened ends with the node.
final class BrokerRole {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerRole.class);

    private static final long MAINTENANCE_INTERVAL_MS = 500;

    private final NodeConfig config;
    private final BrokerSettings settings;
    private final NodeServices services;
    private final NodeBase base;
    private final BooleanSupplier stopping;
    private final Uuid clusterId;
    private final Uuid incarnation;

    /// The identity of each log directory, by its absolute path, as the logs name them.
    private final Map<Path, Uuid> directoryIds;

    private final LogDirs logDirs;
    private final BrokerRegistrar registrar;
    private final DirectoryEvidence evidence;
    private final PooledMemory memory;
    private final HungUpBrokers hungUp;
    private final Replicas replicas;
    private final TopicCreator topicCreator;
    private final Coordinators coordinators;
    private final FetchSessions fetchSessions;
    private final ShareDelivery shareDelivery;

    /// @param stopping whether the node was told to stop
    BrokerRole(
            NodeConfig config,
            BrokerSettings settings,
            NodeServices services,
            NodeBase base,
            DataDirectories directories,
            BooleanSupplier stopping)
            throws IOException {
        this.config = config;
        this.settings = settings;
        this.services = services;
        this.base = base;
        this.stopping = stopping;
        this.clusterId = Uuid.fromString(directories.clusterId());
        this.directoryIds = byAbsolutePath(directories.directoryIds());
        MetadataCache cache = base.cache();
        Closings closings = base.closings();
        this.logDirs = LogDirs.openAtOnce(
                config.logDirs(),
                directories.failures(),
                services.storage(),
                services.time(),
                settings.logDirs(
                                services.random(),
                                () -> base.resolver()
                                        .ofBroker(
                                                LogKeys.PRODUCER_ID_EXPIRATION_MS,
                                                cache.image().configs()))
                        .withMemory(services.memory(), config.get(MoldauKeys.PRODUCER_ID_MIN_IDLE_MS)),
                services.meters().logs());
        this.memory = new PooledMemory(base.loops());
        this.incarnation = Uuid.random(services.random());
        this.evidence = new DirectoryEvidence(config.nodeId(), incarnation, logDirs);
        ScheduledExecutorService lifecycle = NodeThreads.scheduler("moldau-lifecycle");
        this.registrar = new BrokerRegistrar(
                settings.timing(),
                base.controllers().active(),
                config.nodeId(),
                this::registration,
                lifecycle,
                services.time());
        registrar.addToHeartbeats(evidence::addTo);
        registrar.keepTryingWhile(services.hazards()::awaitsOperator);
        var _ = registrar
                .expelled()
                .thenAccept(reason -> services.faults().handle("broker registration", new StartException(reason)));
        closings.add("logs", () -> logDirs.close(epochOfLogs()));
        base.spaces().watch(logDirs.spaces(), logDirs::logs, this::directoriesFull);
        FlushThreads flushers =
                closings.opened("flush threads", new FlushThreads(config.get(MoldauKeys.FLUSH_THREADS)));
        this.hungUp = new HungUpBrokers(cache::image, services.time());
        this.replicas = new Replicas(
                config,
                new Replicas.Services(
                        logDirs,
                        directoryIds,
                        cache::image,
                        registrar::brokerEpoch,
                        base.controllers().active(),
                        base.peers().brokers(),
                        hungUp,
                        new TailCache(
                                memory, settings.tailCacheBytes(), config.get(MoldauKeys.TAIL_CACHE_PARTITION_BYTES)),
                        services.time(),
                        base.timer(),
                        base.background(),
                        flushers,
                        services.faults(),
                        services.meters().replicas(),
                        new KeptRecords(logDirs, services.storage(), base.hazards())));
        logDirs.onOffline(failed -> directoryFailed(failed.path()));
        closings.add("partitions", replicas.partitions());
        closings.add("replica fetchers", replicas);
        closings.add("lifecycle", () -> NodeThreads.shutDown(lifecycle));
        this.topicCreator = new TopicCreator(
                base.controllers().active(),
                cache,
                settings.internalTopics(),
                settings.topicDefaults(),
                services.time());
        this.coordinators = new Coordinators(
                config, settings, services, base, replicas.partitions(), topicCreator, registrar::brokerEpoch);
        this.fetchSessions = new FetchSessions(
                config.get(ReplicationKeys.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS),
                services.random(),
                services.memory().share(MemoryUse.SESSIONS));
        this.shareDelivery = new ShareDelivery(config, services, base, coordinators.shareGroupState());
    }

    /// A process that never registered, as when it refused its controllers, leaves the logs as its predecessor did.
    private long epochOfLogs() {
        long epoch = registrar.brokerEpoch();
        return epoch >= 0 || registrar.wasRegistered() ? epoch : logDirs.previousBrokerEpoch();
    }

    private static Map<Path, Uuid> byAbsolutePath(Map<Path, Uuid> directoryIds) {
        Map<Path, Uuid> ids = new LinkedHashMap<>();
        directoryIds.forEach((path, id) -> ids.put(path.toAbsolutePath().normalize(), id));
        return ids;
    }

    LogDirs logDirs() {
        return logDirs;
    }

    GroupCoordinator groups() {
        return coordinators.groups();
    }

    ShareGroupState shareGroupState() {
        return coordinators.shareGroupState();
    }

    /// Whether the controller keeps clients away.
    boolean isFenced() {
        return registrar.isFenced();
    }

    NodeView.Broker view() {
        return new NodeView.Broker(
                logDirs,
                replicas.partitions(),
                coordinators.groups(),
                coordinators.transactions(),
                coordinators.verification(),
                coordinators.shares().coordinator(),
                coordinators.shares().state()::open,
                fetchSessions,
                shareDelivery.sessions(),
                replicas.throttles(),
                replicas.moves(),
                registrar::brokerEpoch);
    }

    // --- start and leave ---

    /// Follows the metadata, takes the listeners' ports and registers.
    ///
    /// @return done when clients are served
    CompletableFuture<Void> start(DataDirectories directories) throws IOException {
        NettyServer server = new NettyServer(
                base.network(),
                base.loops(),
                routes(),
                NodeRequestHandler.NONE,
                base.quotas(),
                settings.connectionRates(base.resolver(), base.cache()::image, base.background()),
                services.meters().requests(),
                base.access().access(),
                base.networkMemory());
        follow(directories, server);
        base.closings().add("listeners", server);
        base.listeners().bind(server, false);
        startMaintenance(cleaner());
        startScrub();
        replicas.wakeMovers();
        registrar.start();
        return registrar.ready().thenRun(server::startAccepting);
    }

    private void follow(DataDirectories directories, NettyServer server) {
        // Opened before the loader, so that it is closed after it.
        PositionWriter position = base.metadata().positionWriter(directories, base.background());
        ThreadEventLoop loop = base.metadata().loop();
        base.closings().add("recovery of logs", logDirs.recovery()::stop);
        CordonedDirectories cordoned = new CordonedDirectories(directoryIds, base.resolver(), logDirs, registrar);
        cordoned.apply(base.cache().image().configs());
        List<MetadataPublisher> behindTheGate = new ArrayList<>();
        behindTheGate.add(evidence);
        // Before new replicas are placed.
        behindTheGate.add(cordoned);
        behindTheGate.addAll(
                replicas.publishers(base.resolver(), base.metadata().seen()));
        var leaderless =
                new LeaderlessReplicas(replicas.partitions(), logDirs, base.hazards(), registrar::heartbeatNow);
        registrar.addToHeartbeats(leaderless::addTo);
        behindTheGate.add(leaderless);
        behindTheGate.add(new LostSoleReplicas(replicas.partitions(), directoryIds.values(), base.hazards()));
        behindTheGate.addAll(coordinators.publishers());
        RecoveryGate gate = new RecoveryGate(logDirs.recovery(), loop, behindTheGate);
        replicas.renewLogs(gate);
        base.metadata()
                .start(
                        directories,
                        loop,
                        List.of(
                                base.cache(),
                                base.logins().revocations(base.listeners().servers()),
                                new RegistrationGate(config.nodeId(), incarnation, List.of(gate, position)),
                                registrar,
                                base.tls(),
                                new DynamicConnectionLimits(config, settings, server, base.background()),
                                base.cache().notifier()));
    }

    private RequestRouter routes() {
        RequestRouter.Builder routes =
                RequestRouter.builder().metrics(services.meters().requests());
        var threads = new NodeThreads(base.closings());
        DataApis.Services data = new DataApis.Services(
                replicas.partitions(),
                fetchSessions,
                base.background(),
                memory,
                services.time(),
                config.get(ReplicationKeys.FETCH_MAX_BYTES),
                replicas.readReplicas(),
                coordinators.verification(),
                threads.pool("decompression", Math.max(2, Runtime.getRuntime().availableProcessors() / 2)),
                threads.pool("delete-records", config.get(NetworkKeys.BACKGROUND_THREADS)));
        DataApis.register(routes, data);
        shareDelivery.register(routes, data);
        coordinators.register(routes);
        routes.on(
                ApiKey.DESCRIBE_PRODUCERS,
                DescribeProducersRequestData.class,
                new DescribeProducersHandler(replicas.partitions(), base.background()));
        StreamsApis.register(
                routes,
                coordinators.groups(),
                topicCreator,
                config.get(MoldauKeys.TOPOLOGY_DESCRIPTIONS_MAX_BYTES) > 0);
        TelemetryApis.register(
                routes,
                new TelemetryApis.Services(
                        base.cache(),
                        services.time(),
                        services.random(),
                        config.get(ObservationKeys.TELEMETRY_MAX_BYTES),
                        services.meters().clients(),
                        base.background(),
                        services.faults()));
        return base.admin()
                .onBroker(
                        routes,
                        topicCreator,
                        hungUp,
                        config.get(TopicDefaultKeys.AUTO_CREATE_TOPICS_ENABLE),
                        config.get(NetworkKeys.MAX_REQUEST_PARTITION_SIZE_LIMIT),
                        logDirs,
                        replicas,
                        base.tls()::reasonAgainst,
                        base.background());
    }

    /// Asks the controller to move this broker's leaders away, and waits for that.
    void takeLeave() {
        try {
            registrar
                    .shutDown(config.get(ClusterKeys.CONTROLLED_SHUTDOWN_ENABLE))
                    .get(config.get(ClusterKeys.BROKER_SESSION_TIMEOUT_MS) + 1_000L, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("stopping without the controller's leave", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // --- what the controller is told ---

    private RegisterBrokerRequest registration() {
        RegisterBrokerRequest.Builder request = RegisterBrokerRequest.newBuilder()
                .setClusterId(MetadataRecords.id(clusterId))
                .setBrokerId(config.nodeId())
                .setIncarnationId(MetadataRecords.id(incarnation))
                .addAllLogDirs(MetadataRecords.ids(onlineDirectoryIds()))
                .addAllCordonedLogDirs(MetadataRecords.ids(
                        CordonedDirectories.ids(directoryIds, config.get(LogKeys.CORDONED_LOG_DIRS))))
                .setPartitionMemoryBytes(services.memory().largestLimit(MemoryUse.PARTITIONS))
                .setPreviousBrokerEpoch(logDirs.previousBrokerEpoch());
        evidence.addTo(request);
        for (Endpoint endpoint : Advertised.endpoints(config, base.listeners().bound())) {
            if (endpoint.listenerName().equals(config.interBrokerListener())) {
                // Controllers probe the first one.
                request.addEndpoints(0, MetadataRecords.endpoint(endpoint));
            } else if (!config.isControllerListener(endpoint.listenerName())) {
                request.addEndpoints(MetadataRecords.endpoint(endpoint));
            }
        }
        BrokerSettings.FEATURES.forEach((name, range) -> request.addFeatures(
                FeatureRange.newBuilder().setName(name).setMinLevel(range.min()).setMaxLevel(range.max())));
        String rack = config.rack();
        if (rack != null) {
            request.setRack(rack);
        }
        return request.build();
    }

    /// Those that work.
    private List<Uuid> onlineDirectoryIds() {
        Map<Path, Uuid> ids = new LinkedHashMap<>(directoryIds);
        for (LogDirState directory : logDirs.directories()) {
            if (directory instanceof LogDirState.Offline) {
                ids.remove(directory.path());
            }
        }
        return List.copyOf(ids.values());
    }

    /// The controller moves leaders away from a directory that failed; without any the node is of no use.
    private void directoryFailed(Path path) {
        Uuid id = directoryIds.get(path);
        if (id != null) {
            registrar.directoryFailed(id);
        }
        if (!stopping.getAsBoolean()
                && logDirs.directories().stream().noneMatch(LogDirState.Online.class::isInstance)) {
            services.faults()
                    .handle("log directories", new IOException("All log directories have failed, " + path + " last."));
        }
    }

    private void directoriesFull(Set<Path> full) {
        registrar.full(directoryIds.entrySet().stream()
                .filter(directory -> full.contains(directory.getKey()))
                .map(Map.Entry::getValue)
                .toList());
    }

    // --- upkeep ---

    /// The thread that looks for damage in logs and mends it.
    private void startScrub() {
        ScrubThread scrub = base.closings()
                .opened(
                        "log scrub",
                        new ScrubThread(
                                logDirs.scrubber(),
                                new ReplicaRecords(
                                        config.nodeId(),
                                        Objects.requireNonNullElse(config.interBrokerListener(), ""),
                                        base.peers().brokers(),
                                        base.cache()::image,
                                        config.get(NetworkKeys.REQUEST_TIMEOUT_MS)),
                                new ScrubThread.Settings(
                                        config.get(MoldauKeys.SCRUB_BYTES_PER_SECOND),
                                        config.get(MoldauKeys.SCRUB_INTERVAL_MS)),
                                services.time(),
                                services.faults()));
        scrub.start();
    }

    /// The threads that compact logs.
    private CleanerThreads cleaner() {
        CleanerThreads cleaner = new CleanerThreads(
                logDirs.cleaner(),
                () -> settings.cleaner(base.resolver(), base.cache().image().configs()),
                services.time(),
                services.faults());
        base.closings().add("log cleaner", cleaner);
        return cleaner;
    }

    private void startMaintenance(CleanerThreads cleaner) {
        StrayReport strays = new StrayReport(logDirs, services.hazards());
        ScheduledExecutorService maintenance = NodeThreads.scheduler("moldau-maintenance");
        maintenance.scheduleWithFixedDelay(
                () -> {
                    try {
                        logDirs.runMaintenance(services.time().milliseconds());
                        strays.refresh();
                        if (config.get(LogKeys.LOG_CLEANER_ENABLE)) {
                            cleaner.adjust();
                        }
                    } catch (RuntimeException e) {
                        services.faults().handle("maintenance of the logs", e);
                    }
                },
                MAINTENANCE_INTERVAL_MS,
                MAINTENANCE_INTERVAL_MS,
                TimeUnit.MILLISECONDS);
        maintenance.scheduleWithFixedDelay(
                () -> {
                    try {
                        replicas.checkFollowers();
                    } catch (RuntimeException e) {
                        services.faults().handle("a look at the followers", e);
                    }
                },
                replicas.checkIntervalMs(),
                replicas.checkIntervalMs(),
                TimeUnit.MILLISECONDS);
        base.closings().add("maintenance", () -> NodeThreads.shutDown(maintenance));
    }
}
