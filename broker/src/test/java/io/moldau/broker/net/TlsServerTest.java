package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.ListenerSettings;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.peer.PeerClient;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.broker.peer.Reachability;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.tls.StoreReader;
import io.moldau.broker.tls.TestAuthority;
import io.moldau.common.config.ConfigException;
import io.moldau.common.time.SystemTime;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.HeartbeatRequestData;
import io.moldau.wire.message.HeartbeatResponseData;
import io.moldau.wire.netty.ByteBufRecords;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.FileRecords;
import io.moldau.wire.protocol.RecordBytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server with TLS, by OpenSSL and by the JVM, and clients with real sockets.
class TlsServerTest {

    private static final short HEARTBEAT_VERSION = 4;
    private static final short FETCH_VERSION = 17;
    private static final TestAuthority AUTHORITY = new TestAuthority("CN=authority");
    private static final TestAuthority.Identity NODE = AUTHORITY.issue("CN=node,O=Moldau", "localhost", "127.0.0.1");

    private final EventLoops loops = new EventLoops(2, new SystemTime());
    private final ExecutorService readers = Executors.newSingleThreadExecutor();
    private final BlockingQueue<String> principals = new LinkedBlockingQueue<>();
    private final BlockingQueue<RequestMetrics.Closed> dropped = new LinkedBlockingQueue<>();
    private final List<AutoCloseable> closings = new ArrayList<>();
    private final List<RecordBytes> answer = new ArrayList<>();
    private final NettyServer server = server();

    @TempDir
    private Path directory;

