package io.moldau.broker.net;

import io.moldau.broker.config.ListenerSettings;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.TlsKeys;
import io.moldau.broker.tls.ListenerCertificates;
import io.moldau.broker.tls.PrincipalRules;
import io.moldau.broker.tls.StoreReader;
import io.moldau.broker.tls.TlsListener;
import io.moldau.broker.tls.TlsMaterial;
import io.moldau.common.config.ConfigException;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// TLS on one listener: for the connections it accepts, and for those this node makes to the same listener of others.
/// Thread-safe. New material counts for new connections; the others keep what they began with.
///
/// [TlsEngines] chooses between OpenSSL and the JVM.
public final class TlsContexts implements ListenerCertificates.User, PeerTls, AutoCloseable {

    /// What connections begin with at a time.
    ///
    /// @param accepting null where the node has no certificate, and so accepts nothing
    /// @param connectingByJvm for peers whose key OpenSSL cannot verify; null where `connecting` is the only choice
    /// @param peersForJvm those peers, by host and port
    private record Contexts(
            @Nullable SslContext accepting,
            SslContext connecting,
            @Nullable SslContext connectingByJvm,
            Set<String> peersForJvm,
            ListenerSettings settings,
            TlsMaterial material) {

        void release() {
            if (accepting != null) {
                ReferenceCountUtil.release(accepting);
            }
            ReferenceCountUtil.release(connecting);
        }
    }

    private static final int MAX_PEERS_FOR_JVM = 1024;

    private final boolean sasl;
    private final boolean accepts;
    private final boolean openSsl;
    private final PrincipalRules rules;
    private final Executor readers;
    private @Nullable Contexts contexts;

    /// @param sasl whether clients of the listener log in by SASL, so that certificates do not say who they are
    /// @param readers threads that may wait for a disk: answers are read there that the page cache does not have
    public TlsContexts(ListenerSettings settings, boolean sasl, Executor readers) {
        this(settings, sasl, readers, OpenSsl.isAvailable());
    }

    /// @param readers as above
    public TlsContexts(TlsListener listener, Executor readers) {
        this(listener.settings(), listener.sasl(), listener.accepts(), readers, OpenSsl.isAvailable());
    }

    TlsContexts(ListenerSettings settings, boolean sasl, Executor readers, boolean openSsl) {
        this(settings, sasl, true, readers, openSsl);
    }

    private TlsContexts(ListenerSettings settings, boolean sasl, boolean accepts, Executor readers, boolean openSsl) {
        this.accepts = accepts;
        this.sasl = sasl;
        this.readers = readers;
        this.openSsl = openSsl;
        this.rules = PrincipalRules.parse(settings.get(TlsKeys.PRINCIPAL_MAPPING_RULES));
    }

    /// Whether accepted connections use the JVM's engine at the moment.
    synchronized boolean acceptsByJvm() {
        return contexts != null && contexts.accepting() instanceof JdkSslContext;
    }

    /// What would keep a node from starting that only the files and the TLS library can tell.
    public static List<String> findings(NodeConfig config) {
        List<String> findings = new ArrayList<>();
        for (TlsListener listener : TlsListener.of(config)) {
            try (var contexts = new TlsContexts(listener, Runnable::run)) {
                contexts.use(listener.settings(), StoreReader.read(listener.settings(), listener.accepts()));
            } catch (ConfigException e) {
                findings.add(String.valueOf(e.getMessage()));
            }
        }
        return findings;
    }

    @Override
    public void use(ListenerSettings settings, TlsMaterial material) {
        Contexts next = made(settings, material);
        Contexts old;
        synchronized (this) {
            old = contexts;
            contexts = next;
        }
        if (old != null) {
            old.release(); // connections that go on hold it themselves
        }
    }

    @Override
    public void check(ListenerSettings settings, TlsMaterial material) {
        made(settings, material).release();
    }

    private Contexts made(ListenerSettings settings, TlsMaterial material) {
        try {
            PrivateKey key = material.key();
            SslProvider provider = TlsEngines.choose(settings, key, false, openSsl);
            boolean mayFallBack = provider != SslProvider.JDK
                    && settings.get(MoldauKeys.SSL_ENGINE).equals("auto");
            SslContext byJvm = mayFallBack ? connecting(settings, material, SslProvider.JDK) : null;
            SslContext accepting = key == null ? null : accepting(settings, material, key);
            return new Contexts(
                    accepting,
                    connecting(settings, material, provider),
                    byJvm,
                    ConcurrentHashMap.newKeySet(),
                    settings,
                    material);
        } catch (SSLException | IllegalArgumentException e) {
            throw new ConfigException("Listener " + settings.name() + ": TLS cannot be set up by its ssl... settings: "
                    + e.getMessage() + ". Check ssl.cipher.suites, ssl.enabled.protocols and the key store.");
        }
    }

    private SslContext accepting(ListenerSettings settings, TlsMaterial material, PrivateKey key) throws SSLException {
        ClientAuth auth = clientAuth(settings);
        if (auth == ClientAuth.REQUIRE && material.trusted() == null) {
            throw new ConfigException("Configuration " + settings.nameOf(TlsKeys.CLIENT_AUTH) + "=required of listener "
                    + settings.name() + " would accept any certificate of a public certificate authority. Set"
                    + " ssl.truststore.location to a store with your own authority.");
        }
        SslProvider provider = TlsEngines.choose(settings, key, auth != ClientAuth.NONE, openSsl);
        SslContext context = common(SslContextBuilder.forServer(key, chain(material)), settings, material, provider)
                .clientAuth(auth)
                .build();
        try {
            if (accepts) {
                tryHandshakes(context, settings, material, provider);
            }
            return context;
        } catch (SSLException | RuntimeException e) {
            ReferenceCountUtil.release(context);
            throw e;
        }
    }

