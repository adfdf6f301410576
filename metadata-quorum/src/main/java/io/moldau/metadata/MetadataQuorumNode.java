package io.moldau.metadata;

import io.moldau.common.Endpoint;
import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.metadata.channel.ControllerChannels;
import io.moldau.metadata.channel.LocalNodeToController;
import io.moldau.metadata.channel.MetadataFetchService;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ConfigValidator;
import io.moldau.metadata.controller.Controller;
import io.moldau.metadata.controller.ControllerMetrics;
import io.moldau.metadata.controller.LivenessProbe;
import io.moldau.metadata.controller.QuorumController;
import io.moldau.metadata.controller.TopicConfigDescriber;
import io.moldau.metadata.event.ThreadEventLoop;
import io.moldau.metadata.image.ControllerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.VersionRange;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.metadata.quorum.QuorumMetrics;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission;
import io.moldau.metadata.quorum.admission.AdmissionSettings;
import io.moldau.metadata.quorum.admission.PeerAddress;
import io.moldau.metadata.quorum.ratis.QuorumDirectory;
import io.moldau.metadata.quorum.ratis.RatisQuorum;
import io.moldau.metadata.quorum.ratis.RatisQuorumConfig;
import io.moldau.metadata.quorum.transport.RaftRequests;
import io.moldau.metadata.quorum.transport.RaftTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The controller role of a node: a member of the metadata quorum, the controller that is active while it leads,
/// and the service from which brokers get the log.
///
/// Threads: one for the controller, one for the fetch service, one for maintenance, and Ratis' own.
public final class MetadataQuorumNode implements AutoCloseable {

    private final QuorumDirectory directory;
    private final MetadataQuorum quorum;
    private final RaftRequests raftRequests;
    private final QuorumController controller;
    private final MetadataFetchService fetches;
    private final NodeToController local;
    private final MetadataQuorumConfig config;
    private final Services services;
    private volatile @Nullable QuorumObserver observer;
    private volatile @Nullable ControllerRegistrar registrar;
    private volatile @Nullable Departures departures;

    /// Guarded by this.
    private boolean stopping;

    /// What the node gives: clock, randomness and what it knows about configuration keys.
    ///
    /// @param transport how voters talk to each other; what they say to this one goes to [#raftRequests()]
    /// @param faults what happens when the metadata log can no longer be written or applied; should end the process
    /// @param probe shows whether a broker's process is gone
    public record Services(
            Time time,
            RandomGenerator random,
            ConfigValidator validator,
            TopicConfigDescriber describer,
            QuorumMetrics quorumMetrics,
            ControllerMetrics controllerMetrics,
            FaultHandler faults,
            LivenessProbe probe,
            RaftTransport transport) {

        /// Without a network: a quorum of one, in which only a broker's session tells that it crashed.
        public Services(
                Time time,
                RandomGenerator random,
                ConfigValidator validator,
                TopicConfigDescriber describer,
                QuorumMetrics quorumMetrics,
                ControllerMetrics controllerMetrics,
                FaultHandler faults) {
            this(
                    time,
                    random,
                    validator,
                    describer,
                    quorumMetrics,
                    controllerMetrics,
                    faults,
                    LivenessProbe.none(),
                    RaftTransport.none());
        }

        public Services(Time time, RandomGenerator random, ConfigValidator validator, FaultHandler faults) {
            this(
                    time,
                    random,
                    validator,
                    TopicConfigDescriber.none(),
                    QuorumMetrics.NONE,
                    ControllerMetrics.NONE,
                    faults);
        }
    }

    private MetadataQuorumNode(
            QuorumDirectory directory,
            MetadataQuorum quorum,
            RaftRequests raftRequests,
            QuorumController controller,
            MetadataFetchService fetches,
            NodeToController local,
            MetadataQuorumConfig config,
            Services services) {
        this.directory = directory;
        this.quorum = quorum;
        this.raftRequests = raftRequests;
        this.controller = controller;
        this.fetches = fetches;
        this.local = local;
        this.config = config;
        this.services = services;
    }

    /// The cluster whose metadata log is in the directory, null if there is none. Changes nothing.
    ///
    /// @throws IOException if the directory is damaged
    public static @Nullable Uuid clusterIdOf(Path directory) throws IOException {
        return QuorumDirectory.clusterIdOf(directory);
    }

    /// Changes nothing.
    ///
    /// @throws NewerFormatException if a newer release has raised the level of the quorum's directory
    public static void checkStamp(Path directory) throws NewerFormatException {
        QuorumDirectory.checkStamp(directory);
    }

