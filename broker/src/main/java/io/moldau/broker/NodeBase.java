package io.moldau.broker;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.SaslKeys;
import io.moldau.broker.controller.Controllers;
import io.moldau.broker.lifecycle.SeenMetadata;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.net.EventLoops;
import io.moldau.broker.net.NetworkConfig;
import io.moldau.broker.net.NetworkMemory;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.os.DescriptorBudget;
import io.moldau.common.time.Time;
import io.moldau.common.time.TimerThread;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/// What both roles of a node are built on: threads, network, and what is known of the cluster.
///
/// @param closings takes what the roles open
/// @param background threads that may wait for the disk
/// @param admin the APIs that both roles serve
record NodeBase(
        Closings closings,
        ConfigResolver resolver,
        TimerThread timer,
        ThreadPoolExecutor background,
        NetworkConfig network,
        EventLoops loops,
        NetworkMemory networkMemory,
        NodeTls tls,
        NodePeers peers,
        NodeListeners listeners,
        Controllers controllers,
        MetadataCache cache,
        MetadataFollowing metadata,
        Logins logins,
        AccessControl access,
        AdminApis admin,
        ClientQuotas quotas,
        SpaceWatches spaces,
        Hazards hazards) {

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
        NodeThreads threads = new NodeThreads(closings);
        TimerThread timer = closings.opened("timer", new TimerThread("moldau-timer", time, services.faults()));
        ThreadPoolExecutor background = threads.background(config);
        NetworkConfig network = settings.network();
        EventLoops loops = closings.opened("event loops", new EventLoops(network.eventLoops(), time));
        NodeTls tls = closings.opened("certificates", new NodeTls(config, time, background, services.faults()));
        MetadataCache cache = new MetadataCache(timer);
        NodePeers peers = new NodePeers(config, services, loops, background, threads, tls, cache);
        Controllers controllers = closings.opened(
                "connections to controllers",
                new Controllers(
                        controller == null ? null : controller.local(),
                        seeds.otherVoters(),
                        seeds.bootstrap(),
                        peers.controllers(),
                        time,
                        timer,
                        services.random(),
                        seen::position,
                        services.hazards()));
        Logins logins = new Logins(config, services, cache::image, background);
        AdminApis admin = new AdminApis(
                config.nodeId(),
                cache,
                controllers.active(),
                resolver,
                services.logLevels(),
                config.hasAuthorizer(),
                logins.services(),
                config.find(SaslKeys.TOKEN_SECRET_KEY),
                background,
                services.hazards());
        closings.opened(
                        "upkeep of the memory budget",
                        new MemoryUpkeep(config.nodeId(), services.memory(), cache::image, time, timer, background))
                .schedule();
        access.writeTo(cache::image, peers.brokers());
        return new NodeBase(
                closings,
                resolver,
                timer,
                background,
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
                cache,
                new MetadataFollowing(config, services, access, controllers, seen, background, closings),
                logins,
                access,
                admin,
                settings.clientQuotas(() -> cache.image().quotas(), time),
                new SpaceWatches(settings, services, resolver, cache, closings),
                services.hazards());
    }
}
