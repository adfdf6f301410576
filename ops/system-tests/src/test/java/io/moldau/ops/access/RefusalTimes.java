package io.moldau.ops.access;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.sasl.PasswordLogins;
import io.moldau.broker.sasl.PeerExchange;
import io.moldau.ops.AdministeredNode;
import io.moldau.wire.message.RequestHeaderData;
import io.moldau.wire.message.SaslAuthenticateRequestData;
import io.moldau.wire.message.SaslAuthenticateResponseData;
import io.moldau.wire.message.SaslHandshakeRequestData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.Message;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/// How long a node takes to refuse a wrong password of a user whom there is, and one of a user whom there is not: the
/// medians, by mechanism, over pairs that come one behind the other in random order. Each guess comes from an address
/// of its own, so that none waits for others.
///
/// Argument: how many pairs for each.
public final class RefusalTimes {

    private static final int USERS = 100;
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    private final AdministeredNode node;
    private final Random random = new Random(1);
    private int addresses;
    private int strangers;

    private RefusalTimes(AdministeredNode node) {
        this.node = node;
    }

    private static String known(int index) {
        return String.format("user%06d", index % USERS);
    }

    public static void main(String[] arguments) throws Exception {
        int pairs = Integer.parseInt(arguments[0]);
        var plain = new StringBuilder(LOGIN);
        var scram = new StringBuilder();
        for (int i = 0; i < USERS; i++) {
            plain.append(" user_").append(known(i)).append("=\"right\"");
            for (String mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512")) {
                scram.append(scram.isEmpty() ? "" : ";")
                        .append(mechanism)
                        .append("=[name=")
                        .append(known(i))
                        .append(",password=right]");
            }
        }
        Map<String, String> settings = new HashMap<>();
        settings.put("node.id", "1");
        settings.put("log.dirs", Files.createTempDirectory("refusal-times").toString());
        settings.put("listeners", "SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0");
        settings.put("inter.broker.listener.name", "PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        settings.put("listener.name.sasl_plaintext.plain.sasl.jaas.config", plain + ";");
        settings.put("moldau.initial.scram.users", scram.toString());
        settings.put("connection.failed.authentication.delay.ms", "0");
        settings.put("admin.listener", "http://127.0.0.1:0");
        try (var node = AdministeredNode.start(NodeConfig.fromProperties(settings), NodeServices.real(), "measured")) {
            node.node().awaitReady(Duration.ofSeconds(60));
            var times = new RefusalTimes(node);
            for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "Basic")) {
                times.measure(mechanism, 200); // until the code is compiled
                times.measure(mechanism, pairs);
            }
        }
    }

    private void measure(String mechanism, int pairs) throws Exception {
        long[] known = new long[pairs];
        long[] unknown = new long[pairs];
        for (int i = 0; i < pairs; i++) {
            String stranger = String.format("none%06d", strangers++);
            boolean knownFirst = random.nextBoolean();
            long first = refusal(mechanism, knownFirst ? known(i) : stranger);
            long second = refusal(mechanism, knownFirst ? stranger : known(i));
            known[i] = knownFirst ? first : second;
            unknown[i] = knownFirst ? second : first;
        }
        Arrays.sort(known);
        Arrays.sort(unknown);
        System.out.printf(
                "%s pairs=%d microseconds: known p25=%d median=%d p75=%d, unknown p25=%d median=%d p75=%d%n",
                mechanism,
                pairs,
                known[pairs / 4] / 1000,
                known[pairs / 2] / 1000,
                known[pairs * 3 / 4] / 1000,
                unknown[pairs / 4] / 1000,
                unknown[pairs / 2] / 1000,
                unknown[pairs * 3 / 4] / 1000);
    }

    private Socket connect(int port) throws IOException {
        int next = ++addresses;
        var socket = new Socket();
        socket.setTcpNoDelay(true);
        socket.bind(new InetSocketAddress(
                InetAddress.getByAddress(new byte[] {127, 1, (byte) (next >> 8), (byte) next}), 0));
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        return socket;
    }

    /// Nanoseconds that the node needs, without what the client hashes.
    private long refusal(String mechanism, String user) throws Exception {
        if (mechanism.equals("Basic")) {
            return http(user);
        }
        int port = node.node().listeners().stream()
                .filter(it -> it.listenerName().equals("SASL_PLAINTEXT"))
                .findFirst()
                .orElseThrow()
                .port();
        try (Socket socket = connect(port)) {
            ask(socket, ApiKey.SASL_HANDSHAKE, new SaslHandshakeRequestData().setMechanism(mechanism));
            PeerExchange client =
                    new PasswordLogins(new PeerCredentials.Password(mechanism, user, "wrong"), random).begin("");
            byte[] said = {};
            long nanos = 0;
            while (true) {
                byte[] message = client.next(said);
                long begun = System.nanoTime();
                byte[] frame =
                        ask(socket, ApiKey.SASL_AUTHENTICATE, new SaslAuthenticateRequestData().setAuthBytes(message));
                nanos += System.nanoTime() - begun;
                var in = new ByteBufferReadable(ByteBuffer.wrap(frame, Integer.BYTES, frame.length - Integer.BYTES)
                        .slice());
                var answer = new SaslAuthenticateResponseData();
                answer.read(in, (short) 1);
                if (answer.errorCode() != 0) {
                    return nanos;
                }
                said = answer.authBytes();
            }
        }
    }

    private static byte[] ask(Socket socket, ApiKey api, Message body) throws IOException {
        short version = 1;
        var out = new ByteBufferWritable(256);
        new RequestHeaderData()
                .setRequestApiKey(api.id())
                .setRequestApiVersion(version)
                .setClientId("measures")
                .write(out, api.requestHeaderVersion(version));
        body.write(out, version);
        ByteBuffer written = out.toByteBuffer();
        byte[] frame = new byte[Integer.BYTES + written.remaining()];
        ByteBuffer.wrap(frame).putInt(written.remaining()).put(written);
        socket.getOutputStream().write(frame);
        var in = new DataInputStream(socket.getInputStream());
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        return answer;
    }

    private long http(String user) throws IOException {
        URI uri = URI.create(Objects.requireNonNull(node.adminUrl()));
        String basic = Base64.getEncoder().encodeToString((user + ":wrong").getBytes(StandardCharsets.UTF_8));
        byte[] request =
                ("GET /api/v1/cluster HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Basic " + basic
                                + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII);
        try (Socket socket = connect(uri.getPort())) {
            long begun = System.nanoTime();
            socket.getOutputStream().write(request);
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            long nanos = System.nanoTime() - begun;
            if (!answer.startsWith("HTTP/1.1 401")) {
                throw new IllegalStateException(answer);
            }
            return nanos;
        }
    }
}
