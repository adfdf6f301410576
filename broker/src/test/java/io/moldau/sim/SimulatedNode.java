package io.moldau.sim;

import io.moldau.broker.BrokerAssembly;
import io.moldau.broker.NodeAssembly;
import io.moldau.broker.NodeServices;
import io.moldau.broker.NodeView;
import io.moldau.broker.api.controller.StoreCheck;
import io.moldau.broker.component.Platform;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.component.backup.CutService;
import io.moldau.broker.component.share.QueueStatusService;
import io.moldau.broker.component.share.ShareStartsService;
import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.LogLevels;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.BrokerRegistrar;
import io.moldau.broker.lifecycle.NodeDirectories;
import io.moldau.broker.lifecycle.SeenMetadata;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.request.Rights;
import io.moldau.broker.task.Closings;
import io.moldau.common.Endpoint;
import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.channel.LocalNodeToController;
import io.moldau.metadata.channel.MetadataFetchService;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ConfigValidator;
import io.moldau.metadata.controller.ControllerMetrics;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.LivenessProbe;
import io.moldau.metadata.controller.QuorumController;
import io.moldau.metadata.controller.TopicConfigDescriber;
import io.moldau.metadata.quorum.SimulatedQuorum;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferReadable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A machine with a disk, and the processes of one node that run on it one after the other. Its broker is built by
/// the assembly of a real node, on a platform of simulated threads, network and disk.
final class SimulatedNode extends Machine {

    static final String LISTENER = "PLAINTEXT";
    static final Uuid CLUSTER = new Uuid(1, 2);
    static final int PORT = 9092;
    static final Path DISK = Path.of("/disk");

    /// A second log directory on the same simulated disk.
    static final Path SECOND_DISK = Path.of("/second");

    private final SimulatedCluster cluster;
    private final Scenario scenario;
    private final SplittableRandom random;
    private final SimulatedStorage disk;
    private final int brokerId;
    private String host;
    private @Nullable Process process;

    SimulatedNode(SimulatedCluster cluster, int id) {
        this(cluster, id, id);
    }

    /// @param id the machine's address in the network
    /// @param brokerId differs from `id` on a machine that runs a clone of another one's broker
    SimulatedNode(SimulatedCluster cluster, int id, int brokerId) {
        super(cluster.scheduler(), "node-" + id, id);
        this.brokerId = brokerId;
        this.host = name();
        this.cluster = cluster;
        this.scenario = cluster.scenario();
        this.random = cluster.scheduler().split();
        this.disk = new SimulatedStorage(this, random.split());
    }

    /// Null while no process runs.
    @Nullable
    Process process() {
        return process;
    }

    Process running() {
        return Objects.requireNonNull(process);
    }

    boolean isRunning() {
        return process != null;
    }

    SimulatedStorage disk() {
        return disk;
    }

    /// Where its broker listens.
    String host() {
        return host;
    }

    /// Only while no process runs.
    void moveTo(String newHost) {
        host = newHost;
    }

    void start() {
        if (process == null) {
            cluster.network().powered(id());
            repairDisk();
            process = new Process();
        }
    }

    /// Stored in the directory, so a copy has the same id and a wiped disk gets a new one.
    private Map<Path, Uuid> directoryIds(NodeConfig config) throws IOException {
        Map<Path, Uuid> ids = new LinkedHashMap<>();
        for (Path directory : config.logDirs()) {
            Path file = directory.resolve("meta.properties");
            if (!disk.exists(file)) {
                disk.createDirectories(directory);
                disk.syncDirectory(directory.getRoot());
                String fields = "cluster.id=%s\ndirectory.id=%s\nnode.id=%d\nversion=1\n"
                        .formatted(CLUSTER, Uuid.random(random), brokerId);
                disk.replace(file, fields.getBytes(StandardCharsets.UTF_8), true);
            }
            var stored = new Properties();
            stored.load(new ByteArrayInputStream(disk.readAll(file)));
            ids.put(directory, Uuid.fromString(stored.getProperty("directory.id")));
        }
        return ids;
    }

