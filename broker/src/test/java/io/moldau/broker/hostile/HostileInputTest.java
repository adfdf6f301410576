package io.moldau.broker.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.moldau.broker.controller.ControllerRequests;
import io.moldau.broker.peer.NodeApi;
import io.moldau.broker.sasl.TestTokens;
import io.moldau.common.Errors;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerOperations;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.ClusterIdentityRequest;
import io.moldau.metadata.message.FetchMetadataRequest;
import io.moldau.metadata.message.FetchSnapshotRequest;
import io.moldau.metadata.message.ForwardRequest;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.Await;
import io.moldau.testing.Seeds;
import io.moldau.wire.message.CreateDelegationTokenRequestData;
import io.moldau.wire.message.CreateDelegationTokenResponseData;
import io.moldau.wire.message.DescribeDelegationTokenRequestData;
import io.moldau.wire.message.DescribeDelegationTokenResponseData;
import io.moldau.wire.message.FindCoordinatorRequestData;
import io.moldau.wire.message.JoinGroupRequestData;
import io.moldau.wire.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import io.moldau.wire.message.JoinGroupResponseData;
import io.moldau.wire.message.SaslAuthenticateRequestData;
import io.moldau.wire.message.SaslHandshakeRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A whole node takes whatever comes to its listeners: every request is answered with an error code that the protocol
/// has, or its connection is closed; nothing fails inside, and nothing is left behind.
///
/// `-Dmoldau.seeds=100000` goes on for hours. The node is the same for all seeds, so what one did to it stays for the
/// next.
class HostileInputTest {

    private static final List<String> WORDS = new ArrayList<>(List.of(
            "n,,n=user,r=abc",
            "n,,n=alice,r=abc,tokenauth=true",
            "n,a=alice,n=alice,r=abc",
            "y,,n==2C=3D,r=x",
            "p=tls-unique,,n=alice,r=x",
            "c=biws,r=abc,p=AAAA",
            "c=biws,r=",
            ",p=",
            "\u0000alice\u0000secret",
            "\u0000\u0000",
            "n,,\u0001auth=Bearer a.b.c\u0001\u0001",
            "n,,\u0001auth=Bearer eyJhbGciOiJub25lIn0.e30.\u0001\u0001",
            "n,,\u0001auth=Bearer " + "W1tb".repeat(2000) + ".e30.\u0001\u0001",
            "=".repeat(3000),
            ",".repeat(3000)));

    /// Of tokens that are signed as they should be.
    private static final List<String> CLAIMS = List.of(
            "{}",
            "[]",
            "{\"iss\":\"us\",\"aud\":\"kafka\",\"sub\":7,\"exp\":4e9}",
            "{\"iss\":\"us\",\"aud\":\"kafka\",\"sub\":\"alice\",\"exp\":1e999,\"iat\":-1}",
            "{\"iss\":\"us\",\"aud\":\"kafka\",\"sub\":\"alice\",\"exp\":4e9,\"iat\":1,\"scope\":{\"a\":[]},\"nbf\":{}}",
            "{\"iss\":\"us\",\"aud\":\"kafka\",\"sub\":\"\\ud800\\u0000:\",\"exp\":2147483647000,\"iat\":1}",
            "{\"iss\":\"us\",\"aud\":\"kafka\",\"sub\":" + "[".repeat(9000));

    /// All but the messages between voters, some of which are never answered.
    private static final Map<Short, com.google.protobuf.Message> OF_NODES = new TreeMap<>(Map.of(
            NodeToController.FETCH_METADATA.key(), FetchMetadataRequest.getDefaultInstance(),
            NodeToController.FETCH_SNAPSHOT.key(), FetchSnapshotRequest.getDefaultInstance(),
            NodeApi.FORWARD.key(), ForwardRequest.getDefaultInstance(),
            NodeApi.CLUSTER_IDENTITY.key(), ClusterIdentityRequest.getDefaultInstance()));

    static {
        ControllerOperations.calls()
                .forEach(call -> OF_NODES.put(call.key(), (com.google.protobuf.Message) call.emptyRequest()));
    }

