package io.moldau.broker;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.config.StoredSettings;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.net.EventLoops;
import io.moldau.broker.net.NettyPeers;
import io.moldau.broker.net.PeerLimits;
import io.moldau.broker.net.PeerTls;
import io.moldau.broker.peer.PeerClients;
import io.moldau.broker.sasl.PasswordLogins;
import io.moldau.broker.sasl.TokenLogins;
import io.moldau.broker.sasl.kerberos.KerberosLogins;
import io.moldau.common.Endpoint;
import io.moldau.metadata.image.ConfigResource;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How a node reaches others, and itself: the kinds of listeners may ask for different logins and certificates.
final class NodePeers {

    private final NodeConfig config;
    private final NodeServices services;
    private final EventLoops loops;
    private final Executor background;
    private final Executor slowLogins;
    private final NodeTls tls;
    private final Supplier<Map<String, String>> overrides;
    private final PeerClients controllers;
    private final PeerClients brokers;

    /// @param background may wait for a name service
    NodePeers(
            NodeConfig config,
            NodeServices services,
            EventLoops loops,
            Executor background,
            NodeThreads threads,
            NodeTls tls,
            MetadataCache cache) {
        this.config = config;
        this.services = services;
        this.loops = loops;
        this.background = background;
        this.slowLogins = isSlow(config.logins().atControllers())
                        || isSlow(config.logins().atBrokers())
                ? threads.logins()
                : background;
        this.tls = tls;
        this.overrides = () -> StoredSettings.readable(
                ConfigResource.Type.BROKER, cache.image().configs().overrides(ConfigResource.broker(config.nodeId())));
        this.controllers =
                peers(tls.of(config.controllerListener()), config.logins().atControllers());
        this.brokers = peers(
                tls.ofBrokers(config),
                config.logins().atBrokers(),
                PeerLimits.ofBrokers(services.memory().directBytes()));
    }

    /// By the controllers' listeners.
    PeerClients controllers() {
        return controllers;
    }

    /// By the listeners that brokers have for each other.
    PeerClients brokers() {
        return brokers;
    }

    /// Reaches one of this node's own listeners as clients do.
    PeerClients toItself(Endpoint listener) {
        return peers(
                tls.toItself(listener),
                listener.listenerName().equals(config.interBrokerListener())
                        ? config.logins().atBrokers()
                        : null);
    }

    private PeerClients peers(@Nullable PeerTls security, @Nullable PeerCredentials login) {
        return peers(security, login, PeerLimits.DEFAULTS);
    }

    private PeerClients peers(@Nullable PeerTls security, @Nullable PeerCredentials login, PeerLimits limits) {
        return new NettyPeers(loops, background, "moldau-" + config.nodeId(), limits, security)
                .loggingInBy(
                        switch (login) {
                            case null -> null;
                            case PeerCredentials.Password password -> new PasswordLogins(password, services.random());
                            case PeerCredentials.Kerberos kerberos ->
                                new KerberosLogins(kerberos, overrides, services.time(), services.random());
                            case PeerCredentials.Bearer bearer ->
                                new TokenLogins(
                                        bearer, TokenSources.of(bearer.origin(), services.time()), services.time());
                        },
                        isSlow(login) ? slowLogins : background);
    }

    /// Whether it takes somebody beyond the two nodes.
    private static boolean isSlow(@Nullable PeerCredentials login) {
        return login instanceof PeerCredentials.Kerberos || login instanceof PeerCredentials.Bearer;
    }
}