    /// The disk has free space, and its writes and fsyncs succeed.
    void repairDisk() {
        disk.capacity(Long.MAX_VALUE);
        disk.failWrites(0);
        disk.failForces(0);
    }

    /// What becomes of the machine with its process.
    enum End {
        /// kill -9: the operating system lives, and tells the peers.
        KILLED,
        /// Everything that was not forced to the disk is gone.
        POWER_LOST_CLEAN,
        /// The same, but some of it had been written by chance, not all in one piece.
        POWER_LOST_TORN
    }

    void crash(End end) {
        if (process == null) {
            return;
        }
        process = null;
        endLife();
        if (scenario.isController(id())) {
            cluster.quorumOf(id()).crash(id());
        }
        switch (end) {
            case KILLED -> disk.killProcess();
            case POWER_LOST_CLEAN -> disk.cutPower(SimulatedStorage.Unforced.LOST);
            case POWER_LOST_TORN -> disk.cutPower(SimulatedStorage.Unforced.RANDOM);
        }
        cluster.network().ended(id(), end != End.KILLED);
    }

    /// Ends the process in order, if the controller gives its leave.
    void stop() {
        Process running = process;
        if (running == null) {
            return;
        }
        running.stop();
    }

    private void stopped(Process stopping) {
        if (process == stopping) {
            process = null;
            endLife();
            disk.killProcess();
            cluster.network().ended(id(), false);
            cluster.nodeStopped(this);
        }
    }

    /// The controller as the server side of a connection sees it.
    static final class LocalController extends ForwardingController {
        private final Machine machine;

        LocalController(NodeToController controller, Machine machine) {
            super(controller);
            this.machine = machine;
        }

        long deadline(long timeoutMs) {
            return machine.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        }
    }

    /// The broker part of a process.
    record Broker(
            NodeView.Broker view,
            MetadataCache cache,
            BrokerRegistrar registrar,
            RequestRouter router,
            CutService cuts,
            QueueStatusService queues,
            ShareStartsService shareStarts) {
        PartitionRegistry partitions() {
            return view.partitions();
        }
    }

    /// One run of the node.
    final class Process implements SimulatedNetwork.Server {

        private final NodeConfig config = SimulatedSettings.config(brokerId, host, scenario, cluster.seed());
        private final SimulatedSettings settings =
                new SimulatedSettings(config, scenario, cluster.seed(), random.split());
        private final FaultHandler faults = this::fault;
        private final @Nullable QuorumController controller;
        private final @Nullable MetadataFetchService fetches;
        private final @Nullable SimulatedQuorum member;
        private final @Nullable LocalController local;
        private final @Nullable Broker broker;
        private final Hazards hazards = new Hazards();
        private final Closings closings = new Closings();
        private boolean stopping;
        private boolean diskFailed;
        private boolean diskFilled;