    private static final List<ApiKey> OF_COORDINATORS = List.of(
            ApiKey.JOIN_GROUP,
            ApiKey.JOIN_GROUP,
            ApiKey.SYNC_GROUP,
            ApiKey.HEARTBEAT,
            ApiKey.LEAVE_GROUP,
            ApiKey.CONSUMER_GROUP_HEARTBEAT,
            ApiKey.OFFSET_COMMIT,
            ApiKey.DELETE_GROUPS,
            ApiKey.INIT_PRODUCER_ID,
            ApiKey.ADD_PARTITIONS_TO_TXN,
            ApiKey.ADD_OFFSETS_TO_TXN,
            ApiKey.TXN_OFFSET_COMMIT,
            ApiKey.END_TXN);

    private static final List<String> MECHANISMS =
            List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI", "", "plain");

    /// Of each seed's requests. Fewer would mean that they do not get to where they could do harm.
    private static final int LEAST_ANSWERED = 150;

    private static WatchedNode node;

    private SplittableRandom random = new SplittableRandom(0);
    private HostileContents contents = new HostileContents(random, List.of());
    private int answered;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        var provider = new TestTokens();
        Path keys = Files.writeString(directory.resolve("keys.json"), provider.keys());
        for (String claims : CLAIMS) {
            WORDS.add("n,,\u0001auth=Bearer " + provider.signed("RS256", "rsa", claims) + "\u0001\u0001");
        }
        node = WatchedNode.start(
                directory.resolve("data"),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name",
                "PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url",
                keys.toUri().toString(),
                "sasl.oauthbearer.expected.issuer",
                "us",
                "sasl.oauthbearer.expected.audience",
                "kafka",
                "listener.name.sasl.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"secret\";",
                "moldau.initial.scram.users",
                "SCRAM-SHA-256=[name=user,password=secret]",
                "delegation.token.secret.key",
                "of the cluster",
                "connection.failed.authentication.delay.ms",
                "0",
                "group.min.session.timeout.ms",
                "1");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private void begin(long seed) throws IOException {
        node.createTopics(); // somebody may have deleted them
        random = new SplittableRandom(seed);
        contents = new HostileContents(random, node.topicIds());
    }

