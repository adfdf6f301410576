package io.moldau.broker.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.tls.TestAuthority;
import io.moldau.testing.Seeds;
import io.moldau.wire.protocol.ApiKey;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A listener with TLS takes whatever comes: records cut and damaged anywhere, handshakes that never end or begin
/// again, and hostile requests inside sound TLS.
class HostileTlsTest {

    /// A client's part of a handshake and its first requests.
    private static final int SOUND_BYTES = 3000;

    private static final int ROUNDS = 40;

    private static WatchedNode node;
    private static SSLContext client;

    private SplittableRandom random = new SplittableRandom(0);
    private HostileContents contents = new HostileContents(random, List.of());

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        var authority = new TestAuthority("CN=authority");
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", authority.certificate());
        var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        client = SSLContext.getInstance("TLS");
        client.init(null, managers.getTrustManagers(), null);
        node = WatchedNode.start(
                directory.resolve("data"),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name",
                "PLAINTEXT",
                "ssl.keystore.location",
                authority
                        .issue("CN=node", "127.0.0.1")
                        .store(directory.resolve("node.p12"))
                        .toString(),
                "ssl.keystore.password",
                TestAuthority.PASSWORD);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private void begin(long seed) throws IOException {
        node.createTopics();
        random = new SplittableRandom(seed);
        contents = new HostileContents(random, node.topicIds());
    }

    private static SSLSocket secured(Socket over) throws IOException {
        var socket = (SSLSocket) client.getSocketFactory().createSocket(over, "127.0.0.1", over.getPort(), true);
        socket.setSoTimeout(RawClient.ANSWER_MS);
        return socket;
    }

    private static SSLSocket connect() throws IOException {
        return secured(RawClient.connected(new Socket(), node.address("SSL"), 1));
    }

    private static void servesOthers() throws IOException {
        try (var other = new RawClient(connect())) {
            assertThat(other.send(Requests.trailer())).isTrue();
            assertThat(other.receive()).isNotNull();
        }
    }

    /// Sends what it is given, up to a point; from there on something else, and then nothing more.
    private final class Saboteur extends Socket {
        private final long soundBytes;
        private final AtomicLong sent = new AtomicLong();

        Saboteur(long soundBytes) {
            this.soundBytes = soundBytes;
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(int b) throws IOException {
                    write(new byte[] {(byte) b}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    long before = sent.getAndAdd(length);
                    int sound = (int) Math.clamp(soundBytes - before, 0, length);
                    out.write(bytes, offset, sound);
                    if (sound < length && before <= soundBytes) {
                        byte[] rest = new byte[length - sound];
                        System.arraycopy(bytes, offset + sound, rest, 0, rest.length);
                        out.write(random.nextInt(3) == 0 ? new byte[0] : contents.damaged(rest));
                        out.flush();
                        shutdownOutput();
                    }
                    if (sound < length) {
                        throw new SocketException("sabotaged");
                    }
                }
            };
        }
    }

    /// The handshake or what comes behind it breaks off, at any byte and in any way.
    @Seeds(count = 10)
    void aBrokenStreamEndsItsConnection(long seed) throws Exception {
        begin(seed);
        for (int i = 0; i < ROUNDS; i++) {
            int soundBytes = random.nextInt(random.nextBoolean() ? SOUND_BYTES : SOUND_BYTES / 5);
            String what = "seed " + seed + ", broken after " + soundBytes + " bytes";
            var saboteur = new Saboteur(soundBytes);
            RawClient.connected(saboteur, node.address("SSL"), 1);
            saboteur.setSoTimeout(RawClient.ANSWER_MS);
            try (saboteur) {
                try {
                    SSLSocket socket = secured(saboteur);
                    socket.startHandshake();
                    for (int sent = 0; sent < SOUND_BYTES; sent += Requests.trailer().length) {
                        socket.getOutputStream().write(Requests.trailer());
                    }
                } catch (SocketException | SSLException e) {
                    // That was the idea.
                }
                assertThat(saboteur.sent.get()).as(what).isGreaterThan(soundBytes);
                readToTheEnd(saboteur, what);
            }
            node.assertNothingFailed(what);
        }
        servesOthers();
        node.assertNothingIsLeft("seed " + seed);
    }