    /// Starts everything. Does not wait for a leader.
    ///
    /// @throws IOException if the directory belongs to another node or cluster, the or the log is damaged or gone
    public static MetadataQuorumNode start(MetadataQuorumConfig config, Services services) throws IOException {
        MetadataQuorumConfig.Address address = config.address();
        var settings = new AdmissionSettings(
                config.nodeId(),
                config.directory(),
                address == null ? null : new PeerAddress(address.host(), address.port()),
                config.voters(),
                config.bootstrapServers().stream()
                        .filter(server -> !server.equals(address))
                        .map(server -> new PeerAddress(server.host(), server.port()))
                        .toList(),
                !config.voters().isEmpty() || !joinsOthers(config),
                0,
                "");
        var hazards = new Hazards();
        Admission admission =
                Admission.start(settings, services.transport(), services.time(), hazards, services.faults());
        try {
            return start(config, services, admission, hazards);
        } catch (IOException | RuntimeException e) {
            admission.close();
            throw e;
        }
    }

    /// The same for a node that has asked the other controllers before it knew its cluster.
    ///
    /// @param admission of this controller; closed with the node once that has started
    public static MetadataQuorumNode start(
            MetadataQuorumConfig config, Services services, Admission admission, Hazards hazards) throws IOException {
        return start(config, services, admission, hazards, "");
    }