    private NettyServer server() {
        RequestMetrics metrics = new RequestMetrics() {
            @Override
            public void connectionDropped(String listener, Closed cause) {
                dropped.add(cause);
            }
        };
        RequestRouter router = RequestRouter.builder()
                .metrics(metrics)
                .on(ApiKey.HEARTBEAT, HeartbeatRequestData.class, (context, request) -> {
                    principals.add(context.principal() + " " + request.groupId().length());
                    context.respond(new HeartbeatResponseData());
                })
                .on(ApiKey.FETCH, FetchRequestData.class, (context, request) -> {
                    var response = new FetchResponseData();
                    var topic = new FetchResponseData.FetchableTopicResponse();
                    answer.forEach(records ->
                            topic.partitions().add(new FetchResponseData.PartitionData().setRecords(records)));
                    response.responses().add(topic);
                    context.respond(response);
                })
                .build();
        return new NettyServer(NetworkConfig.DEFAULTS, loops, router, metrics);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable closing : closings.reversed()) {
            closing.close();
        }
        server.close();
        loops.close();
        readers.shutdown();
    }

    private TlsContexts tls(boolean openSsl, TestAuthority.Identity identity, String... more) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listeners", "SSL://localhost:0,CONTROLLER://localhost:0",
                "inter.broker.listener.name", "SSL",
                "ssl.keystore.type", "PEM",
                "ssl.keystore.key", identity.keyPem(),
                "ssl.keystore.certificate.chain", identity.chainPem(),
                "ssl.truststore.type", "PEM",
                "ssl.truststore.certificates", AUTHORITY.pem()));
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        ListenerSettings listener = NodeConfig.fromProperties(settings).listener("SSL");
        TlsContexts tls = new TlsContexts(listener, false, readers, openSsl);
        tls.use(listener, StoreReader.read(listener, true));
        closings.add(tls);
        return tls;
    }

    private InetSocketAddress listen(TlsContexts tls) throws IOException {
        return server.bind(new ListenerConfig("SSL", "SSL", "127.0.0.1", 0, tls));
    }

    private static SSLContext client(TestAuthority trusted, TestAuthority.@Nullable Identity own) throws Exception {
        KeyStore trust = KeyStore.getInstance("PKCS12");
        trust.load(null, null);
        trust.setCertificateEntry("authority", trusted.certificate());
        TrustManagerFactory trustManagers = TrustManagerFactory.getInstance("PKIX");
        trustManagers.init(trust);
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        if (own != null) {
            keys.setKeyEntry("own", own.key(), new char[0], own.chain().toArray(Certificate[]::new));
        }
        KeyManagerFactory keyManagers = KeyManagerFactory.getInstance("SunX509");
        keyManagers.init(keys, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keyManagers.getKeyManagers(), trustManagers.getTrustManagers(), null);
        return context;
    }

    private static SSLSocket connect(SSLContext context, InetSocketAddress address, String... protocols)
            throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(address.getAddress(), address.getPort());
        socket.setSoTimeout(20_000);
        if (protocols.length > 0) {
            socket.setEnabledProtocols(protocols);
        }
        return socket;
    }

    private static void heartbeat(Socket socket, String group) throws IOException {
        byte[] request =
                Frames.request(ApiKey.HEARTBEAT, HEARTBEAT_VERSION, 5, new HeartbeatRequestData().setGroupId(group));
        socket.getOutputStream().write(request);
        var in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        assertThat(ByteBuffer.wrap(frame).getInt()).isEqualTo(5);
    }

    private String principal() throws InterruptedException {
        String next = principals.poll(20, TimeUnit.SECONDS);
        return next == null ? "none" : next.substring(0, next.lastIndexOf(' '));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCertificateSaysWhoTheClientIs(boolean openSsl) throws Exception {
        InetSocketAddress address = listen(tls(
                openSsl,
                NODE,
                "ssl.client.auth",
                "requested",
                "ssl.principal.mapping.rules",
                "RULE:^CN=(.*),O=Clients$/$1/U,DEFAULT"));
        for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
            try (SSLSocket socket = connect(client(AUTHORITY, null), address, protocol)) {
                heartbeat(socket, "g");
                assertThat(principal()).isEqualTo("User:ANONYMOUS");
                assertThat(socket.getSession().getProtocol()).isEqualTo(protocol);
            }
            try (SSLSocket socket =
                    connect(client(AUTHORITY, AUTHORITY.issue("CN=ann,O=Clients")), address, protocol)) {
                heartbeat(socket, "g");
                assertThat(principal()).isEqualTo("User:ANN");
            }
            try (SSLSocket socket =
                    connect(client(AUTHORITY, AUTHORITY.issue("CN=bob, OU=x, O=Others")), address, protocol)) {
                heartbeat(socket, "g");
                assertThat(principal()).isEqualTo("User:CN=bob,OU=x,O=Others");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void badHandshakesEndTheConnectionAndNothingElse(boolean openSsl) throws Exception {
        InetSocketAddress address = listen(
                tls(openSsl, NODE, "ssl.client.auth", "required", "ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/"));
        TestAuthority stranger = new TestAuthority("CN=stranger");
        TestAuthority.Identity good = AUTHORITY.issue("CN=good");

        assertRefused(connect(client(AUTHORITY, null), address)); // no certificate
        assertRefused(connect(client(AUTHORITY, stranger.issue("CN=x")), address)); // of another authority
        assertRefused(connect(
                client(AUTHORITY, AUTHORITY.issue("CN=x", Instant.now().minusSeconds(9))), address));
        assertRefused(connect(client(AUTHORITY, AUTHORITY.issue("O=x")), address)); // of nobody by the rules
        assertRefused(connect(client(stranger, good), address)); // the client does not trust this node
        try (Socket plaintext = new Socket(address.getAddress(), address.getPort())) {
            plaintext.setSoTimeout(20_000);
            assertThatThrownBy(() -> heartbeat(plaintext, "g")).isInstanceOf(IOException.class);
        }
        assertThat(dropped.poll(20, TimeUnit.SECONDS)).isEqualTo(RequestMetrics.Closed.TLS);
        assertThat(principals).isEmpty();
        try (SSLSocket socket = connect(client(AUTHORITY, good), address)) {
            heartbeat(socket, "g");
            assertThat(principal()).isEqualTo("User:good");
        }
        // Somebody who only looks whether the port is open has done nothing wrong.
        new Socket(address.getAddress(), address.getPort()).close();
        try (SSLSocket socket = connect(client(AUTHORITY, good), address)) {
            heartbeat(socket, "g");
        }
        assertThat(dropped).isEmpty();
    }

    private void assertRefused(SSLSocket socket) throws InterruptedException {
        try (socket) {
            assertThatThrownBy(() -> heartbeat(socket, "g")).isInstanceOf(IOException.class);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        assertThat(dropped.poll(20, TimeUnit.SECONDS)).isEqualTo(RequestMetrics.Closed.TLS);
    }

    /// Records in a file of the test's, counting who holds them.
    private record InFile(FileChannel channel, long position, int sizeInBytes, AtomicInteger held)
            implements FileRecords {

        @Override
        public FileRecords retain() {
            held.incrementAndGet();
            return this;
        }

        @Override
        public void release() {
            held.decrementAndGet();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largeRequestsAndAnswersArriveWhole(boolean openSsl) throws Exception {
        byte[] bytes = new byte[12_000_000];
        new Random(7).nextBytes(bytes);
        Path file = Files.write(directory.resolve("records"), bytes);
        TlsContexts tls = tls(openSsl, NODE);
        InetSocketAddress address = listen(tls);
        AtomicInteger held = new AtomicInteger(4);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            int[][] regions = {{5, 9_000_000}, {100, 800}, {11_000_000, 200_000}, {4, 100_000}};
            for (int[] region : regions) {
                answer.add(new InFile(channel, region[0], region[1], held));
            }
            answer.add(2, new ByteBufRecords(loops.allocator().directBuffer().writeBytes(bytes, 0, 3_000_000)));
            PeerClient peer = new NettyPeers(loops, Runnable::run, "test", PeerLimits.DEFAULTS, tls)
                    .connect("localhost", address.getPort(), "test");
            closings.add(peer);
            // The JVM's cipher takes seconds of processor time for this without the optimising compiler.
            try (PeerResponse response =
                    peer.send(FETCH_VERSION, new FetchRequestData(), 240_000).join()) {
                var partitions = response.as(FetchResponseData.class)
                        .responses()
                        .getFirst()
                        .partitions();
                assertThat(partitions).hasSize(5);
                assertRecords(partitions.get(0).records(), bytes, 5, 9_000_000);
                assertRecords(partitions.get(1).records(), bytes, 100, 800);
                assertRecords(partitions.get(2).records(), bytes, 0, 3_000_000);
                assertRecords(partitions.get(3).records(), bytes, 11_000_000, 200_000);
                assertRecords(partitions.get(4).records(), bytes, 4, 100_000);
            }
            assertThat(held).hasValue(0);
        }
        SSLContext client = client(AUTHORITY, null);
        try (SSLSocket socket = connect(client, address)) {
            for (int length : new int[] {30_000, 1, 16_384, 100, 32_000}) {
                heartbeat(socket, "x".repeat(length));
                assertThat(principals.poll(20, TimeUnit.SECONDS)).endsWith(" " + length);
            }
        }
    }

    private static void assertRecords(@Nullable RecordBytes records, byte[] bytes, int from, int length) {
        assertThat(records).isInstanceOf(BufferRecords.class);
        ByteBuffer expected = ByteBuffer.wrap(bytes, from, length);
        assertThat(((BufferRecords) records).buffer().equals(expected)).isTrue();
    }

    /// A reader that stops reading and goes away holds neither memory nor files.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAnswerThatNobodyTakesIsGivenUp(boolean openSsl) throws Exception {
        Path file = Files.write(directory.resolve("records"), new byte[30_000_000]);
        AtomicInteger held = new AtomicInteger(1);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            answer.add(new InFile(channel, 0, 30_000_000, held));
            SSLSocket socket = connect(client(AUTHORITY, null), listen(tls(openSsl, NODE)));
            socket.getOutputStream().write(Frames.request(ApiKey.FETCH, FETCH_VERSION, 1, new FetchRequestData()));
            assertThat(socket.getInputStream().readNBytes(1000)).hasSize(1000);
            assertThat(held).hasValue(1);
            // What is encrypted and not taken is bounded, whatever the answer's size.
            assertThat(server.unsentBytes()).isLessThan(2_000_000);
            socket.close();
            Await.whileTrue(() -> held.get() > 0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodesCheckWhomTheyReach(boolean openSsl) throws Exception {
        TlsContexts elsewhere = tls(openSsl, AUTHORITY.issue("CN=node", "elsewhere.example"));
        InetSocketAddress address = listen(elsewhere);
        var peers = new NettyPeers(loops, Runnable::run, "test", PeerLimits.DEFAULTS, elsewhere);
        try (PeerClient peer = peers.connect("127.0.0.1", address.getPort(), "test")) {
            assertThatThrownBy(() -> peer.send(HEARTBEAT_VERSION, new HeartbeatRequestData(), 20_000)
                            .join())
                    .isInstanceOf(CompletionException.class)
                    .hasMessageContaining("TLS: ")
                    .hasMessageContaining("127.0.0.1");
        }
        assertThat(peers.probe("127.0.0.1", address.getPort(), 5_000).join()).isEqualTo(Reachability.ACCEPTS);
        TlsContexts careless = tls(openSsl, AUTHORITY.issue("CN=peer"), "ssl.endpoint.identification.algorithm", "");
        try (PeerClient peer = new NettyPeers(loops, Runnable::run, "test", PeerLimits.DEFAULTS, careless)
                .connect("127.0.0.1", address.getPort(), "test")) {
            peer.send(HEARTBEAT_VERSION, new HeartbeatRequestData(), 20_000)
                    .join()
                    .close();
        }
    }

    /// New certificates are for new connections; who is connected notices nothing.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @RunsIn(Part.CI)
    void aSwapDropsNobody(boolean openSsl) throws Exception {
        TlsContexts tls = tls(openSsl, NODE);
        InetSocketAddress address = listen(tls);
        SSLContext client = client(AUTHORITY, null);
        List<SSLSocket> sockets = new ArrayList<>();
        for (int i = 0; i < (Boolean.getBoolean("moldau.long") ? 10 : 3); i++) {
            SSLSocket socket = connect(client, address);
            sockets.add(socket);
            closings.add(socket);
            heartbeat(socket, "g");

            TestAuthority.Identity next = AUTHORITY.issue("CN=node " + i, "localhost");
            tls.use(settingsOf(next), StoreReader.read(settingsOf(next), true));
            try (SSLSocket fresh = connect(client, address)) {
                heartbeat(fresh, "g");
                assertThat(Arrays.asList(fresh.getSession().getPeerCertificates())
                                .getFirst())
                        .isEqualTo(next.chain().getFirst());
            }
            for (SSLSocket old : sockets) {
                heartbeat(old, "g");
            }
        }
        assertThat(dropped).isEmpty();
    }

    private static ListenerSettings settingsOf(TestAuthority.Identity identity) {
        return NodeConfig.fromProperties(Map.of(
                        "listeners", "SSL://localhost:0,CONTROLLER://localhost:0",
                        "inter.broker.listener.name", "SSL",
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.key", identity.keyPem(),
                        "ssl.keystore.certificate.chain", identity.chainPem()))
                .listener("SSL");
    }

    @Test
    void theCipherListLimitsTls13() throws Exception {
        InetSocketAddress address = listen(
                tls(true, NODE, "ssl.cipher.suites", "TLS_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"));
        for (String other : List.of("TLS_AES_128_GCM_SHA256", "TLS_CHACHA20_POLY1305_SHA256")) {
            SSLSocket socket = connect(client(AUTHORITY, null), address, "TLSv1.3");
            socket.setEnabledCipherSuites(new String[] {other});
            assertRefused(socket);
        }
        try (SSLSocket socket = connect(client(AUTHORITY, null), address)) {
            heartbeat(socket, "g");
            assertThat(socket.getSession().getCipherSuite()).isEqualTo("TLS_AES_256_GCM_SHA384");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCipherListWithoutTls13TurnsItOff(boolean openSsl) throws Exception {
        String only = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
        try (SSLSocket socket =
                connect(client(AUTHORITY, null), listen(tls(openSsl, NODE, "ssl.cipher.suites", only)))) {
            heartbeat(socket, "g");
            assertThat(socket.getSession().getCipherSuite()).isEqualTo(only);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "RSASSA-PSS", "secp384r1", "secp521r1", "Ed25519", "Ed448"})
    @RunsIn(Part.CI)
    void everyKeyTypeIsServedAndAccepted(String type) throws Exception {
        TestAuthority.Identity identity = AUTHORITY.issueWithKey(type, "CN=" + type, "localhost", "127.0.0.1");
        InetSocketAddress address = listen(tls(true, identity));
        try (SSLSocket socket = connect(client(AUTHORITY, null), address)) {
            heartbeat(socket, "g");
            assertThat(principal()).isEqualTo("User:ANONYMOUS");
        }

        // A node with an ordinary key reaches it too, at the second attempt at the latest.
        PeerClient peer = new NettyPeers(loops, Runnable::run, "test", PeerLimits.DEFAULTS, tls(true, NODE))
                .connect("localhost", address.getPort(), "test");
        closings.add(peer);
        peer.send(HEARTBEAT_VERSION, new HeartbeatRequestData(), 20_000)
                .exceptionallyCompose(_ -> peer.send(HEARTBEAT_VERSION, new HeartbeatRequestData(), 20_000))
                .join()
                .close();
        principals.clear();

        InetSocketAddress strict = server.bind(
                new ListenerConfig("STRICT", "SSL", "127.0.0.1", 0, tls(true, NODE, "ssl.client.auth", "required")));
        try (SSLSocket socket = connect(client(AUTHORITY, identity), strict)) {
            heartbeat(socket, "g");
            assertThat(principal()).isEqualTo("User:CN=" + type);
        }
    }

    @Test
    void settingsThatAllowNoHandshakeAreRefused() {
        assertThatThrownBy(() -> tls(true, NODE, "ssl.cipher.suites", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("no client could connect", "ssl.cipher.suites");
    }

    @Test
    void anEngineThatIsChosenAndCannotKeepTheSettingsIsRefused() {
        assertThatThrownBy(() -> tls(
                        true,
                        NODE,
                        "listener.name.ssl.moldau.ssl.engine",
                        "openssl",
                        "ssl.cipher.suites",
                        "TLS_AES_256_GCM_SHA384"))
                .hasMessageContainingAll("moldau.ssl.engine=openssl", "ssl.cipher.suites");
    }
}
