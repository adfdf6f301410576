package io.moldau.broker;

import io.moldau.broker.access.AccessControl;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.controller.ControllerAddress;
import io.moldau.broker.controller.ControllerSeeds;
import io.moldau.broker.controller.Controllers;
import io.moldau.broker.controller.KraftProbe;
import io.moldau.broker.controller.NodeIdCheck;
import io.moldau.broker.controller.StoredControllers;
import io.moldau.broker.coordinator.group.GroupCoordinator;
import io.moldau.broker.lifecycle.DataDirectories;
import io.moldau.broker.lifecycle.DirectoryFormats;
import io.moldau.broker.lifecycle.KafkaTakeover;
import io.moldau.broker.lifecycle.NodeDirectories;
import io.moldau.broker.lifecycle.SeenMetadata;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.net.NettyServer;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.broker.task.Closings;
import io.moldau.common.Endpoint;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import io.moldau.common.os.SystemError;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.space.DirectorySpace;
import io.moldau.metadata.image.MetadataPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node in this process: opens the data directories, joins the metadata quorum, follows the metadata, and serves
/// clients once the controller lets it.
///
/// It puts together what both roles need ([NodeBase]) and has the roles do the rest ([ControllerRole], [BrokerRole]).
/// A broker's services are made by its components ([BrokerAssembly]).
///
/// Start and stop belong to one thread; everything else may be called from any.
public final class Node implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final NodeConfig config;
    private final NodeServices services;
    private final BrokerSettings settings;
    private final Closings closings = new Closings();
    private final AccessControl access;
    private final AtomicBoolean stopped = new AtomicBoolean();
    private @Nullable Running running;

    /// The parts of a node that are asked for after the start.
    ///
    /// @param listeners as they were bound
    /// @param ready done when the node serves
    /// @param controller null on a node that is none
    /// @param broker null on a node that is none
    private record Running(
            DataDirectories directories,
            NodeBase base,
            List<Endpoint> listeners,
            CompletableFuture<Void> ready,
            @Nullable ControllerRole controller,
            @Nullable BrokerRole broker) {}

    private Node(NodeConfig config, NodeServices services) {
        this.config = config;
        this.services = services.sizedBy(config);
        this.settings = new BrokerSettings(config, services.memory().heapBytes());
        this.access = closings.opened(
                "audit trail",
                new AccessControl(config, services.time(), services.meters().requests()));
    }

    // --- start ---

    /// Starts a node in this process with a real clock, disk and network. Returns when its listeners are bound;
    /// [#awaitReady] tells when it serves.
    ///
    /// @throws StartException with a message for the operator if the node cannot start
    public static Node start(NodeConfig config) {
        return start(config, NodeServices.real());
    }

    public static Node start(NodeConfig config, NodeServices services) {
        Node node = new Node(config, services);
        try {
            node.startAll();
            return node;
        } catch (IOException e) {
            node.closings.close();
            throw new StartException("The node cannot start: " + e.getMessage(), e);
        } catch (RuntimeException e) {
            node.closings.close();
            throw e;
        }
    }

    private void startAll() throws IOException {
        config.warnings().forEach(LOG::warn);
        config.withoutEffect()
                .forEach((key, reason) -> LOG.info("Setting has no effect key={} reason=\"{}\"", key, reason));
        String untranslated = SystemError.learnTranslations();
        if (untranslated != null) {
            LOG.warn(
                    "A full disk cannot be recognised in this locale: allow native access, or start with LC_ALL=C.UTF-8"
                            + " and no LANGUAGE cause=\"{}\"",
                    untranslated);
        }
        List<String> newer = DirectoryFormats.findings(services.storage(), config.dataDirs());
        if (!newer.isEmpty()) {
            throw new StartException(String.join(" ", newer));
        }
        KafkaTakeover.run(services.storage(), config);
        ControllerSeeds seeds = new ControllerSeeds(config, StoredControllers.read(services.storage(), config));
        CompletableFuture<DataDirectories> opened = new CompletableFuture<>();
        ConfigResolver resolver = new ConfigResolver(config);
        ControllerRole controller = config.isController()
                ? new ControllerRole(
                        config,
                        settings,
                        services,
                        access.controllerEvents(services.meters().controller()),
                        resolver,
                        seeds,
                        opened)
                : null;

        ClusterIdentity identity = new ClusterIdentity(config, seeds, controller, services.random());
        String known;
        SeenMetadata seen;
        NodeBase base;
        try {
            seen = SeenMetadata.read(services.storage(), config.dataDirs());
            // Where nobody has to be asked the quorum elects itself while the rest is put together.
            known = identity.known();
            if (known != null) {
                opened.complete(openDirectories(known, controller));
            }
            base = NodeBase.open(config, settings, services, access, resolver, seeds, controller, seen, closings);
            if (controller != null) {
                // A broker reserves when it is ready, since it also serves beside a controller that is no voter.
                base.assembly().spaces().reserveOnlyIf(() -> !config.isBroker() && controller.hasJoined());
                listen(controller, base);
            }
        } finally {
            if (controller != null) {
                closings.add("metadata quorum", controller);
            }
        }
        if (controller != null && config.voters().isEmpty()) {
            // As long as this controller is no voter it must not ask itself.
            controller.follow(
                    closings.opened("connections of a controller that is no voter", others(base, seen::position)),
                    seen);
        }
        if (known == null) {
            Uuid found = identity.find(base.peers().controllers(), services.time(), base.timer(), services.hazards());
            if (config.get(MoldauKeys.JOIN_ONLY)) {
                requireFreeId(base);
            }
            opened.complete(openDirectories(found.toString(), controller));
        }
        storeControllers(opened.join(), base);
        running = startRoles(opened.join(), base, controller);
        reportKraftControllers(seeds, base, running.ready());
        if (controller != null) {
            controller.awaitStarted();
        }
    }

    /// A node that knows its cluster keeps waiting, since the controller may be about to be adopted.
    private void reportKraftControllers(ControllerSeeds seeds, NodeBase base, CompletableFuture<Void> ready) {
        List<ControllerAddress> others = new ArrayList<>(seeds.otherVoters());
        others.addAll(seeds.bootstrap());
        if (!others.isEmpty()) {
            base.timer().schedule(services.time().nanoseconds() + TimeUnit.SECONDS.toNanos(3), () -> {
                if (!ready.isDone()) {
                    var _ = KraftProbe.find(others, base.peers().controllers()).thenAccept(LOG::error);
                }
            });
        }
    }

    private DataDirectories openDirectories(String clusterId, @Nullable ControllerRole controller) throws IOException {
        // A broker keeps no metadata of its own: any directory will do.
        Path needed = config.isController() ? config.metadataLogDir() : null;
        var opened = DataDirectories.open(config.logDirs(), needed, config.nodeId(), clusterId, services.random());
        if (controller != null) {
            controller.lock(opened);
        }
        return opened;
    }

    /// Opens the controller's listeners. The others need this one for an election, whatever it is still busy with.
    private void listen(ControllerRole controller, NodeBase base) throws IOException {
        watchMetadataSpace(base);
        NettyServer server = closings.opened("controller listener", controller.listen(base));
        base.listeners().bind(server, true);
        server.startAccepting();
        controller.register(base.controllers(), base.timer(), base.listeners().bound());
    }

    /// Where the metadata log is; with a log directory it is watched together.
    private void watchMetadataSpace(NodeBase base) {
        if (!config.isBroker() || !config.logDirs().contains(config.metadataLogDir())) {
            DirectorySpace space = DirectorySpace.ofMetadata(
                    services.storage(), config.metadataLogDir().toAbsolutePath().normalize());
            base.assembly().spaces().watch(List.of(space), List::of, full -> {});
        }
    }

    /// The controllers in other processes.
    private Controllers others(NodeBase base, Supplier<MetadataPosition> seen) {
        var others = new Controllers(
                null,
                List.of(),
                List.of(),
                base.peers().controllers(),
                services.time(),
                base.timer(),
                services.random(),
                seen,
                new Hazards());
        others.alsoTryThoseOf(base.controllers());
        return others;
    }

    private void requireFreeId(NodeBase base) {
        try (Controllers others = others(base, () -> MetadataPosition.NONE)) {
            NodeIdCheck.run(config.nodeId(), others.active(), services.time(), base.timer())
                    .join()
                    .ifPresent(refusal -> {
                        throw new StartException(refusal);
                    });
        }
    }

    private void storeControllers(DataDirectories directories, NodeBase base) {
        base.controllers()
                .reportTo(closings.opened(
                        "stored controllers",
                        new StoredControllers(
                                config,
                                services.storage(),
                                directories.directoryIds().keySet(),
                                base.assembly()::stampOf,
                                base.context().background())));
    }

    private Running startRoles(DataDirectories directories, NodeBase base, @Nullable ControllerRole controller)
            throws IOException {
        if (config.isBroker()) {
            BrokerRole broker = new BrokerRole(base, NodeDirectories.of(directories), services.meters(), stopped::get);
            CompletableFuture<Void> ready = broker.start();
            return new Running(directories, base, base.listeners().bound(), ready, controller, broker);
        }
        base.assembly()
                .follow(
                        NodeDirectories.of(directories),
                        base.publishers(base.listeners().servers().getFirst()),
                        (_, position) -> List.of(position));
        CompletableFuture<Void> ready = Objects.requireNonNull(controller).started();
        return new Running(directories, base, base.listeners().bound(), ready, controller, null);
    }

    /// Waits until the node serves clients.
    ///
    /// @throws StartException if it takes longer than the timeout or the cluster will not have this node
    public void awaitReady(Duration timeout) throws InterruptedException {
        try {
            running().ready().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new StartException(
                    "The node was not ready within " + timeout.toMillis()
                            + " ms: the metadata quorum has no leader, or this broker is still fenced.",
                    e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StartException start) {
                throw start;
            }
            throw new StartException("The node cannot start: " + e.getCause(), e);
        }
    }

    // --- stop ---

    /// Stops in order: takes leave of the controller, answers what is open, flushes the logs and marks them clean.
    public void stop() {
        if (!stopped.compareAndSet(false, true)) {
            return;
        }
        BrokerRole broker = running().broker();
        if (broker != null) {
            broker.takeLeave();
        }
        ControllerRole controller = running().controller();
        if (controller != null) {
            controller.takeLeave();
        }
        closings.close();
    }

    @Override
    public void close() {
        stop();
    }

    // --- what it is ---

    private Running running() {
        Running parts = running;
        if (parts == null) {
            throw new IllegalStateException("the node has not started");
        }
        return parts;
    }

    private BrokerAssembly broker() {
        BrokerRole broker = running().broker();
        if (broker == null) {
            throw new IllegalStateException("this node is not a broker");
        }
        return broker.assembly();
    }

    public NodeConfig config() {
        return config;
    }

    /// Where the node listens, with the ports it got.
    public List<Endpoint> listeners() {
        return running().listeners();
    }

    public String clusterId() {
        return running().directories().clusterId();
    }

    /// Whether this start gave the data directories their identity.
    public boolean firstStart() {
        return running().directories().firstStart();
    }

    /// What this node knows of the cluster.
    public MetadataCache metadata() {
        return running().base().cache();
    }

    public LogDirs logDirs() {
        return broker().view().logs();
    }

    public GroupCoordinator groups() {
        return broker().view().groups();
    }

    /// What share groups remember of partitions.
    ShareGroupState shareGroupState() {
        return broker().shareGroupState();
    }

    /// Open connections of all listeners.
    public int connectionCount() {
        return running().base().listeners().connectionCount();
    }

    /// The shares of what clients can grow.
    public MemoryBudget memory() {
        return services.memory();
    }

    /// Reports the current values of the metrics that its components have; a controller has none.
    public void report(MetricValues metrics) {
        BrokerRole broker = running().broker();
        if (broker != null) {
            broker.assembly().report(metrics);
        }
    }

    /// This node, for those who watch it.
    public NodeView view() {
        Running parts = running();
        NodeBase base = parts.base();
        ControllerRole controller = parts.controller();
        BrokerRole broker = parts.broker();
        return new NodeView(
                config,
                clusterId(),
                listeners(),
                services.time(),
                base.cache()::image,
                base.assembly()::progress,
                base.context().resolver(),
                topic -> base.context()
                        .resolver()
                        .minInsyncReplicas(topic, base.cache().image().configs()),
                base.controllers()::leaderId,
                base.controllers().active(),
                base.peers().brokers(),
                base.peers()::toItself,
                () -> controller == null ? null : controller.quorum(),
                base.assembly().spaces()::all,
                () -> base.loops()
                        .state(
                                base.listeners().servers(),
                                services.memory().share(MemoryUse.REQUESTS).limit()),
                base.tls()::states,
                () -> parts.ready().isDone()
                        && !parts.ready().isCompletedExceptionally()
                        && (controller == null || controller.isReady())
                        && (broker == null || !broker.isFenced())
                        && !services.hazards().blocksReadiness(),
                stopped::get,
                base.quotas(),
                new OperatorAccess(base.logins().passwords(), access.access()),
                broker == null ? null : broker.assembly().view());
    }
}
