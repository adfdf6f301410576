package io.moldau.ops.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.ops.node.AppliedMetadata;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.testing.TestKdc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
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
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes, both brokers and controllers, that nobody enters without a ticket of a real KDC: not clients, and not the
/// other node.
@RunsIn({Part.CI, Part.CLIENTS})
class KerberosIT {

    private static final String CONFIGURATION = "java.security.krb5.conf";
    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule required";
    private static final String TOPIC = "orders";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private static Path folder;

    private static TestKdc kdc;
    private static Path users;
    private static String bootstrap;
    private static final List<NodeProcess> NODES = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        kdc = TestKdc.start(folder.resolve("kdc"));
        Path service = kdc.keyTab("service", "kafka/localhost");
        users = kdc.keyTab("users", "alice", "bob", "root/admin", "alice/robot");
        System.setProperty(CONFIGURATION, kdc.configuration().toString());

        List<Integer> ports =
                List.of(NodeProcess.freePort(), NodeProcess.freePort(), NodeProcess.freePort(), NodeProcess.freePort());
        bootstrap = "localhost:" + ports.get(0);
        String module = MODULE + " useKeyTab=true keyTab=\"" + service + "\" principal=\"kafka/localhost\";";
        // One node has its key from a setting, the other from a JAAS file.
        Path jaas = Files.writeString(folder.resolve("jaas.conf"), "KafkaServer {\n  " + module + "\n};\n");
        CompletableFuture<NodeProcess> first = node(1, ports, "", "sasl.jaas.config=" + module);
        CompletableFuture<NodeProcess> second =
                node(2, ports, " -Djava.security.auth.login.config=" + jaas, "sasl.kerberos.service.name=kafka");
        CompletableFuture.allOf(first, second).join();

        try (Admin admin = Admin.create(client("root/admin"))) {
            Await.until(
                    "both brokers",
                    PATIENCE,
                    () -> admin.describeCluster().nodes().get().size() == 2,
                    () -> "");
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 2).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
                            new AccessControlEntry("User:ALICE", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                    .all()
                    .get();
            AppliedMetadata.await(admin, List.of(1, 2));
        }
    }

    private static CompletableFuture<NodeProcess> node(int id, List<Integer> ports, String jvm, String more) {
        String[] settings = {
            "node.id=" + id,
            "listeners=CLIENTS://localhost:" + ports.get(id - 1) + ",CONTROLLER://localhost:" + ports.get(id + 1),
            "controller.quorum.voters=1@localhost:" + ports.get(2) + ",2@localhost:" + ports.get(3),
            "listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
            "inter.broker.listener.name=CLIENTS",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:kafka;User:root",
            "sasl.kerberos.principal.to.local.rules=RULE:[2:$1](kafka),RULE:[2:$1;$2](.*;admin)s/;.*//,RULE:[1:$1]/U",
            "listener.name.clients.gssapi.connections.max.reauth.ms=3000",
            "controlled.shutdown.enable=false",
            more
        };
        Map<String, String> environment =
                Map.of("MOLDAU_JVM_OPTS", "-D" + CONFIGURATION + "=" + kdc.configuration() + jvm);
        return CompletableFuture.supplyAsync(
                () -> {
                    NodeProcess node = NodeProcess.start(environment, folder.resolve("node-" + id), settings);
                    synchronized (NODES) {
                        NODES.add(node);
                    }
                    return node;
                },
                task -> Thread.ofPlatform().start(task));
    }

    @AfterAll
    static void stop() {
        NODES.forEach(NodeProcess::close);
        System.clearProperty(CONFIGURATION);
        if (kdc != null) {
            kdc.close();
        }
    }

    private static Map<String, Object> client(String principal) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                bootstrap,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "GSSAPI",
                "sasl.kerberos.service.name",
                "kafka",
                "sasl.jaas.config",
                MODULE + " useKeyTab=true storeKey=true keyTab=\"" + users + "\" principal=\"" + principal + "\";",
                "default.api.timeout.ms",
                "15000",
                "request.timeout.ms",
                "10000"));
    }

    private static KafkaProducer<String, String> producer(String principal) {
        return new KafkaProducer<>(client(principal), new StringSerializer(), new StringSerializer());
    }

    /// Sessions of three seconds end while the client writes, and it does not notice.
    @Test
    void aClientWritesAsWhomTheRulesSayAndLogsInAgain() throws Exception {
        try (var producer = producer("alice")) {
            Await.until(
                    "a second login",
                    PATIENCE,
                    () -> {
                        // Acknowledged by both nodes, one of which reads from the other by a ticket.
                        producer.send(new ProducerRecord<>(TOPIC, "x")).get();
                        return logins(producer) > 0;
                    },
                    () -> "");
        }
    }

    private static double logins(KafkaProducer<?, ?> producer) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("successful-reauthentication-total"))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .sum();
    }

    @Test
    void anotherPrincipalHasOtherRights() {
        try (var producer = producer("bob")) {
            assertThatThrownBy(() ->
                            producer.send(new ProducerRecord<>(TOPIC, "x")).get())
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    /// Who has a ticket but no name by the rules is told no more than that he is refused; the node's log says why.
    @Test
    void aPrincipalWithoutANameIsRefused() throws Exception {
        try (Admin admin = Admin.create(client("alice/robot"))) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get())
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOf(SaslAuthenticationException.class)
                    .hasMessage("Authentication failed: GSSAPI does not accept these credentials.");
        }
        Await.until(
                "a line in the log",
                PATIENCE,
                () -> output().contains("no rule matches the principal alice/robot@EXAMPLE.ORG"),
                KerberosIT::output);
    }

    private static String output() {
        return NODES.stream().map(NodeProcess::output).reduce("", String::concat);
    }

    @Test
    void kcatWritesAndReads() throws Exception {
        kcat("alice", "by ticket\n", "-P", "-t", TOPIC, "-X", "acks=all");
        assertThat(kcat("alice", "", "-C", "-t", TOPIC, "-o", "beginning", "-e"))
                .contains("by ticket\n");
        assertThat(kcat("bob", "", "-L", "-t", TOPIC)).contains("Topic authorization failed");
    }

    /// They take the properties that Kafka's own tools take.
    @Test
    void commandsOfOurOwn() throws Exception {
        var properties = new Properties();
        client("alice").forEach((key, value) -> properties.setProperty(key, value.toString()));
        properties.remove("bootstrap.servers");
        Path file = folder.resolve("client.properties");
        try (var out = Files.newBufferedWriter(file)) {
            properties.store(out, null);
        }
        var builder = new ProcessBuilder(
                NodeProcess.launcher().toString(),
                "topics",
                "list",
                "--bootstrap-server",
                bootstrap,
                "--command-config",
                file.toString());
        builder.environment().put("MOLDAU_JVM_OPTS", "-D" + CONFIGURATION + "=" + kdc.configuration());
        assertThat(Ran.of(builder, "").output()).contains(TOPIC);
    }

    private static String kcat(String principal, String input, String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of(ClientTools.kcat(), "-q", "-b", bootstrap));
        Map.of(
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanisms", "GSSAPI",
                        "sasl.kerberos.service.name", "kafka",
                        "sasl.kerberos.keytab", users.toString(),
                        "sasl.kerberos.principal", principal)
                .forEach((key, value) -> command.addAll(List.of("-X", key + "=" + value)));
        command.addAll(List.of(words));
        var builder = new ProcessBuilder(command);
        builder.environment().putAll(kdc.environment());
        builder.environment().put("KRB5CCNAME", "FILE:" + folder.resolve("tickets-" + principal));
        return Ran.of(builder, input).output();
    }
}
