package io.moldau.broker.controller;

import io.moldau.broker.config.NodeConfig;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where a node finds the first controllers, by its settings.
public final class ControllerSeeds {

    private static final Logger LOG = LoggerFactory.getLogger(ControllerSeeds.class);

    private final NodeConfig config;
    private final List<ControllerAddress> bootstrap;

    /// Looks host names up.
    public ControllerSeeds(NodeConfig config) {
        this.config = config;
        this.bootstrap = othersOf(config);
    }

    public List<ControllerAddress> voters() {
        return config.voters().stream()
                .map(voter -> new ControllerAddress(voter.id(), voter.host(), voter.port()))
                .toList();
    }

    public List<ControllerAddress> otherVoters() {
        return voters().stream().filter(voter -> voter.id() != config.nodeId()).toList();
    }

    /// The servers of `controller.quorum.bootstrap.servers` that are not this node.
    public List<ControllerAddress> bootstrap() {
        return bootstrap;
    }

    /// Whether `controller.quorum.bootstrap.servers` begins with this node, or names no other.
    boolean isFirstBootstrapServer() {
        if (bootstrap.isEmpty()) {
            return true;
        }
        NodeConfig.HostPort first = config.bootstrapServers().getFirst();
        return !first.host().equals(bootstrap.getFirst().host())
                || first.port() != bootstrap.getFirst().port();
    }

    private static List<ControllerAddress> othersOf(NodeConfig config) {
        return config.bootstrapServers().stream()
                .filter(server -> !isOwnController(config, server))
                .map(server -> new ControllerAddress(ControllerAddress.UNKNOWN, server.host(), server.port()))
                .toList();
    }

    private static boolean isOwnController(NodeConfig config, NodeConfig.HostPort server) {
        boolean ownPort = config.listeners().stream()
                .anyMatch(own -> config.isControllerListener(own.listenerName()) && own.port() == server.port());
        if (!ownPort) {
            return false;
        }
        try {
            for (InetAddress address : InetAddress.getAllByName(server.host())) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (UnknownHostException | SocketException e) {
            // Not known now, so not this machine's name.
            LOG.debug("Cannot resolve a bootstrap server host={}", server.host(), e);
            return false;
        }
    }
}
