package io.moldau.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.config.SaslLogins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the image makes of the variables and mounts of Kafka's images. A folder stands for the container's root.
class ImageVariablesTest {

    private static final String CLUSTER = "4L6g3nShT-eMCtK--X86sw";
    private static final String BITNAMI = """
            KAFKA_CFG_NODE_ID=0
            KAFKA_CFG_PROCESS_ROLES=controller,broker
            KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@kafka:9093
            KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
            KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:9092,CONTROLLER://:9093
            KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:SASL_PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
            KAFKA_CFG_INTER_BROKER_LISTENER_NAME=SASL_PLAINTEXT
            KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-512
            KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN
            KAFKA_CLIENT_USERS=alice,bob
            KAFKA_CLIENT_PASSWORDS=one,two
            KAFKA_INTER_BROKER_USER=broker
            """;

    @TempDir
    private Path root;

    @BeforeEach
    void mountRoot() throws IOException {
        write("proc/self/mountinfo", "1 0 0:1 / / rw - overlay overlay rw\n");
        mount("/var/lib/moldau");
    }

    @Test
    void withoutVariablesTheImageHasItsOwnDefaults() {
        assertThat(load("").settings())
                .isEqualTo(Map.of(
                        "listeners", "PLAINTEXT://:9092",
                        "advertised.listeners", "PLAINTEXT://localhost:9092",
                        "moldau.allow.anonymous.listeners", "PLAINTEXT",
                        "log.dirs", at("var/lib/moldau")));
    }

    @Test
    void apachesVariablesNeedOnlyConsentForOpenListeners() {
        String variables = """
                CLUSTER_ID=4L6g3nShT-eMCtK--X86sw
                KAFKA_NODE_ID=3
                KAFKA_PROCESS_ROLES=broker,controller
                KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093
                KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
                KAFKA_CONTROLLER_QUORUM_VOTERS=3@kafka:9093
                KAFKA_NUM_PARTITIONS=7
                KAFKA_BROKER_RACK=a
                MOLDAU_BROKER_RACK=b
                KAFKA_HEAP_OPTS=-Xmx1g
                KAFKA_JMX_PORT=9101
                KAFKA_JMX_HOSTNAME=localhost
                KAFKA_PORT=tcp://10.0.0.1:9092
                KAFKA_PORT_9092_TCP_ADDR=10.0.0.1
                KAFKA_SERVICE_HOST=10.0.0.1
                KAFKA_UI_SERVICE_PORT=80
                """;
        assertThat(SettingsCheck.of(load(variables)).errors())
                .singleElement()
                .asString()
                .contains("MOLDAU_ALLOW_ANONYMOUS_LISTENERS=PLAINTEXT,CONTROLLER");

        var loaded = load(variables + "MOLDAU_ALLOW_ANONYMOUS_LISTENERS=PLAINTEXT,CONTROLLER");

        var config = NodeConfig.fromProperties(loaded.settings());
        assertThat(config.nodeId()).isEqualTo(3);
        assertThat(config.clusterId()).isEqualTo(CLUSTER);
        assertThat(config.texts()).containsEntry("num.partitions", "7").containsEntry("broker.rack", "b");
        assertThat(loaded.findings().warnings())
                .singleElement()
                .asString()
                .contains("KAFKA_JMX_HOSTNAME, KAFKA_JMX_PORT", "/metrics");
    }

    @Test
    void typosAndProtectionsInVariablesAreErrors() {
        assertThat(load("""
                KAFKA_CFG_NUM_PARTITONS=1
                KAFKA_CONFLUENT_TIER_ENABLE=true
                KAFKA_NODE_ID_COMMAND=hostname
                KAFKA_BROKERS=a:1
                """).findings().errors())
                .satisfiesExactly(
                        error -> assertThat(error).contains("KAFKA_CFG_NUM_PARTITIONS"),
                        error -> assertThat(error).contains("KAFKA_CONFLUENT_TIER_ENABLE", "durability"),
                        error -> assertThat(error).contains("KAFKA_NODE_ID_COMMAND"));
    }