    /// One protocol is enough: the cipher list may leave another without a suite for this key.
    private static void tryHandshakes(
            SslContext accepting, ListenerSettings settings, TlsMaterial material, SslProvider provider)
            throws SSLException {
        SslContext client = common(SslContextBuilder.forClient(), settings, material, provider)
                .endpointIdentificationAlgorithm(null)
                .trustManager(new TrialHandshake.Pinned(material.chain().getFirst()))
                .build();
        try {
            String failure = null;
            for (String protocol : TlsEngines.protocols(settings)) {
                failure = TrialHandshake.failure(accepting, client, protocol);
                if (failure == null) {
                    return;
                }
            }
            if (failure != null) {
                throw new SSLException("no client could connect (" + failure + ")");
            }
        } finally {
            ReferenceCountUtil.release(client);
        }
    }

    private static SslContext connecting(ListenerSettings settings, TlsMaterial material, SslProvider provider)
            throws SSLException {
        boolean checked =
                !settings.get(TlsKeys.ENDPOINT_IDENTIFICATION_ALGORITHM).isEmpty();
        return connecting(settings, material, provider, checked ? "HTTPS" : null);
    }

    private static SslContext connecting(
            ListenerSettings settings, TlsMaterial material, SslProvider provider, @Nullable String names)
            throws SSLException {
        SslContextBuilder builder = common(SslContextBuilder.forClient(), settings, material, provider)
                .endpointIdentificationAlgorithm(names);
        if (material.key() != null) {
            builder.keyManager(material.key(), chain(material));
        }
        return builder.build();
    }

    private static SslContextBuilder common(
            SslContextBuilder builder, ListenerSettings settings, TlsMaterial material, SslProvider provider)
            throws SSLException {
        List<String> ciphers = settings.get(TlsKeys.CIPHER_SUITES);
        if (provider == SslProvider.JDK) {
            builder.ciphers(TlsEngines.suitesForJvm(ciphers));
        } else if (!ciphers.isEmpty()) {
            builder.ciphers(ciphers);
        }
        List<X509Certificate> trusted = material.trusted();
        if (trusted != null) {
            builder.trustManager(trusted.toArray(X509Certificate[]::new));
        }
        return builder.sslProvider(provider).protocols(TlsEngines.protocols(settings));
    }

    private static X509Certificate[] chain(TlsMaterial material) {
        return material.chain().toArray(X509Certificate[]::new);
    }

    /// Who logs in by SASL need not show a certificate because others must; as in Kafka (KIP-684).
    private ClientAuth clientAuth(ListenerSettings settings) {
        if (sasl && !settings.hasOwn(TlsKeys.CLIENT_AUTH)) {
            return ClientAuth.NONE;
        }
        return switch (settings.get(TlsKeys.CLIENT_AUTH)) {
            case "required" -> ClientAuth.REQUIRE;
            case "requested" -> ClientAuth.OPTIONAL;
            default -> ClientAuth.NONE;
        };
    }

    boolean isSasl() {
        return sasl;
    }

    Executor readers() {
        return readers;
    }

    PrincipalRules rules() {
        return rules;
    }

    /// For a connection that was accepted.
    synchronized SslHandler accept(ByteBufAllocator allocator) {
        return Objects.requireNonNull(current().accepting, "no certificate to accept connections with")
                .newHandler(allocator);
    }

    @Override
    public synchronized SslHandler connect(ByteBufAllocator allocator, String host, int port) {
        Contexts now = current();
        SslContext byJvm = now.connectingByJvm;
        if (byJvm == null) {
            return now.connecting.newHandler(allocator, host, port);
        }
        // A peer's key type shows only in a failed handshake, so the engines take turns until one succeeds.
        String peer = host + ":" + port;
        Set<String> forJvm = now.peersForJvm;
        boolean jvm = forJvm.contains(peer);
        SslHandler handler = (jvm ? byJvm : now.connecting).newHandler(allocator, host, port);
        handler.handshakeFuture().addListener(result -> {
            if (result.cause() instanceof SSLException failure && !(failure instanceof SslHandshakeTimeoutException)) {
                if (jvm) {
                    forJvm.remove(peer);
                } else if (forJvm.size() < MAX_PEERS_FOR_JVM) {
                    forJvm.add(peer);
                }
            }
        });
        return handler;
    }

    /// For a look whether clients reach this node: who is there must have this node's certificate or one of the same
    /// authority, whatever this node trusts in clients, and it must be for the name that clients come by.
    public SslHandler connectToItself(ByteBufAllocator allocator, String host, int port) {
        Contexts now;
        synchronized (this) {
            now = current();
        }
        TlsMaterial material = now.material;
        List<X509Certificate> trusted = new ArrayList<>(material.chain());
        if (material.trusted() != null) {
            trusted.addAll(material.trusted());
        }
        try {
            SslContext context = connecting(
                    now.settings,
                    new TlsMaterial(material.key(), material.chain(), trusted, material.files()),
                    TlsEngines.choose(now.settings, material.key(), false, openSsl),
                    "HTTPS");
            try {
                return context.newHandler(allocator, host, port);
            } finally {
                ReferenceCountUtil.release(context); // the connection holds it
            }
        } catch (SSLException e) {
            throw new IllegalStateException("the same material was taken before", e);
        }
    }

    private Contexts current() {
        return Objects.requireNonNull(contexts, "nothing was read yet, or this is closed");
    }

    @Override
    public void close() {
        Contexts last;
        synchronized (this) {
            last = contexts;
            contexts = null;
        }
        if (last != null) {
            last.release();
        }
    }
}