    /// @param mountId differs after the directory's volume was mounted again; empty if it is unknown
    public static MetadataQuorumNode start(
            MetadataQuorumConfig config, Services services, Admission admission, Hazards hazards, String mountId)
            throws IOException {
        Time time = services.time();
        QuorumDirectory directory = QuorumDirectory.open(
                config.directory(), config.nodeId(), config.clusterId(), config.directoryId(), services.random());
        directory.mountedAs(mountId);
        var quorum = new RatisQuorum(
                ratisConfig(config, directory),
                directory,
                services.transport(),
                time,
                services.quorumMetrics(),
                services.faults(),
                admission,
                hazards);
        var controller = new QuorumController(
                config.nodeId(),
                directory.clusterId(),
                config.controller(),
                quorum,
                new ThreadEventLoop("controller-" + config.nodeId(), time, services.faults()),
                time,
                services.random(),
                services.validator(),
                services.describer(),
                services.controllerMetrics(),
                services.faults(),
                services.probe(),
                hazards);
        var fetches = new MetadataFetchService(
                directory.clusterId(),
                quorum,
                new ThreadEventLoop("metadata-fetch-service-" + config.nodeId(), time, services.faults()),
                time);
        var node = new MetadataQuorumNode(
                directory,
                quorum,
                quorum.requests(),
                controller,
                fetches,
                new LocalNodeToController(
                        directory.clusterId(), quorum, controller, fetches, time, services.controllerMetrics()),
                config,
                services);
        try {
            quorum.start(controller);
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
        return node;
    }

    private static RatisQuorumConfig ratisConfig(MetadataQuorumConfig config, QuorumDirectory directory)
            throws IOException {
        MetadataQuorumConfig.Address address = config.address();
        Voter self = null;
        for (Voter voter : config.voters()) {
            if (voter.nodeId() == config.nodeId()) {
                self = voter;
            }
        }
        if (!config.voters().isEmpty() && self == null) {
            throw new IOException("node " + config.nodeId() + " is not among the voters "
                    + config.voters().stream().map(Voter::nodeId).toList()
                    + ": add it to controller.quorum.voters or remove its controller role");
        }
        if (self == null) {
            self = new Voter(
                    config.nodeId(),
                    directory.voterDirectoryId(),
                    address == null ? "" : address.host(),
                    address == null ? 0 : address.port());
        }
        return new RatisQuorumConfig(
                directory.raftDirectory(),
                directory.clusterId(),
                self,
                firstVoters(config, self),
                config.electionTimeoutMinMs(),
                config.electionTimeoutMaxMs(),
                config.snapshotBytes(),
                config.snapshotIntervalMs(),
                config.raftProperties(),
                !config.voters().isEmpty());
    }

    /// A node that is to find its quorum elsewhere is no voter by its settings: whether it is one is in its
    /// log, and whether it founds the quorum is for its [Admission] to say.
    private static List<Voter> firstVoters(MetadataQuorumConfig config, Voter self) {
        if (!config.voters().isEmpty()) {
            return config.voters();
        }
        return joinsOthers(config) ? List.of() : List.of(self);
    }

    private static boolean joinsOthers(MetadataQuorumConfig config) {
        return config.bootstrapServers().stream().anyMatch(server -> !server.equals(config.address()));
    }

    /// Has a controller that is no voter, or that ceases to be one, follow the log of those who are. For a node of a
    /// dynamic quorum, once it can reach others. Call once.
    ///
    /// @param channels the other controllers
    /// @param active whichever of them is active
    public void follow(ControllerChannels channels, NodeToController active) {
        follow(channels, active, () -> MetadataPosition.NONE, new Hazards());
    }

    /// The same for a node that stores its position. Voters that were restored from before this controller joined look
    /// as if they had removed it, and their snapshot would replace its log if it joined again.
    ///
    /// @param seen metadata that lacks this position is refused
    /// @param hazards report such a refusal
    public void follow(
            ControllerChannels channels, NodeToController active, Supplier<MetadataPosition> seen, Hazards hazards) {
        if (config.voters().isEmpty() && quorum instanceof RatisQuorum ratis) {
            if (joinsOthers(config)) {
                observe(ratis, channels, active, seen, hazards);
            } else {
                // A single node needs no thread for this. It learns of others as it adds them.
                var _ = ratis.whenRetired().thenRun(() -> observe(ratis, channels, active, seen, hazards));
            }
        }
    }

    private synchronized void observe(
            RatisQuorum ratis,
            ControllerChannels channels,
            NodeToController active,
            Supplier<MetadataPosition> seen,
            Hazards hazards) {
        if (stopping) {
            return;
        }
        var following = new QuorumObserver(
                config,
                directory.clusterId(),
                directory.directoryId(),
                ratis,
                channels,
                active,
                seen,
                hazards,
                services.time(),
                services.faults());
        observer = following;
        following.start();
    }

    /// Lets surplus voters of a dynamic quorum leave it by themselves. Call once.
    ///
    /// @param active whichever controller is active
    public void dismiss(SurplusVoters surplus, NodeToController active, Timer timer) {
        if (config.voters().isEmpty()) {
            var leaving = new Departures(
                    config.nodeId(), directory.directoryId(), surplus, quorum, active, timer, services.time());
            departures = leaving;
            leaving.start();
        }
    }

    /// The first step of an orderly stop, while the others can still be reached: a surplus voter leaves the quorum, and
    /// a controller that was removed from it unregisters. Blocks for at most 17 s.
    public void takeLeave() {
        QuorumObserver following = stopping();
        CompletableFuture<Boolean> joined =
                following == null ? CompletableFuture.completedFuture(false) : following.leaving();
        Departures leaving = departures;
        if (leaving != null
                && (leaving.leave(joined) || (quorum instanceof RatisQuorum ratis && ratis.isDismissed()))) {
            stopRegistering();
            leaving.unregister();
        }
    }

    /// The observer, if there is one; none starts afterwards.
    private synchronized @Nullable QuorumObserver stopping() {
        stopping = true;
        return observer;
    }

    private void stopRegistering() {
        ControllerRegistrar registering = registrar;
        if (registering != null) {
            registering.close();
        }
    }

    /// Makes this controller known to the cluster, and keeps it known. Call once, when its listener
    /// is bound.
    ///
    /// @param listeners where other nodes reach it, with their real ports
    /// @param features what this release supports
    /// @param active whichever controller is active
    public void register(
            List<Endpoint> listeners, Map<String, VersionRange> features, NodeToController active, Timer timer) {
        var own = new ControllerRegistration(
                config.nodeId(), Uuid.random(services.random()), listeners, new TreeMap<>(features));
        var registering = new ControllerRegistrar(own, quorum.applied(), active, timer, services.time());
        registrar = registering;
        registering.start();
    }

    /// What takes the messages of other voters, for the listener that they come in on.
    public RaftRequests raftRequests() {
        return raftRequests;
    }

    public Controller controller() {
        return controller;
    }

    /// For the broker in the same process.
    public NodeToController nodeToController() {
        return local;
    }

    public MetadataQuorum quorum() {
        return quorum;
    }

    public Uuid clusterId() {
        return directory.clusterId();
    }

    public Uuid directoryId() {
        return directory.directoryId();
    }

    public int nodeId() {
        return directory.nodeId();
    }

    /// The node of the active controller as far as this one knows, or -1.
    public int leaderId() {
        return controller.leaderId();
    }

    /// The metadata as this controller has applied it.
    public MetadataImage image() {
        return quorum.applied().image();
    }

    /// Completes when this node's controller has been active once.
    public CompletableFuture<Void> whenActive() {
        return controller.whenFirstActive();
    }

    /// Waits until this node's controller is active: for a quorum of one, that is when it is ready.
    ///
    /// @throws IOException if that takes longer than the timeout
    public void awaitActive(Duration timeout) throws IOException, InterruptedException {
        try {
            whenActive().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("the metadata quorum had no active controller here after " + timeout, e);
        } catch (ExecutionException e) {
            throw new IOException("the controller did not start", e.getCause());
        }
    }

    /// Hands leadership over if there is somebody to take it, then stops.
    @Override
    public void close() {
        QuorumObserver following = stopping();
        if (following != null) {
            following.close();
        }
        Departures leaving = departures;
        if (leaving != null) {
            leaving.close();
        }
        stopRegistering();
        quorum.resign(1000);
        controller.close();
        fetches.close();
        quorum.close();
    }
}