    /// Every API in every version.
    @Seeds(count = 2)
    void everyRequestIsAnsweredOrItsConnectionClosed(long seed) throws Exception {
        begin(seed);
        var wrong = new ArrayList<AssertionError>();
        for (ApiKey api : ApiKey.values()) {
            if (api == ApiKey.UNREGISTER_BROKER) {
                continue; // the broker would be gone, as whoever may send this wants it
            }
            for (short version = api.lowestVersion(); version <= api.highestVersion(); version++) {
                byte[] body = contents.body(api, version);
                try {
                    exchange(api, version, random.nextInt(3) == 0 ? contents.damaged(body) : body);
                } catch (AssertionError e) {
                    wrong.add(e); // the others may show more
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(answered).isGreaterThan(LEAST_ANSWERED);
        node.assertNothingIsLeft("seed " + seed);
    }

    private void exchange(ApiKey api, short version, byte[] body) throws IOException {
        String listener = List.of("CONTROLLER", "SASL", "SASL", "PLAINTEXT", "PLAINTEXT", "PLAINTEXT", "PLAINTEXT")
                .get(random.nextInt(7));
        String sent = HostileContents.shown(api, version, listener, body);
        try (var client = node.connect(listener, 1)) {
            if (listener.equals("SASL")) {
                client.logIn("alice", "secret");
            }
            client.exchange(api, version, body, sent, answer -> answered++);
        }
        node.assertNothingFailed(sent);
    }

    /// Several members and producers at once, who know each other's ids and keep to no order.
    @Seeds(count = 2)
    void coordinatorsTakeRequestsInAnyOrder(long seed) throws Exception {
        begin(seed);
        var sent = new ArrayList<Sent>();
        var clients = new ArrayList<RawClient>();
        try {
            for (int i = 0; i < 5; i++) {
                clients.add(node.connect("PLAINTEXT", 1));
            }
            for (int i = 0; i < 300; i++) {
                ApiKey api = OF_COORDINATORS.get(random.nextInt(OF_COORDINATORS.size()));
                short version = (short) random.nextInt(api.lowestVersion(), api.highestVersion() + 1);
                sent.add(new Sent(api, version));
                RawClient client = clients.get(random.nextInt(clients.size()));
                assertThat(client.send(Requests.request(api, version, i, contents.body(api, version))))
                        .isTrue();
                for (RawClient other : clients) {
                    while (other.hasAnswer()) {
                        learn(sent, other.receive());
                    }
                }
            }
            for (RawClient client : clients) {
                client.send(Requests.trailer());
                while (learn(sent, client.receive())) {
                    // Until the answer to the last request.
                }
            }
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
        node.assertNothingFailed("seed " + seed);
        node.assertNothingIsLeft("seed " + seed);
    }

    private record Sent(ApiKey api, short version) {}

    /// False at the end.
    private boolean learn(List<Sent> sent, byte @Nullable [] answer) {
        int id = ByteBuffer.wrap(Objects.requireNonNull(answer)).getInt();
        if (id == Requests.TRAILER) {
            return false;
        }
        Sent request = sent.get(id);
        Requests.check(request.api(), request.version(), answer, request.toString());
        if (request.api() == ApiKey.JOIN_GROUP) {
            var joined = new JoinGroupResponseData();
            Requests.read(joined, request.api(), request.version(), answer);
            contents.learn(joined.memberId());
        }
        return true;
    }

    /// It ended the process: no protocol was one that all members have.
    @Test
    void aMemberThatNamesAProtocolTwiceJoins() throws Exception {
        short version = 3;
        var protocol = new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[0]);
        var join = new JoinGroupRequestData()
                .setGroupId("twice")
                .setProtocolType("other")
                .setSessionTimeoutMs(6000)
                .setRebalanceTimeoutMs(6000)
                .setProtocols(List.of(protocol, protocol));
        var joined = new JoinGroupResponseData();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RawClient.ANSWER_MS);
        try (var client = node.connect("PLAINTEXT", 1)) {
            do {
                assertThat(System.nanoTime()).isLessThan(end);
                // This makes the topic that keeps groups, which takes some moments.
                client.send(Requests.request(
                        ApiKey.FIND_COORDINATOR, (short) 1, 1, new FindCoordinatorRequestData().setKey("twice")));
                assertThat(client.receive()).isNotNull();
                Await.pass(Duration.ofMillis(5));
                client.send(Requests.request(ApiKey.JOIN_GROUP, version, 1, join));
                Requests.read(joined, ApiKey.JOIN_GROUP, version, client.receive());
            } while (Errors.forCode(joined.errorCode()).retriable());
        }
        assertThat(joined.errorCode()).isZero();
        assertThat(joined.protocolName()).isEqualTo("range");
    }

    /// What later versions tell of a token's requester has no place in these.
    @ParameterizedTest
    @ValueSource(shorts = {1, 2, 3})
    void clientsOfAnyAgeSeeTheirTokens(short version) throws Exception {
        try (var client = node.connect("SASL", 1)) {
            client.logIn("alice", "secret");
            client.send(Requests.request(
                    ApiKey.CREATE_DELEGATION_TOKEN,
                    version,
                    1,
                    new CreateDelegationTokenRequestData().setMaxLifetimeMs(60_000)));
            var created = new CreateDelegationTokenResponseData();
            Requests.read(created, ApiKey.CREATE_DELEGATION_TOKEN, version, client.receive());
            assertThat(created.errorCode()).isZero();
            // The broker hears of it some moments after the controller has made it.
            Await.whileTrue(() -> !tokens(client, version).contains(created.tokenId()));
        }
    }

    private static List<String> tokens(RawClient client, short version) throws IOException {
        client.send(Requests.request(
                ApiKey.DESCRIBE_DELEGATION_TOKEN,
                version,
                2,
                new DescribeDelegationTokenRequestData().setOwners(null)));
        var described = new DescribeDelegationTokenResponseData();
        Requests.read(described, ApiKey.DESCRIBE_DELEGATION_TOKEN, version, client.receive());
        return described.tokens().stream().map(token -> token.tokenId()).toList();
    }

    /// Frames that are none, and requests of nodes, to every listener.
    @Seeds(count = 15)
    @EnabledOnOs(value = OS.LINUX, disabledReason = "connects from other loopback addresses than 127.0.0.1")
    void framesOfAnyKindHurtNobody(long seed) throws Exception {
        begin(seed);
        for (String listener : List.of("PLAINTEXT", "SASL", "CONTROLLER")) {
            byte[] noise = new byte[random.nextInt(400)];
            random.nextBytes(noise);
            byte[] sent = switch (random.nextInt(4)) {
                case 0 -> noise;
                case 1 -> Requests.frame(noise);
                case 2 -> contents.damaged(Requests.trailer());
                default -> nodeRequest(noise);
            };
            String what = listener + ": " + HexFormat.of().formatHex(sent);
            try (var client = node.connect(listener, 2)) {
                if (client.send(sent)) {
                    client.sendNoMore();
                    client.receiveAll();
                }
            } catch (SocketTimeoutException e) {
                throw new AssertionError("not closed: " + what, e);
            }
            node.assertNothingFailed(what);
        }
        node.assertNothingIsLeft("seed " + seed);
    }

    private byte[] nodeRequest(byte[] noise) {
        if (random.nextBoolean()) {
            // Small numbers are tags and lengths that lead on.
            for (int i = 0; i < noise.length; i++) {
                noise[i] &= 0x1B;
            }
        }
        List<Short> keys = ControllerRequests.keys();
        return nodeRequest(keys.get(random.nextInt(keys.size())), noise);
    }

    private static byte[] nodeRequest(short key, byte[] body) {
        return Requests.request(key, (short) 0, 0, (short) 2, body);
    }

    /// What only nodes should say, with sense in it, to a controller that takes anybody for a node.
    @Seeds(count = 8)
    void requestsOfNodesAreAnswered(long seed) throws Exception {
        begin(seed);
        for (var kind : OF_NODES.entrySet()) {
            short api = kind.getKey();
            byte[] body = randomOf(kind.getValue()).toByteArray();
            byte[] sent = nodeRequest(api, random.nextInt(4) == 0 ? contents.damaged(body) : body);
            String what = api + ": " + HexFormat.of().formatHex(sent);
            try (var client = node.connect("CONTROLLER", 1)) {
                assertThat(client.send(sent)).isTrue();
                byte[] answer = client.receive();
                assertThat(answer).as(what).isNotNull();
                // Behind the header, which is a correlation id and no tagged fields.
                assertThat(ByteBuffer.wrap(answer).getShort(5))
                        .as(what)
                        .isNotEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
            } catch (SocketTimeoutException e) {
                throw new AssertionError("not answered: " + what, e);
            }
            node.assertNothingFailed(what);
        }
        node.assertNothingIsLeft("seed " + seed);
    }

    /// It ended the controller: a token's owner has a type and a name.
    @Test
    void aForwardedRequestNamesAPrincipal() throws Exception {
        short version = 3;
        ForwardRequest forwarded = ForwardRequest.newBuilder()
                .setPrincipal("consumer")
                .setClientAddress("127.0.0.1")
                .setTimeoutMs(1000)
                .setApiKey(ApiKey.CREATE_DELEGATION_TOKEN.id())
                .setApiVersion(version)
                .setBody(ByteString.copyFrom(
                        Requests.bytes(new CreateDelegationTokenRequestData().setMaxLifetimeMs(60_000), version)))
                .build();
        try (var client = node.connect("CONTROLLER", 1)) {
            client.send(nodeRequest(NodeApi.FORWARD.key(), forwarded.toByteArray()));
            byte[] answer = Objects.requireNonNull(client.receive());
            assertThat(Errors.forCode(ByteBuffer.wrap(answer).getShort(5))).isEqualTo(Errors.INVALID_REQUEST);
        }
        node.assertNothingFailed("a forwarded request without a principal");
    }

    private com.google.protobuf.Message randomOf(com.google.protobuf.Message type) {
        com.google.protobuf.Message.Builder builder = type.newBuilderForType();
        for (FieldDescriptor field : type.getDescriptorForType().getFields()) {
            if (field.isRepeated()) {
                for (int i = random.nextInt(3); i > 0; i--) {
                    builder.addRepeatedField(field, randomValue(builder, field));
                }
            } else if (random.nextInt(5) > 0) {
                builder.setField(field, randomValue(builder, field));
            }
        }
        return type instanceof ForwardRequest ? forwarded((ForwardRequest) builder.build()) : builder.build();
    }

    private ForwardRequest forwarded(ForwardRequest request) {
        List<ApiKey> served =
                Stream.of(ApiKey.values()).filter(ApiKey::onController).toList();
        ApiKey api = served.get(random.nextInt(served.size()));
        short version = (short) random.nextInt(api.lowestVersion(), api.highestVersion() + 1);
        return api == ApiKey.UNREGISTER_BROKER
                ? request
                : request.toBuilder()
                        .setApiKey(api.id())
                        .setApiVersion(version)
                        .setBody(ByteString.copyFrom(contents.body(api, version)))
                        .build();
    }

    private Object randomValue(com.google.protobuf.Message.Builder of, FieldDescriptor field) {
        int small = random.nextInt(-1, 4);
        boolean isOurs = random.nextInt(4) > 0;
        return switch (field.getJavaType()) {
            case INT ->
                switch (field.getName()) {
                    case "timeout_ms" -> 5000;
                    case "max_wait_ms" -> small;
                    case "broker_id" -> isOurs ? 1 : small;
                    default -> random.nextInt(6) == 0 ? random.nextInt() : small;
                };
            case LONG -> {
                // A heartbeat that is right could have the broker fenced or stopped, as it asks.
                boolean isEpoch =
                        field.getName().equals("broker_epoch") && !(of instanceof BrokerHeartbeatRequest.Builder);
                yield isEpoch && isOurs
                        ? Objects.requireNonNull(node.node().node().view().broker())
                                .epoch()
                                .getAsLong()
                        : random.nextInt(6) == 0 ? random.nextLong() : (long) small;
            }
            case BOOLEAN -> random.nextBoolean();
            case STRING -> HostileContents.NAMES.get(random.nextInt(HostileContents.NAMES.size()));
            case BYTE_STRING -> ByteString.copyFrom(contents.records());
            case ENUM -> {
                var values = field.getEnumType().getValues();
                yield values.get(random.nextInt(values.size()));
            }
            case MESSAGE -> {
                if (isOurs && field.getMessageType().equals(Id.getDescriptor())) {
                    yield MetadataRecords.id(
                            field.getName().equals("cluster_id")
                                    ? node.image().cluster().clusterId()
                                    : contents.id());
                }
                yield randomOf(of.newBuilderForField(field).build());
            }
            case FLOAT, DOUBLE -> (double) small;
        };
    }

    /// Strangers say anything in any order.
    @Seeds(count = 25)
    @EnabledOnOs(value = OS.LINUX, disabledReason = "connects from other loopback addresses than 127.0.0.1")
    void aLoginTakesAnyWords(long seed) throws Exception {
        begin(seed);
        var said = new ArrayList<String>();
        try (var client = node.connect("SASL", 3 + (int) (seed % 250))) {
            boolean bare = random.nextInt(4) == 0;
            boolean open = true;
            for (int step = 0; open && step < 6; step++) {
                byte[] next = step == 0 && random.nextInt(8) > 0 ? handshake(bare) : saslMessage(bare);
                said.add(HexFormat.of().formatHex(next, 0, Math.min(next.length, 200)));
                open = client.send(next) && client.receive() != null;
            }
        } catch (SocketTimeoutException e) {
            throw new AssertionError("neither answered nor closed: " + said, e);
        }
        node.assertNothingFailed(said.toString());
        node.assertNothingIsLeft("seed " + seed);
    }

    private byte[] handshake(boolean bare) {
        short version = (short) (bare ? 0 : 1);
        var handshake = new SaslHandshakeRequestData()
                .setMechanism(MECHANISMS.get(random.nextInt(random.nextInt(4) == 0 ? MECHANISMS.size() : 4)));
        return Requests.request(ApiKey.SASL_HANDSHAKE, version, 1, handshake);
    }

    private byte[] saslMessage(boolean bare) {
        byte[] words = WORDS.get(random.nextInt(WORDS.size())).getBytes(StandardCharsets.UTF_8);
        byte[] message = random.nextBoolean() ? contents.damaged(words) : words;
        if (bare) {
            return Requests.frame(message);
        }
        if (random.nextInt(10) == 0) {
            return Requests.request(ApiKey.METADATA, (short) 12, 3, contents.body(ApiKey.METADATA, (short) 12));
        }
        short version = (short) random.nextInt(3);
        return Requests.request(
                ApiKey.SASL_AUTHENTICATE,
                version,
                2,
                Requests.bytes(new SaslAuthenticateRequestData().setAuthBytes(message), version));
    }
}