    @Test
    void confluentsSecretsAndJaasFileAreRead() throws IOException {
        write("etc/kafka/secrets/store.txt", "hunter2\n");
        write("etc/kafka/secrets/jaas.conf", """
                KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_a="1"; };
                sasl_ssl.KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_b="2"; };
                """);

        var loaded = load("""
                KAFKA_ADVERTISED_LISTENERS=SASL_SSL://kafka:9092,PLAINTEXT://[::1]:9094
                KAFKA_SSL_KEYSTORE_FILENAME=keys.jks
                KAFKA_SSL_KEYSTORE_CREDENTIALS=store.txt
                KAFKA_SSL_KEY_CREDENTIALS=absent.txt
                KAFKA_LISTENER_NAME_SASL_SSL_SCRAM_SHA_512_CONNECTIONS_MAX_REAUTH_MS=5
                KAFKA_OPTS=-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf
                """);

        assertThat(loaded.settings())
                .containsEntry("listeners", "SASL_SSL://0.0.0.0:9092,PLAINTEXT://0.0.0.0:9094")
                .containsEntry("ssl.keystore.location", at("etc/kafka/secrets/keys.jks"))
                .containsEntry("ssl.keystore.password", "hunter2")
                .containsEntry("listener.name.sasl_ssl.scram-sha-512.connections.max.reauth.ms", "5")
                .doesNotContainKey("moldau.allow.anonymous.listeners");
        assertThat(loaded.settings().get("sasl.jaas.config")).contains("user_a");
        assertThat(loaded.settings().get("listener.name.sasl_ssl.sasl.jaas.config"))
                .contains("user_b");
        assertThat(loaded.findings().errors()).singleElement().asString().contains("KAFKA_SSL_KEY_CREDENTIALS");
    }

    @Test
    void aMalformedJaasFileIsNamedWithoutItsContent() throws IOException {
        write("jaas.conf", "KafkaServer { a.Module required password=\"a\" \"hunter2\" x; };");

        assertThat(load("KAFKA_OPTS=-Djava.security.auth.login.config=/jaas.conf")
                        .findings()
                        .errors())
                .singleElement()
                .asString()
                .contains("jaas.conf")
                .doesNotContain("hunter2");
    }

    @Test
    void bitnamisUsersBecomeLoginModulesAndScramUsers() throws IOException {
        write("run/secrets/broker", "three\n");

        var loaded = load(BITNAMI + """
                KAFKA_INTER_BROKER_PASSWORD_FILE=/run/secrets/broker
                KAFKA_CONTROLLER_PASSWORD=four
                KAFKA_KRAFT_CLUSTER_ID=4L6g3nShT-eMCtK--X86sw
                """);

        assertThat(SettingsCheck.of(loaded)).isEqualTo(new SettingsCheck(List.of(), List.of(), Map.of()));
        var config = NodeConfig.fromProperties(loaded.settings());
        assertThat(config.clusterId()).isEqualTo(CLUSTER);
        assertThat(plainUsers(config, "SASL_PLAINTEXT"))
                .isEqualTo(Map.of("alice", "one", "bob", "two", "broker", "three"));
        assertThat(plainUsers(config, "CONTROLLER")).isEqualTo(Map.of("controller_user", "four"));
        assertThat(loaded.settings().get("moldau.initial.scram.users"))
                .contains("SCRAM-SHA-256=[name=bob,password=two]", "SCRAM-SHA-512=[name=broker,password=three]");
    }

    @Test
    void bitnamisDefaultPasswordsAreNotAssumed() {
        assertThat(String.join(" ", load(BITNAMI).findings().errors()))
                .contains("Set KAFKA_INTER_BROKER_PASSWORD", "Set KAFKA_CONTROLLER_PASSWORD");
    }

