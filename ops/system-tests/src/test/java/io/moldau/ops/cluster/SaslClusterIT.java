package io.moldau.ops.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.sasl.TestTokens;
import io.moldau.broker.tls.TestAuthority;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.NodePlan;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.cli.Tool;
import io.moldau.ops.node.AppliedMetadata;
import io.moldau.ops.node.Logins;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes whose listeners, for clients, brokers and controllers, all want TLS and a login, and where nobody may do
/// what no rule allows. Brokers log in at each other by SCRAM and at controllers by PLAIN.
@RunsIn({Part.CI, Part.CLIENTS})
class SaslClusterIT {

    private static final TestAuthority AUTHORITY = new TestAuthority("CN=authority");
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";
    private static final Duration PATIENCE = Duration.ofSeconds(40);
    private static final int PARTITIONS = CertificateSwap.PARTITIONS;

    @TempDir
    private static Path folder;

    private static Logins logins;
    private static ClusterProcesses cluster;

    @BeforeAll
    static void start() throws Exception {
        logins = new Logins(AUTHORITY.pemFile(folder.resolve("authority.pem")));
        var provider = new TestTokens();
        Path keys = Files.writeString(folder.resolve("keys.json"), provider.keys());
        Files.writeString(folder.resolve("erin.token"), Logins.token(provider, "erin", Duration.ofHours(1)));
        Path certificate = AUTHORITY.issue("CN=node", "localhost", "127.0.0.1").pemFile(folder.resolve("node.pem"));
        ClusterPlan plan = ClusterPlan.guarded(
                        Subject.MOLDAU, folder, logins.scram("SCRAM-SHA-512", "admin", "of the admin"))
                .combined(3);
        Map<String, String> settings = new HashMap<>(Map.of(
                "listener.security.protocol.map", "PLAINTEXT:SASL_SSL,PEER:SASL_SSL,CONTROLLER:SASL_SSL",
                "ssl.keystore.type", "PEM",
                "ssl.keystore.location", folder.resolve("node.pem").toString(),
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", logins.authority().toString(),
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:node;User:admin",
                "transaction.state.log.num.partitions", "3"));
        settings.putAll(Logins.bearerSettings(keys));
        settings.putAll(Map.of(
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-512,OAUTHBEARER",
                "listener.name.plaintext.plain.sasl.jaas.config",
                PLAIN + "user_alice=\"of alice\";",
                "listener.name.peer.sasl.enabled.mechanisms",
                "SCRAM-SHA-512",
                "sasl.mechanism.inter.broker.protocol",
                "SCRAM-SHA-512",
                "listener.name.peer.scram-sha-512.sasl.jaas.config",
                SCRAM + "username=\"node\" password=\"of the nodes\";",
                "listener.name.controller.sasl.enabled.mechanisms",
                "PLAIN",
                "sasl.mechanism.controller.protocol",
                "PLAIN",
                "listener.name.controller.plain.sasl.jaas.config",
                PLAIN + "username=\"node\" password=\"at controllers\" user_node=\"at controllers\";",
                "moldau.initial.scram.users",
                "SCRAM-SHA-512=[name=node,password=of the nodes];SCRAM-SHA-512=[name=admin,password=of the admin];"
                        + "SCRAM-SHA-512=[name=carol,password=of carol]"));
        settings.forEach(plan::with);
        cluster = ClusterProcesses.start(plan);
        // What alice, carol and erin may do begins with their names; nobody else may do anything.
        cluster.view()
                .admin()
                .createAcls(List.of("alice", "carol", "erin").stream()
                        .flatMap(user ->
                                List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID).stream()
                                        .map(type -> new AclBinding(
                                                new ResourcePattern(type, user, PatternType.PREFIXED),
                                                new AccessControlEntry(
                                                        "User:" + user,
                                                        "*",
                                                        AclOperation.ALL,
                                                        AclPermissionType.ALLOW))))
                        .toList())
                .all()
                .get();
        AppliedMetadata.await(
                cluster.view().admin(),
                cluster.brokers().stream().map(NodeHandle::id).toList());
    }

    private static Certificate newCertificate() throws IOException {
        TestAuthority.Identity next = AUTHORITY.issue("CN=node", "localhost", "127.0.0.1");
        next.pemFile(folder.resolve("node.pem"));
        return next.chain().getFirst();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static Map<String, String> login(String user) {
        return switch (user) {
            case "alice" -> logins.plain(user, "of alice");
            case "erin" -> logins.bearer(folder.resolve("erin.token"));
            case "admin" -> logins.scram("SCRAM-SHA-512", user, "of the admin");
            default -> logins.scram("SCRAM-SHA-512", user, "of " + user);
        };
    }

    private static Map<String, Object> client(Map<String, String> login, String bootstrap) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("request.timeout.ms", "15000");
        settings.put("default.api.timeout.ms", "20000");
        return settings;
    }

    private static KafkaProducer<String, String> producer(String user, Map<String, String> more) {
        Map<String, Object> settings = client(login(user), cluster.bootstrap());
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /// What a group reads from the beginning on, and commits.
    private static List<String> read(String user, String topic, int count) {
        Map<String, Object> settings = client(login(user), cluster.bootstrap());
        settings.putAll(Map.of(
                "group.id", topic + "-group", "auto.offset.reset", "earliest", "isolation.level", "read_committed"));
        List<String> found = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            long end = System.nanoTime() + PATIENCE.toNanos();
            while (found.size() < count && System.nanoTime() < end) {
                consumer.poll(Duration.ofMillis(500)).forEach(record -> found.add(record.value()));
            }
            consumer.commitSync();
        }
        return found;
    }

    private static String topic(String name) throws Exception {
        cluster.view().createTopic(name, PARTITIONS, Map.of());
        return name;
    }

    @TestFactory
    List<DynamicTest> everyLoginIsGoodForTheUsersOwn() {
        return List.of("alice", "carol", "erin").stream()
                .map(user -> DynamicTest.dynamicTest(login(user).get("sasl.mechanism"), () -> {
                    String topic = topic(user + "-orders");
                    try (var producer = producer(user, Map.of("transactional.id", user + "-writer"))) {
                        producer.initTransactions();
                        producer.beginTransaction();
                        producer.send(new ProducerRecord<>(topic, "given up"));
                        producer.flush();
                        producer.abortTransaction();
                        producer.beginTransaction();
                        for (int i = 0; i < PARTITIONS; i++) {
                            producer.send(new ProducerRecord<>(topic, i, null, "record " + i));
                        }
                        producer.commitTransaction();
                    }
                    assertThat(read(user, topic, PARTITIONS))
                            .containsExactlyInAnyOrder("record 0", "record 1", "record 2");
                }))
                .toList();
    }

    @Test
    void whatNoRuleAllowsIsDenied() throws Exception {
        String topic = topic("secrets");
        try (var producer = producer("alice", Map.of("enable.idempotence", "false"))) {
            assertThatThrownBy(() ->
                            producer.send(new ProducerRecord<>(topic, "x")).get())
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void anOperatorsRequestIsAuthorizedAndAudited() throws Exception {
        String admin =
                Logins.file(folder.resolve("admin.properties"), login("admin")).toString();
        String alice =
                Logins.file(folder.resolve("alice.properties"), login("alice")).toString();

        assertThat(command(alice, "brokers undrain 3").output()).contains("needs ALTER on the cluster");
        assertThat(command(alice, "brokers drain 3 --dry-run").output()).contains("needs DESCRIBE on the cluster");
        assertThat(command(admin, "brokers drain 3 --partial --no-wait").succeeded())
                .contains("Broker 3 is draining");
        assertThat(command(admin, "brokers undrain 3").succeeded()).contains("may take replicas again");

        Await.until(
                "the audit entry",
                PATIENCE,
                () -> cluster.nodes().stream()
                        .flatMap(node -> node.output().lines())
                        .anyMatch(line -> line.contains("mode of node 3") && line.contains("User:admin")));
    }

    private static Ran command(String settings, String line) {
        var text = new StringWriter();
        var out = new PrintWriter(text, true);
        String[] words = (line + " -b " + cluster.bootstrap() + " --command-config " + settings).split(" ");
        return new Ran(Tool.run(InputStream.nullInputStream(), out, out, words), text.toString());
    }

    /// At brokers and their admin listeners as a user of the metadata, and at controllers as their own.
    @Test
    void commandsOfOurOwnLogIn() throws Exception {
        String admin =
                Logins.file(folder.resolve("admin.properties"), login("admin")).toString();
        String node = Logins.file(folder.resolve("node.properties"), logins.plain("node", "at controllers"))
                .toString();
        String topic = topic("by-command");
        String adminUrl = cluster.node(1).plan().adminUrl();
        try (HttpClient nobody = HttpClient.newHttpClient()) {
            assertThat(nobody.send(
                                    HttpRequest.newBuilder(URI.create(adminUrl + "/api/v1/topics"))
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(401);
        }
        assertThat(Ran.moldau(
                                "explain",
                                "partition",
                                topic + "-0",
                                "-b",
                                cluster.bootstrap(),
                                "--node",
                                adminUrl,
                                "--command-config",
                                admin)
                        .succeeded())
                .contains(topic + "-0")
                .doesNotContain(adminUrl);
        assertThat(Ran.moldau(
                                "quorum",
                                "status",
                                "--bootstrap-controller",
                                cluster.controllerBootstrap(),
                                "--command-config",
                                node)
                        .succeeded())
                .contains("127.0.0.1");
    }

    /// The nodes log in at each other again, and what was acknowledged is there.
    @Test
    void aBrokerThatWasKilledComesBack() throws Exception {
        String topic = topic("carol-survives");
        try (var producer = producer("carol", Map.of("delivery.timeout.ms", "40000"))) {
            producer.send(new ProducerRecord<>(topic, 0, null, "0")).get();
            NodeHandle leader = cluster.node(cluster.view().leader(topic, 0));
            leader.kill();
            for (int i = 1; i < 100; i++) {
                producer.send(new ProducerRecord<>(topic, 0, null, "" + i)).get();
            }
            leader.start();
            cluster.await("all replicas", PATIENCE, () -> cluster.view().allInSync(List.of(topic)));
        }
        assertThat(read("carol", topic, 100))
                .containsExactlyElementsOf(
                        IntStream.range(0, 100).mapToObj(Integer::toString).toList());
    }

    @Test
    void certificatesAreReplacedUnderLoad() throws Exception {
        String topic = topic("carol-writes-on");
        List<Integer> ports = cluster.nodes().stream()
                .map(NodeHandle::plan)
                .flatMap(plan -> Stream.of(plan.clientPort(), plan.peerPort(), plan.controllerPort()))
                .toList();
        new CertificateSwap(TlsCaller.anonymous(AUTHORITY), ports, client(login("carol"), cluster.bootstrap()), topic)
                .underLoad(1, SaslClusterIT::newCertificate);
        assertThat(cluster.view().allInSync(List.of(topic))).isTrue();
    }

    @TestFactory
    List<DynamicTest> strangersAreRefused() {
        NodePlan plan = cluster.node(1).plan();
        return List.of(
                DynamicTest.dynamicTest(
                        "where clients come",
                        () -> refuses(plan.clientPort(), "bootstrap.servers", logins.plain("alice", "a guess"))),
                DynamicTest.dynamicTest(
                        "where brokers come",
                        () -> refuses(
                                plan.peerPort(),
                                "bootstrap.servers",
                                logins.scram("SCRAM-SHA-512", "node", "a guess"))),
                DynamicTest.dynamicTest(
                        "where controllers come",
                        () -> refuses(
                                plan.controllerPort(), "bootstrap.controllers", logins.plain("node", "a guess"))));
    }

    private static void refuses(int port, String bootstrap, Map<String, String> wrongPassword) throws Exception {
        try (Socket open = new Socket(InetAddress.getLoopbackAddress(), port)) {
            open.setSoTimeout((int) PATIENCE.toMillis());
            assertThat(TlsCaller.answersVersions(open)).as("without TLS").isFalse();
        }
        TlsCaller caller = TlsCaller.anonymous(AUTHORITY);
        try (Socket encrypted = caller.connect(port)) {
            assertThat(TlsCaller.answersVersions(encrypted)).as("versions").isTrue();
            assertThat(TlsCaller.answersMetadata(encrypted))
                    .as("without a login")
                    .isFalse();
        }
        Map<String, Object> settings = new HashMap<>(wrongPassword);
        settings.put(bootstrap, "127.0.0.1:" + port);
        try (Admin admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }
}
