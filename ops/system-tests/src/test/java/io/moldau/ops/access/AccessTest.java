package io.moldau.ops.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.moldau.broker.TestNode;
import io.moldau.broker.controller.ControllerRequests;
import io.moldau.broker.peer.NodeApi;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.ForwardRequest;
import io.moldau.ops.cli.Tool;
import io.moldau.ops.reference.ReferenceNode;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.message.ConsumerGroupHeartbeatRequestData;
import io.moldau.wire.message.ConsumerGroupHeartbeatResponseData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchRequestData.FetchPartition;
import io.moldau.wire.message.FetchRequestData.FetchTopic;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.MetadataRequestData;
import io.moldau.wire.message.MetadataRequestData.MetadataRequestTopic;
import io.moldau.wire.message.MetadataResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.ByteBufferWritable;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.tools.AclCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Nobody gets past the ACLs: every API by senders without the right, beside the answers of Apache Kafka 4.4.0,
/// which are in `access/reference.txt`. With `-Dmoldau.long=true` the reference is asked anew.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "connects from other loopback addresses than 127.0.0.1")
class AccessTest {

    private TestNode node;
    private InetSocketAddress broker;
    private InetSocketAddress controller;
    private Matrix matrix;
    private Uuid topicId;

    private static final String TABLE = "/access/reference.txt";

    private static final List<String> SETTINGS = List.of(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            // The first ACLs have to come from somebody; they cover every resource.
            "allow.everyone.if.no.acl.found=true",
            "offsets.topic.replication.factor=1",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.replication.factor=1",
            "transaction.state.log.min.isr=1",
            "transaction.state.log.num.partitions=1");

