package io.moldau.broker.listener;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.net.ListenerConfig;
import io.moldau.broker.net.NettyServer;
import io.moldau.broker.settings.BrokerSettings;
import io.moldau.common.Endpoint;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/// The servers of a node, one for each of its roles, and where they listen. Filled while the node starts; any
/// thread may ask.
public final class NodeListeners {

    private final NodeConfig config;
    private final BrokerSettings settings;
    private final NodeTls tls;
    private final List<NettyServer> servers = new CopyOnWriteArrayList<>();
    private final List<Endpoint> bound = new CopyOnWriteArrayList<>();

    public NodeListeners(NodeConfig config, BrokerSettings settings, NodeTls tls) {
        this.config = config;
        this.settings = settings;
        this.tls = tls;
    }

    /// Takes the ports of the controller's listeners, or of all others. Nobody is accepted yet.
    public void bind(NettyServer server, boolean ofController) throws IOException {
        servers.add(server);
        for (Endpoint listener : config.listeners()) {
            if (config.isControllerListener(listener.listenerName()) == ofController) {
                int port = server.reserve(new ListenerConfig(
                                listener.listenerName(),
                                listener.securityProtocol(),
                                listener.host(),
                                listener.port(),
                                tls.of(listener),
                                settings.limits(listener.listenerName(), Map.of())))
                        .getPort();
                bound.add(new Endpoint(listener.listenerName(), listener.securityProtocol(), listener.host(), port));
            }
        }
    }

    /// As they are at any time.
    public List<NettyServer> servers() {
        return Collections.unmodifiableList(servers);
    }

    /// With the ports they got.
    public List<Endpoint> bound() {
        return List.copyOf(bound);
    }

    /// Open connections of all of them.
    public int connectionCount() {
        return servers.stream().mapToInt(NettyServer::connectionCount).sum();
    }
}
