package io.moldau.broker.controller;

import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.lifecycle.StartException;
import io.moldau.common.Endpoint;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where a node finds the first controllers, by its settings.
public final class ControllerSeeds {

    private static final Logger LOG = LoggerFactory.getLogger(ControllerSeeds.class);

    private final NodeConfig config;
    private final List<ControllerAddress> bootstrap;
    private final List<ControllerAddress> stored;

    /// For a node that has stored no addresses.
    public ControllerSeeds(NodeConfig config) {
        this(config, List.of());
    }

    /// Looks host names up.
    ///
    /// @param stored see [StoredControllers]
    /// @throws StartException if the node is to join a cluster, and names no other node
    public ControllerSeeds(NodeConfig config, List<ControllerAddress> stored) {
        this.config = config;
        this.bootstrap = othersOf(config);
        this.stored = List.copyOf(stored);
        if (config.get(MoldauKeys.JOIN_ONLY) && bootstrap.isEmpty()) {
            throw new StartException("This node is to join a cluster, but the address that it names is its own"
                    + " controller listener. Give a second node on this machine an id and ports of its own, for"
                    + " example with --id 2.");
        }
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

    /// Those of [#bootstrap], then the other controllers that the node knew in its last run.
    public List<ControllerAddress> bootstrapAndStored() {
        return Stream.concat(bootstrap.stream(), stored.stream()).toList();
    }

    /// Whether `controller.quorum.bootstrap.servers` begins with this node, or names no other; never for a node that
    /// only joins.
    boolean isFirstBootstrapServer() {
        if (config.get(MoldauKeys.JOIN_ONLY)) {
            return false;
        }
        if (bootstrap.isEmpty()) {
            return true;
        }
        NodeConfig.HostPort first = config.bootstrapServers().getFirst();
        return !first.host().equals(bootstrap.getFirst().host())
                || first.port() != bootstrap.getFirst().port();
    }

    /// A founder may be listed by an address of this machine that it does not listen on. If it is listed by one that
    /// it does, the others are other nodes.
    private static List<ControllerAddress> othersOf(NodeConfig config) {
        List<NodeConfig.HostPort> servers = config.bootstrapServers();
        boolean byListener = config.get(MoldauKeys.JOIN_ONLY)
                || servers.stream().anyMatch(server -> isOwnController(config, server, /* byListener= */ true));
        return servers.stream()
                .filter(server -> !isOwnController(config, server, byListener))
                .map(server -> new ControllerAddress(ControllerAddress.UNKNOWN, server.host(), server.port()))
                .toList();
    }

    private static boolean isOwnController(NodeConfig config, NodeConfig.HostPort server, boolean byListener) {
        boolean ownPort = config.listeners().stream()
                .anyMatch(own -> config.isControllerListener(own.listenerName()) && own.port() == server.port());
        if (!ownPort) {
            return false;
        }
        try {
            for (InetAddress address : InetAddress.getAllByName(server.host())) {
                if ((address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null)
                        && (!byListener || listensOn(config, address))) {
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

    /// Several nodes of one machine may have the same port on different addresses.
    private static boolean listensOn(NodeConfig config, InetAddress address) throws UnknownHostException {
        for (Endpoint own : config.listeners()) {
            if (config.isControllerListener(own.listenerName())) {
                InetAddress bound = own.host().isEmpty() ? address : InetAddress.getByName(own.host());
                if (bound.isAnyLocalAddress() || bound.equals(address)) {
                    return true;
                }
            }
        }
        return false;
    }
}