    private static InetSocketAddress address(String hostAndPort) {
        int colon = hostAndPort.lastIndexOf(':');
        return new InetSocketAddress(
                hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
    }

    private static Map<String, String> recorded() {
        try (var in = Objects.requireNonNull(AccessTest.class.getResourceAsStream(TABLE))) {
            var lines = new LinkedHashMap<String, String>();
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(line -> lines.put(line.split(": ", 2)[0], line.split(": ", 2)[1]));
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        String[] settings = Stream.concat(SETTINGS.stream(), Stream.of("moldau.audit.topic=audit"))
                .flatMap(line -> Stream.of(line.split("=", 2)))
                .toArray(String[]::new);
        node = TestNode.start(folder, settings);
        broker = address(node.bootstrapServers());
        controller = address(node.address("CONTROLLER"));
        matrix = new Matrix(broker, controller);
        topicId = matrix.prepare();
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void everyApiRefusesAsTheReferenceDoesAndNothingChanges() throws Exception {
        MetadataImage before = node.node().metadata().image();
        Map<String, String> ours = matrix.ask(topicId);
        MetadataImage after = node.node().metadata().image();
        Files.write(Path.of("target", "access-ours.txt"), lines(ours));
        assertThat(List.of(after.topics(), after.configs(), after.security(), after.quotas(), after.features()))
                .isEqualTo(List.of(
                        before.topics(), before.configs(), before.security(), before.quotas(), before.features()));
        Map<String, String> reference = recorded();
        var differences = new TreeMap<String, String>();
        ours.forEach((request, answers) -> {
            String theirs = reference.get(request);
            // Its controllers name two APIs that they have no code for, and fail.
            if (theirs != null && !theirs.contains("=-1") && !theirs.equals(answers)) {
                differences.put(request, answers + " and not " + theirs);
            }
        });
        assertThat(differences).isEmpty();
        assertThat(ours).hasSizeGreaterThan(150);
    }

    /// Nodes' own requests, a forwarded one in the name of a super user among them.
    @Test
    void aClientIsNoNode() throws Exception {
        var create = new ByteBufferWritable();
        new CreateTopicsRequestData()
                .setTopics(List.of(new CreatableTopic()
                        .setName("forged")
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1)))
                .write(create, (short) 7);
        byte[] forged = ForwardRequest.newBuilder()
                .setPrincipal("User:admin")
                .setClientAddress(Matrix.ADMIN)
                .setTimeoutMs(5_000)
                .setApiKey(ApiKey.CREATE_TOPICS.id())
                .setApiVersion(7)
                .setBody(ByteString.copyFrom(create.toByteArray()))
                .build()
                .toByteArray();
        try (var client = new Asker(controller, "127.0.0.10")) {
            for (short key : ControllerRequests.keys()) {
                assertThat(client.askAsNode(key, forged))
                        .as("key %d", key)
                        .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
            }
        }
        assertThat(node.node().metadata().image().topics().topic("forged")).isNull();
        try (var client = new Asker(broker, Matrix.ADMIN)) {
            assertThatThrownBy(() -> client.askAsNode(NodeApi.FORWARD.key(), forged))
                    .as("a listener for clients")
                    .isInstanceOf(IOException.class);
        }
    }

    private static short metadata(Asker client, String topic) throws IOException {
        return client.call(
                        ApiKey.METADATA,
                        9,
                        new MetadataRequestData()
                                .setTopics(List.of(new MetadataRequestTopic().setName(topic)))
                                .setAllowAutoTopicCreation(true),
                        MetadataResponseData.class)
                .topics()
                .getFirst()
                .errorCode();
    }

    @Test
    void whoUsesATopicThatIsNotThereNeedsTheRightToCreateItAndAChangeCountsAtOnce() throws Exception {
        String host = "127.0.0.20";
        try (var client = new Asker(broker, host)) {
            matrix.grant(host, ResourceType.TOPIC, "new-", AclOperation.WRITE);
            assertThat(metadata(client, "new-1")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            assertThat(node.node().metadata().image().topics().topic("new-1")).isNull();
            matrix.grant(host, ResourceType.TOPIC, "new-", AclOperation.CREATE);
            assertThat(metadata(client, "new-1")).isZero();
            matrix.revoke(host);
            assertThat(metadata(client, "new-1")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        }
    }

    @Test
    void anExpressionStandsForTopicsTheMemberMayKnowOf() throws Exception {
        String host = "127.0.0.21";
        matrix.grant(host, ResourceType.GROUP, "readers", AclOperation.READ);
        matrix.grant(host, ResourceType.TOPIC, "seen", AclOperation.READ);
        matrix.grant(host, ResourceType.TOPIC, "seen", AclOperation.CREATE);
        try (var client = new Asker(broker, host)) {
            assertThat(metadata(client, "seen")).isZero();
            Uuid seen = Objects.requireNonNull(
                            node.node().metadata().image().topics().topic("seen"))
                    .id();
            var request = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId("readers")
                    .setMemberId("me")
                    .setMemberEpoch(0)
                    .setRebalanceTimeoutMs(10_000)
                    .setSubscribedTopicRegex(".*")
                    .setTopicPartitions(List.of());
            List<Uuid> assigned = List.of();
            for (int i = 0; i < 200 && assigned.isEmpty(); i++) {
                var answer = client.call(
                        ApiKey.CONSUMER_GROUP_HEARTBEAT, 1, request, ConsumerGroupHeartbeatResponseData.class);
                assertThat(answer.errorCode()).as(answer.errorMessage()).isZero();
                request.setMemberEpoch(answer.memberEpoch());
                var assignment = answer.assignment();
                if (assignment != null) {
                    assigned = assignment.topicPartitions().stream()
                            .map(ConsumerGroupHeartbeatResponseData.TopicPartitions::topicId)
                            .toList();
                }
                Await.pass(Duration.ofMillis(50));
            }
            assertThat(assigned).containsExactly(seen);
        }
    }

    /// What people type, at the reference's tool and at ours.
    @Test
    void rulesComeAndGoByTheReferencesToolAndByOurs() throws Exception {
        AclCommand.main(new String[] {
            "--bootstrap-server",
            node.bootstrapServers(),
            "--add",
            "--allow-principal",
            "User:tool",
            "--operation",
            "Read",
            "--topic",
            "by-tool"
        });
        assertThat(node.node().metadata().image().security().acls().of("User:tool"))
                .hasSize(1);
        var said = new StringWriter();
        var out = new PrintWriter(said, true);
        for (String words : List.of(
                "acls add User:tool --deny all --topic secret- --prefixed --host 10.0.0.0/8",
                "acls list",
                "acls remove User:tool --topic by-tool")) {
            assertThat(Tool.run(
                            InputStream.nullInputStream(),
                            out,
                            out,
                            (words + " -b " + node.bootstrapServers()).split(" ", -1)))
                    .as(said.toString())
                    .isZero();
        }
        assertThat(said.toString()).contains("by-tool", "must not", "secret-...", "10.0.0.0/8", "Removed: 1");
        assertThat(node.node().metadata().image().security().acls().of("User:tool"))
                .hasSize(1);
    }

    @Test
    void theAuditTopicTellsRefusalsAndChanges() throws Exception {
        try (var admin = new Asker(broker, Matrix.ADMIN);
                var stranger = new Asker(broker, "127.0.0.22")) {
            admin.call(
                    ApiKey.CREATE_TOPICS,
                    7,
                    new CreateTopicsRequestData()
                            .setTimeoutMs(10_000)
                            .setTopics(List.of(new CreatableTopic()
                                    .setName("audit")
                                    .setNumPartitions(1)
                                    .setReplicationFactor((short) 1))),
                    CreateTopicsResponseData.class);
            assertThat(metadata(stranger, "a-secret")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            var fetch = new FetchRequestData()
                    .setMaxWaitMs(500)
                    .setMinBytes(1)
                    .setMaxBytes(1 << 20)
                    .setSessionEpoch(-1)
                    .setTopics(List.of(new FetchTopic()
                            .setTopic("audit")
                            .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(1 << 20)))));
            String trail = "";
            for (int i = 0; i < 60 && !(trail.contains("a-secret") && trail.contains("topic audit")); i++) {
                var records = admin.call(ApiKey.FETCH, 12, fetch, FetchResponseData.class)
                        .responses()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .records();
                trail = records instanceof BufferRecords found
                        ? StandardCharsets.UTF_8
                                .decode(found.buffer().duplicate())
                                .toString()
                        : "";
            }
            assertThat(trail)
                    .contains("\"what\":\"denied\"", "\"address\":\"127.0.0.22\"", "\"name\":\"a-secret\"")
                    .contains("{\"of\":\"topic audit\",\"before\":null,\"after\":\"1 partitions\"}");
        }
    }

    private static List<String> lines(Map<String, String> answers) {
        return answers.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue())
                .toList();
    }

    @Test
    @RunsIn(Part.PARITY)
    void theReferenceStillAnswersWhatIsWrittenDown(@TempDir Path folder) throws Exception {
        try (var node = ReferenceNode.start(folder, SETTINGS)) {
            String listeners = Files.readAllLines(folder.resolve("server.properties")).stream()
                    .filter(line -> line.startsWith("listeners="))
                    .findFirst()
                    .orElseThrow();
            var matrix = new Matrix(
                    address(node.bootstrap()), address(listeners.substring(listeners.indexOf("CONTROLLER://") + 13)));
            Map<String, String> answers = matrix.ask(matrix.prepare());
            Files.write(Path.of("target", "access-reference.txt"), lines(answers));
            assertThat(answers).isEqualTo(recorded());
        }
    }
}
