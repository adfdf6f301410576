package io.moldau.broker.component.storage;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Platform;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.LogKeys;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.BrokerRegistrar;
import io.moldau.broker.lifecycle.DirectoryEvidence;
import io.moldau.broker.lifecycle.NodeDirectories;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.broker.listener.Advertised;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.common.Endpoint;
import io.moldau.common.Uuid;
import io.moldau.common.memory.MemoryUse;
import io.moldau.log.LogMetrics;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.WatchedStorage;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.record.FeatureRange;
import io.moldau.metadata.record.MetadataRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// A broker's log directories, and its registration with the controller, which reports their state.
public final class StorageComponent implements Component {
    private final NodeContext node;
    private final NodeConfig config;
    private final Uuid clusterId;
    private final Uuid incarnation;

    /// The identity of each log directory, by its absolute path, as the logs name them.
    private final Map<Path, Uuid> directoryIds;

    private final Supplier<List<Endpoint>> listeners;
    private final BooleanSupplier stopping;
    private final WatchedStorage files;
    private final StallWatch stalls;
    private final LogDirs logDirs;
    private final DirectoryEvidence evidence;
    private final BrokerRegistrar registrar;
    private final FailureReports failureReports;

    // Guarded by this.
    private Set<Path> full = Set.of();
    private Set<Path> stalled = Set.of();

    /// Opens the logs. The broker registers when [#registrar] is started.
    ///
    /// @param listeners as they are bound
    /// @param lifecycle the thread of registration and heartbeats
    /// @param stopping whether the node was asked to stop
    public StorageComponent(
            NodeContext node,
            NodeDirectories directories,
            SpaceWatches spaces,
            Supplier<List<Endpoint>> listeners,
            ScheduledExecutorService lifecycle,
            BooleanSupplier stopping,
            LogMetrics metrics)
            throws IOException {
        this.node = node;
        this.config = node.config();
        this.clusterId = directories.clusterId();
        this.directoryIds = directories.ids();
        this.listeners = listeners;
        this.stopping = stopping;
        Platform platform = node.platform();
        List<Path> paths = config.logDirs().stream()
                .map(path -> path.toAbsolutePath().normalize())
                .toList();
        this.files = new WatchedStorage(platform.storage(), paths);
        this.stalls = node.closings()
                .opened(
                        "disk stall monitor",
                        new StallWatch(files, paths, node.cache(), node.hazards(), node.time(), node.timer()));
        stalls.start();
        this.logDirs = LogDirs.openAtOnce(
                config.logDirs(),
                directories.failures(),
                files,
                node.time(),
                node.settings()
                        .logDirs(
                                platform.random(),
                                () -> node.resolver()
                                        .ofBroker(
                                                LogKeys.PRODUCER_ID_EXPIRATION_MS,
                                                node.image().configs()))
                        .withMemory(platform.memory(), config.get(MoldauKeys.PRODUCER_ID_MIN_IDLE_MS)),
                metrics,
                node.tasks().recovery());
        this.incarnation = Uuid.random(platform.random());
        this.evidence = new DirectoryEvidence(node.nodeId(), incarnation, logDirs, directoryIds);
        this.registrar = new BrokerRegistrar(
                node.settings().timing(),
                platform.controller(),
                node.nodeId(),
                this::registration,
                lifecycle,
                node.time());
        this.failureReports = new FailureReports(
                logDirs.runMarks()::recordFailures,
                failed -> {
                    registrar.directoryFailed(failed);
                    reportUnwritable();
                },
                node.background(),
                node.time(),
                node.timer());
        registrar.addToHeartbeats(evidence::addTo);
        registrar.keepTryingWhile(node.hazards()::awaitsOperator);
        var _ = registrar
                .expelled()
                .thenAccept(reason -> node.faults().handle("broker registration", new StartException(reason)));
        node.closings().add("logs", this::closeLogs);
        spaces.watch(logDirs.spaces(), logDirs::logs, this::directoriesFull);
        stalls.addListener((now, _) -> directoriesStalled(now));
        logDirs.onOffline(failed -> directoryFailed(failed.path()));
    }

    /// For files in the log directories, whose calls [#stalls] watches.
    public LogStorage files() {
        return files;
    }

    public StallWatch stalls() {
        return stalls;
    }

    public LogDirs logDirs() {
        return logDirs;
    }

    /// By absolute path.
    public Map<Path, Uuid> directoryIds() {
        return directoryIds;
    }

    /// The random id of this process.
    public Uuid incarnation() {
        return incarnation;
    }

    public BrokerRegistrar registrar() {
        return registrar;
    }

    @Override
    public void addPublishers(Publishers publishers) {
        var cordoned = new CordonedDirectories(directoryIds, node.resolver(), logDirs, registrar);
        cordoned.apply(node.image().configs());
        // Before new replicas are placed.
        publishers.add(Publishers.Phase.REPLICAS, evidence, cordoned);
    }

    /// A process that never registered, as when it refused its controllers, leaves the logs as its predecessor did.
    private void closeLogs() {
        long epoch = registrar.brokerEpoch();
        if (epoch >= 0 || registrar.wasRegistered()) {
            logDirs.close(epoch);
        } else {
            logDirs.closeAsFound();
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
                .setPartitionMemoryBytes(node.platform().memory().largestLimit(MemoryUse.PARTITIONS))
                .setPreviousBrokerEpoch(logDirs.previousBrokerEpoch());
        evidence.addTo(request);
        for (Endpoint endpoint : Advertised.endpoints(config, listeners.get())) {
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
            failureReports.add(id);
        }
        if (!stopping.getAsBoolean()
                && logDirs.directories().stream().noneMatch(LogDirState.Online.class::isInstance)) {
            var failure = new IOException("All log directories have failed, " + path + " last.");
            failureReports.whenStored(
                    () -> !isRegisteredWithDirectories() && !logDirs.isRecordingFailedFsync(),
                    () -> node.faults().handle("log directories", failure));
        }
    }

    private boolean isRegisteredWithDirectories() {
        return node.image().cluster().broker(config.nodeId()) instanceof BrokerRegistration broker
                && broker.epoch() == registrar.brokerEpoch()
                && !broker.logDirs().isEmpty();
    }

    private synchronized void directoriesFull(Set<Path> now) {
        full = now;
        reportUnwritable();
    }

    private synchronized void directoriesStalled(Set<Path> now) {
        stalled = now;
        logDirs.setStalled(now);
        reportUnwritable();
    }

    /// A stalled directory is reported as full, for which controllers of every release move its leaders away.
    /// While it keeps another directory's failure from being recorded, none can open a new replica.
    private synchronized void reportUnwritable() {
        boolean all = !stalled.isEmpty() && logDirs.runMarks().hasUnrecordedFailures();
        registrar.full(directoryIds.entrySet().stream()
                .filter(directory -> all || full.contains(directory.getKey()) || stalled.contains(directory.getKey()))
                .map(Map.Entry::getValue)
                .toList());
    }
}