        Process() {
            if (scenario.isController(id())) {
                SimulatedQuorum reopened = cluster.quorumOf(id()).reopen(id());
                QuorumController made = newController(reopened);
                MetadataFetchService service =
                        new MetadataFetchService(CLUSTER, reopened, thread("metadata fetches"), SimulatedNode.this);
                member = reopened;
                controller = made;
                fetches = service;
                local = new LocalController(
                        new LocalNodeToController(CLUSTER, reopened, made, service, SimulatedNode.this),
                        SimulatedNode.this);
                reopened.start(made);
            } else {
                member = null;
                controller = null;
                fetches = null;
                local = null;
            }
            try {
                broker = scenario.isBroker(brokerId) ? newBroker() : null;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /// A real process ends at a fault. Only a failing disk is a reason for one.
        private void fault(String where, Throwable fault) {
            if (diskFailed && where.equals("log directories")) {
                scheduler().after(0, SimulatedNode.this, "halt", () -> cluster.nodeHalted(SimulatedNode.this));
            } else {
                cluster.fail("a fault at " + name() + " in " + where + ": " + fault, fault);
            }
        }

        /// Writes or fsyncs fail from the `count`-th on, until a log directory has gone offline for it.
        void failDisk(boolean writes, int count) {
            diskFailed = true;
            if (writes) {
                disk.failWrites(count);
            } else {
                disk.failForces(count);
            }
        }

        /// Leaves only so many bytes of the disk free.
        void fillDisk(long freeBytes) {
            diskFilled = true;
            disk.capacity(disk.totalBytes(DISK) - disk.usableBytes(DISK) + freeBytes);
        }

        boolean hadDiskFault() {
            return diskFilled || diskFailed;
        }

        /// After [#failDisk], or if a full disk has no space for the record of a clean stop.
        boolean mayLoseDirectory() {
            return diskFailed || (diskFilled && stopping);
        }

        private SimulatedExecutor thread(String name) {
            return SimulatedExecutor.thread(SimulatedNode.this, name);
        }

        private QuorumController newController(SimulatedQuorum of) {
            var ofController = new ControllerSettings(
                    1,
                    cluster.redundancy().replicas(),
                    true,
                    false,
                    cluster.redundancy().minInSync(),
                    scenario.forcing() == Scenario.Forcing.COMMITS,
                    settings.controller().brokerSessionTimeoutMs(),
                    500,
                    new ControllerSettings.LeaderBalance(
                            true,
                            4_000,
                            Rebalancing.isIn(cluster.seed()) ? Rebalancing.SETTINGS : BalanceSettings.DEFAULTS),
                    LISTENER,
                    settings.controller().features(),
                    ControllerSettings.MutationWindow.DEFAULTS);
            return new QuorumController(
                    id(),
                    CLUSTER,
                    ofController,
                    of,
                    thread("controller"),
                    SimulatedNode.this,
                    random.split(),
                    ConfigValidator.acceptAll(),
                    TopicConfigDescriber.none(),
                    new ControllerMetrics() {
                        @Override
                        public void silentBrokerFenced(int brokerId) {
                            cluster.log().note(SimulatedNode.this, "silent broker fenced", "", brokerId);
                        }
                    },
                    faults,
                    new LivenessProbe() {
                        @Override
                        public CompletableFuture<Boolean> isGone(Endpoint listener, long timeoutMs) {
                            return cluster.network()
                                    .probe(SimulatedNode.this, cluster.nodeOf(listener.host()), timeoutMs);
                        }

                        @Override
                        public CompletableFuture<Boolean> accepts(Endpoint listener, long timeoutMs) {
                            int to = cluster.nodeOf(listener.host());
                            return isGone(listener, timeoutMs)
                                    .thenApply(
                                            gone -> !gone && cluster.network().connects(SimulatedNode.this, to));
                        }
                    },
                    hazards);
        }

        private Broker newBroker() throws IOException {
            var seen = SeenMetadata.read(disk, config.logDirs());
            Platform platform = platform(seen);
            var node = new NodeAssembly(
                    config, settings, new ConfigResolver(config), platform, seen, LogLevels.FIXED, closings);
            var directories = new NodeDirectories(CLUSTER, directoryIds(config), Map.of(), cluster.scratch(id()));
            var assembly = new BrokerAssembly(
                    node,
                    directories,
                    meters(),
                    () -> List.of(new Endpoint(LISTENER, LISTENER, host, PORT)),
                    StoreCheck.NONE.judge(),
                    () -> stopping);
            RequestRouter router = assembly.router(RequestRouter.builder());
            assembly.follow(new Publishers());
            assembly.start();
            if (Squeeze.isIn(cluster.seed())) {
                squeeze(platform.memory());
            }
            return new Broker(
                    assembly.view(),
                    node.context().cache(),
                    assembly.registrar(),
                    router,
                    assembly.cuts(),
                    assembly.queueStatus(),
                    assembly.shareStarts());
        }

        private Platform platform(SeenMetadata seen) {
            var link = new ControllerLink(
                    cluster.network(),
                    SimulatedNode.this,
                    scenario.controllers(),
                    cluster::controllerAt,
                    seen::position);
            if (scenario.family() == Scenario.Family.OPERATOR || scenario.family() == Scenario.Family.LASTING_FAULTS) {
                // It decides how soon a broker finds the controller that refuses it, or leaves an unreachable one.
                link.pollBriefly();
            }
            return new Platform(
                    SimulatedNode.this,
                    random.split(),
                    disk,
                    settings -> cluster.store(settings.url()),
                    new MemoryBudget(SimulatedSettings.MEMORY_BYTES, SimulatedSettings.MEMORY_BYTES),
                    () -> false,
                    new HeapMemory(),
                    thread("timer").asTimer(),
                    new SimulatedTasks(SimulatedNode.this, random.split()),
                    new SimulatedPeers(cluster, SimulatedNode.this),
                    link,
                    link,
                    faults,
                    hazards);
        }

        private NodeServices.Meters meters() {
            var none = NodeServices.Meters.NONE;
            return new NodeServices.Meters(
                    none.requests(),
                    new LogEvents(cluster, SimulatedNode.this),
                    none.quorum(),
                    none.controller(),
                    none.coordinators(),
                    none.groups(),
                    none.transactions(),
                    none.replicas(),
                    none.logins(),
                    none.clients());
        }

        private void squeeze(MemoryBudget budget) {
            var squeeze = new Squeeze(budget, random.split());
            squeeze.next(true);
            var _ = thread("squeeze")
                    .scheduleWithFixedDelay(
                            () -> squeeze.next(
                                    cluster.scheduler().now() < TimeUnit.SECONDS.toNanos(cluster.faultSeconds())),
                            300,
                            300,
                            TimeUnit.MILLISECONDS);
        }

        Hazards hazards() {
            return hazards;
        }

        SimulatedNode node() {
            return SimulatedNode.this;
        }

        @Nullable
        Broker broker() {
            return broker;
        }

        @Nullable
        QuorumController controller() {
            return controller;
        }

        @Nullable
        LocalController localController() {
            return local;
        }

        @Override
        public Machine machine() {
            return SimulatedNode.this;
        }

        @Override
        public SimulatedExecutor newConnectionThread() {
            return thread("connection");
        }

        /// Serves a request of the Kafka protocol.
        void serve(
                SimulatedNetwork.Exchange exchange,
                ApiKey api,
                short version,
                ByteBuffer body,
                String clientId,
                BiConsumer<@Nullable ByteBuffer, @Nullable Throwable> answer) {
            // A broker accepts connections once the controller has unfenced it.
            if (broker == null || broker.registrar().ready().state() != Future.State.SUCCESS) {
                exchange.disconnect();
                return;
            }
            broker.router()
                    .dispatch(
                            new SimulatedRequest(exchange, api, version, clientId, nanoseconds(), answer),
                            new ByteBufferReadable(body.duplicate()));
        }

        /// Serves the requests that brokers have of their own.
        void serveOwn(
                SimulatedNetwork.Exchange exchange,
                short key,
                ByteBuffer body,
                BiConsumer<@Nullable ByteBuffer, @Nullable Throwable> answer) {
            if (broker == null || broker.registrar().ready().state() != Future.State.SUCCESS) {
                exchange.disconnect();
                return;
            }
            var response = broker.queues().serves(key)
                    ? broker.queues().serve(body.duplicate(), Rights.ALL)
                    : broker.shareStarts().serves(key)
                            ? broker.shareStarts().serve(body.duplicate())
                            : broker.cuts().serve(body.duplicate());
            var _ = response.whenComplete(answer);
        }

        private void stop() {
            if (stopping) {
                return;
            }
            stopping = true;
            if (broker == null) {
                closeController();
                stopped(this);
                return;
            }
            var _ = broker.registrar().shutDown(true).thenRun(() -> {
                closings.close();
                closeController();
                stopped(this);
            });
        }

        private void closeController() {
            if (member != null && controller != null && fetches != null) {
                member.resign(0);
                controller.close();
                fetches.close();
                member.close();
            }
        }
    }
}
