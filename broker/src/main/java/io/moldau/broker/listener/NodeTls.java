package io.moldau.broker.listener;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.StoredSettings;
import io.moldau.broker.net.PeerTls;
import io.moldau.broker.net.TlsContexts;
import io.moldau.broker.tls.ListenerCertificates;
import io.moldau.broker.tls.TlsListener;
import io.moldau.common.Endpoint;
import io.moldau.common.FaultHandler;
import io.moldau.common.config.ConfigException;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// TLS of a node's listeners: certificates are read at the start, and anew whenever their files or settings change. A
/// node without TLS has none of this, nor the thread that looks at the files.
public final class NodeTls implements MetadataPublisher, AutoCloseable {

    /// A file must look the same twice before it is read, so twice this is how old it is then.
    private static final long LOOK_INTERVAL_MS = 1_000;

    private record Secured(TlsContexts contexts, ListenerCertificates certificates) {}

    private final int nodeId;
    private final FaultHandler faults;
    private final Map<String, Secured> listeners = new LinkedHashMap<>();
    private final @Nullable ScheduledExecutorService watch;

    /// This broker's dynamic settings as of the last image. The loader's.
    private Map<String, String> overrides = Map.of();

    /// Reads keys and certificates.
    ///
    /// @param readers threads that may wait for a disk, for answers to connections with TLS
    /// @throws ConfigException with what is wrong with one of them
    public NodeTls(NodeConfig config, Time time, Executor readers, FaultHandler faults) {
        this.nodeId = config.nodeId();
        this.faults = faults;
        try {
            for (TlsListener listener : TlsListener.of(config)) {
                TlsContexts contexts = new TlsContexts(listener, readers);
                listeners.put(
                        listener.settings().name(),
                        new Secured(
                                contexts,
                                new ListenerCertificates(listener.settings(), listener.accepts(), contexts, time)));
            }
        } catch (ConfigException e) {
            listeners.values().forEach(secured -> secured.contexts().close());
            throw e;
        }
        this.watch = listeners.isEmpty()
                ? null
                : Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform()
                        .name("moldau-certificates")
                        .daemon(true)
                        .factory());
        if (watch != null) {
            watch.scheduleWithFixedDelay(
                    guarded(() ->
                            listeners.values().forEach(it -> it.certificates().look())),
                    LOOK_INTERVAL_MS,
                    LOOK_INTERVAL_MS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                faults.handle("check of the certificates", e);
            }
        };
    }

    /// Null for a listener without TLS.
    @Nullable
    TlsContexts of(Endpoint listener) {
        Secured secured = listeners.get(listener.listenerName());
        return secured == null ? null : secured.contexts();
    }

    /// For connections among brokers; null if those are not encrypted, or this node is no broker.
    @Nullable
    TlsContexts ofBrokers(NodeConfig config) {
        String name = config.interBrokerListener();
        Secured secured = name == null ? null : listeners.get(name);
        return secured == null ? null : secured.contexts();
    }

    /// For a look whether clients reach this node; null for a listener without TLS.
    @Nullable
    PeerTls toItself(Endpoint listener) {
        TlsContexts contexts = of(listener);
        return contexts == null ? null : contexts::connectToItself;
    }

    /// Why this node could not go by dynamic settings; null if it could. Reads the files they name.
    ///
    /// @param next all that it would have
    @Nullable
    public String reasonAgainst(Map<String, String> next) {
        return listeners.values().stream()
                .map(secured -> secured.certificates().reasonAgainst(next))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /// Certificates in use, by listener.
    public List<ListenerCertificates.State> states() {
        return listeners.values().stream().map(it -> it.certificates().state()).toList();
    }

    @Override
    public String name() {
        return "settings of TLS";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        if (watch == null) {
            return;
        }
        Map<String, String> now = newImage.configs().overrides(ConfigResource.broker(nodeId));
        if (!now.equals(overrides)) {
            overrides = now;
            watch.execute(guarded(() -> listeners
                    .values()
                    .forEach(
                            it -> it.certificates().change(StoredSettings.readable(ConfigResource.Type.BROKER, now)))));
        }
    }

    /// For when nothing accepts or makes connections any more.
    @Override
    public void close() {
        if (watch != null) {
            watch.shutdownNow();
        }
        listeners.values().forEach(secured -> secured.contexts().close());
    }
}