    @Test
    void bitnamisCertificatesAreFoundAndClientsNeedOne() throws IOException {
        write("opt/bitnami/kafka/config/certs/kafka.keystore.jks", "");
        write("opt/bitnami/kafka/config/certs/kafka.truststore.jks", "");

        assertThat(load("KAFKA_CFG_LISTENERS=SSL://:9092\nKAFKA_CERTIFICATE_PASSWORD=secret")
                        .settings())
                .containsEntry("ssl.client.auth", "required")
                .containsEntry("ssl.truststore.password", "secret")
                .containsEntry("ssl.keystore.location", at("opt/bitnami/kafka/config/certs/kafka.keystore.jks"));
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/kafka/data, var/lib/kafka/data",
        "/var/lib/kafka, var/lib/kafka/data",
        "/bitnami/kafka, bitnami/kafka/data",
        "/bitnami, bitnami/kafka/data",
        "/tmp/kraft-combined-logs, tmp/kraft-combined-logs",
        "/tmp, var/lib/moldau"
    })
    void dataLandsOnTheMountedVolume(String mount, String directory) throws IOException {
        mount(mount);

        assertThat(load("KAFKA_NODE_ID=1").settings()).containsEntry("log.dirs", at(directory));
    }

    @Test
    void aMountedFileNamesTheDataDirectory() throws IOException {
        write("mnt/shared/config/server.properties", "log.dirs=" + at("data"));

        var loaded = load("");

        assertThat(loaded.settings()).isEqualTo(Map.of("log.dirs", at("data")));
        assertThat(loaded.findings().warnings()).singleElement().asString().contains("not on a volume");
    }

    @Test
    void kafkasDataIsNeverPassedOverInSilence() throws IOException {
        write("bitnami/kafka/data/meta.properties", "version=1\n");
        write("bitnami/kafka/data/__cluster_metadata-0/0.log", "");

        assertThat(SettingsCheck.of(load("")).errors())
                .singleElement()
                .asString()
                .contains("Apache Kafka");
        assertThat(load("MOLDAU_LOG_DIRS=" + at("other")).findings().warnings())
                .singleElement()
                .asString()
                .contains("bitnami/kafka/data", "moldau adopt");
    }

    @Test
    void aNodeThatHasDataKeepsItsDirectoryAndClusterId() throws IOException {
        write("var/lib/moldau/meta.properties", "");

        var loaded = load("KAFKA_LOG_DIRS=/elsewhere\nCLUSTER_ID=" + CLUSTER);

        assertThat(loaded.settings())
                .containsEntry("log.dirs", at("var/lib/moldau"))
                .doesNotContainKey("moldau.cluster.id");
        assertThat(loaded.findings().warnings()).singleElement().asString().contains("not /elsewhere");
    }

    private static Map<String, String> plainUsers(NodeConfig config, String listener) {
        var mechanisms = Objects.requireNonNull(config.logins().listeners().get(listener))
                .mechanisms();
        return ((SaslLogins.Kind.Plain)
                        Objects.requireNonNull(mechanisms.get("PLAIN")).kind())
                .passwords();
    }

    private NodeSettings.Loaded load(String variables) {
        var environment = new HashMap<>(Map.of("MOLDAU_IN_IMAGE", "true", "MOLDAU_LOG_DIRS", "/var/lib/moldau"));
        variables.lines().map(line -> line.split("=", 2)).forEach(pair -> environment.put(pair[0], pair[1]));
        return NodeSettings.load(StartArguments.parse(List.of()), environment, root);
    }

    private void mount(String path) throws IOException {
        Files.writeString(
                root.resolve("proc/self/mountinfo"),
                "2 1 8:1 /volume " + path + " rw - ext4 /dev/sda rw\n",
                StandardOpenOption.APPEND);
    }

    private void write(String path, String content) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), content);
    }

    private String at(String path) {
        return root.resolve(path).toString();
    }
}
