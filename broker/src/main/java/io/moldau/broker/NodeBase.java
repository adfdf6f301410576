package io.moldau.broker;

import io.moldau.broker.access.AccessControl;
import io.moldau.broker.access.Logins;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Platform;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.NetworkKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.controller.ControllerSeeds;
import io.moldau.broker.controller.Controllers;
import io.moldau.broker.lifecycle.SeenMetadata;
import io.moldau.broker.listener.DynamicConnectionLimits;
import io.moldau.broker.listener.NodeListeners;
import io.moldau.broker.listener.NodePeers;
import io.moldau.broker.listener.NodeTls;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.net.EventLoops;
import io.moldau.broker.net.NettyServer;
import io.moldau.broker.net.NetworkConfig;
import io.moldau.broker.net.NetworkMemory;
import io.moldau.broker.net.PooledMemory;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.broker.store.RealStores;
import io.moldau.broker.task.Closings;
import io.moldau.broker.task.NodeThreads;
import io.moldau.common.os.DescriptorBudget;
import io.moldau.common.os.JvmHeap;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.common.time.TimerThread;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The real platform of a node, and what both roles have at their listeners: threads, network, TLS and access control.
///
/// @param observers told of new metadata after everybody else
record NodeBase(
        NodeAssembly assembly,
        NetworkConfig network,
        EventLoops loops,
        NetworkMemory networkMemory,
        NodeTls tls,
        NodePeers peers,
        NodeListeners listeners,
        Controllers controllers,
        Logins logins,
        AccessControl access,
        ClientQuotas quotas,
        List<MetadataPublisher> observers) {

    /// @param controller this node's own, null if it is none
    static NodeBase open(
            NodeConfig config,
            BrokerSettings settings,
            NodeServices services,
            AccessControl access,
            ConfigResolver resolver,
            ControllerSeeds seeds,
            @Nullable ControllerRole controller,
            SeenMetadata seen,
            Closings closings) {
        Time time = services.time();
        TimerThread timer = closings.opened(
                "timer", new TimerThread("moldau-timer", time, closings.exceptRejectionsAtStop(services.faults())));
        var threads = new NodeThreads(closings, config.get(NetworkKeys.BACKGROUND_THREADS), time, services.faults());
        NetworkConfig network = settings.network();
        EventLoops loops = closings.opened("event loops", new EventLoops(network.eventLoops(), time));
        NodeTls tls =
                closings.opened("certificates", new NodeTls(config, time, threads.background(), services.faults()));
        // Logins at other nodes read dynamic settings, and the metadata is fetched through those logins.
        var image = new AtomicReference<Supplier<MetadataImage>>(() -> MetadataImage.EMPTY);
        NodePeers peers = new NodePeers(
                config,
                time,
                services.random(),
                services.memory().directBytes(),
                loops,
                threads,
                tls,
                () -> Objects.requireNonNull(image.get()).get());
        Controllers controllers = closings.opened(
                "connections to controllers",
                new Controllers(
                        controller == null ? null : controller.local(),
                        seeds.otherVoters(),
                        seeds.bootstrapAndStored(),
                        peers.controllers(),
                        time,
                        timer,
                        services.random(),
                        seen::position,
                        services.hazards()));
        var platform = new Platform(
                time,
                services.random(),
                services.storage(),
                new RealStores(services.storage(), services.random()),
                services.memory(),
                JvmHeap.of(time::nanoseconds)::isFull,
                new PooledMemory(loops),
                timer,
                threads,
                peers.brokers(),
                controllers.active(),
                controllers.metadata(),
                services.faults(),
                services.hazards());
        var assembly = new NodeAssembly(config, settings, resolver, platform, seen, services.logLevels(), closings);
        NodeContext node = assembly.context();
        image.set(node::image);
        access.writeTo(node::image, peers.brokers());
        return new NodeBase(
                assembly,
                network,
                loops,
                new NetworkMemory(
                        services.memory(),
                        loops::pooledBytes,
                        () -> DescriptorBudget.ofProcess().refusals(DescriptorBudget.Use.SEGMENTS)),
                tls,
                peers,
                new NodeListeners(config, settings, tls),
                controllers,
                new Logins(node, services.meters().logins()),
                access,
                settings.clientQuotas(() -> node.image().quotas(), time),
                services.observers());
    }

    NodeContext context() {
        return assembly.context();
    }

    MetadataCache cache() {
        return context().cache();
    }

    Timer timer() {
        return context().timer();
    }

    /// The routes that every listener has.
    RequestRouter.Builder routes(RequestMetrics metrics) {
        return logins.addRoutes(RequestRouter.builder().metrics(metrics));
    }

    /// What must hear of new metadata for the sake of the listeners, and the observers.
    ///
    /// @param server takes the limits on connections that are set while the node runs
    Publishers publishers(NettyServer server) {
        NodeContext node = context();
        var publishers = new Publishers()
                .add(Publishers.Phase.VISIBLE, logins.revocations(listeners.servers()))
                .add(
                        Publishers.Phase.SETTINGS,
                        tls,
                        new DynamicConnectionLimits(node.config(), node.settings(), server, node.background()));
        access.addPublishers(publishers);
        observers.forEach(observer -> publishers.add(Publishers.Phase.OBSERVERS, observer));
        return publishers;
    }
}
