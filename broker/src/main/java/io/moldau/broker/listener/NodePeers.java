package io.moldau.broker.listener;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.config.StoredSettings;
import io.moldau.broker.net.EventLoops;
import io.moldau.broker.net.NettyPeers;
import io.moldau.broker.net.PeerLimits;
import io.moldau.broker.net.PeerTls;
import io.moldau.broker.peer.PeerClients;
import io.moldau.broker.sasl.PasswordLogins;
import io.moldau.broker.sasl.TokenLogins;
import io.moldau.broker.sasl.kerberos.KerberosLogins;
import io.moldau.broker.task.NodeThreads;
import io.moldau.common.Endpoint;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// How a node reaches others, and itself: the kinds of listeners may ask for different logins and certificates.
public final class NodePeers {

    private final NodeConfig config;
    private final Time time;
    private final RandomGenerator random;
    private final EventLoops loops;
    private final Executor background;
    private final Executor slowLogins;
    private final NodeTls tls;
    private final Supplier<Map<String, String>> overrides;
    private final PeerClients controllers;
    private final PeerClients brokers;

    /// @param directBytes how much direct memory the process may use
    public NodePeers(
            NodeConfig config,
            Time time,
            RandomGenerator random,
            long directBytes,
            EventLoops loops,
            NodeThreads threads,
            NodeTls tls,
            Supplier<MetadataImage> image) {
        this.config = config;
        this.time = time;
        this.random = random;
        this.loops = loops;
        this.background = threads.background();
        this.slowLogins = isSlow(config.logins().atControllers())
                        || isSlow(config.logins().atBrokers())
                ? threads.logins()
                : background;
        this.tls = tls;
        this.overrides = () -> StoredSettings.readable(
                ConfigResource.Type.BROKER, image.get().configs().overrides(ConfigResource.broker(config.nodeId())));
        this.controllers = peers(
                        tls.of(config.controllerListener()), config.logins().atControllers())
                .negotiating();
        this.brokers = peers(tls.ofBrokers(config), config.logins().atBrokers(), PeerLimits.ofBrokers(directBytes))
                .negotiating();
    }

    /// By the controllers' listeners.
    public PeerClients controllers() {
        return controllers;
    }

    /// By the listeners that brokers have for each other.
    public PeerClients brokers() {
        return brokers;
    }

    /// Reaches one of this node's own listeners as clients do.
    public PeerClients toItself(Endpoint listener) {
        return peers(
                tls.toItself(listener),
                listener.listenerName().equals(config.interBrokerListener())
                        ? config.logins().atBrokers()
                        : null);
    }

    private NettyPeers peers(@Nullable PeerTls security, @Nullable PeerCredentials login) {
        return peers(security, login, PeerLimits.DEFAULTS);
    }

    private NettyPeers peers(@Nullable PeerTls security, @Nullable PeerCredentials login, PeerLimits limits) {
        return new NettyPeers(loops, background, "moldau-" + config.nodeId(), limits, security)
                .loggingInBy(
                        switch (login) {
                            case null -> null;
                            case PeerCredentials.Password password -> new PasswordLogins(password, random);
                            case PeerCredentials.Kerberos kerberos ->
                                new KerberosLogins(kerberos, overrides, time, random);
                            case PeerCredentials.Bearer bearer ->
                                new TokenLogins(bearer, TokenSources.of(bearer.origin(), time), time);
                        },
                        isSlow(login) ? slowLogins : background);
    }

    /// Whether it takes somebody beyond the two nodes.
    private static boolean isSlow(@Nullable PeerCredentials login) {
        return login instanceof PeerCredentials.Kerberos || login instanceof PeerCredentials.Bearer;
    }
}