    private static void readToTheEnd(Socket socket, String what) throws IOException {
        if (socket.isClosed()) {
            return;
        }
        InputStream in = socket.getInputStream();
        try {
            while (in.read(new byte[4096]) >= 0) {
                // Until the node closes the connection.
            }
        } catch (SocketTimeoutException e) {
            throw new AssertionError("not closed: " + what, e);
        } catch (SocketException e) {
            // Closed with bytes of ours unread.
        }
    }

    /// What is no TLS at all, or begins like it.
    @Seeds(count = 50)
    void noiseEndsItsConnection(long seed) throws Exception {
        begin(seed);
        byte[] noise = new byte[random.nextInt(2000)];
        random.nextBytes(noise);
        if (noise.length > 5 && random.nextInt(4) > 0) {
            // A record's header: handshake, application data, alert, or change of cipher.
            noise[0] = (byte) random.nextInt(20, 25);
            noise[1] = 3;
            noise[2] = (byte) random.nextInt(5);
            noise[3] = (byte) random.nextInt(random.nextInt(4) == 0 ? 256 : 8);
            noise[5] = (byte) random.nextInt(25);
        }
        String what = "seed " + seed;
        try (Socket socket = RawClient.connected(new Socket(), node.address("SSL"), 1)) {
            socket.setSoTimeout(RawClient.ANSWER_MS);
            socket.getOutputStream().write(noise);
            socket.shutdownOutput();
            readToTheEnd(socket, what);
        } catch (SocketException e) {
            // The node was faster.
        }
        node.assertNothingFailed(what);
        node.assertNothingIsLeft(what);
    }

    @Seeds(count = 2)
    void hostileRequestsInsideAreAnsweredOrTheirConnectionClosed(long seed) throws Exception {
        begin(seed);
        RawClient open = new RawClient(connect());
        try {
            for (ApiKey api : ApiKey.values()) {
                if (api == ApiKey.UNREGISTER_BROKER) {
                    continue; // the broker would be gone
                }
                short version = (short) random.nextInt(api.lowestVersion(), api.highestVersion() + 1);
                byte[] body = contents.body(api, version);
                byte[] sent = random.nextInt(3) == 0 ? contents.damaged(body) : body;
                String what = HostileContents.shown(api, version, "SSL", sent);
                if (!open.exchange(api, version, sent, what, answer -> {})) {
                    open.close();
                    open = new RawClient(connect());
                }
                node.assertNothingFailed(what);
            }
        } finally {
            open.close();
        }
        node.assertNothingIsLeft("seed " + seed);
    }

    /// A handshake costs the node more than its client. With TLS 1.3 there is none but the first, only new keys.
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void nobodyMakesTheNodeShakeHandsAgain(String protocol) throws Exception {
        try (SSLSocket socket = connect()) {
            socket.setEnabledProtocols(new String[] {protocol});
            var raw = new RawClient(socket);
            assertThat(raw.send(Requests.trailer())).isTrue();
            assertThat(raw.receive()).isNotNull();
            int rounds = 0;
            try {
                for (; rounds < ROUNDS; rounds++) {
                    socket.startHandshake();
                    if (!raw.send(Requests.trailer()) || raw.receive() == null) {
                        break;
                    }
                }
            } catch (SSLException e) {
                // Refused.
            }
            if (protocol.equals("TLSv1.2")) {
                assertThat(rounds).isZero();
            }
        }
        servesOthers();
        node.assertNothingFailed("a second handshake by " + protocol);
        node.assertNothingIsLeft("a second handshake by " + protocol);
    }
}
