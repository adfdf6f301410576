package io.moldau.broker;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.ClusterKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.controller.ControllerDurability;
import io.moldau.broker.controller.OperatorRequests;
import io.moldau.broker.lifecycle.BrokerRegistrar;
import io.moldau.broker.lifecycle.NodeDirectories;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.broker.net.NettyServer;
import io.moldau.broker.request.RequestMetrics;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node as a broker: the components of [BrokerAssembly] behind the listeners for clients.
final class BrokerRole {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRole.class);

    private final NodeConfig config;
    private final NodeBase base;
    private final RequestMetrics requests;
    private final BrokerAssembly assembly;
    private final BrokerRegistrar registrar;
    private final BooleanSupplier stopping;

    /// Opens the logs.
    ///
    /// @param stopping whether the node was told to stop
    BrokerRole(NodeBase base, NodeDirectories directories, NodeServices.Meters meters, BooleanSupplier stopping)
            throws IOException {
        this.config = base.context().config();
        this.base = base;
        this.requests = meters.requests();
        this.assembly = new BrokerAssembly(
                base.assembly(), directories, meters, base.listeners()::bound, base.tls()::reasonAgainst, stopping);
        this.registrar = assembly.registrar();
        this.stopping = stopping;
    }

    BrokerAssembly assembly() {
        return assembly;
    }

    /// Whether the controller keeps clients away.
    boolean isFenced() {
        return registrar.isFenced();
    }

    /// Follows the metadata, takes the listeners' ports and registers.
    ///
    /// @return done when clients are served
    CompletableFuture<Void> start() throws IOException {
        NodeContext node = base.context();
        NettyServer server = new NettyServer(
                base.network(),
                base.loops(),
                assembly.router(base.routes(requests)),
                new OperatorRequests(
                        node.platform().controller(),
                        node::image,
                        assembly.cuts().or(assembly.queueStatus()).or(assembly.shareStarts())),
                base.quotas(),
                node.settings().connectionRates(node.resolver(), node::image, node.background()),
                requests,
                base.access().access(),
                base.networkMemory());
        assembly.follow(base.publishers(server));
        node.closings().add("listeners", server);
        base.listeners().bind(server, false);
        assembly.start();
        var durability = new ControllerDurability(node, base.peers().controllers(), base.controllers()::leaderId);
        node.tasks().every(ControllerDurability.INTERVAL_MS, "check of the controller's durability", durability::check);
        return registrar
                .ready()
                .thenCompose(_ -> base.assembly().spaces().reserveNow())
                .thenRun(() -> acceptClients(server));
    }

    private void acceptClients(NettyServer server) {
        if (stopping.getAsBoolean()) {
            throw new StartException("The node was stopped before it was ready.");
        }
        server.startAccepting();
    }

    /// Asks the controller to move this broker's leaders away, and waits for that.
    void takeLeave() {
        try {
            registrar
                    .shutDown(config.get(ClusterKeys.CONTROLLED_SHUTDOWN_ENABLE))
                    .get(config.get(ClusterKeys.BROKER_SESSION_TIMEOUT_MS) + 1_000L, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("Controlled shutdown failed; stopping anyway", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
