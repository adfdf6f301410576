package io.moldau.broker.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.controller.ControllerRequests;
import io.moldau.common.Errors;
import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.testing.Await;
import io.moldau.testing.Seeds;
import io.moldau.wire.message.AlterClientQuotasRequestData;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateAclsRequestData.AclCreation;
import io.moldau.wire.message.ListOffsetsRequestData;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsPartition;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsTopic;
import io.moldau.wire.message.ListOffsetsResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Who may do little does no more than that, whatever he sends; and who has not logged in does nothing.
///
/// The node checks access and has quotas. Mallory may read and write the topic `here`; everything else must be after
/// his requests what it was before.
class HostileStrangerTest {

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final Set<ApiKey> BEFORE_THE_LOGIN =
            Set.of(ApiKey.API_VERSIONS, ApiKey.SASL_HANDSHAKE, ApiKey.SASL_AUTHENTICATE);

    private static WatchedNode node;

    private SplittableRandom random = new SplittableRandom(0);
    private HostileContents contents = new HostileContents(random, List.of());

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = WatchedNode.start(
                directory.resolve("data"),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                "inter.broker.listener.name",
                "PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "sasl.mechanism.controller.protocol",
                "PLAIN",
                "listener.name.sasl.plain.sasl.jaas.config",
                PLAIN + "user_mallory=\"secret\";",
                "listener.name.controller.plain.sasl.jaas.config",
                PLAIN + "username=\"node\" password=\"n\" user_node=\"n\" user_mallory=\"secret\";",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS;User:node",
                "delegation.token.secret.key",
                "of the cluster",
                "transaction.state.log.num.partitions",
                "1",
                "quota.window.num",
                "2",
                "connection.failed.authentication.delay.ms",
                "0");
        State before = State.now();
        var acls = new CreateAclsRequestData()
                .setCreations(List.of(allowed((byte) 3 /* read */), allowed((byte) 4 /* write */)));
        askAsAdministrator(ApiKey.CREATE_ACLS, (short) 2, acls);
        assertThat(State.now()).as("what a change looks like").isNotEqualTo(before);
        setQuotas();
        // The broker hears of them some moments after the controller has answered.
        Await.whileTrue(() -> node.image().quotas().equals(ClientQuotasImage.EMPTY));
    }

    private static AclCreation allowed(byte operation) {
        return new AclCreation()
                .setResourceType((byte) 2)
                .setResourceName("here")
                .setResourcePatternType((byte) 3)
                .setPrincipal("User:mallory")
                .setHost("*")
                .setOperation(operation)
                .setPermissionType((byte) 3);
    }

    private static void setQuotas() throws Exception {
        var user = new AlterClientQuotasRequestData.EntityData()
                .setEntityType("user")
                .setEntityName("mallory");
        var quotas = Map.of("producer_byte_rate", 1e6, "consumer_byte_rate", 1e6, "controller_mutation_rate", 10.0);
        askAsAdministrator(
                ApiKey.ALTER_CLIENT_QUOTAS,
                (short) 1,
                new AlterClientQuotasRequestData()
                        .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                                .setEntity(List.of(user))
                                .setOps(quotas.entrySet().stream()
                                        .map(quota -> new AlterClientQuotasRequestData.OpData()
                                                .setKey(quota.getKey())
                                                .setValue(quota.getValue()))
                                        .toList()))));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static byte[] askAsAdministrator(ApiKey api, short version, Message request) throws IOException {
        try (var client = node.connect("PLAINTEXT", 1)) {
            client.send(Requests.request(api, version, 1, request));
            byte[] answer = client.receive();
            assertThat(answer).isNotNull();
            Message response = api.newResponse();
            Requests.read(response, api, version, answer);
            response.errorCodes(code -> assertThat(Errors.forCode(code)).isEqualTo(Errors.NONE));
            return answer;
        }
    }

    /// All that somebody without rights must not change: the metadata, and where the logs end.
    private record State(List<Object> metadata, Map<String, Long> ends) {

        static State now() throws IOException {
            MetadataImage image = node.image();
            var metadata = List.<Object>of(
                    image.features(),
                    image.cluster(),
                    image.topics(),
                    image.configs(),
                    image.security().acls(),
                    image.security().scram(),
                    image.quotas());
            var ends = new HashMap<String, Long>();
            for (TopicImage topic : image.topics().topics()) {
                if (!topic.name().equals("here")) {
                    ends.putAll(endsOf(topic));
                }
            }
            return new State(metadata, ends);
        }

        private static Map<String, Long> endsOf(TopicImage topic) throws IOException {
            var partitions = topic.partitions().keySet().stream()
                    .map(id -> new ListOffsetsPartition().setPartitionIndex(id).setTimestamp(-1))
                    .toList();
            var asked = new ListOffsetsTopic().setName(topic.name()).setPartitions(partitions);
            short version = 5;
            var response = new ListOffsetsResponseData();
            Requests.read(
                    response,
                    ApiKey.LIST_OFFSETS,
                    version,
                    askAsAdministrator(
                            ApiKey.LIST_OFFSETS,
                            version,
                            new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(asked))));
            var ends = new HashMap<String, Long>();
            response.topics()
                    .getFirst()
                    .partitions()
                    .forEach(
                            partition -> ends.put(topic.name() + "-" + partition.partitionIndex(), partition.offset()));
            return ends;
        }
    }

    private void begin(long seed) {
        random = new SplittableRandom(seed);
        contents = new HostileContents(random, node.topicIds());
    }

    @Seeds(count = 2)
    void whoMayDoLittleChangesNothingElse(long seed) throws Exception {
        begin(seed);
        State before = State.now();
        var errors = new EnumMap<Errors, Integer>(Errors.class);
        for (String listener : List.of("SASL", "CONTROLLER")) {
            RawClient client = loggedIn(listener);
            try {
                for (ApiKey api : ApiKey.values()) {
                    short version = (short) random.nextInt(api.lowestVersion(), api.highestVersion() + 1);
                    byte[] body = contents.body(api, version);
                    byte[] sent = random.nextInt(5) == 0 ? contents.damaged(body) : body;
                    String what = HostileContents.shown(api, version, listener, sent);
                    boolean open = client.exchange(
                            api,
                            version,
                            sent,
                            what,
                            answer -> answer.errorCodes(code -> errors.merge(Errors.forCode(code), 1, Integer::sum)));
                    node.assertNothingFailed(what);
                    if (!open) {
                        client.close();
                        client = loggedIn(listener);
                    }
                }
            } finally {
                client.close();
            }
        }
        assertThat(State.now()).isEqualTo(before);
        assertThat(errors.keySet())
                .as("refusals for want of rights")
                .contains(
                        Errors.CLUSTER_AUTHORIZATION_FAILED,
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        Errors.GROUP_AUTHORIZATION_FAILED);
        node.assertNothingIsLeft("seed " + seed);
    }

    private static RawClient loggedIn(String listener) throws IOException {
        RawClient client = node.connect(listener, 1);
        client.logIn("mallory", "secret");
        return client;
    }

    /// What only nodes may ask is not for him, though he can log in at a controller.
    @Seeds(count = 3)
    void requestsOfNodesAreRefused(long seed) throws Exception {
        begin(seed);
        State before = State.now();
        for (short key : ControllerRequests.keys()) {
            byte[] body = new byte[random.nextInt(200)];
            random.nextBytes(body);
            try (var client = loggedIn("CONTROLLER")) {
                client.send(Requests.request(key, (short) 0, 0, (short) 2, body));
                byte[] answer = client.receive();
                if (answer != null) {
                    // Behind the header, which is a correlation id and no tagged fields.
                    assertThat(Errors.forCode(java.nio.ByteBuffer.wrap(answer).getShort(5)))
                            .as("key %d", key)
                            .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
                }
            }
            node.assertNothingFailed("key " + key);
        }
        assertThat(State.now()).isEqualTo(before);
    }

    @Seeds(count = 2)
    @EnabledOnOs(value = OS.LINUX, disabledReason = "connects from other loopback addresses than 127.0.0.1")
    void nothingIsAnsweredBeforeTheLogin(long seed) throws Exception {
        begin(seed);
        State before = State.now();
        for (String listener : List.of("SASL", "CONTROLLER")) {
            for (ApiKey api : ApiKey.values()) {
                if (BEFORE_THE_LOGIN.contains(api)) {
                    continue;
                }
                short version = (short) random.nextInt(api.lowestVersion(), api.highestVersion() + 1);
                byte[] body = contents.body(api, version);
                try (var client = node.connect(listener, 2)) {
                    client.send(Requests.request(api, version, 7, body));
                    assertThat(client.receive())
                            .as(HostileContents.shown(api, version, listener, body))
                            .isNull();
                }
            }
        }
        assertThat(State.now()).isEqualTo(before);
        node.assertNothingFailed("seed " + seed);
        node.assertNothingIsLeft("seed " + seed);
    }
}
